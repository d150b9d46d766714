/**
 * A day of TPC-B on 900 GB (T. Vondra, github.com/tvondra/flushing-benchmark, 2016): WAL between
 * checkpoints, WAL per transaction, and the effect of checkpoint_flush_after.
 *
 * The day had 667 million transactions, so the tests scale down everything proportional: pages,
 * shared_buffers and max_wal_size, or, for the checkpoint phases, the clients and the IOPS. The
 * source does not describe the host; the IOPS are calibrated on the published throughput.
 *
 * Known miss: the median throughput should barely change with checkpoint_flush_after. Without it,
 * the simulated kernel writes everything that is due at once, so throughput alternates between a
 * stall and full speed. Linux throttles write-back (blk-wbt), which is not modelled.
 */
import { describe, expect, test } from 'vitest';
import { checkpointSegments } from '../../src/postgres/wal/retention.ts';
import { above, publishedIn, within } from './compare.ts';
import { metric, play } from './run.ts';

const compare = publishedIn('[Vondra, 2016](https://github.com/tvondra/flushing-benchmark)');

const GIGABYTE = 2 ** 30;

describe('the distance between checkpoints', () => {
  /** Up to version 10, which is not modelled, the divisor was 2 + target, giving 1,638. */
  test('64 GB give 4,096 segments / 1.5 from version 11 on', () => {
    const settings = { max_wal_size: 64 * GIGABYTE, checkpoint_completion_target: 0.5 };
    expect(checkpointSegments({ ...settings, wal_segment_size: 16 * 2 ** 20 })).toBe(2730);
  });
});

/** 1/400: 4 segments between checkpoints, 246,000 heap pages, 160 MB of shared buffers. */
const day = (fillfactor: number) => {
  const result = play(`
duration: 2s
warmup: 0.7s
hardware: {db: {cores: 16, memory: 2GB, disk: {kind: nvme}}}
hosts: {lab: {hardware: db}}
postgresql:
  version: 13
  shared_buffers: 160MB
  max_wal_size: 96MB                   # 4 segments * 1.5
  checkpoint_timeout: 30min
  bgwriter_delay: 10ms
  bgwriter_lru_maxpages: 1000
servers: {pg1: {host: lab}}
workload:
  pgbench: {scale: 150, fillfactor: ${fillfactor}}
  transactions: {t: {builtin: tpcb-like}}
  clients: {c: {host: lab, count: 32, run: t, connect: pg1}}
`);
  const transactions = metric(result, 'commits.acknowledged');
  return {
    bytes: metric(result, 'servers.pg1.wal.bytes') / transactions,
    walBytes: metric(result, 'servers.pg1.wal.bytes'),
    requested: metric(result, 'servers.pg1.checkpoints.requested'),
  };
};

describe('WAL per transaction', () => {
  const allHot = day(90);
  const noneHot = day(100); // full pages: each first update goes to another page and the index

  test('12,684 bytes lie between all updates HOT and none', () => {
    expect(allHot.bytes).toBeLessThan(12_684);
    expect(noneHot.bytes).toBeGreaterThan(12_684);
  });

  test('with half of the updates HOT, WAL is within 15% of the published bytes', () => {
    const half = (allHot.bytes + noneHot.bytes) / 2;
    compare('WAL per transaction, assuming half HOT (bytes)', half, 12_684, within(15));
  });

  test('a checkpoint is requested every 4 segments', () => {
    for (const { walBytes, requested } of [allHot, noneHot]) {
      expect(requested).toBeGreaterThan(1);
      expect(Math.abs(requested - walBytes / (4 * 16 * 2 ** 20))).toBeLessThanOrEqual(1);
    }
  });
});

/** 1/64: one client, a disk of 350 operations a second, 25 segments. */
const writing = (flushAfter: string, seed = 1) => {
  const result = play(`
seed: ${seed}
duration: 760s
warmup: 20s
hardware:
  db:
    cores: 4
    memory: 4GB
    disk: {kind: nvme, iops: 350}
    profile: {costs: {loopback_message: 0us}, processor: {spread_waits: off}}
hosts: {lab: {hardware: db}}
postgresql:
  version: 13
  shared_buffers: 1GB
  max_wal_size: 616MB
  checkpoint_timeout: 30min
  checkpoint_flush_after: ${flushAfter}
  bgwriter_delay: 10ms
  bgwriter_lru_maxpages: 1000
  bgwriter_flush_after: ${flushAfter}
servers: {pg1: {host: lab}}
workload:
  pgbench: {scale: 938, fillfactor: 90}
  transactions: {t: {builtin: tpcb-like}}
  clients: {c: {host: lab, count: 1, run: t, connect: pg1}}
`);
  const rates = result.series['throughput.tps']!.v.map((rate) => rate ?? 0).slice(10);
  const sorted = rates.sort((a, b) => a - b);
  const quantile = (p: number) => sorted[Math.floor(p * sorted.length)]!;
  return {
    tps: metric(result, 'throughput.tps'),
    tenth: quantile(0.1),
    median: quantile(0.5),
    requested: metric(result, 'servers.pg1.checkpoints.requested'),
    syncTime: metric(result, 'servers.pg1.checkpoints.sync_time'),
  };
};

describe('checkpoint_flush_after', () => {
  const unflushed = [1, 2, 3].map((seed) => writing('0', seed));
  const [before] = unflushed;
  const after = writing('256kB');
  /** A run has one checkpoint, so chance decides how much the kernel writes at once. */
  const medianOf = (figure) => unflushed.map((run) => run[figure]).sort((a, b) => a - b)[1];

  test('the load is the published one: 7,726 / 64 transactions a second', () => {
    expect(Math.abs(before.tps / (7726 / 64) - 1)).toBeLessThan(0.1);
    expect(before.requested).toBeGreaterThanOrEqual(1);
  });

  /** Published: medians of 3.56 and 0.03 s, and maxima of 17.7 and 0.6 s. */
  test('the fsyncs of a checkpoint find nothing left to write', () => {
    expect(medianOf('syncTime') / after.syncTime).toBeGreaterThan(17.7 / 0.6);
  });

  test('the tenth percentile of throughput at least doubles', () => {
    compare(
      '10th percentile tps, checkpoint_flush_after on / off',
      after.tenth / medianOf('tenth'),
      2.2,
      above(2),
    );
  });

  /** The published mean changed by 3.6%. */
  test('the mean throughput stays', () => {
    compare(
      'median tps, checkpoint_flush_after on / off',
      after.median / before.median,
      0.93,
      within(10),
      { knownMiss: 'the kernel’s throttling of write-back is not modelled.' },
    );
    expect(Math.abs(after.tps / before.tps - 1)).toBeLessThan(0.036);
  });
});
