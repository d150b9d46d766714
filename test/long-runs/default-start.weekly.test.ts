import { afterAll, expect, test } from 'vitest';
import { finished } from '../../scripts/laws/agreement.ts';
import { compareDefaultStart } from '../../scripts/long-runs/default-start.ts';
import type { System } from '../../scripts/long-runs/draw-system.ts';
import { drawSystem } from '../../scripts/long-runs/draw-system.ts';
import { factorBetween, longRun, shortRun } from '../../scripts/long-runs/runs.ts';
import { load, removePlans } from '../../scripts/shared/ladder-harness.ts';
import { simulate, simulateFast } from '../../src/index.ts';
import type { World } from '../../src/run/build/world.ts';
import { lastingWrites } from '../../src/run/bursts/page-writers.ts';
import { Transients } from '../../src/run/transients.ts';
import type { Run } from '../../src/scenario/variants.ts';

afterAll(removePlans);

const SMALL = { kind: 'io2', size: '100GB', iops: 200 };
const FAST = { kind: 'nvme', size: '100GB' };
const SYNCHRONOUS = { synchronous_standby_names: 'pg2' };

/** Returns a system with a primary on the first disk, and a standby on the second. */
function systemOf(disks: object[], settings: object = {}): System {
  const change = `\\set aid random(1, 1000000)
UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;`;
  const values: object = {
    hardware: Object.fromEntries(
      disks.map((disk, i) => [`db${i}`, { cores: 2, memory: '2GB', disk }]),
    ),
    postgresql: { shared_buffers: '16MB', checkpoint_timeout: '30s', ...settings },
    servers: {
      pg1: { hardware: 'db0' },
      ...(disks.length > 1 && { pg2: { hardware: 'db1', standby_of: 'pg1' } }),
    },
    workload: {
      pgbench: { scale: 10 },
      transactions: { change },
      clients: { app: { count: 20, rate: '30/s', run: 'change', connect: 'pg1' } },
    },
  };
  return { values: values as System['values'], title: '', rate: 30, cycle: 30, seconds: 8 };
}

test.each([
  ['the bgwriter', systemOf([SMALL])],
  ['the checkpointer', systemOf([SMALL], { shared_buffers: '256MB' })],
  ['the sync phase', systemOf([SMALL], { shared_buffers: '256MB', checkpoint_flush_after: 0 })],
  [
    'backends',
    systemOf([{ ...SMALL, iops: 800 }], { shared_buffers: '8MB', bgwriter_lru_maxpages: 0 }),
  ],
  ['a synchronous standby', systemOf([FAST, SMALL], SYNCHRONOUS)],
])('a limit that the writes of %s break in a long run is undecided', async (_, system) => {
  const { passed, caught, met } = await compareDefaultStart(system);
  expect(passed).toEqual([]);
  expect(caught[0].reason).toContain('start.steady');
  expect(met[0].holds, 'twice the p99 of the long run').toBe(true);
});

test.each([
  ['a fast disk', systemOf([FAST])],
  ['an asynchronous standby', systemOf([FAST, SMALL])],
])('the write-back of %s leaves no limit undecided', async (_, system) => {
  expect(await compareDefaultStart(system)).toMatchObject({ passed: [], doubted: [] });
});

test('the median, `expect` and a steady start stay decided', async () => {
  const checks = {
    slo: ['latency.p50 < 20ms', 'latency.p99 < 20ms'],
    expect: ['latency.p99 < 20ms'],
  };
  const { result } = await shortRun(systemOf([SMALL]), checks);
  expect([...result.slo, ...result.expect].map(({ holds }) => holds)).toEqual([true, false, true]);

  const steady = await shortRun(systemOf([SMALL]), { ...checks, start: { steady: true } });
  expect(steady.result.slo.filter(({ undecided }) => undecided)).toEqual([]);
});

const LIMIT = 'latency.p99 < 20ms';
const CACHED = { shared_buffers: '256MB' };

async function runOf({ values }: System, more: object) {
  const scenario = { ...values, duration: '8s', warmup: '1s', slo: [LIMIT], ...more };
  return (await load(JSON.stringify(scenario))).run;
}

function withClients({ values }: System, clients: object, transactions: object = {}) {
  const { workload } = values;
  return {
    workload: { ...workload, clients, transactions: { ...workload.transactions, ...transactions } },
  };
}

const APP = { count: 20, rate: '30/s', run: 'change', connect: 'pg1' };
const STANDBY = { hardware: 'db1', standby_of: 'pg1' };
const READS = {
  lookup: '\\set aid random(1, 1000000)\nSELECT abalance FROM pgbench_accounts WHERE aid = :aid;',
  ping: 'SELECT 1;',
};

test.each([
  [
    'a steady standby of a plain primary',
    systemOf([FAST, SMALL], SYNCHRONOUS),
    { servers: { pg1: { hardware: 'db0' }, pg2: { ...STANDBY, start: { steady: true } } } },
  ],
  [
    'a check that names another run',
    systemOf([SMALL]),
    {
      slo: ['latency.p99 < 10 * variants.other.latency.p50'],
      variants: { other: { set: { seed: 2 } } },
    },
  ],
  [
    'a late promotion',
    systemOf([FAST, SMALL]),
    {
      duration: '24s',
      faults: [
        { at: '13s', power_off: 'pg1' },
        { at: '13.5s', promote: 'pg2' },
      ],
      ...withClients(systemOf([]), { app: { ...APP, connect: 'pg2', starts: '15s' } }),
      slo: ['latency.p99 < 50ms'],
    },
  ],
])('unseen write-back counts with %s', async (_, system, more) => {
  const { slo } = finished(simulate(await runOf(system, more)));
  expect(slo[0].basis, slo[0].reason).toBe('before-write-back');
});

