/** pgbench with few clients on RDS and Aurora, by Antti Viitala. */
import type { Benchmark, Published } from '../benchmarks.ts';

const FEW_CLIENTS = {
  builtin: 'tpcb-like',
  isLocal: false,
  synchronousCommit: true,
  tls: true,
  steady: true,
  assumed: [],
  protocol: 'simple',
  version: 15,
  publisher: 'Antvirf',
  source:
    'github.com/Antvirf/antvirf.github.io at b18a8c95ed, ' +
    'content/posts/aws-rds-vs-aurora-postgresql-performance-comparison.md (median of the runs)',
} as const;
const GP2: Benchmark = {
  ...FEW_CLIENTS,
  title: 'tpcb-like, few clients, RDS on gp2 with burst credits',
  disk: { kind: 'gp2', size: '100GB' },
};
const DRAINED_GP2: Benchmark = {
  ...GP2,
  title: 'tpcb-like, few clients, RDS on gp2 without burst credits',
  isDrained: true,
};
const SMALL_AURORA: Benchmark = {
  ...FEW_CLIENTS,
  title: 'tpcb-like, few clients, Aurora',
  storage: 'aurora',
};

/** A point with few clients on 75 GB of data and a db.r6g.large. */
function few(prefix: string, benchmark: Benchmark, clients: number, tps: number): Published {
  const host = { machine: 'db.r6g.large', vcpus: 2, sharedBuffers: null };
  return { name: `${prefix}-${clients}-clients`, benchmark, ...host, scale: 5000, clients, tps };
}

export const ANTVIRF: readonly Published[] = [
  { ...few('gp2', GP2, 4, 818), meanMs: 4.89 },
  // The source's mean of 9.87 ms contradicts its throughput.
  few('gp2', GP2, 8, 902),
  { ...few('gp2', GP2, 12, 809), meanMs: 14.84 },
  { ...few('drained-gp2', DRAINED_GP2, 8, 83), meanMs: 96 },
  { ...few('drained-gp2', DRAINED_GP2, 12, 91), meanMs: 132.2 },
  { ...few('aurora', SMALL_AURORA, 4, 444), meanMs: 9 },
  { ...few('aurora', SMALL_AURORA, 8, 722), meanMs: 11.08 },
  { ...few('aurora', SMALL_AURORA, 12, 924), meanMs: 12.99 },
];
