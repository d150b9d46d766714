import { z } from 'zod';
import type { Calibration } from '../calibrate.ts';
import type { Experiment, Metrics, Point } from '../experiment.ts';
import { machine, postgresql } from '../experiment.ts';
import { meta, readMeasurements } from '../measurements.ts';
import type { Measured, Predicted } from '../row.ts';

const number = z.number({ error: 'is not a number' });

const point = z.object({
  kind: z.enum(['kill', 'partition', 'switchover']),
  ttl: number,
  loop_wait: number,
  retry_timeout: number,
  client_outage_s: number,
  new_first_accepted_write_s: number,
  old_was_etcd_leader: z.boolean(),
  old_last_accepted_write_s: number,
  local_writes_lost: number,
  /** Seconds between the last renewal of the leader key and the fault; only in V11b. */
  renewed_before_s: number.optional(),
});

const file = z.object({ meta, points: z.array(point).min(1) });

type Measurement = z.output<typeof point>;

const FAULT_SECONDS = 30;
/** In a third of the seeds the etcd leader is on the primary's node. */
const SEEDS = 60;

function processors(clusters: string): string[] {
  return [
    `${clusters} clusters shared the two cores; the scenario has one, with free clients.`,
    'An idle etcd member used 1.5% of a core; a simulated one uses none.',
  ];
}

/** V11: when a Patroni primary stops accepting writes, and when its successor starts. */
export const v11: Experiment = {
  name: 'V11',
  title: 'Failover and switchover under Patroni',
  differences: [
    ...processors('Two'),
    'Outages are compared twice: grouped by the kind of fault, and, without the range check, ' +
      'split by whether etcd had to elect a leader.',
  ],
  ablatedEvery: 0,
  points: (folder, calibration) =>
    pointsOf(folder, 'V11', calibration, (runs) => [
      ...gathered(runs, kindOf, OUTAGE),
      ...gathered(runs.filter(isFailover), nameOf, FAILOVER, false),
      ...gathered(runs.filter(isCutOff), cutOffOf, CUT_OFF),
    ]),
};

/** V11b: many repeats of V11, with a chosen etcd leader. */
export const v11b: Experiment = {
  name: 'V11b',
  title: 'Many repeats of the failovers, on another host',
  differences: [
    ...processors('Four'),
    'The agents had seen etcd members fail before, so three in four primaries used the member ' +
      'on their own node; one in three does in the scenario.',
  ],
  ablatedEvery: 0,
  points: (folder, calibration) =>
    pointsOf(folder, 'V11b', withUsualAgents(calibration), (runs) => [
      ...gathered(runs.filter(isFailover), nameOf, FAILOVER),
      ...gathered(
        runs.filter((run) => !isFailover(run)),
        kindOf,
        OUTAGE,
      ),
      ...gathered(runs.filter(isCutOff), cutOffOf, CUT_OFF),
    ]),
};

/** V11b ran on the host where Patroni's default times were measured, so they are not scaled. */
function withUsualAgents(calibration: Calibration): Calibration {
  return { ...calibration, profile: { ...calibration.profile, agent_factor: 1 } };
}

/** Measurements of one kind, which form one point. */
interface Group {
  readonly name: string;
  readonly runs: readonly Measurement[];
  readonly predict: Predict;
  /** Whether the repeats should lie in the 90% range of the runs. */
  readonly isRanged: boolean;
}

function gathered(
  runs: readonly Measurement[],
  nameBy: (run: Measurement) => string,
  predict: Predict,
  isRanged = true,
): Group[] {
  return [...Map.groupBy(runs, nameBy)].map(([name, own]) => ({
    name,
    runs: own,
    predict,
    isRanged,
  }));
}

function pointsOf(
  folder: string,
  experiment: string,
  calibration: Calibration,
  groupsOf: (runs: readonly Measurement[]) => readonly Group[],
): Point[] {
  const read = readMeasurements(folder, experiment, file);
  const box = machine(read.meta, calibration);
  const settings = postgresql(read.meta, { wal_sender_timeout: '10s', shared_buffers: '64MB' });
  return groupsOf(read.points).map(({ name, runs, predict, isRanged }): Point => {
    const first = runs[0]!;
    return {
      name,
      measured: predict.measured(runs),
      scenario: scenarioOf(first, box, settings),
      needs: [],
      seeds: SEEDS,
      predict: (metrics) => predict.predicted(first, metrics),
      ...(isRanged ? { ranged: ['outage_s', 'new_leader_s', 'old_writes_s'] } : {}),
    };
  });
}

function isFailover({ kind }: Measurement): boolean {
  return kind !== 'switchover';
}

function isCutOff({ kind }: Measurement): boolean {
  return kind === 'partition';
}

function cutOffOf({ ttl }: Measurement): string {
  return `the leader that is cut off, ttl ${ttl} s`;
}

function kindOf({ kind, ttl }: Measurement): string {
  return `${kind}, ttl ${ttl} s`;
}

