/**
 * Hour-long pgbench runs on a two-socket server, by Percona. The points are both scales with the
 * fewest and the most clients.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

const WRITE: Benchmark = {
  title: 'tpcb-like, local, SATA SSD',
  publisher: 'Percona',
  builtin: 'tpcb-like',
  isLocal: true,
  usesSocket: true,
  synchronousCommit: true,
  steady: true,
  protocol: 'simple',
  version: 11,
  settings: { max_wal_size: '100GB', checkpoint_timeout: '6min', wal_compression: 'on' },
  disk: { kind: 'nvme', size: '1900GB', iops: 95_000, throughput: '500MB/s' },
  source:
    'github.com/Percona-Lab-results/THP-POSTGRESQL-2019 at ab92175, ' +
    'results/pgbench-tpcb/60m/disabled-thp (median of three runs)',
  assumed: [
    'The server is that of percona.com/blog/2018/12/20/benchmark-postgresql-with-linux-hugepages.',
    'Its Xeon E5-2683 v3 is as fast as the CPU of an m4.',
    'Its SATA SSD has the latencies of NVMe, 95,000 IOPS and 500 MB/s.',
  ],
};

function point(scale: number, clients: number, tps: number): Published {
  return {
    ...{ name: `percona-${scale}-${clients}`, benchmark: WRITE, scale, clients, tps },
    ...{ machine: { cores: 56, memory: '256GB', like: 'm4' }, vcpus: 56, sharedBuffers: '64GB' },
  };
}

export const PERCONA: readonly Published[] = [
  point(3000, 64, 33_330),
  point(3000, 256, 41_142),
  point(7000, 64, 31_135),
  point(7000, 256, 36_537),
];
