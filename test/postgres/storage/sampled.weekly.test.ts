import { describe, expect, test } from 'vitest';
import { BackgroundWriter } from '../../../src/postgres/buffers/bgwriter.ts';
import { BackgroundWriterTurns } from '../../../src/postgres/buffers/bgwriter-turns.ts';
import { BufferPool } from '../../../src/postgres/buffers/buffer-pool.ts';
import { pageOf } from '../../../src/postgres/buffers/page.ts';
import { NOT_SAMPLED, PageSample } from '../../../src/postgres/buffers/sampling.ts';
import { sampleLines } from '../../../src/report/terminal/events.ts';
import { plainStyle } from '../../../src/report/terminal/style.ts';
import { buildWorld } from '../../../src/run/build/world.ts';
import { loadScenario } from '../../../src/run/index.ts';
import { simulate } from '../../../src/run/simulate.ts';
import { load } from '../../scenario/support.ts';
import { sweptPool } from '../buffers/sweep.ts';

const SETTINGS = { bgwriter_delay: 2e8, bgwriter_lru_maxpages: 100, bgwriter_lru_multiplier: 2 };

interface Plan {
  readonly sample?: string;
  readonly version?: number;
  readonly buffers?: string;
  readonly memory?: string;
  readonly scale?: number;
  readonly run?: string;
  readonly faults?: string;
  readonly maxWal?: string;
  readonly duration?: string;
  /** A statement that one session runs once on cold caches, instead of 16 looping sessions. */
  readonly once?: string;
}

function planned(plan: Plan) {
  const { sample = 'auto', version = 17, buffers = '512MB', memory = '2GB', scale = 150 } = plan;
  const { run = 'select-only', faults = '[]', maxWal = '64GB', duration = '5s' } = plan;
  const { once } = plan;
  const script = once === undefined ? `{builtin: ${run}}` : `'${once}'`;
  const start = once === undefined ? 'warm' : 'cold';
  const load = once === undefined ? 'count: 16' : 'count: 1, think: 1h, starts: 2s';
  const text = `
duration: ${duration}
warmup: 2s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: ${memory}, disk: {kind: nvme, read: 0.1ms, fsync: 0.3ms}}
postgresql: {version: ${version}, shared_buffers: ${buffers}, max_wal_size: ${maxWal}}
servers: {main: {zone: a, hardware: db, start: {buffers: ${start}, os_cache: ${start}}}}
simulation: {buffer_sample: ${sample}}
workload:
  pgbench: {scale: ${scale}}
  transactions: {t: ${script}}
  clients: {app: {zone: a, ${load}, run: t, connect: main}}
faults: ${faults}
`;
  const loaded = loadScenario(text, { file: 'sampled.yaml' });
  if (!loaded.ok) throw new Error(loaded.problems.map(({ why }) => why).join('\n'));
  return loaded.runs[0]!;
}

function played(plan: Plan) {
  const result = simulate(planned(plan));
  if ('refused' in result) throw new Error('refused');
  expect(result.lawsBroken).toEqual([]);
  return result;
}

function figures({ metrics }: ReturnType<typeof played>) {
  const of = (name: string) => metrics[`servers.main.${name}`]!;
  return {
    tps: metrics['throughput.tps']!,
    ratio: of('buffers.hit_ratio'),
    error: of('buffers.hit_ratio.error'),
    oneOf: of('buffers.sampled_one_of'),
    utilization: of('disk.utilization'),
    images: of('wal.fpi'),
    bgwriter: of('buffers.written_by.bgwriter'),
    backend: of('buffers.written_by.backend'),
    checkpointer: of('buffers.written_by.checkpointer'),
  };
}

const isNear = (value: number, truth: number, share: number) =>
  expect(Math.abs(value - truth), `${value} beside ${truth}`).toBeLessThan(share * truth);

