import { expect, test } from 'vitest';
import { sampleOf } from '../../scripts/tests/sample.ts';
import { scenarioUnderTest } from '../../src/testing/index.ts';
import { MISTAKES, SOUND } from '../../validation/mistakes/catalog.ts';
import { DEFAULT_SCHEDULES, score } from '../../validation/mistakes/score.ts';

/** `npm run validate:hunts -- mistakes` tries more. */
const SOUND_SCHEDULES = 20;

for (const mistake of sampleOf(MISTAKES, 18)) {
  test(`the default hunt finds ${mistake.name}`, () => {
    expect(score(scenarioUnderTest, mistake, DEFAULT_SCHEDULES).violated).toBe(mistake.violates);
  });
}

for (const cluster of sampleOf(SOUND, SOUND.length)) {
  test(`the default hunt passes ${cluster.name}`, () => {
    const { found } = score(scenarioUnderTest, cluster, SOUND_SCHEDULES);
    expect(found?.violation, JSON.stringify(found?.trial)).toBeUndefined();
  });
}
