/** Draws a cheap scenario with scheduled jobs, locks, a standby or a fault. */
import { type Choices, onceIn, oneOf } from '../../src/testing/choices.ts';

export const holding = (mode, seconds) =>
  `BEGIN;\nLOCK TABLE pgbench_accounts IN ${mode} MODE;\nSELECT pg_sleep(${seconds});\nCOMMIT;\n`;

/** Each gives transactions, client groups or faults. Its harm lasts for about `seconds`. */
export const EVENTS = {
  none: () => ({}),
  lock: (seconds) => ({
    transactions: { exclusive: holding('ACCESS EXCLUSIVE', seconds) },
    clients: { maintenance: { at: '100s', run: 'exclusive' } },
  }),
  repeatedLock: (seconds) => ({
    transactions: { exclusive: holding('ACCESS EXCLUSIVE', seconds / 4) },
    clients: { maintenance: { count: 1, every: '60s', starts: '15s', run: 'exclusive' } },
  }),
  /** Either job is harmless alone. */
  lockQueue: (seconds) => ({
    transactions: {
      dump: holding('ACCESS SHARE', 70 + seconds),
      migrate: 'ALTER TABLE pgbench_accounts ADD COLUMN note text;',
    },
    clients: { backup: { at: '30s', run: 'dump' }, release: { at: '100s', run: 'migrate' } },
  }),
  pause: (seconds) => ({ faults: [{ at: '100s', pause: 'db', for: `${seconds}s` }] }),
};

/** Returns four minutes of a light load on a slow disk. The clients that matter are `app`. */
export function drawScheduled(choices: Choices, kinds = Object.keys(EVENTS)) {
  const event = EVENTS[oneOf(choices, kinds)](oneOf(choices, [0.4, 1, 12, 30]));
  const { transactions = {}, clients, faults = [] } = event;
  const disk = { kind: 'gp3', iops: oneOf(choices, [200, 400]), throughput: '8MB/s' };
  const run = { 'simple-update': 3, 'select-only': oneOf(choices, [0, 1]) };
  const app = { count: 10, rate: `${oneOf(choices, [30, 60])}/s`, run, connect: 'db' };
  const jobs = Object.entries(clients ?? {}).map(([name, job]) => [
    name,
    { ...job, connect: 'db' },
  ]);
  return {
    duration: '4min',
    warmup: '5s',
    hardware: { db: { instance: 'm7g.large', disk } },
    postgresql: {
      shared_buffers: '256MB',
      checkpoint_timeout: oneOf(choices, ['30s', '30s', '5min']),
    },
    servers: { db: {}, ...(onceIn(choices, 3) && { standby: { standby_of: 'db' } }) },
    workload: {
      pgbench: { scale: oneOf(choices, [2, 8]) },
      transactions,
      clients: { app, ...Object.fromEntries(jobs) },
    },
    faults,
    slo: [`clients.app.latency.p99 < ${oneOf(choices, [50, 200])}ms`],
  };
}

/**
 * Returns reads that keep one core 40% to 130% busy, under a limit that queueing decides. A job may
 * lock their table after the end of the scenario.
 */
export function drawNearLimit(choices: Choices) {
  const costs = { statements: { select: { execute: '10ms' } } };
  const run = { 'select-only': 9, 'simple-update': oneOf(choices, [0, 1]) };
  const app = { count: 20, rate: `${choices.integer(40, 130)}/s`, run };
  const night = { at: '3h', run: 'exclusive' };
  return {
    duration: '30s',
    warmup: '2s',
    hardware: { db: { cores: 1, memory: '1GB', price: 100, profile: { costs } } },
    postgresql: { checkpoint_timeout: '30s' },
    servers: { db: {} },
    workload: {
      pgbench: { scale: 1 },
      transactions: { exclusive: holding('ACCESS EXCLUSIVE', oneOf(choices, [0.05, 0.4])) },
      clients: { app, ...(onceIn(choices, 2) && { night }) },
    },
    slo: [`clients.app.latency.p99 < ${oneOf(choices, [100, 200, 400])}ms`],
  };
}

/** Makes runs seem `factor` times as costly, so that a study saves work as on a large scenario. */
export function costlier(simulator, factor: number) {
  const priced = (result) => ({ ...result, work: factor * result.work });
  return { ...simulator, simulate: async (all) => (await simulator.simulate(all)).map(priced) };
}
