/** Published runs of `pgbench --rate`. The points were chosen before they were simulated. */
import type { Benchmark, Published } from '../cloud/benchmarks.ts';
import { replay } from '../cloud/replay.ts';
import { READ } from '../cloud/sources/andrezc98.ts';
import type { RatePoint } from './point.ts';

/** The first run of each Intel and AMD set-up, at 80% of its peak throughput. */
const READS: Benchmark = {
  ...READ,
  title: 'select-only at 80% of the peak, without the schedule lag',
  source:
    'github.com/andrezc98/armed-and-dangerous at 0733507, ' +
    'results/2026-09-27-task7-d3/postgres/{x86,amd}-*/run-1',
  assumed: [...READ.assumed, 'The tuned servers differ only in their shared buffers.'],
};

/** Both rates, over all the time in which no backup ran. */
const TRANSFERS: Benchmark = {
  title: 'three updates of cached rows, at a third and at two thirds of the peak',
  publisher: 'pg-delta-backup',
  builtin: 'transfer',
  isLocal: true,
  usesSocket: true,
  threads: 4,
  synchronousCommit: true,
  version: 17,
  fillfactor: 90,
  settings: { checkpoint_timeout: '30min', max_wal_size: '16GB', autovacuum: 'off' },
  disk: { kind: 'nvme', fsync: '200us' },
  source:
    'github.com/MattyWeee123/pg-delta-backup at 1fb8893, ' +
    'docs/experiments/EXP-12-source-slowdown.md, section "The null"',
  assumed: [
    'The n2-standard-8 has the CPU of an m5.',
    'A flush takes 0.2 ms, the middle of the published means.',
    "A third account stands for the client's own counter row, and nothing is rolled back.",
  ],
};

/** The runs on ext4 of the machine with one drive. Over a tenth were skipped or late in both. */
const UPDATES: Benchmark = {
  title: 'simple-update for an hour, data larger than memory',
  publisher: 'Vondra',
  builtin: 'simple-update',
  isLocal: true,
  usesSocket: true,
  threads: 8,
  synchronousCommit: true,
  version: 16,
  steady: true,
  settings: { checkpoint_timeout: '15min', max_wal_size: '128GB' },
  disk: { kind: 'nvme', size: '960GB' },
  source:
    'github.com/tvondra/pg-fs-benchmark at 3ea1bb2 and 7deaf0e, ' +
    'xeon/*-mdraid-limit/0/ext4/10000/run-rw-1/pgbench.log',
  assumed: ['The two E5-2620 v3 are 24 threads of the generic CPU.', 'The drive is a generic one.'],
};

export const BENCHMARKS: readonly Benchmark[] = [READS, TRANSFERS, UPDATES];

/** `setUp.tps` is the rate of arrivals. */
function point(setUp: Omit<Published, 'name'>, metric: string, realMs: number): RatePoint {
  const source = setUp.benchmark.publisher;
  const name = `${source} at ${setUp.tps}/s`;
  const rate = `workload.clients.pgbench.rate=${setUp.tps}/s`;
  return {
    ...{ name, source, metric, realMs, isLowerBound: false },
    simulate: async (set) => (await replay({ ...setUp, name }, [rate, ...set])).result,
  };
}

function reads(
  machine: string,
  sharedBuffers: string,
  [clients, tps, p99Ms]: readonly [number, number, number],
): RatePoint {
  const setUp = { benchmark: READS, machine, vcpus: 16, sharedBuffers, scale: 1000, clients, tps };
  return point(setUp, 'latency.service.p99', p99Ms);
}

function transfers(tps: number, p99Ms: number): RatePoint {
  const host = { machine: { cores: 8, memory: '32GB', like: 'm5' }, vcpus: 8 };
  const load = { sharedBuffers: '128MB', scale: 2, clients: 32, tps };
  return point({ benchmark: TRANSFERS, ...host, ...load }, 'latency.p99', p99Ms);
}

function updates(tps: number, limitMs: number): RatePoint {
  const host = { machine: { cores: 24, memory: '64GB' }, vcpus: 24 };
  const load = { sharedBuffers: '8GB', scale: 10_000, clients: 32, tps };
  const late = point({ benchmark: UPDATES, ...host, ...load }, 'latency.p90', limitMs);
  return { ...late, isLowerBound: true };
}

export const PUBLISHED_POINTS: readonly RatePoint[] = [
  reads('m8i.4xlarge', '128MB', [128, 215_098, 0.618]),
  reads('m8i.4xlarge', '16GB', [256, 275_930, 0.64]),
  reads('m8a.4xlarge', '128MB', [256, 401_210, 0.594]),
  reads('m8a.4xlarge', '16GB', [256, 467_124, 0.535]),
  transfers(9_000, 0.856),
  transfers(18_100, 1.322),
  updates(10_000, 6),
  updates(25_000, 2),
];
