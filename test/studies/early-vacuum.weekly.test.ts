/** The oracle of an early vacuum is the run that goes on until the real one. */
import { expect, test } from 'vitest';
import { loadScenario } from '../../src/index.ts';
import { steadyRun } from '../../src/studies/baseline/confirmation.ts';
import { conductOne } from '../../src/studies/experiments/executor.ts';
import { windowOf } from '../../src/studies/shortcuts/window.ts';
import { rememberingSimulator } from './remembering-simulator.ts';

const simulator = rememberingSimulator();
const sampleOf = (arrangement) => conductOne(simulator, { ...arrangement, seed: 1 });

function scenario(scaleFactor, check) {
  return loadScenario(`
duration: 10min
warmup: 5s
hardware: {db: {disk: {kind: gp3, throughput: 6MB/s}}}
postgresql: {checkpoint_timeout: 30s, autovacuum_vacuum_scale_factor: ${scaleFactor}}
servers: {pg1: {}}
slo: [${check}]
workload:
  pgbench: {scale: 4}
  clients: {app: {count: 8, rate: 30/s, run: simple-update}}
`).runs[0];
}

async function confirmed(run) {
  const window = await sampleOf({ run, shortcuts: [windowOf(run, { transactions: 200 })] });
  return sampleOf(steadyRun(run, window, { transactions: 400 }));
}

const VACUUMS = 'servers.pg1.tables.pgbench_accounts.vacuums';

test('a vacuum that pruning keeps away is not brought forward', async () => {
  // Without pruning, 30 updates a second would reach the threshold of 16,000 in nine minutes.
  const run = scenario(0.04, 'latency.max < 500ms');
  expect((await sampleOf({ run })).result.metrics[VACUUMS]).toBe(0);
  const { result } = await confirmed(run);
  expect([result.earlyVacuum, result.verdict]).toEqual([undefined, 'held']);
});

test('a vacuum that is due stalls as long as the real one, and counts as rarely', async () => {
  const run = scenario(0.025, 'latency.max < 500ms');
  const { metrics } = (await sampleOf({ run })).result;
  expect(metrics[VACUUMS]).toBe(1);
  const { result, decidedBy } = await confirmed(run);
  expect(decidedBy).toContain('autovacuum of `pgbench_accounts`');
  for (const name of ['latency.max', 'latency.p90']) {
    expect(result.metrics[name] / metrics[name], name).toBeGreaterThan(0.5);
    expect(result.metrics[name] / metrics[name], name).toBeLessThan(2);
  }
  expect((await confirmed(scenario(0.025, 'latency.p90 < 50ms'))).decidedBy).toBeUndefined();
});
