/** A hunt, a drill and `explain` propose the same edit for a setting that blocks a failover. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { runProgram } from '../../src/cli/program.ts';
import { localSimulator } from '../../src/index.ts';
import { drill } from '../../src/studies/drill/drill.ts';
import { diagnoseViolation } from '../../src/testing/causes/diagnose.ts';
import { always, invariants, scenarioUnderTest } from '../../src/testing/index.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { inlineExecutor } from '../cli/inline-executor.ts';
import { stubIo } from '../cli/stub.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const PATRONI = 'etcd: {members: [a, b, c]}\npatroni:';
const FAULT = { at: '10s', power_off: 'pg1' };

/** For each cause, the manager's section and the standby's keys. */
const BLOCKED: Record<string, [string, string?]> = {
  'patroni-nofailover': [`${PATRONI} {}`, 'tags: {failover_priority: 0}'],
  'patroni-paused': [`${PATRONI} {pause: true}`],
  'repmgr-priority': ['repmgr: {failover: automatic, nodes: {pg2: {priority: 0}}}'],
  'auto-failover-priority': ['pg_auto_failover: {nodes: {pg2: {candidate_priority: 0}}}'],
  'orchestrator-must-not': [
    "orchestrator: {RecoverMasterClusterFilters: '*', promotion_rules: {pg2: must_not}}",
  ],
};

function clusterWith(manager: string, standby = ''): string {
  return `
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1, ${standby}}}
${manager}
workload:
  pgbench: {scale: 1}
  clients:
    app: {zone: c, count: 1, rate: 1/s, run: simple-update, connect_timeout: 2s,
          socket_timeout: 5s, connect: {hosts: all, target_session_attrs: read-write}}
invariants: [eventuallyWritable]
`;
}

async function explain(text: string): Promise<string> {
  const folder = temporaryFolder(onTestFinished);
  const file = join(folder, 'it.yaml');
  writeFileSync(file, text);
  const io = stubIo({ model, execute: inlineExecutor(model) });
  await runProgram(['explain', file, '--jobs', '1'], io);
  return io.stdout.text.replace(/\s+/g, ' ');
}

test.each(sampleOf(Object.entries(BLOCKED), 2))('the commands agree on %s', async (name, parts) => {
  const text = clusterWith(...parts);
  const hunt = scenarioUnderTest(text);
  const trial = hunt.with([FAULT]);
  const { violation } = hunt.subject.attempt(trial);
  const [hunted] = diagnoseViolation(hunt.subject, trial, violation).proposals;
  const { title, price, set } = hunted;
  expect(hunted.name).toBe(name);

  const timed = `${text}duration: 150s\nfaults: [${JSON.stringify(FAULT)}]`;
  const explained = await explain(timed);
  expect(explained.replace(/[\d.]+ (s|min) instead/g, 'N instead')).toContain(
    `with ${set.join(', ')}: N instead of no recovery ${title}; trade-off: ${price}`,
  );

  const options = { only: ['host:pg1'], moments: 1, remedies: true };
  const drilled = await drill(hunt.subject.run, localSimulator(), options);
  const changes = Object.fromEntries(
    set.map((each) => each.split('=')).map(([path, to]) => [path, parse(to)]),
  );
  expect(drilled.remedies[0]).toMatchObject({
    title,
    changes,
    causes: [{ name, price }],
  });
  expect(JSON.stringify(drilled.cluster)).not.toContain('Automatic, by');
});

test('the error of a property names a remedy once', () => {
  const property = always(scenarioUnderTest(clusterWith(`${PATRONI} {}`)), invariants.noSplitBrain);
  const once = /^(?!(.*: a watchdog \(){2}).*remedy \(patroni-no-watchdog\): a watchdog \(/s;
  expect(() => property([{ at: '10s', pause: 'pg1.patroni', for: '60s' }])).toThrow(once);
});

test('explain reports only those speculative edits that end the outage', async () => {
  const cluster = clusterWith('repmgr: {failover: automatic, witness: {zone: a}}');
  const timed = `${cluster}duration: 150s\nfaults: [{at: 10s, zone_outage: a}]`;
  const explained = await explain(timed);
  expect(explained).toContain('instead of no recovery a witness in another zone');
  expect(explained).not.toContain('wal_keep_size');
});
