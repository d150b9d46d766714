/** What a review says runs out first, against runs at the load that it names. */
import { describe, expect, test } from 'vitest';
import { loadScenario } from '../../src/index.ts';
import { machineOf } from '../../src/scenario/server-machine.ts';
import { findCapacity } from '../../src/studies/capacity/capacity.ts';
import { reviewFile } from '../../src/studies/designs/written/file.ts';
import { conductOne } from '../../src/studies/experiments/executor.ts';
import { localSimulator } from '../../src/studies/local-simulator.ts';
import { measureBaseline } from '../../src/studies/review/screen.ts';
import { bottleneck } from '../../src/studies/verdicts/utilization.ts';

interface File {
  readonly app?: object;
  readonly others?: object;
  readonly scale?: number;
  readonly [section: string]: unknown;
}

function loaded({ app, others, scale = 10, ...sections }: File, rate: number) {
  const own = { count: 50, run: 'select-only', ...app, rate: `${Math.round(rate)}/s` };
  const workload = { pgbench: { scale }, clients: { app: own, ...others } };
  const result = loadScenario(JSON.stringify({ servers: { pg1: {} }, ...sections, workload }));
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.runs[0];
}

async function reviewed(file: File, rate: number, options: object = {}) {
  const asked = { name: 'file', kind: 'file', seed: 1, depth: 'screen', ...options } as const;
  return (await reviewFile(loaded(file, rate), localSimulator(), asked)).review;
}

async function limitOf(file: File, rate: number, options: object = {}) {
  return (await reviewed(file, rate, options)).figures.firstLimit;
}

async function busiestAt(file: File, rate: number) {
  const [{ run, result }] = (await measureBaseline(loaded(file, rate), localSimulator(), 2)).peaks;
  return bottleneck(run, result);
}

const writes = { run: 'simple-update' };
const network = { zones: { a: 'east', b: 'west' }, rtt: { 'east~west': '20ms' } };
const ONE_CORE = { hardware: { db: { cores: 1 } } };

describe('a run a little below the named load has that resource nearly full', () => {
  test.each<[string, string, number, File]>([
    ['CPU', 'pg1 CPU', 4000, ONE_CORE],
    ['CPU', 'pg1 CPU', 1000, { hardware: { db: { instance: 'm6i.large' } }, app: writes }],
    [
      'disk I/O',
      'pg1 disk',
      800,
      { hardware: { db: { memory: '1GB', disk: 'gp3' } }, scale: 1000 },
    ],
    ['disk I/O', 'pg1 disk', 300, { hardware: { db: { disk: 'gp3' } }, scale: 100, app: writes }],
    ['network', 'pg1 network', 2000, { hardware: { db: { network: '10Mbit' } } }],
    [
      'network link to b',
      'pg1 network link to b',
      500,
      {
        network: { ...network, bandwidth: { 'east~west': '2Mbit' } },
        servers: { pg1: { zone: 'a' } },
        app: { zone: 'b', count: 90 },
      },
    ],
    [
      'replay',
      'pg2 replay',
      500,
      {
        hardware: { db: { cores: 32 }, slow: { cores: 8, speed: 0.05 } },
        servers: { pg1: { hardware: 'db' }, pg2: { standby_of: 'pg1', hardware: 'slow' } },
        app: writes,
      },
    ],
    [
      'connections',
      'app sessions',
      400,
      { network, servers: { pg1: { zone: 'a' } }, app: { zone: 'b', count: 20 } },
    ],
    [
      'pool',
      'pgbouncer.main pool',
      200,
      {
        network,
        servers: { pg1: { zone: 'a' } },
        pgbouncer: {
          main: { server: 'pg1', zone: 'b', pool_mode: 'transaction', default_pool_size: 10 },
        },
        app: { zone: 'b', connect: 'pgbouncer.main' },
      },
    ],
    ['row locks', 'row locks', 800, { scale: 1, app: { run: 'tpcb-like' } }],
  ])('%s (%s) from %i/s', async (resource, name, rate, file) => {
    const limit = await limitOf(file, rate);
    expect(limit).toMatchObject({ resource, days: null });
    const near = await busiestAt(file, 0.85 * limit.load);
    expect(near.name).toBe(name);
    expect(near.utilization).toBeGreaterThan(0.72);
    expect(near.utilization).toBeLessThan(0.98);
  });
});

test('`capacity` finds a load between the margin and the limit of a CPU', async () => {
  const file = { ...ONE_CORE, slo: ['latency.p99 < 50ms'] };
  const { load, margin } = await limitOf(file, 4000);
  const found = await findCapacity(localSimulator(), [{ run: loaded(file, 4000), seed: 1 }], {
    transactions: 1000,
    resolution: 0.05,
  });
  const [{ capacity }] = found.variants;
  expect(capacity.load / load).toBeGreaterThan(0.85);
  expect(capacity.load / load).toBeLessThan(1.05);
  expect((await busiestAt(file, margin.load)).utilization).toBeCloseTo(0.5, 1);
});

test('a server that is saturated at the end of the period has the day of its limit', async () => {
  const today = (await busiestAt(ONE_CORE, 11_000)).utilization;
  const scaleOn = (day: number) => ({ load: 1.3 ** (day / 365 - 3), data: 1 });
  const end = await reviewed(ONE_CORE, 11_000 * 1.3 ** 3, { period: { days: 3 * 365, scaleOn } });
  const { resource, utilization, days, margin } = end.figures.firstLimit;

  expect([end.status, resource, margin.days]).toEqual(['overloaded', 'CPU', 0]);
  expect(utilization).toBeCloseTo(today, 1);
  expect(today * 1.3 ** (days / 365)).toBeCloseTo(1, 1);
});

