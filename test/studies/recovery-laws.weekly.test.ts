/** The laws of the recovery table, on drawn questions for which no profile is shipped. */
import { beforeAll, describe, expect, test } from 'vitest';
import { lawSeed } from '../../scripts/shared/seeds.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { type Drill, drill, loadScenario, localSimulator } from '../../src/index.ts';
import { Random } from '../../src/kernel/index.ts';
import { compareDesigns } from '../../src/studies/designs/comparison/compare.ts';
import { deriveOrThrow } from '../../src/studies/experiments/executor.ts';
import type { ReviewRow } from '../../src/studies/failover/review-row.ts';
import { changesTo } from '../../src/studies/values.ts';
import { longerOf } from '../../src/studies/verdicts/objectives.ts';

const DESIGNS = [
  { name: 'single+replica', isAsynchronous: true },
  { name: 'single+remote-replica', isAsynchronous: true },
  { name: 'patroni+pair', isAsynchronous: true },
  { name: 'patroni-sync+two-sites', isAsynchronous: false },
  { name: 'patroni-sync+pair', isAsynchronous: false },
  { name: 'patroni-sync+pooler', isAsynchronous: false },
  { name: 'rds-multi-az+replica', isAsynchronous: false },
  { name: 'aurora-single', isAsynchronous: false },
];

const simulator = localSimulator();

function drawRun(design: string) {
  const random = new Random(`${lawSeed(1)}/${design}`);
  const below = (count: number) => Math.floor(random.uniform() * count);
  const app = {
    count: 4,
    rate: `${10 + below(90)}/s`,
    run: { 'simple-update': 1, 'select-only': 1 + below(4) },
    connect_timeout: '2s',
    socket_timeout: `${3 + below(8)}s`,
  };
  const workload = { pgbench: { scale: 1 + below(20) }, clients: { app } };
  const values = { seed: 1 + below(1000), servers: { pg1: {} }, backup: {}, workload };
  return loadScenario(JSON.stringify(values)).runs[0];
}

describe.each(sampleOf(DESIGNS, 4))('$name', ({ name, isAsynchronous }) => {
  let compared: readonly ReviewRow[];
  let drilled: Drill;
  beforeAll(async () => {
    const asked = drawRun(name);
    const options = { designs: [name], scaling: false, availability: false };
    const [{ figures, scenario }] = (await compareDesigns(asked, simulator, options)).designs;
    const { variants: _, ...values } = scenario;
    const saved = await deriveOrThrow(simulator, asked, changesTo(asked, values));
    const only = ['host', 'zone', 'region', 'mistake'];
    compared = figures.review;
    drilled = await drill(saved, simulator, { only, remedies: false });
  }, 300_000);

  test('a drill and a comparison agree on each row', () => {
    expect(compared).toHaveLength(drilled.review.length);
    for (const [index, { downtime, lostSeconds, affected, ...facts }] of drilled.review.entries()) {
      const row = compared[index];
      expect.soft(row).toMatchObject(facts);
      expect.soft(row.affected.map(({ group }) => group)).toEqual(affected.map((a) => a.group));
      for (const [figure, range] of Object.entries({ downtime, lostSeconds })) {
        // Each study measures the rate of WAL, from which it calculates, in a run of its own.
        const allowed = row.basis[figure] === 'simulated' ? 0.001 : 0.03 * (range?.worst ?? 0);
        const difference = Math.abs((row[figure]?.worst ?? 0) - (range?.worst ?? 0));
        expect.soft(difference, `${figure} of ${row.failure}`).toBeLessThanOrEqual(allowed);
      }
    }
  });

  test('an outage is no longer than a permanent loss that costs no commit', () => {
    const lossless = drilled.review.filter((row) => row.downtime && !row.canLoseCommits);
    for (const { loss, downtime } of lossless)
      for (const row of drilled.failures.filter((each) => each.kind === loss))
        if (row.scope !== 'second' && (loss !== 'region' || row.stopsPrimary))
          expect.soft(longerOf(row).worst, row.id).toBeLessThanOrEqual(downtime.worst);
  });

  test('a standby that takes over can lack commits exactly if none waits for it', () => {
    for (const review of [compared, drilled.review]) {
      const { method, canLoseCommits, lostSeconds } = review.find(({ loss }) => loss === 'host');
      if (!['failover', 'promotion'].includes(method)) continue;
      expect(canLoseCommits).toBe(isAsynchronous);
      if (isAsynchronous && method === 'promotion') expect(lostSeconds.worst).toBeGreaterThan(1);
    }
  });
});

describe('a person who promotes a standby after the loss of the first site', () => {
  const strict = { synchronous_mode: 'on', synchronous_mode_strict: 'on' };
  const named = (names: string) => ({ postgresql: { synchronous_standby_names: names } });
  const patroni = (count: number) => ({
    patroni: { ...strict, synchronous_node_count: count },
    etcd: { members: ['a', 'a', 'b'] },
  });

  test.each([
    [named('ANY 2 (pg2, pg3, pg4)'), false],
    [named('FIRST 1 (pg3, pg2)'), false],
    [named('FIRST 1 (pg2, pg3)'), true],
    [named('ANY 1 (pg2, pg3)'), true],
    [patroni(2), false],
    [patroni(1), true],
  ])('loses commits only if that site alone can confirm them: %j', async (sections, canLose) => {
    const standbyIn = (zone: string) => ({ zone, standby_of: 'pg1' });
    const app = { count: 2, rate: '10/s', run: 'simple-update' };
    const values = {
      network: { zones: { a: 'main', b: 'spare' }, rtt: { 'main~spare': '5ms' } },
      servers: {
        pg1: { zone: 'a' },
        pg2: standbyIn('a'),
        pg3: standbyIn('b'),
        pg4: standbyIn('b'),
      },
      workload: { pgbench: { scale: 1 }, clients: { app } },
      ...sections,
    };
    const [run] = loadScenario(JSON.stringify(values)).runs;
    const { review } = await drill(run, simulator, {
      only: ['region'],
      moments: 1,
      remedies: false,
    });
    const { method, canLoseCommits, lostSeconds } = review.find(({ loss }) => loss === 'region');
    expect([method, canLoseCommits, lostSeconds.worst > 0]).toEqual([
      'promotion',
      canLose,
      canLose,
    ]);
  });
});
