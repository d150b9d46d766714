/** A few cases of each law. `npm run laws` runs any number of them; see `main.ts`. */
import { afterAll, describe, expect, test } from 'vitest';
import { sampleOf } from '../helpers/sample.ts';
import { removePlans } from '../studies/ladder-harness.ts';
import { checkLaw, LAWS } from './laws.ts';

afterAll(removePlans);

describe.each(Object.keys(LAWS))('%s', (law) => {
  test.each(sampleOf([1, 2, 3], 3))('holds for seed %d', async (seed) => {
    const { messages, values } = await checkLaw(law, seed);
    expect(messages, JSON.stringify(values)).toEqual([]);
  });
});
