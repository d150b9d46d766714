/** The estimator and the simulator check each other. A wide difference is a bug in one of them. */
import { expect, test } from 'vitest';
import { agreementOn } from '../../scripts/profiles/agreement.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { DESIGNS } from '../../src/components/wiring/catalog.ts';

/** One question for each design. They go through all workloads, with 2 GB to 4 TB of data. */
const QUESTIONS = DESIGNS.map(({ name }, number) => [name, number]);

test.each(sampleOf(QUESTIONS, 3))('the estimate of %s agrees with its run', async (_, number) => {
  const { question, cpuError, billError, confirmed } = await agreementOn(number);
  expect(Math.abs(cpuError), question).toBeLessThan(0.25);
  expect(Math.abs(billError), question).toBeLessThan(0.15);
  expect(confirmed.status, `${question}: ${confirmed.reason}`).toBe('meets');
});
