/** Small scenarios that once hung, crashed or gave an impossible result. */
import { describe, expect, test } from 'vitest';
import { defectsIn, resultOf } from '../../scripts/fuzz/check-case.ts';
import { Simulation, Station } from '../../src/kernel/index.ts';

/** A light write load on pg1, to append to a scenario. */
const writes = (rate: string) => `
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: tpcb-like}}
  clients: {app: {count: 2, rate: ${rate}, run: write, connect: pg1}}`;

/** Runs a scenario with that load, and checks that the result has no defect. */
function sound(text: string, rate = '3/s') {
  const result = resultOf(text + writes(rate));
  expect(defectsIn(result)).toEqual([]);
  return result;
}

describe('logical replication', () => {
  test('tables are handed over to the apply worker while changes keep arriving', () => {
    const { metrics } = sound(
      `
duration: 4s
servers: {pg1: {postgresql: {wal_level: logical}}, sub: {}}
logical: {feed: {publisher: pg1, subscribers: sub, starts: 500ms}}`,
      '300/s',
    );
    expect(metrics['subscriptions.feed.errors']).toBe(0);
    expect(metrics['servers.sub.tables.pgbench_accounts.live_tuples.end']).toBe(100_000);
  });

  test('a first copy that finds the disk full is rolled back and repeated', () => {
    const { metrics } = sound(`
duration: 9s
servers: {pg1: {postgresql: {wal_level: logical}}, sub: {}}
logical: {feed: {publisher: pg1, subscribers: sub, starts: 1s, tables: pgbench_tellers}}
faults: [{at: 500ms, for: 2s, disk_full: sub}]`);
    expect(metrics['subscriptions.feed.copy_errors']).toBe(1);
    expect(metrics['servers.sub.tables.pgbench_tellers.live_tuples.end']).toBe(10);
  });
});

describe("the publisher's timeouts", () => {
  /** Copying the 13 MB of pgbench_accounts takes about six seconds. */
  const copy = (settings: string, more = '') => `
duration: 10s
network: {zones: {a: r, b: r}, bandwidth: {same-region: 16Mbit}}
servers: {pg1: {zone: a, postgresql: {wal_level: logical, ${settings}}}, sub: {zone: b}}
logical: {feed: {publisher: pg1, subscribers: sub, starts: 1s, tables: pgbench_accounts}}
${more}`;
  const rows = 'servers.sub.tables.pgbench_accounts';

  test.each([
    ['statement_timeout: 1s', 'ERROR:  canceling statement due to statement timeout'],
    ['transaction_timeout: 1s', 'FATAL:  terminating connection due to transaction timeout'],
  ])('%s cancels each initial copy, whose rows stay dead', (setting, message) => {
    const { metrics, events } = sound(copy(setting));
    expect(events.filter(({ text }) => text.endsWith(message))).toHaveLength(2);
    expect(metrics[`${rows}.live_tuples.end`]).toBeLessThan(100_000);
    expect(metrics[`${rows}.dead_tuples.max`]).toBeGreaterThan(10_000);
  });

  test('lock_timeout ends the wait of a new slot for an open transaction', () => {
    const load = 'faults: [{at: 0s, bulk_load: {target: pg1, size: 1MB, rate: 100kB/s}}]';
    const { events } = sound(copy('lock_timeout: 1s', load));
    const cancelled = events.find(({ text }) => text.includes('due to lock timeout'));
    expect(cancelled?.t).toBeCloseTo(2, 1);
  });
});

describe('faults', () => {
  test('a server restarts twice with changed settings', () => {
    const { events } = sound(`
duration: 12s
servers: {pg1: {}, pg2: {standby_of: pg1, postgresql: {max_connections: 150}}}
faults:
  - {at: 1s, restart: {target: pg1, postgresql: {max_connections: 120}}}
  - {at: 3s, restart: {target: pg1, postgresql: {max_connections: 160}}}`);
    expect(events.some(({ text }) => text.includes('where its value was 160'))).toBe(true);
  });

  test('transaction ID ages stay positive when the second of two primaries is behind', () => {
    const { metrics } = resultOf(`
duration: 50s
postgresql: {wal_level: logical}
servers: {pg1: {}, pg2: {standby_of: pg1}, sub: {}}
logical: {feed: {publisher: pg1, subscribers: sub}}
faults: [{at: 1s, promote: pg2}]
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: simple-update}}
  clients:
    old: {rate: 5/s, connect: pg1, ends: 40s}
    new: {rate: 1/s, connect: pg2, starts: 41s}`);
    expect(metrics['servers.pg1.slots.feed.catalog_xmin_age.min']).toBeGreaterThanOrEqual(0);
  });

  test.each([
    ['no HA manager', 'servers: {pg1: {}}', 'crash: pg1'],
    [
      'rds',
      'servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}}\nrds: {}',
      'switchover: {}',
    ],
  ])('commits lost to a restore are attributed to it, with %s', (_, topology, stop) => {
    const { losses } = sound(`
duration: 6s
network: {zones: {a: r, b: r}}
${topology}
faults: [{at: 1s, snapshot: pg1}, {at: 4s, ${stop}}, {at: 4.1s, restore: pg1}]`);
    expect(losses.length).toBeGreaterThan(0);
    for (const { cause } of losses) expect(cause).toMatch(/pg1 was restored .* snapshot of 1 s$/);
  });

  test('a restored server checkpoints pages whose later changes were discarded', () => {
    const { events } = sound(`
duration: 10s
network: {zones: {a: r, b: r}, bandwidth: {same-region: 100Mbit}}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}}
pg_auto_failover: {monitor: {zone: b}}
faults:
  - {at: 0s, snapshot: pg1}
  - {at: 3s, for: 2s, cut: {from: pg1, to: pg2}}
  - {at: 4s, crash: pg1}
  - {at: 4s, switchover: pg2}
  - {at: 8s, restore: pg1}`);
    expect(events.some(({ text }) => text.includes('files restored'))).toBe(true);
  });

  test('a resize drops the CPU work that is still queued', () => {
    const sim = new Simulation();
    const cores = new Station(sim, 2);
    cores.occupy(1000);
    sim.run(400);
    cores.resize(4);
    sim.run(2000);
    expect([cores.served, cores.idle]).toEqual([400, 400 + 4 * 1600]);
  });

  test('pg_rewind starts again if a restore replaces the files under it', () => {
    const { metrics } = sound(`
duration: 8s
network: {zones: {a: r, b: r}}
servers: {pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}, pg3: {zone: b, standby_of: pg1}}
pg_auto_failover: {monitor: {zone: b}, number_sync_standbys: 1}
faults:
  - {at: 0s, snapshot: pg1}
  - {at: 3.001s, restart: {target: pg1, postgresql: {max_wal_senders: 20}}}
  - {at: 3.001s, switchover: pg3}
  - {at: 4s, restore: pg1}`);
    expect(metrics['servers.pg1.rewind.diverged_bytes']).toBeGreaterThanOrEqual(0);
  });
});

