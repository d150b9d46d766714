/**
 * pgbench on CloudNativePG with local NVMe, from the AKS blog. The points are both its figures.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

const WRITE: Benchmark = {
  title: 'tpcb-like, local NVMe, TLS, synchronous standby in another zone',
  publisher: 'Microsoft AKS',
  builtin: 'tpcb-like',
  isLocal: false,
  synchronousCommit: true,
  tls: true,
  steady: true,
  standby: 'other-zone',
  protocol: 'simple',
  version: 17,
  settings: { max_wal_size: '6GB', checkpoint_timeout: '15min', wal_compression: 'lz4' },
  disk: { kind: 'nvme' },
  source:
    'github.com/Azure/AKS at 8d1c8909, website/blog/2025-07-09-postgresql-nvme, with ' +
    'github.com/eh8/acstor-pgsql at 9a02313, acstor.sh',
  assumed: [
    'An Lsv3 instance has the CPU of an m6i, the Xeon of the same generation.',
    'The server is PostgreSQL 17, and both sizes have the settings of the script.',
    "The client is in the primary's zone, and one standby stands for the quorum of one in two.",
  ],
};

function point(vcpus: number, tps: number): Published {
  return {
    ...{ name: `aks-${vcpus}`, benchmark: WRITE, vcpus, tps },
    machine: { cores: vcpus, memory: `${8 * vcpus}GB`, like: 'm6i' },
    ...{ sharedBuffers: '32GB', scale: 1000, clients: 64 },
  };
}

export const MICROSOFT_AKS: readonly Published[] = [point(16, 15_000), point(64, 26_000)];
