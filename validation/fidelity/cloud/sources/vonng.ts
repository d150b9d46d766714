/**
 * pgbench on a c5d.metal, by Ruohang Feng (Vonng). The points are a lone reader, one reader for
 * each core, and writers at their peak and far beyond it.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

const READ: Benchmark = {
  title: 'select-only, local, Unix socket',
  publisher: 'Vonng',
  builtin: 'select-only',
  isLocal: true,
  usesSocket: true,
  synchronousCommit: false,
  version: 14,
  fillfactor: 95,
  settings: { fsync: 'off', full_page_writes: 'off', autovacuum: 'off', max_wal_size: '200GB' },
  disk: { kind: 'nvme' },
  source: 'github.com/Vonng/pgtpc at 9528c00, pgbench/aws.c5d.metal.extreme.md',
  assumed: ['The c5d.metal is a c5d.24xlarge.'],
};
const WRITE: Benchmark = {
  ...READ,
  title: 'tpcb-like, local, Unix socket, no fsync',
  builtin: 'tpcb-like',
};

const HOST = { machine: 'c5d.24xlarge', vcpus: 96, sharedBuffers: '128GB', scale: 4000 };

export const VONNG: readonly Published[] = [
  { name: 'vonng-read-1', benchmark: READ, ...HOST, clients: 1, tps: 40_284 },
  { name: 'vonng-read-48', benchmark: READ, ...HOST, clients: 48, tps: 1_296_712 },
  { name: 'vonng-write-32', benchmark: WRITE, ...HOST, clients: 32, tps: 137_127 },
  { name: 'vonng-write-256', benchmark: WRITE, ...HOST, clients: 256, tps: 79_073 },
];
