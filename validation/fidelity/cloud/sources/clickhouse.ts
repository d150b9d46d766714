/** pgbench on managed services with large data, from ClickHouse's PostgresBench. */
import type { Benchmark, Published } from '../benchmarks.ts';

/** The services ran with their defaults, and libpq prefers TLS. */
const POSTGRESBENCH = {
  builtin: 'tpcb-like',
  isLocal: false,
  synchronousCommit: true,
  tls: true,
  steady: true,
  publisher: 'ClickHouse',
  assumed: [],
  source: 'github.com/ClickHouse/PostgresBench at fd12147 (median of three runs)',
} as const;
const LARGE_NVME: Benchmark = {
  ...POSTGRESBENCH,
  title: 'tpcb-like, large data, local NVMe, TLS',
  disk: { kind: 'nvme' },
  assumed: ['max_wal_size is 6 GB, as on RDS.'],
  settings: { max_wal_size: '6GB' },
};
const LARGE_RDS: Benchmark = {
  ...POSTGRESBENCH,
  title: 'tpcb-like, large data, RDS, TLS',
  disk: { kind: 'gp3', size: '1000GB', iops: 16_000, throughput: '500MB/s' },
};
const LARGE_AURORA: Benchmark = {
  ...POSTGRESBENCH,
  title: 'tpcb-like, large data, Aurora, TLS',
  version: 17,
  storage: 'aurora',
};
const LARGE_NEON: Benchmark = {
  ...POSTGRESBENCH,
  title: 'tpcb-like, large data, Neon, TLS',
  disk: { kind: 'nvme' },
  storage: 'neon',
  assumed: ['The compute has the generic CPU, with two threads per core.'],
};

/** The scale factors of PostgresBench, by the size of the database in GB. */
const SCALES = { 100: 6_849, 500: 34_247 } as const;

/** A point of PostgresBench. Only a server that has no parameter group is given shared buffers. */
function large(
  prefix: string,
  benchmark: Benchmark,
  instance: string | null,
  [vcpus, gigabytes]: readonly [number, keyof typeof SCALES],
  [tps, meanMs, p99Ms]: readonly [number, number, number],
): Published {
  return {
    ...{ name: `${prefix}-${vcpus}-${gigabytes}gb`, benchmark, vcpus, tps, meanMs, p99Ms },
    ...{ scale: SCALES[gigabytes], clients: 256 },
    machine: instance ?? { cores: vcpus, memory: `${4 * vcpus}GB` },
    sharedBuffers: instance?.startsWith('db.') ? null : `${vcpus}GB`,
  };
}

export const CLICKHOUSE: readonly Published[] = [
  large('nvme', LARGE_NVME, 'm8gd.xlarge', [4, 100], [5_952, 43, 86.1]),
  large('nvme', LARGE_NVME, 'm8gd.4xlarge', [16, 100], [28_344, 9.01, 11.8]),
  large('nvme', LARGE_NVME, 'm8gd.4xlarge', [16, 500], [26_102, 9.79, 13.3]),
  large('rds', LARGE_RDS, 'db.m8gd.xlarge', [4, 100], [4_728, 54.1, 126.8]),
  large('rds', LARGE_RDS, 'db.m8gd.4xlarge', [16, 100], [7_288, 35.1, 97.7]),
  large('rds', LARGE_RDS, 'db.m8gd.4xlarge', [16, 500], [4_636, 55.2, 130]),
  large('aurora', LARGE_AURORA, 'db.r6gd.xlarge', [4, 100], [2_556, 100.1, 310.4]),
  large('aurora', LARGE_AURORA, 'db.r6g.4xlarge', [16, 100], [12_465, 20.5, 39.4]),
  large('aurora', LARGE_AURORA, 'db.r6g.4xlarge', [16, 500], [10_055, 25.4, 46.5]),
  large('neon', LARGE_NEON, null, [4, 100], [2_820, 90.8, 116.6]),
  large('neon', LARGE_NEON, null, [16, 100], [8_483, 30.2, 49.1]),
  large('neon', LARGE_NEON, null, [16, 500], [7_646, 33.5, 57.2]),
];
