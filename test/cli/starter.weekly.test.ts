import { expect, test } from 'vitest';
import { model } from '../../src/workers/simulator-model.ts';

test('the starter loses one second of commits on EC2, and none if synchronous', async () => {
  const { scenario } = await model.load({ file: 'my.yaml', text: model.starter('my') }, []);
  const [base, synchronous] = await Promise.all(
    scenario.runs.map((run) => run.simulate(run.seed, () => {})),
  );
  // 200 arrivals are expected in that second, with a standard deviation of 14.
  expect(Math.abs(base.metrics['commits.lost'] - 200)).toBeLessThan(45);
  expect(synchronous.metrics['commits.lost']).toBe(0);
  const checks = [base, synchronous].flatMap(({ observe, slo }) => [...observe, ...slo]);
  expect(checks.map(({ holds }) => holds)).toEqual([true, true, true, true]);
  expect(base.bill.map(({ priceKey }) => priceKey)).toContain('instance.r6g.large');
});