describe('a server with sampled shared buffers, compared with an unsampled one', () => {
  test('selects: the hit ratio is within its error; throughput and disk use are close', () => {
    const twin = figures(played({ sample: 'off' }));
    const sampled = figures(played({ sample: '64MB' }));
    expect([twin.oneOf, twin.error, sampled.oneOf]).toEqual([1, 0, 8]);
    expect(twin.ratio).toBeLessThan(0.8); // a third of the table's pages fit
    expect(Math.abs(sampled.ratio - twin.ratio)).toBeLessThan(sampled.error);
    expect(sampled.error).toBeLessThan(0.1);
    isNear(sampled.tps, twin.tps, 0.03);
    isNear(sampled.utilization, twin.utilization, 0.15);
  });

  test('updates: full-page images and pages written by backends and bgwriter are close', () => {
    // Backend writes ramp up for 7 s, sooner in a sampled pool, so the run must outlast the ramp.
    const plan = { version: 18, run: 'simple-update', duration: '9s' };
    const twin = figures(played({ ...plan, sample: 'off' }));
    const sampled = figures(played({ ...plan, sample: '64MB' }));
    expect(Math.abs(sampled.ratio - twin.ratio)).toBeLessThan(sampled.error);
    isNear(sampled.tps, twin.tps, 0.03);
    isNear(sampled.images, twin.images, 0.05);
    expect(twin.backend).toBeGreaterThan(5000);
    isNear(sampled.backend, twin.backend, 0.15);
    isNear(sampled.bgwriter, twin.bgwriter, 0.1);
  });

  test('checkpoints write as many pages, at the same pace', () => {
    const plan = { version: 17, run: 'simple-update', buffers: '1GB', maxWal: '200MB' };
    const twin = figures(played({ ...plan, sample: 'off', memory: '8GB', scale: 20 }));
    const sampled = figures(played({ ...plan, sample: '128MB', memory: '8GB', scale: 20 }));
    expect(twin.checkpointer).toBeGreaterThan(5000);
    isNear(sampled.checkpointer, twin.checkpointer, 0.1);
    isNear(sampled.tps, twin.tps, 0.03);
  });

  test('a vacuum of a cold table takes as long', () => {
    const plan = { once: 'VACUUM (DISABLE_PAGE_SKIPPING) pgbench_accounts', duration: '20s' };
    const twin = played({ ...plan, sample: 'off' }).metrics['latency.max']!;
    expect(twin, '245,902 pages, 16 in each read of 0.1 ms').toBeLessThan(6);
    isNear(played({ ...plan, sample: '64MB' }).metrics['latency.max']!, twin, 0.15);
  });

  test('repeated scans through a ring leave shared buffers as they were', () => {
    const hitRatioOf = (sample: string) => {
      const text = `
duration: 1.5s
warmup: 0.75s
simulation: {buffer_sample: ${sample}}
postgresql: {version: 17, shared_buffers: 128MB, max_parallel_workers_per_gather: 0}
servers: {main: {}}
workload:
  pgbench: {scale: 15}
  transactions: {t: SELECT sum(abalance) FROM pgbench_accounts}
  clients: {app: {count: 1, run: t}}
`;
      return simulate(load(text).runs[0]!).metrics['servers.main.buffers.hit_ratio'];
    };
    isNear(hitRatioOf('64MB'), hitRatioOf('off'), 0.15);
  });

  test('the server recovers from a crash', () => {
    const faults = '[{at: 3s, crash: main}]';
    const plan = { run: 'simple-update', faults };
    const twin = played({ ...plan, sample: 'off' });
    const sampled = played({ ...plan, sample: '64MB' });
    isNear(sampled.metrics['outage.write']!, twin.metrics['outage.write']!, 0.2);
  });
});

describe('a sample on cold caches, compared with all pages', () => {
  /** Returns a metric of an exact and a sampled run, in which one session loops over `script`. */
  const bothOf = (metric: string, kind: string, script: string) =>
    ['off', '16MB'].map((sample) => {
      const text = `
duration: 1.5s
network: {zones: {a: r, b: r, c: r}}
start: {buffers: cold, os_cache: cold}
simulation: {buffer_sample: ${sample}}
postgresql: {version: 16, shared_buffers: 128MB, max_parallel_workers_per_gather: 0}
servers: {pg1: {storage: {kind: ${kind}}}}
workload:
  pgbench: {scale: 100}
  transactions: {t: ${script}}
  clients: {app: {count: 1, run: t}}
`;
      return simulate(load(text).runs[0]!).metrics[metric];
    });

  test('never reads a page that was just changed, which would wait for the pageserver', () => {
    const slow = 'neon, ingest_rate: 100kB/s';
    const waits = bothOf('servers.pg1.neon.read_waits', slow, '{builtin: simple-update}');
    expect(waits).toEqual([0, 0]);
  });

  test.each(['local', 'aurora'])('scans a table with as many requests on %s storage', (kind) => {
    const scan = 'SELECT sum(abalance) FROM pgbench_accounts';
    const [exact, sampled] = bothOf('storage.read_latency.count', kind, scan);
    expect(exact).toBeGreaterThan(500);
    isNear(sampled, exact, 0.1);
  });
});

