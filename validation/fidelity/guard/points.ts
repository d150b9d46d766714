/** The measured points whose errors CI checks. */
import { fileURLToPath } from 'node:url';
import { calibrate } from '../calibrate.ts';
import { readCalibrationData } from '../calibration-data.ts';
import { plainDisk, withDefaults } from '../defaults.ts';
import type { Metrics, Point } from '../experiment.ts';
import { EXPERIMENTS } from '../experiments/index.ts';
import { idOf } from '../labels.ts';
import { predict } from '../predict.ts';
import { targetOf } from '../row.ts';
import { type Edit, removeStalls, startOnly, withMeanLagBytes } from './edits.ts';
import type { Errors } from './limits.ts';

const DATA = fileURLToPath(new URL('../data', import.meta.url));

type Settings = 'calibrated' | 'default';

interface Options {
  /** Shortens a pgbench run to this many milliseconds after its warm-up. */
  readonly measuredMs?: number;
  /** The number of seeds that one trial averages; 1 by default. */
  readonly seeds?: number;
  readonly edit?: Edit;
  /** Replaces unsteady metrics of a run before they are compared. */
  readonly adjust?: (metrics: Metrics) => Metrics;
  /** The metrics to compare; by default, all that have a tolerance in the report. */
  readonly metrics?: readonly string[];
  /** The point is costly, so only some CI runs check it. */
  readonly takesTurns?: boolean;
}

type Choice = readonly [point: string, settings: Settings | 'both', options?: Options];

const SHORT: Options = { measuredMs: 500 };

const CHOICES: Readonly<Record<string, readonly Choice[]>> = {
  calibration: [
    ['select-only, synchronous_commit on', 'calibrated', SHORT],
    [
      'simple-update, synchronous_commit off',
      'calibrated',
      { ...SHORT, metrics: ['tps', 'p50_ms'] },
    ],
  ],
  clients: [
    ['select-only, synchronous_commit on, 1 clients', 'both', SHORT],
    ['select-only, synchronous_commit on, 64 clients', 'default', SHORT],
    [
      'select-only, synchronous_commit on, 64 clients',
      'calibrated',
      // The latency depends on which processes share a core, and so on the seed.
      { ...SHORT, seeds: 3, takesTurns: true },
    ],
    [
      'simple-update, synchronous_commit on, 16 clients',
      'default',
      { measuredMs: 1000, takesTurns: true },
    ],
  ],
  'sync-replication': [
    ["'a', on, a 2 ms, 8 clients", 'calibrated', { measuredMs: 2000, edit: removeStalls }],
    ["'a', remote_apply, a 0 ms, 1 clients", 'default', { measuredMs: 1000, takesTurns: true }],
  ],
  'lost-commits': [
    ['async, 25 ms, 500/s', 'calibrated', { seeds: 16, edit: startOnly('pgbench', '850ms') }],
    ['on, 25 ms, 500/s', 'default'],
  ],
  lag: [['500/s, 25 ms', 'calibrated', { adjust: withMeanLagBytes }]],
  checkpoints: [
    [
      '16 clients, checkpoint_timeout 30s, full_page_writes on, synchronous_commit on',
      'calibrated',
      // WAL and the latency tail can only be compared over whole checkpoint cycles.
      { measuredMs: 2000, metrics: ['tps', 'p50_ms'] },
    ],
  ],
  buffers: [
    ['uniform, shared_buffers 1500MB, 1 clients', 'both', SHORT],
    ['zipf, shared_buffers 64MB, 4 clients', 'default', SHORT],
    ['uniform, shared_buffers 64MB, memory 300 MB, 8 clients', 'calibrated', SHORT],
  ],
  conflicts: [['max_standby_streaming_delay 0, hot_standby_feedback off', 'calibrated']],
  bloat: [['repeatable read, one row read, 1000/s', 'calibrated']],
  connections: [
    ['select-only, 256 clients, pool of 10', 'both', SHORT],
    ['select-only -C, 1 clients, pool of 10', 'both', SHORT],
    ['select-only -C, 1 clients, direct', 'both', { measuredMs: 2000 }],
  ],
  partitions: [
    ['fanout, 0 partitions', 'both'],
    ['pruned, 100 partitions', 'both'],
    ['fanout fresh session, 100 partitions', 'calibrated'],
    ['DETACH + DROP 1 of 12 partitions', 'calibrated'],
  ],
  failover: [
    ['kill, ttl 30 s', 'calibrated', { seeds: 8, edit: startOnly('app', '29s') }],
    [
      'the leader that is cut off, ttl 30 s',
      'default',
      { seeds: 12, edit: startOnly('local', '29s') },
    ],
  ],
  'failover-repeats': [
    ['switchover, ttl 30 s', 'calibrated', { seeds: 3 }],
    ['kill, ttl 30 s, another led etcd', 'calibrated', { seeds: 8 }],
  ],
  pgbouncer: [
    ['transaction pool of 5, 50 clients', 'default'],
    ['session pool of 20, 200 clients, -C', 'calibrated', { measuredMs: 2000 }],
    ['filling a pool of 20, delay 2.5 ms', 'calibrated'],
    ['reserve of 3, waiters 0.7 s apart', 'calibrated'],
    ['Postgres down for 5 s, server_login_retry 4 s', 'calibrated'],
  ],
};

export interface GuardedPoint extends Options {
  /** The point's key in `errors.json`. */
  readonly name: string;
  /** The experiment's name in the report. */
  readonly experiment: string;
  readonly point: Point;
}

/** Returns the guarded points with their scenarios and measurements. */
export function guardedPoints(): GuardedPoint[] {
  const data = readCalibrationData(DATA);
  const calibration = calibrate(data);
  return Object.entries(CHOICES).flatMap(([experiment, choices]) => {
    const points = EXPERIMENTS.find(({ name }) => name === idOf(experiment))?.points(
      DATA,
      calibration,
    );
    return choices.flatMap(([name, settings, options = {}]) => {
      const found = points?.find((point) => point.name === name);
      if (!found) throw new Error(`${experiment} has no point "${name}"; correct it in CHOICES`);
      const all: Settings[] = settings === 'both' ? ['calibrated', 'default'] : [settings];
      return all.map((each) => ({
        ...options,
        name: `${experiment}, ${each}: ${name}`,
        experiment,
        point: shortened(
          each === 'default' ? withDefaults(found, plainDisk(data)) : found,
          options,
        ),
      }));
    });
  });
}

/** Cuts a point down to one trial, which has too few seeds to judge a range. */
function shortened(
  { ranged: _ranged, ...point }: Point,
  { measuredMs, seeds = 1, edit, adjust = (metrics) => metrics }: Options,
): Point {
  const scenario = { ...structuredClone(point.scenario) };
  edit?.(scenario);
  if (measuredMs !== undefined) {
    const warmupMs = Number(String(scenario['warmup']).replace(/ms$/, ''));
    scenario['duration'] = `${warmupMs + measuredMs}ms`;
  }
  return { ...point, seeds, scenario, predict: (metrics) => point.predict(adjust(metrics)) };
}

/** Simulates a point and returns its errors. Trials count from 0, and share no seeds. */
export function runTrial(
  { name, experiment, point, metrics }: GuardedPoint,
  trial: number,
): Errors {
  const { rows, refused } = predict(experiment, point, 1 + trial * point.seeds);
  if (refused !== null) throw new Error(`${name} cannot be simulated: ${refused}`);
  const compared = rows.filter(({ metric }) => metrics?.includes(metric) ?? targetOf(metric));
  return Object.fromEntries(compared.map(({ metric, error }) => [metric, error ?? Number.NaN]));
}
