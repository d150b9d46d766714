/**
 * pgbench on EC2, from CloudLogics' comparison with its own cloud. Of the source's three hosts,
 * only the EC2 instance has a CPU and a disk with presets. The points are both runs on it.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

const READ: Benchmark = {
  title: 'select-only, local, four clients for each core',
  publisher: 'CloudLogics',
  builtin: 'select-only',
  isLocal: true,
  usesSocket: true,
  threads: 16,
  synchronousCommit: true,
  protocol: 'simple',
  version: 16,
  settings: { max_wal_size: '32GB', checkpoint_timeout: '15min', wal_compression: 'on' },
  disk: { kind: 'gp3', size: '500GB', iops: 3_000, throughput: '125MB/s' },
  source:
    'github.com/jdubyou/cl-bench at 64d3223, results/ip-172-31-80-34-20261030T1921Z, with ' +
    'RESULTS.md at 97e6926 and tests/03_postgres.sh at b04961c',
  assumed: [],
};
/** The server's log has no checkpoint between the load of the data and the end of the run. */
const WRITE: Benchmark = {
  ...READ,
  title: 'tpcb-like, local, gp3, between checkpoints',
  builtin: 'tpcb-like',
};

const HOST = { machine: 'r7a.4xlarge', vcpus: 16, sharedBuffers: '30GB', scale: 1000 };

export const CLOUDLOGICS: readonly Published[] = [
  { name: 'cloudlogics-read', benchmark: READ, ...HOST, clients: 64, tps: 402_765, meanMs: 0.159 },
  { name: 'cloudlogics-write', benchmark: WRITE, ...HOST, clients: 32, tps: 16_308, meanMs: 1.959 },
];
