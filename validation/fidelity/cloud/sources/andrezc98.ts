/**
 * pgbench on untuned servers in EKS, by andrezc98. The points are from the last day of runs, on the
 * Intel and the AMD instance. They have the fewest clients, and the fewest that saturate both.
 */
import type { Benchmark, Published } from '../benchmarks.ts';

export const READ: Benchmark = {
  title: 'select-only, remote, default settings, data in the page cache',
  publisher: 'andrezc98',
  builtin: 'select-only',
  isLocal: false,
  synchronousCommit: true,
  protocol: 'simple',
  disk: { kind: 'gp3', size: '200GB' },
  source:
    'github.com/andrezc98/armed-and-dangerous at 0733507, ' +
    'results/2026-09-27-task7-d3/postgres/*-stock/knee-c*.txt',
  assumed: [
    'The pod, which is limited to 15 CPUs and 56 GB, has the whole instance.',
    "The pods' network adds nothing to the round-trip time within a zone.",
  ],
};

function point(
  machine: string,
  clients: number,
  [tps, meanMs, p95Ms, p99Ms]: readonly [number, number, number, number],
): Published {
  return {
    ...{ name: `andrezc98-${machine}-${clients}`, benchmark: READ, machine, clients },
    ...{ vcpus: 16, sharedBuffers: '128MB', scale: 1000, tps, meanMs, p95Ms, p99Ms },
  };
}

export const ANDREZC98: readonly Published[] = [
  point('m8i.4xlarge', 16, [55_824, 0.286, 0.352, 0.465]),
  point('m8i.4xlarge', 256, [266_260, 0.96, 1.677, 2.376]),
  point('m8a.4xlarge', 16, [65_612, 0.244, 0.272, 0.353]),
  point('m8a.4xlarge', 256, [501_513, 0.509, 0.833, 1.105]),
];
