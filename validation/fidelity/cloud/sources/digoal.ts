/** pgbench on 1.5 TB of data in Alibaba Cloud, by digoal. The points are both runs of the post. */
import type { Benchmark, Published } from '../benchmarks.ts';

const READ: Benchmark = {
  title: 'select-only, local, data larger than memory, local SSDs',
  publisher: 'digoal',
  builtin: 'select-only',
  isLocal: true,
  usesSocket: true,
  synchronousCommit: false,
  version: 11,
  settings: {
    max_wal_size: '128GB',
    checkpoint_timeout: '35min',
    checkpoint_completion_target: '0.1',
    bgwriter_delay: '10ms',
    bgwriter_lru_maxpages: '1000',
    bgwriter_lru_multiplier: '10',
    wal_writer_delay: '10ms',
  },
  disk: { kind: 'nvme', size: '8000GB' },
  source: 'github.com/digoal/blog, 201809/20180916_01.md, on the machine of 20180913_01.md',
  assumed: [
    'The Xeon 8163 is as fast as the CPU of an m5.',
    'The eight striped SSDs are one NVMe drive.',
  ],
};
const WRITE: Benchmark = {
  ...READ,
  title: 'tpcb-like, asynchronous commit, local, data larger than memory, local SSDs',
  builtin: 'tpcb-like',
  steady: true,
  assumed: [...READ.assumed, 'The clients and their protocol are those of the select-only run.'],
};

const RUN = {
  ...{ machine: { cores: 64, memory: '503GB', like: 'm5' }, vcpus: 64 },
  ...{ sharedBuffers: '64GB', scale: 100_000, clients: 64 },
};

export const DIGOAL: readonly Published[] = [
  { name: 'digoal-read', benchmark: READ, ...RUN, tps: 118_053, meanMs: 0.542 },
  { name: 'digoal-write', benchmark: WRITE, ...RUN, tps: 42_058 },
];
