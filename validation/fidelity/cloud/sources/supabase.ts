/**
 * pgbench on EC2, by Supabase. The points have 50 clients, on the smallest server and on the
 * largest one that is smaller than the client's host. One more has the fewest clients, where
 * flushes decide.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

const READ: Benchmark = {
  title: 'select-only, remote, EC2',
  publisher: 'Supabase',
  builtin: 'select-only',
  isLocal: false,
  synchronousCommit: true,
  version: 12,
  settings: { max_wal_size: '4GB', wal_compression: 'on' },
  disk: { kind: 'gp2', size: '10GB' },
  source:
    'github.com/supabase/benchmarks-archive at 69d6f3c, postgrest/RESULTS_*.txt ' +
    '(median of three runs)',
  assumed: ['The 10 GB root volume is a gp2 volume with burst credits.'],
};
const WRITE: Benchmark = {
  ...READ,
  title: 'tpcb-like with foreign keys, remote, EC2',
  builtin: 'tpcb-like-foreign-keys',
};

const SMALL = { machine: 'm5a.large', vcpus: 2, sharedBuffers: '2GB', scale: 50 };
const LARGE = { machine: 'm5a.2xlarge', vcpus: 8, sharedBuffers: '8GB', scale: 50 };

export const SUPABASE: readonly Published[] = [
  { name: 'supabase-read-2', benchmark: READ, ...SMALL, clients: 50, tps: 21_611 },
  { name: 'supabase-read-8', benchmark: READ, ...LARGE, clients: 50, tps: 92_722 },
  { name: 'supabase-write-2', benchmark: WRITE, ...SMALL, clients: 50, tps: 2_091 },
  { name: 'supabase-write-8', benchmark: WRITE, ...LARGE, clients: 50, tps: 8_142 },
  { name: 'supabase-write-8-few', benchmark: WRITE, ...LARGE, clients: 10, tps: 3_029 },
];
