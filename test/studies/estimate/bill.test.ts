/** The estimated bill against quantities that follow by arithmetic. */
import { expect, test } from 'vitest';
import { billOf } from '../../../src/studies/estimate/bill.ts';
import {
  cpu,
  demandOf,
  estimateOf,
  expectNear,
  file,
  GIB,
  LONE,
  MANAGED,
  onInstance,
  PAIR,
  reads,
  writes,
} from './situation.ts';

const MONTH = 730 * 3600;
const DAY = 86_400;
const SHOP = demandOf([writes({ walBytes: 1000, networkBytes: 3000 })], { dataBytes: 50 * GIB });

const billFor = (demand, servers, set = []) => billOf(estimateOf(demand, servers, set));
const quantityOf = ({ items }, wanted) =>
  items.filter(({ category }) => category === wanted).reduce((sum, each) => sum + each.quantity, 0);

test('the total is that of the machines, and unknown if one has no price', () => {
  expect(billFor(demandOf([]), PAIR).monthly).toBe(200);
  expect(billFor(demandOf([]), PAIR, ['hardware.db.price=null']).monthly).toBeNull();
});

test('daily backups for a week keep eight copies and the WAL since the oldest', () => {
  const bill = billFor(SHOP, `${LONE}\nbackup: {}\nprices: {backup.storage: 0.5}`);
  const stored = 8 * 50 + (100_000 * 7.5 * DAY) / GIB;
  expectNear(quantityOf(bill, 'backups'), stored);
  expectNear(bill.monthly, 100 + 0.5 * stored);
  expect(billFor(SHOP, LONE).monthly).toBe(100);
});

test('workers back up their own shares, and their coordinator has no data', () => {
  const [sharded, lone] = ['design: citus', LONE].map((servers) =>
    quantityOf(billFor(SHOP, `${servers}\nbackup: {}`), 'backups'),
  );
  expectNear(sharded, lone);
});

test('clients in another zone pay for their bytes', () => {
  const bill = billFor(SHOP, LONE, ['workload.clients.app.zone=b']);
  expectNear(quantityOf(bill, 'zone_traffic'), (100 * 3000 * MONTH) / GIB);
});

test('a standby in another zone pays for its WAL, its packets and the messages of a flush', () => {
  const found = estimateOf(SHOP, PAIR);
  const perFlush = 30 + 3 * 39 + 4 * 52;
  const streamed = 100_000 * (1500 / 1448) + found.servers[0].wal.flushes * perFlush;
  expectNear(quantityOf(billOf(found), 'zone_traffic'), (streamed * MONTH) / GIB);
  expect(quantityOf(billFor(SHOP, PAIR, ['servers.pg2.zone=a']), 'zone_traffic')).toBe(0);
});

test('a standby pays for a whole segment at each archive_timeout', () => {
  const [plain, padded] = [[], ['postgresql.archive_timeout=60s']].map((set) =>
    quantityOf(billFor(SHOP, PAIR, set), 'zone_traffic'),
  );
  expectNear(padded - plain, ((2 ** 24 / 60 - 100_000) * (1500 / 1448) * MONTH) / GIB);
});

test("a service's replication within its region is free", () => {
  expect(quantityOf(billFor(SHOP, 'design: rds-multi-az', MANAGED), 'zone_traffic')).toBe(0);
});

test('proxies are billed by the hour', () => {
  expect(quantityOf(billFor(SHOP, 'design: patroni'), 'proxies')).toBe(2 * 730);
});

test('a burstable type pays for the vCPU hours above its baseline', () => {
  const at = (seconds) =>
    estimateOf(demandOf([reads({ cpu: cpu(seconds) })]), LONE, [onInstance('t4g.small')]);
  const busy = at(0.01);
  expectNear(quantityOf(billOf(busy), 'cpu_credits'), (busy.cpu - 0.2) * 2 * 730);
  expectNear(quantityOf(billOf(at(1)), 'cpu_credits'), 0.8 * 2 * 730);
  expect(quantityOf(billOf(at(0.0001)), 'cpu_credits')).toBe(0);
});

test('Aurora bills its data and each page that it reads, unless its I/O is included', () => {
  const files = [file(2 ** 25, { accesses: 5 })];
  const found = estimateOf(
    demandOf([reads()], { files, dataBytes: 256 * GIB }),
    'design: aurora',
    MANAGED,
  );
  const pages = found.servers.reduce((sum, each) => sum + each.readsPerSecond, 0);
  expectNear(quantityOf(billOf(found), 'storage'), 256);
  expectNear(quantityOf(billOf(found), 'io_requests'), (pages * MONTH) / 1e6);
  expect(quantityOf(billOf(found, true), 'io_requests')).toBe(0);
});

test("Neon's compute grows with the busy cores, and with the pages in use", () => {
  const unitsFor = (kind, files = []) =>
    quantityOf(billFor(demandOf([reads(kind)], { files }), 'design: neon', MANAGED), 'compute') /
    730;
  expect(unitsFor({})).toBe(0.25);
  // A unit has one core, and 100 transactions a second of 20 ms keep two busy.
  expect(unitsFor({ cpu: cpu(0.02) })).toBeGreaterThanOrEqual(2);
  expect(unitsFor({ cpu: cpu(0.02) })).toBeLessThan(4);
  // A unit has 4 GB of memory, and the table has 8 GB.
  expect(unitsFor({}, [file(2 ** 20, { accesses: 1000 })])).toBeGreaterThanOrEqual(2);
});
