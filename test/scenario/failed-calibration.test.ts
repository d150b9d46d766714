import { expect, test } from 'vitest';
import { loadScenario, simulate } from '../../src/index.ts';

function codes(error) {
  const { runs } = loadScenario(`
duration: 50ms
warmup: 0s
hardware: { db: { profile: { costs: { message: 9us }, calibration: { check_error: ${error} } } } }
servers: { pg1: { hardware: db } }
workload: { clients: { app: { count: 1, run: select-only } } }`);
  return (simulate(runs[0]).codedWarnings ?? []).map(({ code }) => code);
}

test('a profile that failed its check is flagged in the result', () => {
  expect(codes(0.4)).toContain('failed-calibration');
  expect(codes(0.2)).not.toContain('failed-calibration');
});
