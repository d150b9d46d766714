/**
 * pgbench across zones in EC2, from pg-raft's baselines on stock PostgreSQL. The points are from
 * the first series of the last campaign, with fsync on. They have the fewest clients and the most
 * up to 256, both without and with synchronous replication.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

const ALONE: Benchmark = {
  title: 'tpcb-like, local NVMe, client in another zone',
  publisher: 'pg-raft',
  builtin: 'tpcb-like',
  isLocal: false,
  isInOtherZone: true,
  roundTripUs: 580,
  synchronousCommit: true,
  protocol: 'simple',
  version: 18,
  settings: { max_wal_size: '16GB', checkpoint_timeout: '15min', data_checksums: 'on' },
  disk: { kind: 'nvme' },
  source:
    'github.com/dirac/pg-raft, bench/README.md, section 2026-11-23, scale 100 without WAL ' +
    'compression (run with the scripts at 2eb97c8)',
  assumed: [
    "The client's round trip takes as long as the source's ping.",
    'Connections do not use TLS, because the listed settings do not enable it.',
    'No checkpoint follows the load of the data, because the runs end within checkpoint_timeout.',
  ],
};
const REPLICATED: Benchmark = {
  ...ALONE,
  title: 'tpcb-like, local NVMe, client and synchronous standby in other zones',
  standby: 'other-zone',
  assumed: [...ALONE.assumed, 'One standby stands for the quorum of one in two.'],
};

function point(benchmark: Benchmark, clients: number, tps: number, meanMs: number): Published {
  const name = `pg-raft-${benchmark.standby ? 'standby' : 'alone'}-${clients}`;
  const host = { machine: 'i4i.8xlarge', vcpus: 32, sharedBuffers: '4GB' };
  return { name, benchmark, ...host, scale: 100, clients, tps, meanMs };
}

export const PG_RAFT: readonly Published[] = [
  point(ALONE, 25, 6_731, 3.714),
  point(ALONE, 200, 39_503, 5.056),
  point(REPLICATED, 25, 6_080, 4.112),
  point(REPLICATED, 200, 33_708, 5.927),
];
