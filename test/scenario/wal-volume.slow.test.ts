/** `disk.wal_size` divides a disk into two volumes, each of which fills by itself. */
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { formatProblem, loadScenario } from '../../src/run/index.ts';
import { simulate } from '../../src/run/simulate.ts';

const MIB = 1 << 20;

/** A primary whose slot keeps all WAL, and that is loaded with `bulk`. */
function load(disk: string, bulk = 'size: 300MB, wal_only: true', postgresql = '') {
  return loadScenario(
    parse(`
duration: 12s
warmup: 0s
hardware: {db: {disk: {kind: nvme, ${disk}}}}
postgresql: {max_wal_size: 64MB, min_wal_size: 32MB, ${postgresql}}
servers: {pg1: {}, pg2: {standby_of: pg1, slot: on}}
workload: {clients: {app: {count: 1, rate: 5/s, run: simple-update}}}
faults:
  - {at: 0s, power_off: pg2}
  - {at: 1s, bulk_load: {target: pg1, rate: 100MB/s, ${bulk}}}
slo: [servers.pg1.panics == 0]
`),
  );
}

const run = (disk: string, bulk?: string) => simulate(load(disk, bulk).runs[0]);

test('the server panics when pg_wal has filled its volume, whatever the data has free', () => {
  const result = run('size: 100GB, wal_size: 160MB');
  expect(result.metrics['servers.pg1.wal.size.max']).toBe(160 * MIB);
  expect(result.metrics['servers.pg1.panics']).toBeGreaterThan(0);
  expect(JSON.stringify(result)).toContain('the WAL volume of pg1 fills up: the replication slot');
  expect(run('size: 100GB').metrics['servers.pg1.panics']).toBe(0);
});

test('WAL takes no space on the data volume, and `disk.used` counts both volumes', () => {
  const { metrics } = run('size: 540MB, wal_size: 500MB');
  expect([metrics['servers.pg1.panics'], metrics.errors]).toEqual([0, 0]);
  expect(metrics['servers.pg1.wal.size.max']).toBeGreaterThan(300 * MIB);
  const data = metrics['servers.pg1.disk.used.max'] - metrics['servers.pg1.wal.size.max'];
  expect(data / MIB).toBeCloseTo(15, 0);
});

test('tables cannot grow into the WAL volume', () => {
  const { metrics } = run('size: 1040MB, wal_size: 1000MB', 'size: 100MB');
  const data = metrics['servers.pg1.disk.used.max'] - metrics['servers.pg1.wal.size.max'];
  expect(data / MIB).toBeCloseTo(40, 0);
  expect(metrics['servers.pg1.panics']).toBe(0);
});

test.each([
  ['size: 1GB, wal_size: 1GB', 'its tables and WAL volume (disk.wal_size) need'],
  ['size: 1GB, wal_size: 1MB', 'use a larger WAL volume'],
])('the disk {%s} is refused', (disk, why) => {
  const loaded = load(disk);
  const text = loaded.ok ? simulate(loaded.runs[0]).refused : loaded.problems;
  expect(text.map(formatProblem).join()).toContain(why);
});

test('a WAL volume that max_wal_size can fill gets a warning', () => {
  const warnings = (disk: string) => load(disk).warnings.map(formatProblem).join();
  expect(warnings('size: 9GB, wal_size: 64MB')).toContain('WAL volume no larger than max_wal_size');
  expect(warnings('size: 9GB, wal_size: 1GB')).not.toContain('max_wal_size');
});
