import { afterAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { ladderOf, load, removePlans } from '../../scripts/shared/ladder-harness.ts';
import { ladderText } from '../../src/report/terminal/ladder.ts';
import { plainStyle } from '../../src/report/terminal/style.ts';
import type { CatalogTable } from '../../src/sql/compile/tables/catalog.ts';
import { baselineOf, windowsOf } from '../../src/studies/baseline/baseline.ts';
import { ladderAtPeak } from '../../src/studies/ladder/at-peak.ts';
import { type Ladder, STEPS, type TriedRung } from '../../src/studies/ladder/ladder.ts';
import { partitionedSchema } from '../../src/studies/ladder/partition-ddl.ts';
import type { Proposal, StepName } from '../../src/studies/ladder/step.ts';

afterAll(removePlans);

/** One core that spends 10 ms on a SELECT, and so serves at most 100 a second. */
const SCENARIO = `
duration: 2s
warmup: 1s
hardware:
  db: {cores: 1, memory: 4GB, price: 100, profile: {costs: {statements: {select: {execute: 10ms}}}}}
servers: {main: {}}
workload:
  pgbench: {scale: 1}
  transactions:
    read: {builtin: select-only}
    write: {builtin: simple-update}
    hot: |
      \\set aid random(1, 5)
      SELECT abalance FROM pgbench_accounts WHERE aid = :aid;
  clients: {app: {count: 8, rate: 20/s, run: read}}
slo: [latency.p99 < 100ms]
`;

const CHEAP = 'hardware.db.profile=null';
const clients = (group: string): string => `workload.clients.app=${group}`;
const statuses = ({ rungs }: Ladder): string[] => rungs.map(({ status }) => status);

function tried({ rungs }: Ladder, name: StepName): TriedRung {
  return rungs.find(({ step }) => step === name) as TriedRung;
}

function expectFirst(ladder: Ladder, name: StepName): void {
  const at = STEPS.findIndex((step) => step.name === name);
  expect(ladder.today.suffices).toBe(false);
  expect(ladder.first).toBe(name);
  expect(statuses(ladder).indexOf('suffices')).toBe(at);
  expect(statuses(ladder).indexOf('not needed')).toBe(at === STEPS.length - 1 ? -1 : at + 1);
}

describe('the first step that suffices', () => {
  it('is none for a server at a fifth of its capacity', async () => {
    const ladder = await ladderOf(SCENARIO);
    expect(ladder).toMatchObject({ first: 'today', changes: {} });
    expect(new Set(statuses(ladder))).toEqual(new Set(['not needed']));
  });

  it('is tuning if 300 MB of data meet 128 MB of shared buffers', async () => {
    const slo = 'slo=[servers.main.buffers.hit_ratio > 0.99]';
    const ladder = await ladderOf(SCENARIO, [CHEAP, 'workload.pgbench.scale=20', slo]);
    expectFirst(ladder, 'tune');
    expect(ladder.changes).toMatchObject({ 'postgresql.shared_buffers': '1GB' });
    expect(Object.keys(ladder.changes!).join()).not.toMatch(/sync|full_page|wal_level/);
  });

  it('is pooling if 200 idle clients meet 100 connections', async () => {
    const group = clients('{count: 200, think: 1s, run: read}');
    expectFirst(await ladderOf(SCENARIO, [CHEAP, group, 'slo=[errors == 0]']), 'pool');
  });

  it('is replication, with four standbys, if reads need 2.5 cores', async () => {
    const set = ['workload.clients.app.rate=250/s', 'slo=[latency.p50 < 40ms]'];
    const ladder = await ladderOf(SCENARIO, set);
    expectFirst(ladder, 'replicate');
    expect(ladder.today.bottleneck?.name).toBe('main CPU');
    expect(tried(ladder, 'replicate').outcome).toMatchObject({ servers: 5, monthlyCost: 500 });

    const printed = ladderText(ladder, plainStyle(60)).join('\n');
    const yaml = printed.slice(
      printed.lastIndexOf('set:'),
      printed.indexOf('Steps that are not needed'),
    );
    expect(parse(yaml).set).toEqual(ladder.changes);
  });

  it('keeps the pooler if both connections and CPU run out, and its changes apply', async () => {
    const group = clients('{count: 200, think: {mean: 1s}, run: read}');
    const set = [group, 'duration=3s', 'warmup=2s', 'slo=[errors == 0, latency.p50 < 40ms]'];
    const ladder = await ladderOf(SCENARIO, set);
    expectFirst(ladder, 'replicate');
    expect(tried(ladder, 'replicate').buildsOn).toEqual(['pool']);

    const { run, simulator } = await load(SCENARIO, set);
    const derived = await simulator.derive(run, ladder.changes!);
    if (!derived.ok) throw new Error('the changes are invalid');
    const [result] = await simulator.simulate([{ run: derived.run, seed: 1 }]);
    expect(result!.slo).toMatchObject([{ holds: true }, { holds: true }]);
    const baseline = await baselineOf(run, simulator, { seed: 1 });
    const [window] = await windowsOf(baseline, derived.run, simulator);
    expect(window!.result.slo).toEqual(tried(ladder, 'replicate').outcome.slo);
  });

  it('is caching if a hot read must be faster than its CPU time', async () => {
    const set = ['workload.clients.app.run=hot', 'slo=[latency.p50 < 1ms]'];
    const ladder = await ladderOf(SCENARIO, set);
    expectFirst(ladder, 'cache');
    expect(tried(ladder, 'cache').buildsOn).toEqual([]);
  });

  it('is sharding if writes need more than one disk', async () => {
    const disk = 'hardware.db.disk={kind: nvme, iops: 100}';
    const big = ['workload.pgbench.scale=1000', 'hardware.db.memory=1GB'];
    const group = clients('{count: 10, run: write}');
    const set = [CHEAP, disk, ...big, group, 'slo=[throughput.tps > 100]'];
    const ladder = await ladderOf(SCENARIO, set);
    expectFirst(ladder, 'shard');
    expect(ladder.rungs[2]).toMatchObject({ reason: expect.stringContaining('no read-only') });
  });

  it('does not exist if a commit must be faster than an fsync', async () => {
    const set = [CHEAP, 'hardware.db.disk={fsync: 5ms}', 'workload.clients.app.run=write'];
    const ladder = await ladderOf(SCENARIO, [...set, 'slo=[latency.p50 < 4ms]']);
    expect(ladder).toMatchObject({ first: null, changes: null });
  });
});

it('judges the peak of a long run, and lists the checks that need faults', async () => {
  const rate = 'workload.clients.app.rate={steps: {0s: 5/s, 1h: 150/s}}';
  const slo = 'slo=[latency.p99 < 100ms, commits.lost == 0]';
  const { run, simulator } = await load(SCENARIO, ['duration=2h', rate, slo]);
  const ladder = await ladderAtPeak(run, simulator);
  expect(ladder).toMatchObject({ first: 'replicate', unchecked: ['commits.lost == 0'] });
});

it('judges a peak with fewer transactions, and leaves out a group that does no work', async () => {
  const { run, simulator } = await load(
    `
duration: 1h
servers: {pg1: {}}
slo: [clients.batch.latency.p99 < 100ms, clients.never.errors == 0]
workload:
  pgbench: {scale: 1}
  transactions: {slow: {script: "SELECT 1;\\n\\\\sleep 200 ms\\n"}}
  clients:
    web: {count: 2, run: select-only, rate: 4/s, ends: 50min}
    batch: {count: 2, run: slow, rate: 1/s, starts: 50min}
    never: {count: 1, run: slow, rate: {steps: {0s: 0}}}
`,
    [],
  );
  const ladder = await ladderAtPeak(run, simulator);
  expect(ladder.today.slo).toMatchObject([{ holds: false, left: expect.any(Number) }]);
  expect(ladder).toMatchObject({ first: null, unchecked: ['clients.never.errors == 0'] });
});

it('keeps commits synchronous on the workers', async () => {
  const standby = ['servers.pg2={standby_of: main}', 'postgresql.synchronous_standby_names=pg2'];
  const { run, simulator } = await load(SCENARIO, [...standby, 'workload.clients.app.run=write']);
  const proposal = (STEPS.at(-1)!.propose(run) as Proposal[][])[0]![0]!;
  const derived = await simulator.derive(run, proposal.changes);
  if (!derived.ok) throw new Error(derived.problems[0]!.why);
  const [result] = await simulator.simulate([{ run: derived.run, seed: 1 }]);
  expect(result!.metrics['throughput.write']).toBeGreaterThan(10);
  expect(result!.metrics['waits.IPC.SyncRep']).toBeGreaterThan(0);
});

it('partitions only the named table of a dump', () => {
  const table = { schema: 'app', name: 'Log' } as CatalogTable;
  const dump = (only: string, options: string): string => `\\restrict key
    CREATE FUNCTION f() RETURNS void AS $$ CREATE TABLE app."Log" (a int); $$ LANGUAGE sql;
    CREATE TABLE other."Log" (a int);
    CREATE TABLE app."Log" (a numeric(4, 1) DEFAULT ')') ${options};
    ALTER TABLE ${only} app."Log" ADD PRIMARY KEY (a);`;
  expect(partitionedSchema(dump('ONLY', 'WITH (fillfactor = 90)'), table, 'PARTITION BY X')).toBe(
    dump('', 'PARTITION BY X'),
  );
});
