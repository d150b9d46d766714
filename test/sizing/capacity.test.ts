import { expect, test } from 'vitest';
import { findCapacity, loadScenario, localSimulator, plainStyle } from '../../src/index.ts';
import { renderCapacityHtml } from '../../src/report/capacity/page.ts';
import { renderCapacityText } from '../../src/report/capacity/text.ts';

test("two sessions that hold for 50 ms saturate at the 40 tps of Little's law", async () => {
  const loaded = loadScenario(`
duration: 60s
servers: {pg1: {}}
workload:
  pgbench: {scale: 1}
  transactions: {nap: {script: "SELECT 1;\\n\\\\sleep 50 ms\\n"}}
  clients: {app: {count: 2, rate: 10/s, run: nap, connect: pg1}}
`);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const found = await findCapacity(localSimulator(), [{ run: loaded.runs[0]!, seed: 1 }]);
  if (!found.ok) throw new Error(JSON.stringify(found.problems));
  const { capacity, bottleneck, resolution } = found.variants[0]!;
  // A window has 2,400 arrivals, whose count has a standard deviation of 2 %.
  expect(Math.abs(capacity!.load / 40 - 1)).toBeLessThan(0.08);
  expect(resolution).toBeLessThan(0.021);
  expect(bottleneck?.name).toBe('app sessions');
  const report = { version: '0', scenario: '<b>', variants: found.variants };
  expect(renderCapacityText(report, plainStyle())).toContain('the 2 sessions of app');
  expect(renderCapacityHtml(report)).toContain('Capacity of &lt;b&gt;');
}, 120_000);
