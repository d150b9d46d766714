/** pgbench on a small RDS instance, by ServersCamp. */
import type { Benchmark, Published } from '../benchmarks.ts';

const RDS: Benchmark = {
  title: 'tpcb-like, RDS, TLS',
  publisher: 'ServersCamp',
  assumed: [],
  builtin: 'tpcb-like',
  isLocal: false,
  synchronousCommit: true,
  tls: true,
  steady: true,
  disk: { kind: 'gp3', size: '500GB', iops: 12_000, throughput: '500MB/s' },
  source: 'github.com/serverscamp/pgbench-aws-vs-serverscamp, results/aws (median of three runs)',
};

function rds(scale: number, tps: number, meanMs: number): Published {
  const host = { machine: 'db.m6i.large', vcpus: 2, sharedBuffers: null };
  return { name: `rds-scale-${scale}`, benchmark: RDS, ...host, scale, clients: 32, tps, meanMs };
}

export const SERVERSCAMP: readonly Published[] = [
  rds(100, 3_976, 8.05),
  rds(1000, 2_762, 11.6),
  rds(10_000, 2_276, 14.1),
];
