import { expect, test } from 'vitest';
import { simulate } from '../../src/run/simulate.ts';
import { load } from './support.ts';

const runOf = (settings: string, connection: string, servers = '{pg1: {}}') =>
  load(`
duration: 30s
warmup: 5s
postgresql: {authentication_timeout: 1s, ${settings}}
servers: ${servers}
workload: {clients: {app: {count: 1, think: 2s, run: select-only, connection: ${connection}}}}
`).runs[0];

test.each([
  ['pre_auth_delay: 2s', 2],
  ['post_auth_delay: 1s', 1],
  ['pre_auth_delay: 1s, post_auth_delay: 2s', 3],
])('with %s, each login takes %d s longer, and no login times out', (settings, seconds) => {
  const { metrics } = simulate(runOf(settings, 'per-transaction'));
  expect(metrics['latency.mean']).toBeCloseTo(seconds, 1);
  expect(metrics.errors).toBe(0);
  expect(simulate(runOf(settings, 'session')).metrics['latency.max']).toBeLessThan(0.01);
});

test('the delay of replication is not simulated, which matters after a fault', () => {
  const kinds = (servers?: string) =>
    runOf('pre_auth_delay: 1s', 'session', servers).scenario.gaps.map(({ kind }) => kind);
  expect(kinds()).toEqual([]);
  expect(kinds('{pg1: {}, pg2: {standby_of: pg1}}')).toEqual(['failover']);
});
