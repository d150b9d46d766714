/**
 * Single-row inserts on Azure Database for PostgreSQL, by arsenvlad. The points are from the later
 * of two runs. The Python client tops out near 3,000/s, so results above a third of that
 * are left out.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

const ALONE: Benchmark = {
  title: 'single inserts, Azure, TLS',
  publisher: 'arsenvlad',
  builtin: 'single-insert',
  isLocal: false,
  synchronousCommit: true,
  tls: true,
  version: 16,
  disk: { kind: 'premium-ssd-v2', size: '128GB', iops: 3_500 },
  source: 'github.com/arsenvlad/azure-db-zr-bench at 52492cf, results/report2.md',
  assumed: [
    'The 128 GB Premium SSD is a Premium SSD v2 with its burst limit of 3,500 IOPS.',
    'Shared buffers are a quarter of the memory, and the table has 100,000 rows.',
    'The Python client takes no time.',
  ],
};
const NEAR: Benchmark = {
  ...ALONE,
  title: 'single inserts, Azure, TLS, synchronous standby in the same zone',
  standby: 'same-zone',
};
const FAR: Benchmark = {
  ...ALONE,
  title: 'single inserts, Azure, TLS, synchronous standby in another zone',
  standby: 'other-zone',
};

function point(
  benchmark: Benchmark,
  clients: number,
  [tps, p95Ms, p99Ms]: readonly [number, number, number],
): Published {
  return {
    name: `arsenvlad-${benchmark.standby ?? 'alone'}-${clients}`,
    ...{ benchmark, clients, tps, p95Ms, p99Ms },
    ...{ machine: 'D4ds_v5', vcpus: 4, sharedBuffers: '4GB', scale: 1 },
  };
}

export const ARSENVLAD: readonly Published[] = [
  point(ALONE, 1, [569, 3.17, 5.25]),
  point(NEAR, 1, [322, 4.14, 6.03]),
  point(FAR, 1, [277, 5.59, 8.36]),
  point(NEAR, 4, [923, 6.33, 9.32]),
  point(FAR, 4, [846, 7.62, 12.22]),
];
