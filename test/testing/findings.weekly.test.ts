/** A hunt names every planted cause, and plain runs of its files agree with its table. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { findCauses } from '../../src/components/causes/catalog.ts';
import { loadScenario, simulate } from '../../src/index.ts';
import { nameOf } from '../../src/testing/causes/names.ts';
import { model } from '../../src/workers/simulator-model.ts';
import { BASE } from '../../validation/mistakes/catalog.ts';
import { inlineExecutor } from '../cli/inline-executor.ts';
import { hunt } from './hunt-command.ts';

const PAIR = ['servers.pg3=null', 'patroni={use_pg_rewind: on}', 'etcd.members=[a, b, c]'];
const ONE_FAULT = 'hunt={faults: [{pause: [pg1.patroni]}, {power_off: [pg1]}], at_most: 1}';
const OMITS_PG2 = 'workload.clients.app.connect.hosts=[pg1]';
const NOFAILOVER = 'servers.pg2.tags.nofailover=true';
const MISTAKEN = [...PAIR, ONE_FAULT, OMITS_PG2, NOFAILOVER];
const LOSSY = [
  ...['servers={pg1: {zone: a}}', 'postgresql={synchronous_commit: off, wal_writer_delay: 10s}'],
  ...['invariants=[noAcknowledgedLoss]', 'hunt={faults: [power_off], at_most: 1, duration: 40s}'],
];

const rerun = (path, set = []) =>
  simulate(loadScenario(readFileSync(path, 'utf8'), { set }).runs[0]);

test('no cause hides another, and `run` measures the harm of each row', async () => {
  const { status, names, counterexamples, written, out } = await hunt(MISTAKEN, ['--runs', '3']);
  expect([status, names.toSorted()]).toEqual([
    1,
    ['client-omitted-hosts', 'patroni-no-watchdog', 'patroni-nofailover'],
  ]);
  expect(written).toMatch(/found\.yaml$/);
  expect(out.replace(/\s+/g, ' ')).toContain('also need the change for patroni-nofailover');

  for (const { harm, written } of counterexamples) {
    const { verdict, metrics } = rerun(written);
    expect([verdict, metrics['commits.lost']]).toEqual(['failed', harm.lostCommits]);
    const longer = rerun(written, ['duration=8min']).metrics;
    expect(longer['outage.write.ongoing'] > 0).toBe(harm.downtime.isOngoing);
    expect(longer['split_brain.duration'] > harm.splitBrain.seconds).toBe(
      harm.splitBrain.isOngoing,
    );
  }
});

test('the repaired file passes with another seed, and fails with a new mistake', async () => {
  const orchestrator = "orchestrator={nodes: [a, b, c], RecoverMasterClusterFilters: '*'}";
  const set = ['servers.pg3=null', orchestrator, 'hunt={faults: [{power_off: [pg1]}], at_most: 1}'];
  const { names, repaired: file } = await hunt([...set, OMITS_PG2], ['--runs', '2']);
  expect(names.toSorted()).toEqual(['client-omitted-hosts', 'orchestrator-no-fencing']);
  expect(readFileSync(file, 'utf8')).not.toMatch(/invariants|except/);

  const again = (changes) => hunt(changes, ['--runs', '2', '--seed', '77'], { file });
  expect(await again([])).toMatchObject({ status: 0, accepted: ['orchestrator-no-fencing'] });
  expect(await again(['orchestrator.promotion_rules.pg2=must_not'])).toMatchObject({
    status: 1,
    names: ['orchestrator-must-not'],
  });
});

test('a change that drops a guard is a choice, which the repaired file does not make', async () => {
  const strict = ['patroni.synchronous_mode=on', 'patroni.synchronous_mode_strict=on'];
  const faults = 'hunt={faults: [{power_off: [pg2]}], at_most: 1}';
  const result = await hunt([...PAIR, ...strict, faults], ['--from', '1', '--runs', '1']);
  expect(result).toMatchObject({ names: ['patroni-strict'], treatment: 'choice' });
  const { patroni } = loadScenario(readFileSync(result.repaired, 'utf8')).scenario;
  expect(patroni.settings.synchronous_mode_strict).toBe(true);
});

test('a finding ends a hunt after 100 schedules, or at once if that is asked for', async () => {
  const whole = await hunt(LOSSY);
  expect(whole).toMatchObject({ names: ['local-commits'], coverage: { schedules: 100 } });
  expect(whole.out).not.toMatch(/accept|except/);
  const first = await hunt(LOSSY, ['--stop-at-first']);
  expect([first.status, first.coverage.schedules < 10]).toEqual([1, true]);
});

test('an interrupt prints the findings so far, and writes no repaired file', async () => {
  const abort = new AbortController();
  const execute = (job, hooks) => {
    if (job.tasks[0].trial.plan?.number > 0) abort.abort();
    return inlineExecutor(model)(job, hooks);
  };
  const result = await hunt(LOSSY, [], { execute, interrupted: abort.signal });
  expect(result).toMatchObject({ status: 1, names: ['local-commits'], repaired: null });
  expect(result.err).toMatch(/Found local-commits.*interrupted after 1 sch/s);
  expect(result.out).toContain('The hunt ended early');
});

test('an exhaustive hunt goes past an accepted cause', async () => {
  const accept = 'hunt.accept=[{cause: local-commits, lost_commits: 1k, downtime: unending}]';
  const result = await hunt([...LOSSY, accept], ['--exhaustive']);
  expect(result).toMatchObject({ status: 0, accepted: ['local-commits'] });
  expect(result.err).toContain(`${result.coverage.schedules} schedules with 1 fault`);
});

test('a repaired file accepts the downtime that was seen, and no longer one', async () => {
  const words = ['--runs', '2', '--slo', 'outage.write < 1s'];
  const first = await hunt([...LOSSY, 'postgresql={}'], words);
  const file = first.repaired;
  const seconds = Math.max(first.worst.onePart.downtime.seconds, first.harm.downtime.seconds);
  const [{ size }] = loadScenario(readFileSync(file, 'utf8')).scenario.hunt.accept;
  expect(size).toEqual({ downtime: Math.ceil(1.5 * seconds), lostCommits: 0, splitBrain: 0 });
  expect(await hunt([], words, { file })).toMatchObject({ status: 0, accepted: first.names });

  const slower = ['workload.clients.app.reconnect=4min', 'hunt.duration=5min'];
  const longer = await hunt(slower, words, { file });
  expect(longer).toMatchObject({ status: 1, names: first.names, accepted: [] });
  expect(longer.exceeded).toMatchObject([{ harm: 'downtime', accepted: size.downtime }]);
  expect(rerun(longer.written).metrics['outage.write']).toBeGreaterThan(size.downtime);
  expect(longer.out).toMatch(/allows\s+\S+\s+a\s+downtime\s+of/);
  expect((await hunt([...slower, ...longer.accept.set], words, { file })).status).toBe(0);
});

test.each([
  ['local-commits', []],
  ['{cause: local-commits}', ['downtime', 'lostCommits']],
  ['{cause: local-commits, downtime: 1h, lost_commits: 1}', ['lostCommits']],
  ['{cause: local-commits, downtime: 1h, lost_commits: 1k}', []],
])('the entry %s leaves these harms unaccepted: %j', async (entry, harms) => {
  const { status, exceeded = [] } = await hunt(
    [...LOSSY, `hunt.accept=[${entry}]`],
    ['--runs', '2'],
  );
  expect([status, exceeded.map(({ harm }) => harm)]).toEqual([harms.length > 0 ? 1 : 0, harms]);
});

test('the accepted downtime is that of reads, if their check has failed', async () => {
  const ro = { rate: '2/s', count: 1, run: 'select-only', connect: 'pg2', socket_timeout: '3s' };
  const set = [`workload.clients.ro=${JSON.stringify(ro)}`, 'hunt={faults: [{power_off: [pg2]}]}'];
  const { harm, accept } = await hunt(set, ['--runs', '2', '--slo', 'outage.read < 5s']);
  expect(harm.downtime.operation).toBe('read');
  expect(accept.set[0]).toContain('"downtime"');
});

test('an unending downtime is accepted only as such', async () => {
  const faults = 'hunt={faults: [{power_off: [pg1]}], at_most: 1}';
  const accepting = (downtime) => {
    const accept = `hunt.accept=[{cause: patroni-nofailover, downtime: ${downtime}}]`;
    return hunt([...PAIR, NOFAILOVER, faults, accept], ['--from', '1', '--runs', '1']);
  };
  expect((await accepting('10h')).exceeded).toMatchObject([{ occurred: 'unending' }]);
  expect((await accepting('unending')).accepted).toEqual(['patroni-nofailover']);
});

test('a misspelt cause is bad input', async () => {
  const { status, err } = await hunt([...LOSSY, 'hunt.accept=[local-comits]']);
  expect([status, err]).toEqual([2, expect.stringContaining('did you mean local-commits')]);
});

test('no remedy ends synchronous replication, also if the invariants are listed', async () => {
  const set = [
    ...[...PAIR, 'patroni={synchronous_mode: on, synchronous_mode_strict: on}'],
    ...['invariants=[eventuallyWritable]', 'hunt={faults: [{power_off: [pg1]}], at_most: 1}'],
  ];
  const result = await hunt(set, ['--from', '1', '--runs', '1']);
  expect(result).toMatchObject({ names: ['patroni-strict'], treatment: 'choice' });
});

test('an accepted check covers no other limit, and --slo drops no saved check', async () => {
  const words = (limit) => ['--runs', '1', '--slo', `outage.write < ${limit}`];
  const { repaired: file } = await hunt([...LOSSY, 'slo=[latency.p99 < 9s]'], words('1s'));
  expect(readFileSync(file, 'utf8')).toContain('latency.p99 < 9s');
  expect((await hunt([], words('1s'), { file })).status).toBe(0);
  expect((await hunt([], words('2s'), { file })).status).toBe(1);
});

test('an internal error in the test of a remedy is reported, and accepts nothing', async () => {
  const fault = { message: 'planted', stack: '', simulatedSeconds: 0 };
  const execute = async (job, hooks) =>
    job.set.length > LOSSY.length ? [{ fault }] : inlineExecutor(model)(job, hooks);
  const result = await hunt(LOSSY, ['--runs', '1'], { execute });
  expect(result).toMatchObject({
    status: 70,
    repaired: null,
    err: expect.stringContaining('planted'),
  });
});

test("a row does not show another cause's outage", async () => {
  const { counterexamples } = await hunt([...PAIR, ONE_FAULT, OMITS_PG2], ['--runs', '2']);
  const unending = counterexamples.filter(({ harm }) => harm.downtime.isOngoing);
  expect([counterexamples.length, unending.map(({ name }) => name)]).toEqual([
    2,
    ['client-omitted-hosts'],
  ]);
});

test('an accepted guard does not accept a tighter limit', () => {
  const [usual, tight] = [2 ** 20, 0].map((limit) => {
    const set = [...PAIR, `patroni.maximum_lag_on_failover=${limit}`];
    const { scenario } = loadScenario(BASE, { set });
    const causes = findCauses(scenario, { harms: ['no successor'], primary: 'pg1', clients: [] });
    return nameOf(causes.find(({ name }) => name === 'patroni-maximum-lag'));
  });
  expect(usual).not.toBe(tight);
});

test('a supervisor that is not described takes no blame for a mistake', async () => {
  const faults = 'hunt={faults: [{crash: [pg1.patroni, etcd.a]}], at_most: 1}';
  const { names } = await hunt([...PAIR, 'etcd.members=[a]', faults], ['--runs', '4']);
  expect(names.toSorted()).toEqual(['patroni-dcs-zones', 'patroni-no-watchdog']);
});
