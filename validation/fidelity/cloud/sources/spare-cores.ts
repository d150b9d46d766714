/** pgbench on Google Cloud instances, by Spare Cores (CC BY-SA 4.0). */
import type { Benchmark, Published } from '../benchmarks.ts';

/** The source gives 64 to 300 GiB, or no size. */
const PD_SSD = { kind: 'pd-ssd', size: '300GB' };
const INSPECTOR =
  'github.com/SpareCores/sc-inspector-data, data/gcp/INSTANCE/pgbench_postgres_multi';
const RESULTS = 'github.com/SpareCores/sc-db-benchmark-tmp, RESULTS.md at 2a53939412';

const READ: Benchmark = {
  title: 'select-only, remote',
  publisher: 'Spare Cores',
  assumed: ['The disk is a 300 GB pd-ssd volume.'],
  builtin: 'select-only',
  isLocal: false,
  synchronousCommit: true,
  disk: PD_SSD,
  source: `${INSPECTOR}_ro_durable`,
};
const WRITE: Benchmark = {
  title: 'tpcb-like, asynchronous commit, remote',
  publisher: 'Spare Cores',
  assumed: READ.assumed,
  builtin: 'tpcb-like',
  isLocal: false,
  synchronousCommit: false,
  disk: PD_SSD,
  source: `${INSPECTOR}_tpcb_async`,
};
const LOCAL_READ: Benchmark = {
  ...READ,
  title: 'select-only, local',
  isLocal: true,
  source: `${RESULTS}, runs 6 and 8`,
};
const CROWDED_READ: Benchmark = {
  ...READ,
  title: 'select-only, remote, 1,500 clients',
  source: `${RESULTS}, run 10`,
};
const LOCAL_WRITE: Benchmark = {
  ...WRITE,
  title: 'tpcb-like, asynchronous commit, local',
  isLocal: true,
  source: `${RESULTS}, run 9`,
};
const LOCAL_DURABLE_WRITE: Benchmark = {
  ...LOCAL_WRITE,
  title: 'tpcb-like, local',
  synchronousCommit: true,
};

type Latency = readonly [meanMs?: number, p99Ms?: number];

/** A point on a GCP instance, with a quarter of the memory as shared buffers. */
function gcp(
  prefix: string,
  benchmark: Benchmark,
  machine: string,
  [scale, clients, tps, oneClientTps]: readonly [number, number, number, number?],
  [meanMs, p99Ms]: Latency = [],
  commit?: string,
): Published {
  const [family, shape, size] = machine.split('-');
  const vcpus = Number(size);
  const gigabytes = vcpus * (shape === 'highcpu' ? 2 : 4);
  return {
    ...{ name: `${prefix}-${family}-${size}`, benchmark, machine, vcpus, scale, clients, tps },
    sharedBuffers: `${gigabytes / 4}GB`,
    ...(oneClientTps !== undefined && { oneClientTps }),
    ...(meanMs !== undefined && { meanMs }),
    ...(p99Ms !== undefined && { p99Ms }),
    ...(commit !== undefined && { commit }),
  };
}

export const SPARE_CORES: readonly Published[] = [
  gcp('read', READ, 'n2-standard-2', [65, 16, 34_039, 4_027], [0.47, 1.14], '4d23cd9fbc'),
  gcp('read', READ, 'n2-standard-16', [65, 512, 329_547, 1_110], [1.55, 2.75], '0cc4352ce7'),
  gcp('read', READ, 'n2-standard-32', [65, 384, 687_834, 6_257], [0.56, 1.21], '53179e9b6a'),
  gcp('read', READ, 'n2-standard-128', [65, 1024, 1_372_297, 6_205], [0.74, 3.61], 'aae0e2fedb'),
  gcp('read', READ, 't2d-standard-2', [65, 32, 43_171, 3_767], [0.74, 1.7], '3acfa32079'),
  gcp('read', READ, 't2d-standard-4', [65, 48, 82_957, 7_134], [0.58, 1.43], 'd7c859e970'),
  gcp('read', READ, 't2d-standard-32', [65, 512, 622_925, 4_114], [0.82, 1.92], '5e3cee2c38'),
  gcp('write', WRITE, 'n2-standard-2', [68, 16, 4_600, 629], [3.48, 5.95], 'bc115e9883'),
  gcp('write', WRITE, 'n2-standard-32', [272, 192, 70_429, 1_018], [2.73, 5.87], 'f82d884748'),
  gcp('write', WRITE, 'n2-standard-64', [272, 256, 98_795, 1_333], [2.59, 6.15], '31ee627eb6'),
  gcp('write', WRITE, 't2d-standard-4', [68, 32, 10_972, 991], [2.92, 5.4], '04c7c14a98'),
  gcp('write', WRITE, 't2d-standard-16', [68, 64, 33_868, 987], [1.89, 3.88], '15f66f38a3'),
  gcp('local-read', LOCAL_READ, 't2d-standard-4', [65, 4, 71_603], [0.054, 0.078]),
  gcp('local-read', LOCAL_READ, 't2d-standard-60', [65, 60, 979_769], [0.06, 0.143]),
  gcp('local-read', LOCAL_READ, 'c3d-highcpu-360', [65, 360, 3_089_473], [0.11]),
  gcp('crowded-read', CROWDED_READ, 'c2d-standard-32', [65, 1500, 471_308, 8_349]),
  gcp('write', WRITE, 'n2-standard-96', [1087, 512, 109_480, 787], [], '31397e69bb'),
  gcp('write', WRITE, 'n2-standard-128', [1087, 256, 104_921, 945], [], '0fc694582d'),
  gcp('hot-rows', LOCAL_WRITE, 'c3d-highcpu-360', [65, 360, 98_958]),
  gcp('hot-rows-durable', LOCAL_DURABLE_WRITE, 'c3d-highcpu-360', [65, 180, 38_144]),
  gcp('many-rows', LOCAL_WRITE, 'c3d-highcpu-360', [4347, 180, 156_246]),
  gcp('local-read-1-client', LOCAL_READ, 't2d-standard-4', [65, 1, 14_997], [0.066, 0.094]),
  gcp('local-read-2-clients', LOCAL_READ, 't2d-standard-4', [65, 2, 29_452], [0.067, 0.091]),
  gcp('local-read-3-clients', LOCAL_READ, 't2d-standard-4', [65, 3, 50_029], [0.059, 0.087]),
  gcp('local-read-15-clients', LOCAL_READ, 't2d-standard-60', [65, 15, 224_764], [0.066, 0.083]),
  gcp('local-read-30-clients', LOCAL_READ, 't2d-standard-60', [65, 30, 355_877], [0.084, 0.307]),
];
