/** A counterexample names the cause that was planted, and a remedy that removes it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runProgram } from '../../src/cli/program.ts';
import { always, eventually, invariants, scenarioUnderTest } from '../../src/testing/index.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { inlineExecutor } from '../cli/inline-executor.ts';
import { stubIo } from '../cli/stub.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const HOSTS = '{hosts: all, target_session_attrs: read-write}, connect_timeout: 2s';

function clusterWith({ pg2 = '', connect = `${HOSTS}, socket_timeout: 5s`, more = '' }): string {
  return `
network: {zones: {a: us-east-1, b: us-east-1, c: us-east-1}}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1, ${pg2}}}
patroni: {ttl: 20, loop_wait: 5, retry_timeout: 5, use_pg_rewind: on}
etcd: {members: [a, b, c]}
fencing: watchdog
workload: {clients: {app: {zone: c, rate: 1/s, run: simple-update, connect: ${connect}}}}
${more}`;
}

test.each([
  [
    /Cause: .*pg_hba.conf on pg2 does not/,
    { pg2: 'pg_hba: "host all all a scram-sha-256"' },
    { at: '10s', power_off: 'pg1' },
  ],
  [
    /Cause: .*the DNS answer for db.*target_session_attrs/s,
    { connect: 'dns.db', more: 'dns: {db: {ttl: 60s}}' },
    { at: '10s', switchover: 'pg2' },
  ],
])('the error of a property says %s', (cause, parts, fault) => {
  const property = eventually(scenarioUnderTest(clusterWith(parts)), invariants.eventuallyWritable);
  expect(() => property([fault])).toThrow(cause);
});

test('a standby that cannot rejoin gets a remedy, although no client suffers', () => {
  const text = clusterWith({}).replace('use_pg_rewind: on', 'use_pg_rewind: off');
  const property = eventually(scenarioUnderTest(text), invariants.boundedLag);
  const faults = [
    { at: '5s', partition: [['pg1'], ['pg2']], for: '6s' },
    { at: '10s', power_off: 'pg1', for: '60s' },
  ];
  expect(() => property(faults)).toThrow(/use_pg_rewind=on/);
});

test('commits that wait for a diverged server are first blamed on what it lacks', () => {
  const strict = 'synchronous_mode: on, synchronous_mode_strict: on';
  const text = clusterWith({ more: 'postgresql: {wal_log_hints: on}' }).replace(
    'use_pg_rewind: on',
    strict,
  );
  const property = eventually(scenarioUnderTest(text), invariants.eventuallyWritable);
  const faults = [
    { at: '20s', partition: [['pg1'], ['pg2']], for: '6s' },
    { at: '25s', power_off: 'pg1', for: '60s' },
  ];
  expect(() => property(faults)).toThrow(
    /^(?!.*(wal_log_hints=|strict=off|wal_keep_size=)).*Verified remedy.*use_pg_rewind=on/s,
  );
});

test('a software watchdog is named as a known weakness', () => {
  const property = always(scenarioUnderTest(clusterWith({})), invariants.noSplitBrain);
  expect(() => property([{ at: '10s', pause: 'a', for: '40s' }])).toThrow(
    /known weakness.*patroni.watchdog.*hardware/s,
  );
});

test('--keep-going lists a repeated cause once, with a tested remedy', async () => {
  const folder = temporaryFolder(onTestFinished);
  const file = join(folder, 'it.yaml');
  const more = 'invariants: [noSplitBrain]\nhunt: {faults: [{pause: [a]}], at_most: 1}';
  writeFileSync(file, clusterWith({ more }));
  const io = stubIo({ model, execute: inlineExecutor(model) });
  const options = ['--keep-going', '--runs', '5', '--json', '-', '--out', join(folder, 'f.yaml')];
  expect(await runProgram(['hunt', file, ...options], io)).toBe(1);
  expect(JSON.parse(io.stdout.text)).toMatchObject({
    coverage: { schedules: 5 },
    counterexamples: [{ remedy: { title: 'a hardware watchdog' } }],
  });
});
