/**
 * pgbench on EC2, from snoutdata's baseline for its router. The points are the direct reads of one
 * server, with the fewest and the most clients. The source's writes are not pgbench's own scripts.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

const READ: Benchmark = {
  title: 'select-only, remote, many clients for each vCPU',
  publisher: 'snoutdata',
  builtin: 'select-only',
  isLocal: false,
  synchronousCommit: true,
  settings: { max_wal_size: '6GB', checkpoint_timeout: '20min' },
  disk: { kind: 'gp3', size: '20GB' },
  source:
    'github.com/snoutdata/snout-lepis at e0e9479, bench/results/2026-10-18-aws-scaleout.md ' +
    '(the rerun)',
  assumed: [
    "Connections do not use TLS, which PostgreSQL's container image does not set up.",
    'The tables of the other workloads take no shared buffers.',
  ],
};

const RUN = { benchmark: READ, machine: 'c7g.xlarge', vcpus: 4, sharedBuffers: '1944MB' };

export const SNOUTDATA: readonly Published[] = [
  { name: 'snoutdata-32', ...RUN, scale: 100, clients: 32, tps: 73_191, p99Ms: 0.95 },
  { name: 'snoutdata-256', ...RUN, scale: 100, clients: 256, tps: 47_896, p99Ms: 13.596 },
];
