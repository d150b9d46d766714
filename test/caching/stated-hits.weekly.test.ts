/** A cache with a stated hit ratio, against closed forms. */
import { describe, expect, test } from 'vitest';
import { applicationRun, builtInSimulator } from '../../scripts/profiles/agreement.ts';
import { keysForBuiltIn } from '../../src/components/cache/hit-ratio.ts';
import { loadScenario } from '../../src/run/index.ts';
import { assumptionsIn } from '../../src/scenario/assumptions/stored.ts';
import { applicationScenario } from '../../src/studies/designs/application.ts';
import { compareDesigns } from '../../src/studies/designs/comparison/compare.ts';
import { prepareOrThrow, samplesOf } from '../../src/studies/experiments/executor.ts';
import { cache as cacheStep } from '../../src/studies/ladder/cache.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { review } from '../../src/studies/review/review.ts';
import { expectNear, GIB } from '../studies/estimate/situation.ts';
import { load, run } from './support.ts';

const WEB = { workload: 'web', load: 200, reads: 0.8, dataBytes: GIB / 4, region: 'us-east-1' };
const READERS = { readers: { count: 8, rate: '1000/s', run: 'read' } };

test('the CPU time is that of the writes and the misses', async () => {
  const runs = [0, 0.75, 1].map((ratio) =>
    applicationRun(WEB, { cache: { main: { hit_ratio: ratio } }, warmup: '1s', duration: '9s' }),
  );
  const samples = await samplesOf(builtInSimulator, runs, 1);
  const [all, some, writes] = samples.map(
    ({ result }) => result.metrics['servers.pg1.cpu.utilization'],
  );
  expectNear(writes, 0.2 * all, 0.15);
  expectNear(some, writes + 0.25 * (all - writes), 0.08);
});

test('a hit takes one round trip, and only the listed transactions have hits', () => {
  const { of } = run({
    cache: { hit_ratio: '70%', transactions: 'read' },
    transactions: { other: 'SELECT abalance FROM pgbench_accounts WHERE aid = 1;' },
    clients: { ...READERS, others: { count: 8, rate: '1000/s', run: 'other' } },
  });
  expectNear(of('cache.hit_ratio'), 0.7, 0.03);
  expectNear(of('cache.offload'), 0.35, 0.05);
  expectNear(of('clients.readers.latency.p50'), 0.00021, 0.15);
  expect(of('cache.stale_reads') ?? null).toBeNull();
});

describe('after a crash', () => {
  const crashed = (cache, lasts, warmup, duration) =>
    run({
      cache: { hit_ratio: '80%', ttl: '10s', ...cache },
      clients: READERS,
      more: { warmup, duration, faults: [{ at: '1s', crash: 'cache.main', for: lasts }] },
    });

  test('Postgres gets every read while the cache is down', () => {
    const { of } = crashed({}, '10s', '2s', '4s');
    expect(of('cache.offload')).toBe(0);
    expectNear(of('throughput.tps'), 1000, 0.1);
  });

  // Equally popular keys are read at r = h / ((1 - h) ttl), and present by 1 - exp(-r t).
  test('the hits return as those of equally popular keys do', () => {
    const mean = 1 - (1 - Math.exp(-0.4 * 3)) / (0.4 * 3);
    expectNear(crashed({}, '1s', '2s', '5s').of('cache.hit_ratio'), mean, 0.08);
    expectNear(crashed({}, '1s', '7s', '10s').of('cache.hit_ratio'), 0.8, 0.03);
  });

  test('a promoted replica is warm', () => {
    const { of } = crashed({ replica: { failover_after: '500ms' } }, '10s', '2s', '4s');
    expectNear(of('cache.hit_ratio'), 0.8, 0.03);
  });
});

