/** `capacity` has the evidence of the review. */
import { expect, test } from 'vitest';
import { findCapacity, loadScenario } from '../../src/index.ts';
import { rememberingSimulator } from './remembering-simulator.ts';

const simulator = rememberingSimulator();

async function search(limit) {
  const [run] = loadScenario(`
duration: 10h
servers: {pg1: {}}
slo: [clients.rare.latency.p50 < ${limit}]
workload:
  pgbench: {scale: 1}
  transactions: {slow: {script: "SELECT 1;\\n\\\\sleep 100 ms\\n"}}
  clients:
    web: {count: 1, run: select-only, rate: 2000/s}
    rare: {count: 2, run: slow, rate: 1/min}
`).runs;
  const options = { transactions: 1000, resolution: 0.5 };
  return (await findCapacity(simulator, [{ run, seed: 1 }], options)).variants[0];
}

test('a client group that no window sees is judged', { timeout: 300_000 }, async () => {
  expect((await search('1min')).checks).toMatchObject([{ needs: null, result: { holds: true } }]);
  // The transaction sleeps for 100 ms at any load.
  const strict = await search('50ms');
  expect(strict.today).toMatchObject({ passes: false, failed: [{ right: 0.05 }] });
  expect(strict.checks[0].result?.holds).not.toBe(true);
});
