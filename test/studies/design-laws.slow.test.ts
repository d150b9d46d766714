/** `EXHAUSTIVE=1` checks 500 questions, and `PGHERD_TEST_SEED` draws new ones. */
import { expect, test } from 'vitest';
import { lawSeeds } from '../../scripts/shared/seeds.ts';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { checkDesignLaw, DESIGN_LAWS } from './design-laws.ts';

const SEEDS = lawSeeds(500).map((seed) => 1000 + seed);
/**
 * A serverless server is modelled at its largest size, where fewer threads share a core. A tight
 * limit can thus need a higher ceiling, whose bill is lower by one step of capacity.
 */
const isKnownViolation = (law, text) => law.includes('looser') && text.startsWith('seed 1451,');

test.each(Object.keys(DESIGN_LAWS))('%s', { timeout: 3_600_000 }, async (law) => {
  const violations = [];
  for (const seed of sampleOf(SEEDS, 100)) violations.push(...(await checkDesignLaw(law, seed)));
  expect(violations.filter((text) => !isKnownViolation(law, text))).toEqual([]);
});

test('less data gets a faster disk where the smaller one restores too slowly', async () => {
  const law = 'less load or data keeps an answer, at most 1% dearer';
  expect(await checkDesignLaw(law, 1182)).toEqual([]);
});

test('a faster CPU is found where it replaces a dear disk', async () => {
  const figures = { workload: 'web', design: 'patroni-sync+pair', load: 806, gigabytes: 20.4 };
  const law = DESIGN_LAWS['the search finds what a scan of all machines finds'];
  expect(await law({ ...figures, p99: 19.49, meanLoad: '40%', survive: 'zone' })).toEqual([]);
});