describe('disk space', () => {
  const withDisk = (disk: object) => ({
    hardware: { db: { instance: 'db.m7g.large', disk: { kind: 'gp3', ...disk } } },
    app: writes,
  });

  test('is full when the rows that a long run inserts have filled it', async () => {
    const file = { ...withDisk({ size: '50GB' }), duration: '100s', warmup: '0s' };
    const { resource, days, byLoad } = await limitOf(file, 300);
    const { result } = await conductOne(localSimulator(), { run: loaded(file, 300), seed: 2 });
    const history = (key: string) => result.metrics[`servers.pg1.tables.pgbench_history.${key}`];
    const bytesPerDay = 864 * (history('bytes.end') - history('bytes.min'));

    expect([resource, byLoad.days]).toEqual(['disk space', null]);
    expect((days * bytesPerDay) / (50 * 2 ** 30)).toBeGreaterThan(0.75);
    expect((days * bytesPerDay) / (50 * 2 ** 30)).toBeLessThan(1.1);
  });

  test('lasts until a growing volume has its largest size', async () => {
    const fixed = await limitOf(withDisk({ size: '500GB' }), 300);
    const growing = await limitOf(withDisk({ size: '50GB', max_size: '500GB' }), 300);
    expect(growing.days).toBe(fixed.days);
  });
});

test('idle connections are no limit', async () => {
  const others = { idle: { count: 45, rate: '1/min', run: 'select-only' } };
  const alone = await limitOf(ONE_CORE, 4000);
  const beside = await limitOf({ ...ONE_CORE, others }, 4000);
  expect(beside.resource).toBe('CPU');
  expect(beside.load / alone.load).toBeCloseTo(1, 1);
});

test('a compute that autoscales has a limit only if it ran at its largest size', async () => {
  const from = (min: number) => ({
    neon: { pg1: { compute_units: { min, max: 4 } } },
    app: { count: 30 },
  });
  expect(await limitOf(from(1), 4000)).toBeUndefined();
  const { resource, load } = await limitOf(from(4), 30_000);
  const { name, utilization } = await busiestAt(from(4), 0.85 * load);
  expect([resource, name]).toEqual(['CPU', 'pg1 CPU']);
  expect(utilization).toBeGreaterThan(0.72);
  expect(utilization).toBeLessThan(0.98);
});

test.each([
  ['t4g.small', 'whose excess is billed', 1],
  ['B_Standard_B2s', 'that is throttled', 0.5],
])('the margin of a given %s, %s, ends at %d of its baseline', async (instance, _, share) => {
  const file = { hardware: { db: { instance } }, scale: 2, app: { count: 20 } };
  const { baseline } = machineOf(loaded(file, 1).scenario, 'pg1').instance.cpuCredits;
  const { margin } = await limitOf(file, 2000);
  const busiest = await busiestAt(file, margin.load);
  expect(margin.kind).toBe('cpu-credits');
  expect(busiest.utilization / baseline).toBeCloseTo(share, 0.7);
});

describe('own hardware in a file', () => {
  const on = (cores: number) => ({
    hardware: { db: { cores, memory: '32GB', price: 200 }, rented: { instance: 'm7g.large' } },
    servers: { pg1: { hardware: 'db' }, pg2: { standby_of: 'pg1', hardware: 'rented' } },
    app: { count: 90 },
  });

  test('gets the fewest cores on which a run has the margin', async () => {
    const { server, lines, quotePasses } = (await reviewed(on(6), 90_000)).purchase;
    const failed = lines.filter(({ quote }) => quote?.passes === false).map(({ item }) => item);
    expect([server.count, server.cores, quotePasses, failed]).toEqual([1, 16, false, ['CPU']]);

    const [fewer, bought] = [await reviewed(on(8), 90_000), await reviewed(on(16), 90_000)];
    expect(fewer.figures.machines[0].cpuUtilization).toBeGreaterThan(0.5);
    expect(bought.figures.machines[0].cpuUtilization).toBeLessThan(0.5);
    expect(bought.purchase.quotePasses).toBe(true);
  });

  test('is not told to buy more than a small machine that has the margin', async () => {
    const small = { hardware: { db: { cores: 2, memory: '4GB', price: 20 } } };
    const { server, lines } = (await reviewed(small, 200)).purchase;
    expect([server.cores, server.memoryBytes]).toEqual([2, 4 * 2 ** 30]);
    expect(JSON.stringify(lines)).not.toContain('4 GB a core');
  });

  test('is not told to put a large server on the small machine of a busier one', async () => {
    const machine = (cores: number) => ({ cores, memory: '4GB', price: 20 });
    const file = {
      hardware: { large: machine(8), small: machine(1) },
      servers: { pg1: { hardware: 'large' }, pg2: { standby_of: 'pg1', hardware: 'small' } },
      app: { connect: 'pg1' },
      others: { readers: { count: 10, run: 'select-only', rate: '5000/s', connect: 'pg2' } },
    };
    const { figures, purchase } = await reviewed(file, 25_000);
    const [large, small] = figures.machines.map(({ cpuUtilization }) => cpuUtilization);
    expect(large).toBeLessThan(small);
    expect((8 * large) / purchase.server.cores).toBeLessThan(0.5);
  });

  test('a rented server gets no specification', async () => {
    const { purchase } = await reviewed({ hardware: { db: { instance: 'm7g.large' } } }, 100);
    expect(purchase).toBeUndefined();
  });
});
