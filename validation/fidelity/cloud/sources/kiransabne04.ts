/**
 * pgbench on EC2, from kiransabne04's baseline for an extension. The points are both built-in
 * scripts without the extension, from the series with the most runs.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

const READ: Benchmark = {
  title: 'select-only, local, one client for each core',
  publisher: 'kiransabne04',
  builtin: 'select-only',
  isLocal: true,
  usesSocket: true,
  synchronousCommit: true,
  version: 17,
  disk: { kind: 'nvme' },
  source:
    'github.com/kiransabne04/pg_stat_index_queries at 2302204, ' +
    'bench/results/2026-10-27-aws-c7gd.xlarge-pg17-runs10.md (mean of ten runs), with ' +
    'bench/run.sh at 8159b59',
  assumed: [
    'The c7gd.xlarge is an m7gd.xlarge, which has the same CPU and drive. The data fits in the ' +
      'memory of both.',
  ],
};
const WRITE: Benchmark = {
  ...READ,
  title: 'tpcb-like, local, one client for each core, local NVMe',
  builtin: 'tpcb-like',
  steady: true,
};

const RUN = { machine: 'm7gd.xlarge', vcpus: 4, sharedBuffers: '1GB', scale: 100, clients: 4 };

export const KIRANSABNE04: readonly Published[] = [
  { name: 'kiransabne04-read', benchmark: READ, ...RUN, tps: 91_850 },
  { name: 'kiransabne04-write', benchmark: WRITE, ...RUN, tps: 7_472 },
];