test("cached clients do not dilute another group's reads", async () => {
  const system = systemOf([SMALL], CACHED);
  const clients = {
    app: APP,
    readers: { ...APP, run: 'lookup' },
    cached: { ...APP, rate: '2000/s', run: 'ping' },
  };
  const slo = ['readers', 'cached'].map((group) => `clients.${group}.latency.p99 < 100ms`);
  const more = {
    ...withClients(system, clients, READS),
    start: { buffers: 'cold', os_cache: 'cold' },
    slo,
  };
  const result = finished(simulate(await runOf(system, more)));
  expect(result.slo.map(({ basis }) => basis)).toEqual(['before-write-back', undefined]);
});

test('an estimate of less than a cycle is as undecided as the full run', async () => {
  const run = await runOf(systemOf([SMALL], CACHED), { duration: '25s' });
  for (const result of [simulate(run), simulateFast(run, { factor: 2, windowTransactions: 300 })])
    expect(finished(result).slo[0].basis).toBe('before-write-back');
});

test('an estimate says that its windows cover a part of a cycle', async () => {
  const system = systemOf([{ ...SMALL, iops: 800 }], {
    shared_buffers: '8MB',
    bgwriter_lru_maxpages: 0,
  });
  const run = await runOf(system, { duration: '60s', start: { steady: true } });
  const { codedWarnings = [] } = finished(
    simulateFast(run, { factor: 2, windowTransactions: 300 }),
  );
  expect(codedWarnings.find(({ code }) => code === 'partial-cycle')?.text).toContain('--fast');
});

test('a stopping rule measures all of the window that a steady start placed', async () => {
  const more = {
    duration: '60s',
    start: { steady: true },
    slo: ['latency.mean < 1s'],
    ...withClients(systemOf([]), { app: { ...APP, rate: '100/s' } }),
  };
  const { precision } = finished(
    simulate(
      await runOf(
        systemOf([{ ...SMALL, iops: 20000 }], { ...CACHED, full_page_writes: false }),
        more,
      ),
      { precision: 0.5 },
    ),
  );
  expect(precision.stoppedAtSeconds).toBeGreaterThanOrEqual(21);
  expect(precision.stoppedAtSeconds, precision.notes.join()).toBeLessThan(60);
});

/** Runs a system, and returns the intervals from which write-back is estimated. */
async function intervalsOf(disks: object[], settings: object, duration: string) {
  return watch(await runOf(systemOf(disks, { ...CACHED, ...settings }), { duration }));
}

function watch(run: Run) {
  let transients!: Transients;
  const onBuilt = (world: World) => {
    transients = new Transients(world, run.scenario);
  };
  const { metrics } = finished(simulate(run, { onBuilt, onSample: () => transients.sample() }));
  return { metrics, intervals: transients.intervals() };
}

test("a cycle follows the primary's WAL, also on a standby and after a checkpoint", async () => {
  const settings = { checkpoint_timeout: '1h', max_wal_size: '32MB', min_wal_size: '32MB' };
  const { metrics, intervals } = await intervalsOf([FAST, FAST], settings, '101s');
  const oneSegment = 2 ** 24 / (metrics['servers.pg1.wal.bytes'] / 100);
  expect(intervals.map(({ cycle }) => factorBetween(cycle, oneSegment) < 1.25)).toEqual([
    true,
    true,
  ]);
});

test("a checkpoint's writes do not hide the rate at which pages become dirty", async () => {
  const { intervals } = await intervalsOf([FAST], { checkpoint_completion_target: 0.1 }, '36s');
  const long = await longRun(systemOf([FAST], { ...CACHED, checkpoint_completion_target: 0.1 }), 1);
  expect(
    factorBetween(lastingWrites(intervals[0]).checkpointer.pages, long['pg1.checkpointer']),
  ).toBeLessThan(1.5);
});

test('a limit is undecided if the bgwriter will clean pages a turn early', async () => {
  const { passed, caught } = await compareDefaultStart(drawSystem(4070));
  expect(passed).toEqual([]);
  expect(caught).not.toEqual([]);
});

test('a limit is undecided if readers will dirty pages by setting hint bits', async () => {
  const { passed, caught } = await compareDefaultStart(drawSystem(7018));
  expect(passed).toEqual([]);
  expect(caught).not.toEqual([]);
});

test('an update that follows a read of its row leaves no hint bits to that read', async () => {
  const system = systemOf([FAST]);
  const change = `${READS.lookup}
UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;`;
  const run = await runOf(system, withClients(system, { app: APP }, { change }));
  const { intervals } = watch(run);
  expect(intervals[0].hintRate).toBeLessThan(0.1);
});

test('a limit is undecided if stalls are expected for just about 1% of the requests', async () => {
  const { passed, caught } = await compareDefaultStart(drawSystem(281047));
  expect(passed).toEqual([]);
  expect(caught).not.toEqual([]);
});

test('pages that stay until a checkpoint, because few are hot, count as no evictions', async () => {
  const system = drawSystem(291002);
  const { intervals } = watch(await runOf(system, { duration: '60s', warmup: '1s' }));
  const { bgwriter, backend } = lastingWrites(intervals[0]);
  const long = await longRun(system, 1);
  const evicted = long['pg1.bgwriter'] + long['pg1.backend'];
  const error = (bgwriter.pages + backend.pages - evicted) / (evicted + long['pg1.checkpointer']);
  expect(Math.abs(error)).toBeLessThan(0.1);
});
