import { expect, test } from 'vitest';
import { simulate } from '../../src/run/simulate.ts';
import { load } from '../scenario/support.ts';

// xact_redo_commit (xact.c) asks for a reply at every remote_apply commit.
test('a remote_apply commit waits for its own replay, not for later commits', () => {
  const { runs } = load(`
duration: 20s
warmup: 2s
postgresql: {synchronous_standby_names: pg2, synchronous_commit: remote_apply}
servers:
  pg1: {}
  pg2: {standby_of: pg1, postgresql: {recovery_min_apply_delay: 500ms}}
workload: {clients: {app: {count: 20, rate: 4/s, run: simple-update, connect: pg1}}}`);
  const { metrics } = simulate(runs[0]);
  expect(metrics['latency.write.min']).toBeGreaterThan(0.5);
  expect(metrics['latency.write.max']).toBeLessThan(0.52);
});
