import { expect, test } from 'vitest';
import { metric, play } from '../published/run.ts';

test('plotted errors match counted errors, including refused connections', () => {
  const result = play(`
duration: 10s
warmup: 0s
servers: {main: {}}
workload:
  pgbench: {scale: 1}
  transactions: {read: {builtin: select-only}}
  clients: {app: {count: 2, every: 100ms, run: read, connect: main}}
faults: [{at: 2s, crash: main}]
`);
  const { t, v } = result.series['errors']!;
  const plotted = v.reduce<number>((sum, rate) => sum + (rate ?? 0) * (t[1]! - t[0]!), 0);
  expect(metric(result, 'errors')).toBeGreaterThan(2); // more than the sessions that broke
  expect(plotted).toBeCloseTo(metric(result, 'errors'), 3);
});
