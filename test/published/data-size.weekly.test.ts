/**
 * Throughput by data size (T. Vondra, github.com/tvondra/wal-segment-size-tests, 2017): 750 MB, 4.5
 * GB and 30 GB on host A (4 cores, 8 GB, six SATA SSDs) and B (16 cores, 32 GB, one NVMe).
 * Transactions a second, for tpcb-like and simple-update:
 *
 *   A   8,620   8,048   4,704     13,245  11,525   5,211
 *   B  31,347  33,512  17,304     52,720  50,366  19,867
 *
 * The source gives neither the client counts nor the disk latencies; they are assumed. Host B needs
 * about ten seconds until most pages of 4.5 GB have had their full-page image, so that size is
 * tested on A only. The WAL segment size, which the source varies, is not modelled.
 *
 * Known miss: on host A, 30 GB lower the throughput less than published. The simulated CPUs stay 86
 * to 100% busy and the disk 14 to 28%. Either the real disks were slower under mixed reads and
 * writes, or four hours reach a state (reads that first evict a dirty buffer, concurrent
 * checkpoints) that seconds do not. Run length is not the whole cause: simple-update still had 0.64
 * after 240 s.
 */
import { test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { between, plusMinus, publishedIn } from './compare.ts';
import { metric, play } from './run.ts';

const compare = publishedIn('[Vondra, 2017](https://github.com/tvondra/wal-segment-size-tests)');

const MACHINES = {
  A: { cores: 4, memory: '8GB', buffers: '2GB', clients: 16, latency: '0.1ms', iops: 75_000 },
  B: { cores: 16, memory: '32GB', buffers: '8GB', clients: 32, latency: '0.05ms', iops: 230_000 },
} as const;
const THROUGHPUT = { A: '1500MB/s', B: '900MB/s' } as const;

function throughput(
  machine: keyof typeof MACHINES,
  builtin: 'tpcb-like' | 'simple-update',
  scale: number,
): number {
  const { cores, memory, buffers, clients, latency, iops } = MACHINES[machine];
  const speed = `iops: ${iops}, throughput: ${THROUGHPUT[machine]}`;
  const result = play(`
duration: 2.6s
warmup: 2s
hardware:
  db:
    cores: ${cores}
    memory: ${memory}
    disk: {kind: nvme, read: ${latency}, fsync: ${latency}, ${speed}}
hosts: {lab: {hardware: db}}
postgresql:
  version: 13
  shared_buffers: ${buffers}
  max_wal_size: 32GB
  checkpoint_timeout: 30min
servers: {pg1: {host: lab}}
workload:
  pgbench: {scale: ${scale}}
  transactions: {t: {builtin: ${builtin}}}
  clients: {c: {host: lab, count: ${clients}, run: t, connect: pg1}}
`);
  return metric(result, 'throughput.tps');
}

const HOSTS = sampleOf(['A', 'B'], 2);

test.runIf(HOSTS.includes('A')).each([
  { builtin: 'tpcb-like', published: [8_620, 8_048, 4_704] },
  { builtin: 'simple-update', published: [13_245, 11_525, 5_211] },
] as const)('host A, $builtin: data that fits in memory costs under 15%', (row) => {
  const {
    builtin,
    published: [small, medium, large],
  } = row;
  const base = throughput('A', builtin, 50);
  const ratio = (scale: number) => throughput('A', builtin, scale) / base;
  const quantity = (size: string) => `4 cores, ${builtin}: tps on ${size} / on 750 MB`;
  compare(quantity('4.5 GB'), ratio(300), medium / small, between(0.85, 1.15));
  compare(quantity('30 GB'), ratio(2000), large / small, plusMinus(0.15), {
    knownMiss: 'the real disks may be slower than assumed, and the real runs took hours.',
  });
});

test.runIf(HOSTS.includes('B')).each([
  { builtin: 'tpcb-like', published: 17_304 / 31_347 },
  { builtin: 'simple-update', published: 19_867 / 52_720 },
] as const)('host B, $builtin: data as large as memory lowers throughput', (row) => {
  const { builtin, published } = row;
  const ratio = throughput('B', builtin, 2000) / throughput('B', builtin, 50);
  compare(`16 cores, ${builtin}: tps on 30 GB / on 750 MB`, ratio, published, plusMinus(0.15));
});
