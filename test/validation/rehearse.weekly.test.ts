/** Runs the lab itself, on two real servers. */

import { spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { Installation } from '../../validation/rehearse/installation.ts';
import { LAB } from '../../validation/rehearse/lab/protocol.ts';
import { planOf } from '../../validation/rehearse/plan/plan.ts';
import { predict } from '../../validation/rehearse/predict.ts';
import { ROOT, runForReal } from '../../validation/rehearse/real-run.ts';
import { rehearsalOf, runOf } from '../../validation/rehearse/rehearsal.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const installed = new Installation();
const connect = { hosts: 'all', target_session_attrs: 'read-write', connect_timeout: 2 };
const SCENARIO = {
  duration: '20s',
  servers: { pg1: {}, pg2: { standby_of: 'pg1' } },
  workload: { clients: { app: { run: 'simple-update', socket_timeout: '2s', connect } } },
  faults: [
    { at: '0s', partition: [['pg1'], ['pg2']] },
    { at: '1s', promote: 'pg2' },
    { at: '6s', power_off: 'pg1' },
  ],
};
const plan = (scenario = SCENARIO) =>
  planOf(rehearsalOf(runOf(scenario), installed).run.scenario, installed);

beforeEach(({ skip }) => {
  try {
    installed.requireNamespaces();
  } catch (error) {
    skip(error.message);
  }
});

/** Runs the plan with every statement in the servers' logs, which are the test's oracle. */
async function runWithLogs() {
  const folder = temporaryFolder(onTestFinished);
  const planned = plan();
  const setup = planned.setup.map((step) =>
    step.kind === 'append' && step.path.endsWith('/postgresql.conf')
      ? { ...step, text: `${step.text}log_statement = all\nlog_timezone = UTC\n` }
      : step,
  );
  const real = await runForReal({ ...planned, setup }, folder);
  const linesOf = (log: string, text: string) =>
    readFileSync(join(folder, `${log}.log`), 'utf8')
      .split('\n')
      .filter((line) => line.includes(text));
  return { real, linesOf };
}

/** Returns the last time in a line of a log, in seconds. */
function timeOf(line: string): number {
  const [, day, time] = /.*(\d{4}-\d\d-\d\d)[ T]([\d:.]+)/.exec(line);
  return Date.parse(`${day}T${time}Z`) / 1000;
}

test('measures what the faults must cause', async () => {
  const { real, linesOf } = await runWithLogs();
  expect(real).toMatchObject({ primaries: ['pg2'], followers: [], isDownAtEnd: false });

  // A session waits for each acknowledgement, so only its last insert can have had none.
  const [replayed] = linesOf('pg2', 'last completed transaction').map(timeOf);
  const missing = linesOf('pg1', 'statement: INSERT').filter((line) => timeOf(line) > replayed);
  const sessions = new Set(missing.map((line) => /\[\d+\]/.exec(line)[0]));
  expect(missing).not.toEqual([]);
  expect(real.lostCommits).toBeGreaterThanOrEqual(missing.length - sessions.size);
  expect(real.lostCommits).toBeLessThanOrEqual(missing.length);

  // The lab knows of the promotion by the time of its second question after it.
  const [promoting] = linesOf('pg2', 'selected new timeline').map(timeOf);
  const [promoted] = linesOf('pg2', 'ready to accept connections').map(timeOf);
  const [, known] = linesOf('pg2', 'execute role')
    .map(timeOf)
    .filter((at) => at > promoted);
  const [off] = linesOf('timeline', 'power off').map(timeOf);
  // The roles are sampled every 0.1 s, or later by the stall. Both figures are rounded to 0.1 s.
  const error = 0.2 + real.stallSeconds;
  expect(real.twoPrimariesSeconds).toBeGreaterThan(Math.max(0, off - known - error));
  expect(real.twoPrimariesSeconds).toBeLessThan(Math.max(0, off - promoting) + error);

  // A dead host is silent, so the client waits for both of its timeouts. libpq rounds one down.
  expect(real.downtimeSeconds).toBeGreaterThan(3 - real.stallSeconds);
});

test('a delayed standby follows, and one that was just cut off does not', async () => {
  const scenario = {
    ...SCENARIO,
    duration: '2s',
    servers: { ...SCENARIO.servers, pg3: { standby_of: 'pg1', recovery_min_apply_delay: '1h' } },
    faults: [{ at: '1s', partition: [['pg1'], ['pg2']] }],
  };
  const [simulated] = predict(rehearsalOf(runOf(scenario), installed).run, [], () => true);
  expect(simulated.followers).toEqual(['pg3']);
  expect((await runForReal(plan(scenario))).followers).toEqual(['pg3']);
});

test('a synchronous commit takes the round trip of a slow link', async () => {
  const real = await runForReal(
    plan({
      duration: '6s',
      network: { zones: { a: 'near', b: 'far' }, rtt: { 'near~far': '400ms' } },
      postgresql: { synchronous_standby_names: 'pg2' },
      servers: { pg1: { zone: 'a' }, pg2: { zone: 'b', standby_of: 'pg1' } },
      workload: { clients: { app: { zone: 'a', run: 'simple-update' } } },
      faults: [
        {
          at: '0s',
          slow_network: { between: ['pg1', 'pg2'], factor: 2, delay: '300ms' },
          for: '4s',
        },
      ],
    }),
  );
  expect(real.downtimeSeconds).toBeGreaterThanOrEqual(2 * 0.4 + 2 * 0.3);
  expect(real.followers).toEqual(['pg2']);
});

function processes() {
  return readdirSync('/proc').flatMap((pid) => {
    try {
      const [, name, state, parent] = /\((.*)\) (\S) (\d+)/.exec(
        readFileSync(`/proc/${pid}/stat`, 'utf8'),
      );
      return state === 'Z'
        ? []
        : { pid, name, parent, namespace: readlinkSync(`/proc/${pid}/ns/pid`) };
    } catch {
      return [];
    }
  });
}

function descendantsOf(pid, all = processes()) {
  const children = all.filter(({ parent }) => parent === pid);
  return children.flatMap((child) => [child, ...descendantsOf(child.pid, all)]);
}

test('has no route out, and leaves nothing behind after Ctrl-C', async () => {
  const folder = temporaryFolder(onTestFinished);
  const script = join(folder, 'run.mjs');
  writeFileSync(
    script,
    `import { runForReal } from ${JSON.stringify(join(ROOT, 'validation/rehearse/real-run.ts'))};
    await runForReal(${JSON.stringify(plan())});`,
  );
  const command = spawn(process.execPath, [script], { cwd: ROOT });
  onTestFinished(() => {
    command.kill('SIGKILL');
  });
  const patience = { timeout: 120_000, interval: 300 };
  const { namespace, routes } = await vi.waitFor(() => {
    const client = descendantsOf(String(command.pid)).find(({ name }) => name === 'psql');
    return { routes: readFileSync(`/proc/${client.pid}/net/route`, 'utf8'), ...client };
  }, patience);
  const destinations = routes
    .trim()
    .split('\n')
    .slice(1)
    .map((line) => line.split('\t')[1]);
  expect(destinations).toEqual(['00004D0A']); // 10.77.0.0
  command.kill('SIGINT');
  await expect
    .poll(() => processes().filter((each) => each.namespace === namespace), patience)
    .toEqual([]);
  expect(existsSync(LAB)).toBe(false);
});
