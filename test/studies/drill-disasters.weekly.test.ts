/** The rows of a drill about disks, archives and backups, against full runs and vendors' terms. */

import { describe, expect, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { drill, loadScenario, localSimulator, simulate } from '../../src/index.ts';

const GIB = 2 ** 30;
const SERVER = 'servers: {one: {}}';
const PAIR = 'servers: {one: {}, two: {standby_of: one}}';
const PLACEHOLDER = 'assumptions: [{code: placeholder-workload, key: workload.transactions}]';
const disk = (keys) => `hardware: {db: {disk: {${keys}}}}`;

function runOf(lines, rate = '4/s') {
  const app = `{count: 2, rate: ${rate}, run: simple-update}`;
  const workload = `workload: {pgbench: {scale: 1}, clients: {app: ${app}}}`;
  const loaded = loadScenario([...lines, workload].join('\n'));
  expect(loaded.problems).toBeUndefined();
  return loaded.runs[0];
}

const drilled = (lines, only, rate?) =>
  drill(runOf(lines, rate), localSimulator(), { only, moments: 1, remedies: false });
const rowOf = async (lines, id, rate?) => (await drilled(lines, [id], rate)).failures[0];

describe('retained WAL', () => {
  const small = [disk('size: 640MB'), 'backup: {archive_timeout: 10s}', 'duration: 10min'];
  const settings = (more = '') => `postgresql: {version: 18, checkpoint_timeout: 30s, ${more}}`;
  const slot = [
    'servers: {one: {}, two: {standby_of: one, slot: on}}',
    'faults: [{at: 1s, power_off: two}]',
  ];

  test.each([
    ['archive-outage', [SERVER, settings()], ['archive: {fails: [{at: 1s}]}']],
    ['abandoned-slot', [...slot, settings()], []],
    ['abandoned-slot', [...slot, settings('max_slot_wal_keep_size: 1GB')], []],
  ])('of an %s stops the server when it does in a full run', async (kind, lines, fault) => {
    const { backlog, recovery } = await rowOf([...small, ...lines], kind);
    const { metrics } = simulate(runOf([...small, ...lines, ...fault]));
    expect(backlog.secondsUntilFull / metrics['outage.write.start']).toBeCloseTo(1, 1);
    expect([recovery, metrics['outage.write.ongoing'] > 0]).toEqual(['person', true]);
  });

  test.each([
    ['max_slot_wal_keep_size', [settings('max_slot_wal_keep_size: 128MB')]],
    ['idle_replication_slot_timeout', [settings('idle_replication_slot_timeout: 60s')]],
    ['manager', [settings(), 'patroni: {member_slots_ttl: 60}']],
  ])('is released by %s, as in a full run', async (limitedBy, lines) => {
    const all = [...small, ...slot, ...lines];
    const row = await rowOf(all, 'abandoned-slot');
    expect(row).toMatchObject({ isHarmless: true, backlog: { limitedBy } });
    expect(simulate(runOf(all)).metrics['outage.write']).toBeLessThan(5);
  });

  test.each([
    ['', 'failed'],
    ['accept: disk-full', 'held'],
    ['rates: {archive-outage: {lasts: 5min}}', 'held'],
  ])('with "%s" leaves an RTO %s', async (keys, verdict) => {
    const lines = [...small, SERVER, `drill: {rto: 1min, ${keys}}`];
    const { requirements } = await drilled(lines, ['archive-outage', 'restart']);
    expect(requirements[0].verdict).toBe(verdict);
  });
});

describe('a restore', () => {
  test('of placeholders takes half of the volume, unless the size is given', async () => {
    const lines = [SERVER, PLACEHOLDER, disk('size: 4TB'), 'backup: {restore_throughput: 1GB/s}'];
    const assumed = await rowOf(lines, 'total-loss');
    const given = await rowOf([...lines, 'drill: {data_size: 48GB}'], 'total-loss');
    expect(assumed.writes.least - given.writes.least).toBeCloseTo(2048 - 48);
    expect(assumed.restore).toMatchObject({ dataBytes: 2048 * GIB, isSizeAssumed: true });
    expect(assumed.restsOn).toContain('restore-size');
    expect(given.restsOn).not.toContain('restore-size');
  });

  test('without archive_timeout loses what a quiet server would', async () => {
    const lines = [SERVER, 'duration: 60s', 'backup: {every: 6h, archive_timeout: 0s}'];
    const lost = async (more, rate?) =>
      (await rowOf([...lines, more], 'total-loss', rate)).lostSeconds.worst;
    expect(await lost('')).toBeLessThan(3600);
    expect(await lost(PLACEHOLDER)).toBe(6 * 3600);
    expect(await lost('', '{steps: {0s: 4/s, 30s: 0}}')).toBe(6 * 3600);
  });

  test.each([
    ['rds', '', 30],
    ['aurora', '', 25 * 60],
    ['single', 'archive_timeout: 1min, copy_lag: 7min', 8],
  ])('of %s in another region loses the lag of the copy', async (design, keys, minutes) => {
    const lines = [`design: ${design}`, `backup: {copy_to: eu-west-1, ${keys}}`];
    const [region, local] = [await rowOf(lines, 'region'), await rowOf(lines, 'total-loss')];
    expect(region.lostSeconds.worst / 60).toBeCloseTo(minutes, 1);
    expect(local.lostSeconds.worst).toBeLessThan(301);
  });
});

describe('containers', () => {
  const containers = [
    'hosts: {box: {zone: a}, one: {host: box}, two: {host: box}}',
    'servers: {one: {host: one}, two: {host: two, standby_of: one}}',
  ];

  test('on one machine lose their one disk together', async () => {
    const { failures } = await drilled(containers, ['disk-loss', 'disk-loss:two']);
    expect(failures).toMatchObject([{ id: 'disk-loss:one', cases: 1, recovery: 'never' }]);
    expect((await rowOf([PAIR], 'disk-loss:two')).isHarmless).toBe(true);
  });

  test.each([
    ['kind: compose', 'waits'],
    ['kind: compose, restart: off', 'person'],
    ['kind: compose, start_at_boot: off', 'person'],
    ['kind: systemd, restart: off', 'waits'],
  ])('under {%s} recover from a power loss as "%s"', async (keys, recovery) => {
    const lines = [...containers, `supervisor: {${keys}}`];
    const { failures } = await drilled(lines, ['host:box', 'zone', 'reboot:one']);
    expect(Object.fromEntries(failures.map((row) => [row.kind, row.recovery]))).toEqual({
      host: recovery,
      zone: recovery,
      patching: 'automatic',
    });
  });
});

describe('a managed service', () => {
  test.each(['disk-loss:pg1', 'disk-stall:pg1'])('fails over after %s', async (id) => {
    const row = await rowOf(['design: rds-multi-az'], id);
    expect(row).toMatchObject({ recovery: 'automatic', lossShare: 0 });
    // RDS User Guide: "failover times are typically 60-120 seconds".
    expect(row.writes.typical).toBeGreaterThan(60);
    expect(row.writes.typical).toBeLessThan(120);
  });

  test.each(sampleOf(['rds-cluster', 'azure'], 2))('%s stops a stalled primary', async (design) => {
    const row = await rowOf([`design: ${design}`], 'disk-stall:pg1');
    expect(row).toMatchObject({ recovery: 'automatic', hasSplitBrain: false, lossShare: 0 });
  });

  test('needs a person after a lost disk if it has only a read replica', async () => {
    const row = await rowOf([PAIR, 'cloud_sql: {availability: zonal}'], 'disk-loss:one');
    expect(row.recovery).toBe('person');
  });

  test.each([
    ['db.m6g.large', '200GB', true],
    ['db.m6g.large', '100GB', false],
    ['m6g.large', '200GB', false],
  ])('enlarges a full disk of %s with max_size %s: %s', async (instance, most, grows) => {
    const volume = `{size: 100GB, max_size: ${most}}`;
    const hardware = `hardware: {db: {instance: ${instance}, disk: ${volume}}}`;
    expect((await rowOf([SERVER, hardware], 'disk-full')).isHarmless).toBe(grows);
  });
});

test('retained WAL fills a separate volume, whatever space the data has', async () => {
  const lines = [SERVER, disk('size: 500GB, wal_size: 1GB'), 'backup: {archive_timeout: 60s}'];
  const { backlog } = await rowOf(lines, 'archive-outage');
  // The volume holds 64 segments, and a new one begins every minute.
  expect(backlog.secondsUntilFull / 60).toBeCloseTo(64, 0);
});
