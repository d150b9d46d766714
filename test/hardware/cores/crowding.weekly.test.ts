/** Many sessions cost what they cost on real servers, at counts that no constant was fitted to. */
import { describe, expect, test } from 'vitest';
import { CURVES, simulatedShare } from '../../../validation/fidelity/crowding/curves.ts';
import {
  MEASURED_HOST,
  measuredShare,
  modelOf,
} from '../../../validation/fidelity/crowding/predict.ts';

const errorOf = (simulated, real) => Math.abs(simulated / real - 1);

describe.each(['select-only', 'simple-update'] as const)('%s on the measured host', (script) => {
  const model = modelOf(MEASURED_HOST);

  test.each([
    [4, 0],
    [200, 0],
    [8, 392],
  ])('%d busy and %d idle sessions', (busy, idle) => {
    const load = { script, busy, idle, pooled: false };
    expect(errorOf(model(load), measuredShare(load))).toBeLessThan(0.15);
  });
});

test('by default, a published server keeps its share at 64 sessions for each vCPU', async () => {
  const curve = CURVES.find(({ point }) => point === 'snoutdata-32');
  const published = curve.many[1] / curve.few[1];
  expect(errorOf(await simulatedShare(curve), published)).toBeLessThan(0.15);
});