function nameOf(run: Measurement): string {
  const who = run.old_was_etcd_leader ? 'with the leader of etcd' : 'another led etcd';
  return `${kindOf(run)}, ${who}`;
}

interface Predict {
  measured(runs: readonly Measurement[]): Measured;
  predicted(of: Measurement, metrics: Metrics): Predicted;
}

/** The client's write interval in seconds, which is the resolution of a measured outage. */
const TICK = 0.05;

function inTicks(seconds: number): number {
  return Math.round(seconds / TICK) * TICK;
}

/**
 * The time between two acknowledged writes. The simulator's outage starts at the first failed
 * attempt, one tick later.
 */
const OUTAGE: Predict = {
  measured: (runs) => ({ outage_s: runs.map((run) => inTicks(run.client_outage_s)) }),
  predicted: (_, metrics) => ({ outage_s: inTicks(metrics['clients.app.outage.write']! + TICK) }),
};

/**
 * The outage, the time until the new primary accepts writes (a local client notices within 50 ms),
 * and that time less the random rest of the lease.
 */
const FAILOVER: Predict = {
  measured: (runs) => ({
    ...OUTAGE.measured(runs),
    new_leader_s: runs.map((run) => run.new_first_accepted_write_s),
    after_lease_s: runs.flatMap(({ ttl, renewed_before_s: before, ...run }) =>
      before === undefined ? [] : [run.new_first_accepted_write_s - (ttl - before)],
    ),
  }),
  predicted(run, metrics) {
    const { old_was_etcd_leader: led } = run;
    const elected = metrics['failover.etcd_leader_changed']! > 0;
    if (elected !== led) return { outage_s: null, new_leader_s: null, after_lease_s: null };
    const phase = (name: string) => metrics[`failover.${name}.mean`]!;
    const after = phase('expiry') + phase('race') + phase('promotion');
    return {
      ...OUTAGE.predicted(run, metrics),
      new_leader_s: phase('detection') + after,
      after_lease_s: after,
    };
  },
};

/** How long an isolated primary keeps accepting writes, and how many of them are lost. */
const CUT_OFF: Predict = {
  measured: (runs) => ({
    old_writes_s: runs.map((run) => run.old_last_accepted_write_s),
    lost_commits_cut_off: runs.map((run) => run.local_writes_lost),
  }),
  predicted(_, metrics) {
    const silence = metrics['clients.local.outage.write'] ?? 0; // to the end of the run
    return {
      old_writes_s: AFTER_SECONDS - silence,
      lost_commits_cut_off: metrics['commits.lost'],
    };
  },
};

const AFTER_SECONDS = 50;

function scenarioOf(
  { kind, ttl, loop_wait, retry_timeout }: Measurement,
  box: Record<string, unknown>,
  settings: Record<string, unknown>,
) {
  const timing = { ttl, loop_wait, retry_timeout };
  return {
    warmup: '10s',
    duration: `${FAULT_SECONDS + AFTER_SECONDS}s`,
    network: {
      zones: { a: 'here', b: 'here', c: 'here', d: 'here' },
      rtt: { 'same-zone': '0.1ms', 'same-region': '0.1ms' },
    },
    hardware: { box },
    hosts: {
      box: { zone: 'd', hardware: 'box' },
      h1: { host: 'box', zone: 'a' },
      h2: { host: 'box', zone: 'b' },
      h3: { host: 'box', zone: 'c' },
    },
    postgresql: settings,
    servers: {
      n1: { host: 'h1' },
      n2: { host: 'h2', standby_of: 'n1' },
      n3: { host: 'h3', standby_of: 'n1' },
    },
    patroni: { version: '3.0.2', ...timing, maximum_lag_on_failover: '1MB', use_pg_rewind: true },
    etcd: { version: '3.4.23', members: ['a', 'b', 'c'] },
    workload: {
      transactions: { write: { builtin: 'simple-update' } },
      clients: { app: CLIENT, ...(kind === 'partition' ? { local: PROBER } : {}) },
    },
    faults: FAULTS[kind],
  };
}

/** The measured client was custom: it tries the three hosts in turn, one every 50 ms. */
const CLIENT = {
  zone: 'd',
  count: 1,
  every: '50ms',
  run: 'write',
  login_timeout: '500ms',
  socket_timeout: '1s',
  connect: { hosts: 'all', target_session_attrs: 'read-write', one_host_per_attempt: true },
};

/** A client on the primary's node that writes every 50 ms. */
const PROBER = { zone: 'a', count: 1, every: '50ms', run: 'write', connect: 'n1' };

const at = `${FAULT_SECONDS}s`;

const FAULTS = {
  kill: [
    { at, crash: 'n1.patroni' },
    { at, crash: 'etcd.a' },
    { at, crash: 'n1' },
  ],
  partition: [
    { at, for: '45s', partition: [['a'], ['b', 'c', 'd']] },
    { at: '74s', crash: 'n1.patroni' }, // before the partition heals, as measured
    { at: '74s', crash: 'n1' },
  ],
  switchover: [{ at, switchover: { from: 'n1' } }],
} as const;
