import { describe, expect, test } from 'vitest';
import { defectsIn, resultOf } from '../../scripts/fuzz/check-case.ts';

const UPDATE = 'UPDATE pgbench_branches SET bbalance = 1 WHERE bid = 1;';
const CRASH = { at: '2s', for: '2s', crash: 'clients.app' };

function run(script: string, clients: object, rest: object = {}): Record<string, number> {
  const workload = { pgbench: { scale: 1 }, transactions: { work: script }, clients };
  const scenario = { duration: '6s', warmup: '0s', servers: { pg1: {} }, faults: [CRASH] };
  const result = resultOf(JSON.stringify({ ...scenario, workload, ...rest }));
  // One of the consistency checks is that each request has one outcome or is still in flight.
  expect(defectsIn(result)).toEqual([]);
  return result.metrics as Record<string, number>;
}

describe('a crashed application', () => {
  test('ends its leaked transaction, and does not repeat its job', () => {
    const metrics = run(`BEGIN;\n${UPDATE}\n\\sleep 3600 s\nCOMMIT;`, { app: { at: '1s' } });
    expect(metrics['servers.pg1.xmin_horizon.age.max']).toBeLessThan(1.1);
    expect(metrics.errors).toBe(1);
  });

  test('fails its running and queued requests, and those that arrive later', () => {
    const clients = { app: { rate: '10/s', ends: '3s' } };
    const arrivals = run('SELECT 1;', clients, { faults: [] })['latency.count'];
    expect(run('SELECT pg_sleep(60);', clients).errors).toBe(arrivals);
  });

  test.each([UPDATE, `\\startpipeline\n${UPDATE}\n\\endpipeline`])(
    'does not learn the outcome of a commit that it has sent: %j',
    (script) => {
      const app = { at: '1s', protocol: 'extended' };
      const faults = [{ at: '0s', slow_disk: { target: 'pg1', fsync: '2s' } }, CRASH];
      expect(run(script, { app }, { faults })['commits.unknown']).toBe(1);
    },
  );

  test.each([
    {},
    { rate: '20/s', pool: {} },
    { rate: '20/s', pool: { preset: 'hikaricp', maximumPoolSize: 2 } },
    { pool: { preset: 'sqlalchemy' } },
    { connection: 'per-transaction', host: 'web', threads: 1, cpu: '1ms' },
    { every: '100ms', shed: { in_flight: 1 } },
    { rate: '20/s', retry: { attempts: 2, on: 'connection', wait: '100ms' } },
    { cache: { main: { single_flight: true, ttl: '1ms' } } },
  ])('leaks no connection or lock at any moment, and works again: %j', ({ cache, ...keys }) => {
    const read = 'SELECT abalance FROM pgbench_accounts WHERE aid = 1;';
    const script = `${read}\nBEGIN;\n${UPDATE}\n\\sleep 20 ms\nCOMMIT;`;
    // The gaps grow from 0.1 ms to 0.2 s, so that restarts meet every step of a session.
    const faults = Array.from({ length: 60 }, (_, i) => ({
      at: `${Math.round(700 * 1.14 ** i)}us`,
      restart: 'clients.app',
    }));
    const rest = { duration: '4s', warmup: '3s', hosts: { web: {} }, faults, cache };
    const metrics = run(script, { app: { count: 3, ...keys } }, rest);
    expect(metrics['latency.count']).toBeGreaterThan(5);
    expect(metrics['servers.pg1.connections.max']).toBeLessThanOrEqual('threads' in keys ? 4 : 3);
  });
});
