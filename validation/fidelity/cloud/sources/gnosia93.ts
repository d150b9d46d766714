/**
 * sysbench on EC2 and Aurora, by gnosia93. The points have eight clients for each vCPU, on both EC2
 * instances and on the smallest, middle and largest Intel instance of Aurora.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

const PAGES = 'github.com/gnosia93/oracle-to-postgres at 717d185, appendix';
const ONE_TABLE = "One table has the rows of sysbench's 32 tables.";
const NEAR = 'The client is in the same zone, because two clients have a latency below 6 ms.';
const FAR = 'The client is in another zone, because two clients have a latency above 14 ms.';
const SIZE = 'The instance is a 4xlarge, as the text says; later launch commands say 8xlarge.';

const SYSBENCH = {
  publisher: 'gnosia93',
  builtin: 'oltp_read_write',
  isLocal: false,
  synchronousCommit: true,
  steady: true,
} as const;
const EC2: Benchmark = {
  ...SYSBENCH,
  title: 'sysbench read-write, EC2',
  version: 11,
  settings: { max_wal_size: '30GB' },
  disk: { kind: 'io1', size: '600GB', iops: 30_000 },
  source: `${PAGES}/postgres-ec2-graviton2.md`,
  assumed: [ONE_TABLE, SIZE, NEAR],
};
const FAR_EC2: Benchmark = {
  ...EC2,
  title: 'sysbench read-write, EC2, client in another zone',
  isInOtherZone: true,
  assumed: [ONE_TABLE, SIZE, FAR],
};
const AURORA: Benchmark = {
  ...SYSBENCH,
  title: 'sysbench read-write, Aurora, TLS',
  version: 12,
  tls: true,
  storage: 'aurora',
  source: `${PAGES}/postgres-aurora-graviton2.md`,
  assumed: [ONE_TABLE, NEAR],
};
const FAR_AURORA: Benchmark = {
  ...AURORA,
  title: 'sysbench read-write, Aurora, TLS, client in another zone',
  isInOtherZone: true,
  assumed: [ONE_TABLE, FAR],
};

function point(
  benchmark: Benchmark,
  machine: string,
  vcpus: number,
  [tps, meanMs, p95Ms]: readonly [number, number, number],
): Published {
  return {
    ...{ name: `gnosia93-${machine}`, benchmark, machine, vcpus, tps, meanMs, p95Ms },
    ...{ sharedBuffers: '40GB', scale: 1600, clients: 8 * vcpus },
  };
}

export const GNOSIA93: readonly Published[] = [
  point(EC2, 'r5.4xlarge', 16, [6_750, 18.94, 27.17]),
  point(FAR_EC2, 'r6g.4xlarge', 16, [6_571, 19.44, 23.1]),
  point(FAR_AURORA, 'db.r5.2xlarge', 8, [1_604, 39.87, 51.02]),
  point(AURORA, 'db.r5.8xlarge', 32, [6_892, 37.1, 92.42]),
  point(FAR_AURORA, 'db.r5.16xlarge', 64, [11_990, 42.6, 84.47]),
];
