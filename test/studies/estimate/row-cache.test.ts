/** The estimated hits of an application's cache against closed forms and a naive entry. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/kernel/index.ts';
import { reestimated } from '../../../src/studies/estimate/estimate.ts';
import { staleReadShareOf } from '../../../src/studies/estimate/staleness.ts';
import { leftBy, withSurvivors } from '../../../src/studies/review/after-loss.ts';
import { cpu, demandOf, estimateOf, expectNear, file, LONE, reads, writes } from './situation.ts';

const KEY = { table: 't', rowsPerPage: 8, reads: 1, changes: 0, cpuSeconds: 0.001 };
const LOOKUP = reads({ cpu: cpu(0.001), byKey: [KEY] });

/** Each of the table's 2,000 rows is read once in 20 s. */
const withCache = (kinds, settings = 'ttl: 60s') =>
  estimateOf(demandOf(kinds, { files: [file(250, {})] }), `${LONE}\ncache: {rows: {${settings}}}`);

test('three hits follow each miss, and spare the server their statements', () => {
  const found = withCache([{ ...LOOKUP, roundTrips: 2, networkBytes: 4000, cpu: cpu(0.002, 2) }]);
  expectNear(staleReadShareOf(found), 0.75 / 2);
  expectNear(found.cpu, (100 * 1.25 * 0.001) / 4);
  // A hit spares the lookup's messages and its row.
  expectNear(found.sent[0].networkBytes, 4000 - 0.75 * (350 + 1024 + 64));
  expectNear(found.sent[0].cpu.bursts[0][0], 1.25);
  expect(reestimated(found, found.situation.demand).cpu).toBe(found.cpu);
});

test('a hit takes one round trip, and a miss three and its CPU time', () => {
  expectNear(withCache([LOOKUP]).latency.all.mean, 0.75 * 0.0002 + 0.25 * (0.0006 + 0.001));
});

test('changes delete entries, as they do a naive one', () => {
  const random = new Random('entry');
  let [now, expiry, hits, misses] = [0, 0, 0, 0];
  for (let i = 0; i < 50_000; i++) {
    now += -16 * Math.log(1 - random.uniform());
    if (random.uniform() < 0.2) expiry = 0;
    else if (now < expiry) hits++;
    else [expiry, misses] = [now + 60, misses + 1];
  }
  const change = writes({ perSecond: 25, byKey: [{ ...KEY, reads: 0, changes: 1 }] });
  expectNear(staleReadShareOf(withCache([LOOKUP, change])), hits / (hits + misses), 0.01);
});

test('a small cache hits as often as it has room for a row', () => {
  const found = withCache([LOOKUP], 'memory: 544kB');
  expectNear(staleReadShareOf(found), (544 * 1024) / (2000 * (1024 + 64)), 0.01);
});

test.each([0, 0.6, 1])('a hit ratio of %d leaves the writes and the misses', (ratio) => {
  const kinds = [LOOKUP, writes({ perSecond: 25, cpu: cpu(0.002) })];
  const [found, plain] = [
    withCache(kinds, `hit_ratio: ${ratio}`),
    withCache(kinds, 'hit_ratio: 0'),
  ];
  const saved = (ratio * 100 * 0.001) / 4;
  expectNear(found.cpu, plain.cpu - saved);
  expect(found.sent[0].perSecond).toBeCloseTo((1 - ratio) * 100);
  expectNear(found.sent[1].perSecond, 25);
  expect(staleReadShareOf(found)).toBeCloseTo(ratio);
});

test('under a hit ratio, a hit takes one round trip, and the misses make the tail', () => {
  const { latency, latencies } = withCache([LOOKUP], 'hit_ratio: 75%');
  expectNear(latency.all.mean, 0.75 * 0.0002 + 0.25 * (0.0006 + 0.001));
  expect(latency.all.p99).toBeGreaterThanOrEqual(0.0016);
  expect(latencies[0]).toEqual(latency.all);
});

/** All reads need 150% of the four cores. */
const behind = (caches) =>
  estimateOf(
    demandOf([reads({ perSecond: 6000, cpu: cpu(0.001) })], { sessions: 90 }),
    `${LONE}\ncache: ${JSON.stringify(caches)}`,
  );
const STATED = { hit_ratio: 0.8, zone: 'c' };

test.each([
  ['host', {}, false],
  ['host', { replica: { zone: 'c' } }, true],
  ['zone', {}, false],
  ['zone', { replica: { zone: 'c' } }, false],
  ['zone', { replica: { zone: 'b' } }, true],
])('after a lost %s, a server behind a cache with %j carries the peak: %s', (loss, more, is) => {
  const need = { checks: [], latencyFactors: new Map(), factorsAfterLoss: new Map() };
  const row = { loss, method: 'unaffected', lostServers: [] };
  const peaks = [behind({ rows: { ...STATED, ...more } })];
  expect(withSurvivors(row, { need, peaks }).carriesPeak).toBe(is);
});

test('the clients of a lost cache turn to no other', () => {
  const { situation } = behind({ first: STATED, second: STATED });
  const [place] = situation.scenario.caches.get('first').hosts;
  const loss = { loss: 'host', method: 'unaffected', lostServers: [], place };
  expect(leftBy(loss, situation).scenario.caches.size).toBe(0);
});
