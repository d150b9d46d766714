/**
 * The worker of `standbys.ts`: a primary under write load with one standby and with sixteen,
 * run from the built package.
 *
 * Whole runs alternate round by round. Measuring lag and loss costs a few percent, on hosts whose
 * speed varies by a third from second to second. So the runs with and without those meters advance
 * together in 60 alternating turns, and each turn's median over the rounds counts.
 */
import { performance } from 'node:perf_hooks';
import { parentPort } from 'node:worker_threads';
import { built } from '../../../scripts/shared/built.ts';
import type { Run } from '../../../src/run/index.ts';
import { median } from '../timing.ts';

/** Rounds for JIT warm-up, and measured rounds. */
const WARMING_ROUNDS = 3;
const ROUNDS = 21;
const TURNS = 60;

export interface StandbyRounds {
  readonly standbys: number;
  readonly transactions: number;
  /** Wall-clock seconds of each round, with all metrics and consistency checks. */
  readonly whole: readonly number[];
  /** Wall-clock seconds that the lag and loss meters add to an unmeasured run. */
  readonly ofLags: number;
}

type Scenarios = typeof import('../../../src/run/index.ts');
const { buildWorld }: typeof import('../../../src/run/build/world.ts') =
  await built('run/build/world.js');
const { simulate }: typeof import('../../../src/run/simulate.ts') = await built('run/simulate.js');
const { MetricSheet }: typeof import('../../../src/measure/family.ts') =
  await built('measure/family.js');
const { loadScenario }: Scenarios = await built('run/index.js');
const { SharedMeters }: typeof import('../../../src/measure/shared-meters.ts') = await built(
  'measure/shared-meters.js',
);
const {
  replicationFamily,
}: typeof import('../../../src/measure/metrics/replication/replication.ts') = await built(
  'measure/metrics/replication/replication.js',
);
const { replayAgeFamily }: typeof import('../../../src/measure/metrics/replication/replay-age.ts') =
  await built('measure/metrics/replication/replay-age.js');

function runWith(standbys: number): Run {
  const loaded = loadScenario(`
seed: 16
duration: 3s
warmup: 500ms
network: {zones: {a: us-east-1}, rtt: {same-zone: 0.3ms}}
hardware: {db: {cores: 8, memory: 2GB, disk: {kind: nvme, fsync: 0.3ms}}}
postgresql: {max_wal_senders: 20}
servers:
  main: {zone: a, hardware: db}
  standby: {zone: a, hardware: db, standby_of: main, replicas: ${standbys}}
workload:
  pgbench: {scale: 10}
  transactions: {write: {builtin: tpcb-like}}
  clients: {app: {zone: a, count: 32, rate: 2000/s, run: write, connect: main}}
`);
  if (!loaded.ok) throw new Error('the scenario does not load');
  return loaded.runs[0]!;
}

/** Runs the simulation, yielding after each turn. `measures` adds the lag and loss meters. */
function* turnsOf({ scenario }: Run, measures: boolean) {
  const { sim, observed } = buildWorld(scenario, scenario.seed);
  const shared = new SharedMeters(observed, null);
  const ledger = measures ? shared.ledger : null;
  const families = measures ? [replicationFamily, replayAgeFamily] : [];
  const meters = families.map((family) => family.measure(observed, shared));
  for (let turn = 1; turn <= TURNS; turn++) {
    sim.run((scenario.duration / TURNS) * turn);
    if (sim.now === scenario.warmup) for (const meter of meters) meter.restart();
    yield;
  }
  const sheet = new MetricSheet(sim.now - scenario.warmup);
  for (const meter of meters) meter.report(sheet);
  return ledger?.report;
}

function seconds(task: () => unknown): number {
  const started = performance.now();
  task();
  return (performance.now() - started) / 1000;
}

/**
 * Returns the seconds that the meters add to each turn. The order alternates to even out caching.
 */
function addedByLags(run: Run, round: number): number[] {
  const isFirst = round % 2 === 0;
  const [first, second] = [turnsOf(run, isFirst), turnsOf(run, !isFirst)];
  return Array.from({ length: TURNS + 1 }, () => {
    const difference = seconds(() => first.next()) - seconds(() => second.next());
    return isFirst ? difference : -difference;
  });
}

/** Returns the task's results in the measured rounds, for each run. */
function inRounds<T>(runs: readonly Run[], task: (run: Run, round: number) => T): T[][] {
  const length = WARMING_ROUNDS + ROUNDS;
  const all = Array.from({ length }, (_, round) => runs.map((run) => task(run, round)));
  return runs.map((_, run) => all.slice(WARMING_ROUNDS).map((round) => round[run]!));
}

function transactionsOf(run: Run): number {
  const result = simulate(run);
  if ('refused' in result) throw new Error('the scenario is refused');
  return result.cost.transactions;
}

function rounds(): StandbyRounds[] {
  const counts = [1, 16];
  const runs = counts.map(runWith);
  const timed = inRounds(runs, (run, round) => ({
    whole: seconds(() => simulate(run)),
    added: addedByLags(run, round),
  }));
  return timed.map((own, run) => {
    const ofTurns = own[0]!.added.map((_, turn) => median(own.map(({ added }) => added[turn]!)));
    return {
      standbys: counts[run]!,
      transactions: transactionsOf(runs[run]!),
      whole: own.map(({ whole }) => whole),
      ofLags: ofTurns.reduce((sum, each) => sum + each, 0),
    };
  });
}

parentPort?.postMessage(rounds());