describe('logical replication beside an HA manager', () => {
  const beside = (manager: string, faults: string) => `
duration: 45s
network: {zones: {a: r, b: r, c: r}}
postgresql: {wal_level: logical}
servers: {analytics: {zone: c}, pg1: {zone: a}, pg2: {zone: b, standby_of: pg1}}
${manager}
logical: {feed: {publisher: pg1, subscribers: analytics, slot_copies: 1s}}
faults: ${faults}
workload:
  pgbench: {scale: 1}
  transactions: {write: {builtin: simple-update}}
  clients:
    app: {rate: 2/s, ends: 43s, connect: {hosts: [pg1, pg2], target_session_attrs: read-write}}`;
  const history = (server: string) => `servers.${server}.tables.pgbench_history.live_tuples.end`;

  test.each(['patroni: {ttl: 20, loop_wait: 2, retry_timeout: 3}', 'pg_auto_failover: {}'])(
    'the subscriber follows a switchover by %s',
    (manager) => {
      const result = resultOf(beside(manager, '[{at: 5s, switchover: pg2}]'));
      const { metrics, warnings } = result;
      expect(defectsIn(result)).toEqual([]);
      expect(warnings.join()).toMatch(/analytics.* has no failover/);
      expect(metrics[history('pg2')]).toBeGreaterThan(40);
      expect(metrics[history('analytics')]).toBe(metrics[history('pg2')]);
    },
  );

  test('the subscriber cannot be the target of a switchover', () => {
    const text = beside('patroni: {}', '[{at: 5s, switchover: analytics}]');
    expect(() => resultOf(text)).toThrow(/analytics is not in the HA manager's cluster/);
  });
});

test.each(['\\if 0\nSELECT 1;\n\\endif', '\\sleep 0\n\\if 0\nSELECT 1;\n\\endif'])(
  'a closed loop of scripts that take no time ends: %j',
  (script) => {
    const workload = { pgbench: {}, transactions: { script }, clients: { app: { run: 'script' } } };
    const result = resultOf(JSON.stringify({ duration: '50ms', servers: { pg1: {} }, workload }));
    expect(defectsIn(result)).toEqual([]);
    expect(result.cost.transactions).toBeGreaterThan(0);
  },
);

test.each(['pgbouncer', 'odyssey'])('%s sidecars in two zones allow a warm start', (pooler) => {
  const group = (zone) => ({ zone, rate: '20/s', run: 'select-only', connect: `${pooler}.local` });
  const file = {
    duration: '1s',
    network: { zones: { a: 'us-east-1', b: 'us-east-1' } },
    postgresql: { shared_buffers: '8MB' }, // smaller than the data, so that pilots run
    servers: { pg1: { zone: 'a' } },
    [pooler]: { local: { server: 'pg1', sidecar: true } },
    workload: { pgbench: { scale: 1 }, clients: { near: group('a'), far: group('b') } },
  };
  const result = resultOf(JSON.stringify(file));
  expect(defectsIn(result)).toEqual([]);
  expect(result.metrics.errors).toBe(0);
});

test('a shard move fails if its source restarts before the target has connected', () => {
  const result = resultOf(`
duration: 6s
servers: {shard: {}, spare: {}}
shards: {by: hash, key: aid, count: 2, servers: [shard], rebalance: {at: 1s, to: [shard, spare]}}
workload: {pgbench: {scale: 1}, clients: {app: {rate: 1/s, run: simple-update}}}
faults: [{at: 500ms, for: 2s, partition: [[shard], [spare]]}, {at: 1500ms, restart: shard}]`);
  expect(defectsIn(result)).toEqual([]);
  expect(result.metrics['resharding.moves.failed']).toBeGreaterThan(0);
});
