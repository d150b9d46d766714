/** Runs the recipe for a running cluster in the lab, and imports what it collects. */
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { readAllSources } from '../../src/cli/import/folder.ts';
import { RECIPE } from '../../src/import/folder/recipe.ts';
import { Installation } from '../../validation/rehearse/installation.ts';
import { LAB, type Plan, type Step } from '../../validation/rehearse/lab/protocol.ts';
import { planOf } from '../../validation/rehearse/plan/plan.ts';
import { runForReal } from '../../validation/rehearse/real-run.ts';
import { rehearsalOf, runOf } from '../../validation/rehearse/rehearsal.ts';
import { importTexts, Workspace } from '../import/harness.ts';

const installed = new Installation();
const work = new Workspace(() => {
  throw new Error('the planner was started');
});

/** Returns the steps that run the chosen parts of the recipe, and put its files among the logs. */
function collectionSteps(plan: Plan, parts: RegExp): Step[] {
  const files = plan.setup.flatMap((step) => (step.kind === 'append' ? step.path : []));
  const words = plan.programs.flatMap(({ start }) => start?.words ?? []);
  const endpoint = words.find((word) => word.startsWith('--advertise-client-urls'))?.split('=')[1];
  return plan.hosts.flatMap(({ name: host, home }): Step[] => {
    const ownPath = (path: string) => `${home}/${basename(path)}`;
    const isHere = (where: string, command: string) => {
      if (command.startsWith('cp /etc')) return files.includes(ownPath(command.split(' ')[1]));
      // The lab has no systemd.
      if (command.startsWith('systemctl')) return false;
      return host === (where.includes('standby') ? 'pg2' : 'pg1');
    };
    const lines = RECIPE.filter(({ where }) => parts.test(where))
      .flatMap(({ where, commands }) => commands.filter((each) => isHere(where, each)))
      .map((command) => command.replace(/\/etc\/\S+/, ownPath));
    if (lines.length === 0) return [];
    const environment = { PGHOST: `${home}/socket`, ETCDCTL_ENDPOINTS: endpoint ?? '' };
    const run = (script: string, needsRoot: boolean): Step => ({
      kind: 'run',
      command: { host, words: ['sh', '-ec', script], environment, needsRoot },
    });
    return [
      run(['mkdir own', 'cd own', ...lines].join('\n'), false),
      run(`cd own; for file in *; do cp $file ${LAB}/logs/${host}+$file; done`, true),
    ];
  });
}

async function collectFiles(name: string, plan: Plan, parts: RegExp): Promise<string> {
  // A step that fails ends the lab before its measurement, which this test does not need.
  const end: Step = { kind: 'run', command: { host: 'pg1', words: ['false'] } };
  const setup = [...plan.setup, ...collectionSteps(plan, parts), end];
  const logs = work.path(`${name}-logs`);
  await expect(runForReal({ ...plan, setup }, logs)).rejects.toThrow('`false` failed');
  for (const file of readdirSync(logs).filter((each) => each.includes('+'))) {
    mkdirSync(work.path(`${name}/${file.split('+')[0]}`), { recursive: true });
    work.write(`${name}/${file.replace('+', '/')}`, readFileSync(`${logs}/${file}`, 'utf8'));
  }
  return work.path(name);
}

const servers = { pg1: {}, pg2: { standby_of: 'pg1' } };
const ALL = { hosts: 'all', target_session_attrs: 'read-write' };

test.for([
  {
    name: 'patroni',
    parts: /^On|^Patroni|^etcd/,
    cluster: {
      servers: { ...servers, pg2: { ...servers.pg2, tags: { nofailover: true } } },
      patroni: { ttl: 25, loop_wait: 2 },
      haproxy: { fall: 4 },
    },
  },
  {
    name: 'plain',
    parts: /^On|^Without/,
    cluster: { servers, postgresql: { synchronous_standby_names: 'pg2' } },
  },
])('the files of a $name cluster give it back', async ({ name, parts, cluster }, { skip }) => {
  try {
    installed.requireNamespaces();
    if (cluster.patroni)
      for (const each of ['patroni', 'etcd', 'etcdctl', 'haproxy']) installed.pathOf(each);
  } catch (error) {
    skip(error.message);
  }
  const app = { run: 'simple-update', connect: cluster.haproxy ? 'haproxy.primary' : ALL };
  const given = runOf({
    ...cluster,
    duration: '20s',
    workload: { clients: { app } },
    faults: [{ at: '1s', crash: 'pg1' }],
  });
  const plan = planOf(rehearsalOf(given, installed).run.scenario, installed);
  const folder = await collectFiles(name, plan, parts);
  const { files, folders } = readAllSources([folder], { isClusterOnly: true });
  expect(folders[0].files.filter(({ status }) => status !== 'read')).toEqual([]);
  const { scenario, notes } = await importTexts({}, { files });
  const written = parse(scenario);
  expect(written).toMatchObject(cluster);
  expect(Object.keys(written.servers)).toEqual(['pg1', 'pg2']);
  expect(notes.filter(({ unread }) => unread)).toEqual([]);
  expect(runOf(written).scenario.store?.members.length).toBe(given.scenario.store?.members.length);
});
