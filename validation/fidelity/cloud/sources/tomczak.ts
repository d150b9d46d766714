/**
 * pgbench on Azure, from Szymon Tomczak's thesis. The points are both runs whose disks have no
 * cache on the host. The disks limited them, and their burstable CPUs never ran out of credits.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

function onDisk(disk: string, iops: number): Benchmark {
  return {
    title: `tpcb-like, data larger than memory, Azure, TLS, ${disk}`,
    publisher: 'Tomczak',
    builtin: 'tpcb-like',
    isLocal: false,
    synchronousCommit: true,
    tls: true,
    steady: true,
    protocol: 'simple',
    version: 16,
    settings: {
      max_wal_size: '25GB',
      checkpoint_timeout: '10min',
      wal_compression: 'pglz',
      bgwriter_delay: '20ms',
      vacuum_cost_page_miss: '10',
      data_checksums: 'on',
    },
    disk: { kind: 'premium-ssd-v2', size: '512GB', iops, throughput: '85MB/s' },
    source:
      'github.com/Dinozar1/azure-postgres-iaas-paas-benchmark at a2f096f, analysis/results.csv ' +
      '(mean of the sessions)',
    assumed: [
      'The B2s_v2 has the CPU of an m6i, and the client is in the same zone.',
      "Each disk is a Premium SSD v2 with the disk's baseline IOPS and the host's 85 MB/s.",
    ],
  };
}

function point(
  name: string,
  benchmark: Benchmark,
  [tps, meanMs, p95Ms, p99Ms]: readonly [number, number, number, number],
): Published {
  return {
    ...{ name: `tomczak-${name}`, benchmark, tps, meanMs, p95Ms, p99Ms },
    ...{ machine: { cores: 2, memory: '8GB', like: 'm6i' }, vcpus: 2 },
    ...{ sharedBuffers: '2GB', scale: 1000, clients: 25 },
  };
}

export const TOMCZAK: readonly Published[] = [
  point('standard', onDisk('Standard SSD', 500), [172.4, 146.3, 327.2, 396.9]),
  point('premium', onDisk('Premium SSD', 2_300), [935.5, 26.75, 54.55, 69.02]),
];
