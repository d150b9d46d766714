/** What a review says runs out first, against runs at the load that it names. */
import { describe, expect, test } from 'vitest';
import { loadScenario } from '../../src/index.ts';
import { capacityOf } from '../../src/studies/capacity/capacity.ts';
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
  const workload = {
    ...(!('builtin' in own) && { pgbench: { scale } }),
    clients: { app: own, ...others },
  };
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
const SLOW_CPU = { hardware: { db: { cores: 2, speed: 0.1 } } };

describe('a run a little below the named load has that resource nearly full', () => {
  test.each<[string, string, number, File]>([
    ['CPU', 'pg1 CPU', 800, SLOW_CPU],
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
        pgbouncer: { main: { zone: 'b', pool_mode: 'transaction', default_pool_size: 10 } },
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
  const file = { ...SLOW_CPU, slo: ['latency.p99 < 200ms'] };
  const { load, margin } = await limitOf(file, 800);
  const { capacity } = await capacityOf(loaded(file, 800), localSimulator(), {});
  expect(capacity.tps / load).toBeGreaterThan(0.85);
  expect(capacity.tps / load).toBeLessThan(1.05);
  expect((await busiestAt(file, margin.load)).utilization).toBeCloseTo(0.5, 1);
});

test('a server that is saturated at the end of the period has the day of its limit', async () => {
  const today = (await busiestAt(SLOW_CPU, 2600)).utilization;
  const scaleOn = (day: number) => ({ load: 1.3 ** (day / 365 - 3), data: 1 });
  const end = await reviewed(SLOW_CPU, 2600 * 1.3 ** 3, { period: { days: 3 * 365, scaleOn } });
  const { resource, utilization, days, margin } = end.figures.firstLimit;

  expect([end.status, resource, margin.days]).toEqual(['overloaded', 'CPU', 0]);
  expect(utilization).toBeCloseTo(today, 1);
  expect(today * 1.3 ** (days / 365)).toBeCloseTo(1, 1);
});

describe('disk space', () => {
  const withDisk = (disk: object) => ({
    hardware: { db: { instance: 'db.m7g.large', disk: { kind: 'gp3', ...disk } } },
    rds: {},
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

describe('the limit of a CPU is hardly changed by', () => {
  const idle = { idle: { count: 45, rate: '1/min', run: 'select-only' } };

  test('idle connections', async () => {
    const [alone, beside] = [
      await limitOf(SLOW_CPU, 800),
      await limitOf({ ...SLOW_CPU, others: idle }, 800),
    ];
    expect(beside.resource).toBe('CPU');
    expect(beside.load / alone.load).toBeCloseTo(1, 1);
  });

  test('the least size of a compute that autoscales', async () => {
    const from = (min: number) =>
      limitOf({ neon: { pg1: { compute_units: { min, max: 4 } } } }, 2000);
    const [small, large] = [await from(0.25), await from(4)];
    expect(small.resource).toBe('CPU');
    expect(small.load / large.load).toBeCloseTo(1, 1);
  });
});

describe('own hardware in a file', () => {
  const on = (cores: number) => ({
    hardware: { db: { cores, memory: '32GB', price: 200 }, rented: { instance: 'm7g.large' } },
    servers: { pg1: { hardware: 'db' }, pg2: { standby_of: 'pg1', hardware: 'rented' } },
    app: { builtin: 'web', data: '10GB', run: undefined, count: undefined },
  });

  test('gets the fewest cores on which a run has the margin', async () => {
    const { server, lines, quotePasses } = (await reviewed(on(4), 1500)).purchase;
    const failed = lines.filter(({ quote }) => quote?.passes === false).map(({ item }) => item);
    expect([server.count, server.cores, quotePasses, failed]).toEqual([1, 16, false, ['CPU']]);

    const [fewer, bought] = [await reviewed(on(8), 1500), await reviewed(on(16), 1500)];
    expect(fewer.figures.machines[0].cpuUtilization).toBeGreaterThan(0.5);
    expect(bought.figures.machines[0].cpuUtilization).toBeLessThan(0.5);
    expect(bought.purchase.quotePasses).toBe(true);
  });

  test('a rented server gets no specification', async () => {
    const { purchase } = await reviewed({ hardware: { db: { instance: 'm7g.large' } } }, 100);
    expect(purchase).toBeUndefined();
  });
});
