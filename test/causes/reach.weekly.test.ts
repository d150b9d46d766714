/**
 * The default schedules reach the causes of the catalog. `npm run validate:hunts -- causes` tries
 * all.
 */
import { expect, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { diagnoseViolation } from '../../src/testing/causes/diagnose.ts';
import { eventually, invariants, scenarioUnderTest } from '../../src/testing/index.ts';
import { HUNTED, MISSED, reach } from '../../validation/causes/reach.ts';
import { BASE } from '../../validation/mistakes/catalog.ts';

const REACHED = HUNTED.filter(({ name }) => !MISSED.includes(name));

test('at most one cause in ten is out of reach', () => {
  expect(HUNTED.length - REACHED.length).toBe(MISSED.length);
  expect(REACHED.length / HUNTED.length).toBeGreaterThanOrEqual(0.9);
});

test.each(sampleOf(REACHED, 24))('the default schedules reach $name', (proof) => {
  expect(reach({ scenarioUnderTest, diagnoseViolation }, proof).schedule).not.toBeNull();
});

test('a failed property names the cause whose edit removes the harm, as a hunt does', () => {
  const { options, faults } = HUNTED.find(({ name }) => name === 'patroni-failsafe-list');
  const property = eventually(scenarioUnderTest(BASE, options), invariants.eventuallyWritable);
  expect(() => property(faults)).toThrow(
    /Cause: .*as Patroni rejects pg2.*\nVerified remedy \(patroni-failsafe-list\): .*\nTo repro/,
  );
});
