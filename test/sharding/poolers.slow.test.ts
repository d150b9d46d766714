/** Poolers, names and pools in front of shards, of their router and of a Citus coordinator. */
import { describe, expect, it } from 'vitest';
import { resultOf } from '../../scripts/fuzz/check-case.ts';
import { refusalsOf } from '../../src/run/build/refusals.ts';
import { loadScenario } from '../../src/run/load.ts';

const SHARDS = { by: 'hash', key: 'aid', servers: ['a', 'b'] };

function textOf(top, clients = {}, workload = {}) {
  return JSON.stringify({
    duration: '2s',
    servers: { a: {}, b: {} },
    ...top,
    workload: {
      pgbench: { scale: 1 },
      clients: { app: { count: 12, rate: '100/s', run: 'simple-update', ...clients } },
      ...workload,
    },
  });
}

function metricsOf(...parts) {
  const { metrics, lawsBroken } = resultOf(textOf(...parts));
  expect(lawsBroken).toEqual([]);
  return metrics;
}

const pooler = (server) => ({ server, pool_mode: 'transaction', default_pool_size: 2 });
const connect = { a: 'pgbouncer.a', b: 'pgbouncer.b' };

describe('a pool of two limits the connections of a shard', () => {
  const direct = metricsOf({ shards: SHARDS });

  it.each([
    ['PgBouncer per shard', { pgbouncer: { a: pooler('a'), b: pooler('b') }, shards: { connect } }],
    [
      'Odyssey behind DNS and HAProxy',
      {
        haproxy: { clusters: ['b'] },
        dns: { a: { cluster: 'a' } },
        odyssey: { b: { server: 'haproxy.b', pool: 'transaction', pool_size: 2 } },
        shards: { connect: { a: 'dns.a', b: 'odyssey.b' } },
      },
    ],
    ['an application pool per shard', { shards: { pool: { size: 2 } } }],
    ['PgBouncer before the router', { pgbouncer: { a: pooler('shards.router') } }, 'pgbouncer.a'],
  ])('with %s', (_, top, target) => {
    const metrics = metricsOf(
      { ...top, shards: { ...SHARDS, ...top.shards } },
      { connect: target },
    );
    expect(direct['servers.b.connections.max']).toBeGreaterThan(2);
    expect(metrics['servers.b.connections.max']).toBeLessThanOrEqual(2);
    expect(metrics.errors).toBe(0);
    expect(metrics['commits.acknowledged'] / direct['commits.acknowledged']).toBeCloseTo(1, 1);
  });

  it('with PgBouncer before a Citus coordinator', () => {
    const top = { citus: { coordinator: 'a', workers: ['b'] }, pgbouncer: { a: pooler('a') } };
    const distribute = { pgbench_accounts: 'aid', pgbench_history: 'aid' };
    const metrics = metricsOf(top, { connect: 'pgbouncer.a' }, { distribute });
    expect(metrics['servers.b.connections.max']).toBeLessThanOrEqual(2);
    expect(metrics['commits.acknowledged'] / direct['commits.acknowledged']).toBeCloseTo(1, 1);
  });
});

it('a pool per shard times out while its shard hangs, and recovers', () => {
  const shards = { ...SHARDS, pool: { size: 1, timeout: '20ms' } };
  const metrics = metricsOf({ shards, faults: [{ at: '500ms', pause: 'b', for: '500ms' }] });
  // Half of the 50 arrivals during the pause need the shard.
  expect(metrics['errors.53300']).toBeGreaterThan(12);
  expect(metrics['errors.53300']).toBeLessThan(40);
  expect(metrics.errors).toBe(metrics['errors.53300']);
});

it('a pool per shard replaces the connections that a crash has ended', () => {
  const shards = { ...SHARDS, pool: { size: 2 } };
  const faults = [{ at: '200ms', crash: 'b', for: '100ms' }];
  const metrics = metricsOf({ shards, faults, duration: '5s', warmup: '4s' });
  expect(metrics.errors).toBe(0);
  expect(metrics['commits.acknowledged']).toBeGreaterThan(70);
});

it.each([
  ['another shard', { pgbouncer: { b: pooler('a') } }, 'pgbouncer.b'],
  ['the default cluster', { dns: { b: {} } }, 'dns.b'],
  ['the router', { pgbouncer: { b: pooler('shards.router') } }, 'pgbouncer.b'],
])('an endpoint that leads to %s is refused', (_, top, b) => {
  const { scenario } = loadScenario(textOf({ ...top, shards: { ...SHARDS, connect: { b } } }));
  expect(refusalsOf(scenario).map(({ path }) => path.join('.'))).toContain('shards.connect.b');
});
