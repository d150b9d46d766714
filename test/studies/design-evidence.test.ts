/** Which runs and estimates decide the verdicts of a design review. */
import { expect, test } from 'vitest';
import { applicationRun } from '../../scripts/profiles/agreement.ts';
import { meanShareOf } from '../../src/studies/choose/plan.ts';
import { applicationScenario } from '../../src/studies/designs/application.ts';
import { healthyState } from '../../src/studies/designs/choice/trial.ts';
import { DEFAULT_APPLICATION } from '../../src/studies/designs/question.ts';
import { withRuns } from '../../src/studies/designs/today/verdict.ts';

const [LATENCY, COST] = ['latency.p99 < 50ms', 'cost.monthly < 10'];
const sample = (p99) => ({ result: { metrics: { 'latency.p99': p99 } } });

test.each([
  [LATENCY, `it misses ${LATENCY}`],
  [COST, null],
])('the healthy state includes the stalls, and a miss of %s gives: %s', (text, miss) => {
  const { scenario } = applicationRun(DEFAULT_APPLICATION, { slo: [LATENCY, COST] });
  const situation = { scenario, topology: { members: [], routes: new Map() } };
  const corrected = { busiest: { situation }, need: { checks: scenario.slo } };
  const runs = { loaded: [sample(0.004), sample(0.3)] };

  expect(healthyState({ corrected, overload: null, missed: [{ text }], runs })).toMatchObject({
    miss,
    p99: 0.3,
  });
});

test('a passing run of today’s server overrules its estimate', () => {
  const trial = {
    expected: { offer: { instance: 'm' } },
    review: { depth: 'confirm' },
    corrected: { shortfall: { kind: 'latency' } },
    overload: null,
    missed: [],
  };
  const result = { status: 'meets', figures: { machine: 'm' } };
  const entry = { name: 'rds', result, examined: { confirmed: { trials: [trial] } } };
  const estimated = { objection: 'it would be slow', meetsRequirements: false };

  expect(withRuns(estimated, { design: 'rds', machine: 'm' }, [entry])).toEqual({
    objection: null,
    meetsRequirements: true,
  });
});

test.each([
  ['60s', 1],
  ['24h', 0.5],
])('a ramp over %s spends CPU credits at %d of its peak', (duration, share) => {
  const { workload } = applicationScenario(DEFAULT_APPLICATION);
  const app = { ...workload.clients.app, rate: { ramp: { '0s': 0, [duration]: '100/s' } } };
  const more = { duration, warmup: '0s', workload: { ...workload, clients: { app } } };

  expect(meanShareOf(applicationRun(DEFAULT_APPLICATION, more))).toBeCloseTo(share);
});
