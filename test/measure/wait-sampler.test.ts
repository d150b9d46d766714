/** The sampled waits against exact counts of the same run, and statements that do not finish. */
import { expect, test } from 'vitest';
import { WaitSampler } from '../../src/measure/waits/sampler.ts';
import { followProcess } from '../../src/measure/waits/servers.ts';
import { step } from '../../src/measure/waits/steps.ts';
import { loadScenario } from '../../src/run/index.ts';
import { simulate } from '../../src/run/simulate.ts';

function runOf(scenario: object) {
  const loaded = loadScenario(JSON.stringify(scenario));
  if (!loaded.ok) throw new Error(loaded.problems[0]!.message);
  return loaded.runs[0]!;
}

function sample(run) {
  let sampler!: WaitSampler;
  const sampled = simulate(run, {
    onBuilt: ({ network, groups, cluster, observed: { workload: events, duration } }) => {
      const instances = [...cluster.instances.values()];
      sampler = new WaitSampler({ network, groups, instances, events, duration });
      sampler.start();
    },
  });
  return { sampler, sampled };
}

test("sampling changes no run, and agrees with Little's law and the backends' own times", () => {
  const run = runOf({
    duration: '4s',
    hardware: { db: { disk: { kind: 'nvme', fsync: '8ms' } } },
    servers: { pg1: {} },
    workload: {
      pgbench: { scale: 1 },
      clients: { app: { count: 3, rate: '90/s', run: 'tpcb-like' } },
    },
  });
  const { sampler, sampled } = sample(run);
  const plain = simulate(run);
  expect([sampled.digest, sampled.metrics]).toEqual([plain.digest, plain.metrics]);

  const slices = sampler.slicesOf('app');
  const chains = slices.flatMap(({ waits }) => [...waits.byKey.values()]);
  const secondsIn = (kind?: string) =>
    chains.reduce(
      (sum, { chain, time }) => sum + (!kind || chain[0]!.kind === kind ? time : 0),
      0,
    ) / 1e9;
  const busy = slices.reduce((sum, slice) => sum + slice.busy, 0) / 1e9;
  expect(secondsIn() / busy).toBeCloseTo(1, 1);
  const { metrics } = plain;
  const backendSeconds = 4 * metrics['servers.pg1.connections.mean'];
  const inLocks = metrics['waits.Lock.transactionid'] + metrics['waits.Lock.tuple'];
  expect(secondsIn('row-lock') / (inLocks * backendSeconds)).toBeCloseTo(1, 1);
});

test.each([
  ['a prepared transaction', "PREPARE TRANSACTION 'a';"],
  ['a long transaction of the `job` clients', '\\sleep 60 s\nCOMMIT;'],
])('%s is named as the holder of the xmin horizon', (holder, ending) => {
  const write = 'UPDATE pgbench_accounts SET abalance = 1 WHERE aid = 1;';
  const run = runOf({
    duration: '3s',
    postgresql: { max_prepared_transactions: 1 },
    servers: { pg1: {} },
    workload: {
      transactions: { job: `BEGIN;\n${write}\n${ending}` },
      clients: { job: { at: '100ms', run: 'job' } },
    },
  });
  expect(sample(run).sampler.horizonHolderOf('pg1')).toBe(holder);
});

test.each([
  ['remote_apply', '1s', 'replay-delay'],
  ['remote_apply', 0, 'flush'],
  ['on', '1s', 'flush'],
])('a commit at %s with an apply delay of %s waits for the standby’s %s', (level, delay, kind) => {
  const run = runOf({
    duration: '3s',
    hardware: { db: { disk: { kind: 'nvme', fsync: '100ms' } } },
    postgresql: { synchronous_standby_names: 'pg2', synchronous_commit: level },
    servers: { pg1: {}, pg2: { standby_of: 'pg1', recovery_min_apply_delay: delay } },
    workload: { pgbench: { scale: 1 }, clients: { app: { count: 1, run: 'simple-update' } } },
  });
  const chains = sample(run)
    .sampler.slicesOf('app')
    .flatMap(({ waits }) => [...waits.byKey.values()])
    .filter(({ chain }) => chain[0].kind === 'standby');
  const timeOf = (some) => some.reduce((sum, { time }) => sum + time, 0);
  const expected = chains.filter(({ chain }) => chain[1]?.kind === kind && chain[1].on === 'pg2');
  expect(timeOf(expected) / timeOf(chains)).toBeGreaterThan(0.6);
});

// Shared buffers hold 1000 pages, and the operating system's cache 2000.
test.each([
  ['IO.DataFileRead', 1500, step('read', 'pg1', 'cold-cache')],
  ['IO.DataFileRead', 5000, step('read', 'pg1', 'memory')],
  ['IO.DataFileWrite', 5000, step('write', 'pg1')],
  ['IO.WalSync', 5000, step('flush', 'pg1')],
])('on a saturated disk, only a read names its cause: %s, %i pages', (name, pages, first) => {
  const limit = step('iops', 'pg1');
  const devices = { disk: () => [limit], isReading: () => true };
  const storage = { tables: [{ pages }], cache: { currentCapacity: 2000, oneOf: 1 } };
  const settings = { shared_buffers: 1000 * 8192 };
  const server = { name: 'pg1', host: { memoryBytes: 2 ** 25 }, storage, settings };
  expect(followProcess({ devices }, server, { name })).toEqual([first, limit]);
});

test('statements count the time of calls that fail or still run, from the warm-up on', () => {
  const { statements } = simulate(
    runOf({
      duration: '5s',
      warmup: '1s',
      servers: { pg1: {} },
      workload: {
        pgbench: { scale: 1 },
        transactions: {
          endless: 'SELECT pg_sleep(60);',
          cancelled: "SET statement_timeout = '2s';\nSELECT pg_sleep(9);",
        },
        clients: {
          a: { count: 3, run: 'endless' },
          b: { run: 'cancelled', starts: '2s', think: '1h' },
        },
      },
    }),
  );
  expect(statements[0]).toMatchObject({
    calls: 0,
    running: 3,
    runningTime: 12,
    transactions: ['endless'],
  });
  expect(statements[1]).toMatchObject({ calls: 0, errors: 1 });
  expect(statements[1].failedTime).toBeCloseTo(2, 2);
});
