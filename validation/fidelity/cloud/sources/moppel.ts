/**
 * Random reads from EBS, by Kaarel Moppel. The points are the two EBS rows of the post's table; its
 * run in memory was limited by pgbench's single thread.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

const CPU = 'The m6idn.xlarge has the CPU of an m6i, and its own EBS limits are not reached.';
const SETTINGS = 'The server is PostgreSQL 17, with a quarter of the memory as shared buffers.';

const IO2: Benchmark = {
  title: 'select-only, local, data larger than memory, io2',
  publisher: 'Moppel',
  builtin: 'select-only',
  isLocal: true,
  usesSocket: true,
  threads: 1,
  synchronousCommit: true,
  version: 17,
  fillfactor: 80,
  disk: { kind: 'io2', size: '500GB', iops: 40_000 },
  source:
    'github.com/kmoppel/kmoppel.github.io at 97cbbfb, ' +
    '_posts/2025-04-24-is-striping-postgres-data-volumes-a-free-lunch.md',
  assumed: [CPU, SETTINGS],
};
const STRIPED: Benchmark = {
  ...IO2,
  title: 'select-only, local, data larger than memory, 16 striped gp3 volumes',
  disk: { kind: 'gp3', size: '500GB', iops: 48_000, throughput: '2000MB/s' },
  assumed: [CPU, SETTINGS, 'The 16 volumes are one volume with the sum of their limits.'],
};

const RUN = {
  ...{ machine: { cores: 4, memory: '16GB', like: 'm6i' }, vcpus: 4 },
  ...{ sharedBuffers: '4GB', scale: 8000, clients: 16 },
};

export const MOPPEL: readonly Published[] = [
  { name: 'moppel-io2', benchmark: IO2, ...RUN, tps: 24_338 },
  { name: 'moppel-striped', benchmark: STRIPED, ...RUN, tps: 28_871 },
];