describe('what is sampled', () => {
  const oneOf = (plan: Plan) => {
    const { scenario } = planned({ ...plan, memory: '512GB', scale: 1 });
    const { observed } = buildWorld(scenario, 1);
    return observed.instances[0]!.server.storage.sampled?.sample.oneOf ?? 1;
  };

  test('pools above 16 GB are sampled down to 1 GB; smaller ones only on request', () => {
    expect(oneOf({ buffers: '16GB' })).toBe(1);
    expect(oneOf({ buffers: '64GB' })).toBe(64);
    expect(oneOf({ buffers: '20GB', sample: 'off' })).toBe(1);
    expect(oneOf({ buffers: '64GB', sample: '512MB' })).toBe(128);
    expect(oneOf({ buffers: '1GB', sample: '4GB' })).toBe(1);
  });

  test('accepted keywords and sizes', () => {
    expect(() => planned({ sample: 'half' })).toThrow('auto, off or a size');
    expect(() => planned({ sample: '100kB' })).toThrow('at least 1MB');
  });

  test('the report shows the hit ratio error only for sampled servers', () => {
    const duration = '2.2s';
    const run = played({ buffers: '64GB', memory: '128GB', duration });
    const [line, ...more] = sampleLines([run], plainStyle(200));
    expect(more).toEqual([]);
    expect(line).toMatch(/main: buffer hit ratio .*% ± .* \(estimated by sampling 1 page in 64\)/);
    expect(sampleLines([played({ duration })], plainStyle(200))).toEqual([]);
  });
});

describe('bgwriter cycles', () => {
  const worn = (sample: PageSample | null): BufferPool =>
    wear(new BufferPool(4096, sample), sample, 0, 60_000);

  function wear(pool: BufferPool, sample: PageSample | null, from: number, to: number) {
    for (let block = from; block < to; block++) {
      if (sample && sample.partOf(pageOf(1, block)) === NOT_SAMPLED) continue;
      const buffer = pool.allocate(pageOf(1, block));
      pool.finishRead(buffer);
      pool.markDirty(buffer, block + 1);
      pool.unpin(buffer);
    }
    return pool;
  }

  test('are plain cycles on an unsampled pool', () => {
    const [pool, twin] = [worn(null), worn(null)];
    const turns = new BackgroundWriterTurns(pool, 1);
    const writer = new BackgroundWriter();
    for (let cycle = 0; cycle < 50; cycle++) {
      const found = turns.next(SETTINGS);
      expect(found).toEqual(writer.cycle(sweptPool(twin), SETTINGS));
      for (const buffer of found.writes) {
        pool.clean(buffer);
        twin.clean(buffer);
      }
    }
  });

  test('spread a scaled bgwriter_lru_maxpages evenly over the parts of a sample', () => {
    const sample = new PageSample({ oneOf: 8, levels: 2, stretch: 1 });
    const pool = worn(sample);
    const turns = new BackgroundWriterTurns(pool, 8);
    const writes: number[] = [];
    for (let cycle = 0; cycle < 80; cycle++) {
      wear(pool, sample, 60_000 + 400 * cycle, 60_400 + 400 * cycle);
      const found = turns.next(SETTINGS).writes;
      for (const buffer of found) pool.clean(buffer);
      writes.push(...found);
    }
    expect(writes.length).toBeLessThanOrEqual((80 * 100) / 8);
    expect(writes.length).toBeGreaterThan((0.95 * 80 * 100) / 8);
    const byPart = Array.from({ length: 8 }, () => 0);
    for (const buffer of writes) byPart[Math.floor(buffer / 512)]!++;
    for (const count of byPart) expect(Math.abs(count - 125)).toBeLessThanOrEqual(15);
  });
});