describe('the default', () => {
  const app = { builtin: 'web', data: '1GB', rate: '10/s' };
  const loaded = async (more) => {
    const changes = { assumptions: null, workload: { clients: { app } }, ...more };
    const found = await prepareOrThrow(builtInSimulator, { run: applicationRun(WEB), changes });
    const assumed = assumptionsIn(found.values).filter(({ code }) => code === 'hit-ratio');
    return [[...found.scenario.caches.values()][0].stated, assumed.length];
  };
  const all = (hitRatio) => ({ hitRatio, transactions: null });

  test.each([
    [{ cache: { redis: {} } }, all(0.8), 1],
    [{ cache: { redis: { hit_ratio: '50%' } } }, all(0.5), 0],
    [{ cache: { redis: { tables: 'users' } } }, null, 0],
    [{ design: 'single+cache' }, all(0.8), 1],
    [{ design: 'single+cache', cache: { rows: { hit_ratio: '50%' } } }, all(0.5), 0],
  ])('of a built-in workload with %j', async (more, stated, assumed) => {
    expect(await loaded(more)).toEqual([stated, assumed]);
  });

  test('follows keys if the cache lists a transaction of the user', () => {
    const transactions = { my_lookup: 'SELECT * FROM users WHERE id = 1;' };
    const clients = { app, own: { count: 1, rate: '10/s', run: 'my_lookup' } };
    const statedFor = (names) => {
      const cache = { c: { transactions: names } };
      const file = { servers: { pg1: {} }, workload: { transactions, clients }, cache };
      return loadScenario(JSON.stringify(file)).runs[0].scenario.caches.get('c').stated;
    };
    expect(statedFor(['my_lookup'])).toBeNull();
    expect(statedFor('read_list')).toEqual({ hitRatio: 0.8, transactions: ['read_list'] });
  });

  test('leaves reports to Postgres', () => {
    const values = applicationScenario(WEB);
    values.workload.transactions.report_bi = 'SELECT count(*) FROM comments;';
    expect(keysForBuiltIn(values).transactions).toEqual(['read_issue', 'read_list']);
  });

  test('is a guess of the scaling step', async () => {
    const given = applicationRun(WEB);
    const [[{ changes, guesses }]] = cacheStep.propose(given);
    const { scenario } = await prepareOrThrow(builtInSimulator, { run: given, changes });
    expect(scenario.caches.get('rows').stated).toEqual(all(0.8));
    expect(guesses.join()).toContain('80%');
  });

  test('does not apply to SQL of the user', () => {
    expect(load({ cache: {} }).scenario.caches.get('main').stated).toBeNull();
  });
});

test('a comparison applies the ratio, lists it, and loses the cache with its zone', async () => {
  const compare = async (overrides) => {
    const { designs, assumed } = await compareDesigns(applicationRun(WEB), builtInSimulator, {
      ...{ application: WEB, designs: ['rds-multi-az', 'rds-multi-az+cache'], overrides },
      ...{ instance: 'r7g.xlarge', scaling: false, isEstimate: true },
    });
    const [plain, cached] = designs.map(({ figures }) => figures);
    const zone = cached.review.find(({ loss }) => loss === 'zone');
    expectNear(zone.cpuUtilization, plain.cpuUtilization, 0.15);
    const isAssumed = assumed.some(({ code }) => code === 'hit-ratio');
    return { share: cached.cpuUtilization / plain.cpuUtilization, isAssumed };
  };
  const [usual, stated] = [await compare([]), await compare(['cache.rows.hit_ratio=40%'])];
  expectNear(usual.share, 0.2 + 0.2 * 0.8, 0.1);
  expectNear(stated.share, 0.2 + 0.6 * 0.8, 0.1);
  expect([usual.isAssumed, stated.isAssumed]).toEqual([true, false]);
});

test('a design that must survive a lost host is sized for all reads', async () => {
  const application = { ...WEB, load: 3000, reads: 0.95 };
  const given = applicationRun(application, { drill: { survive: { loss: 'host' } } });
  const { designs } = await compareDesigns(given, builtInSimulator, {
    ...{ application, designs: ['rds-multi-az+cache'], scaling: false, isEstimate: true },
  });
  const { cpuUtilization, review: rows } = designs[0].figures;
  const host = rows.find(({ loss }) => loss === 'host');
  expectNear(cpuUtilization / host.cpuUtilization, 0.05 + 0.2 * 0.95, 0.25);
  expect(host.carriesPeak).toBe(true);
  expect(host.afterwards.lacks).toContain('failover');
});

test('a file does not survive the loss of a cache that its server needs', async () => {
  const others = { count: 2, rate: '10/s', run: 'read', zone: 'b' };
  const { runs } = load({
    cache: {},
    transactions: { heavy: 'SELECT sum(abalance) FROM pgbench_accounts;' },
    clients: { readers: { count: 20, rate: '500/s', run: 'heavy', zone: 'a' }, others },
    more: {
      cache: {
        main: { hit_ratio: '95%', zone: 'c', clients: 'readers' },
        near: { hit_ratio: '50%', zone: 'b' },
      },
      network: { zones: { a: 'us-east-1', b: 'us-east-1', c: 'us-east-1' } },
      hardware: { db: { cores: 2, memory: '8GB' } },
      servers: { db: { zone: 'a' }, db2: { zone: 'b', standby_of: 'db' } },
      drill: { survive: { loss: 'host' } },
    },
  });
  const options = { depth: 'confirm', seed: 1, recovery: true } as const;
  const { checks, recovery } = (await review(runs[0], options, localSimulator())).review;
  expect(checks).toMatchObject([{ holds: false, brokenBy: ['host:cache.main'] }]);
  const failed = recovery.losses.filter(({ carriesPeak }) => carriesPeak === false);
  expect(failed.map(({ failure }) => failure)).toEqual(['host:cache.main', 'zone:c']);
  expect(failed[0].afterwards.basis).toBe('simulated');
});
