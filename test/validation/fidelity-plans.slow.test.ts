import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { loadScenario } from '../../src/run/load.ts';
import { formatProblem } from '../../src/scenario/problem.ts';
import type { PlanRequest } from '../../src/sql/compile/request.ts';
import { ask } from '../../src/sql/planner/ask.ts';
import { planKey, readPlans, writePlans } from '../../src/sql/planner/cache.ts';
import { startPglite } from '../../src/sql/planner/pglite.ts';
import { calibrate } from '../../validation/fidelity/calibrate.ts';
import { readCalibrationData } from '../../validation/fidelity/calibration-data.ts';
import { FAR_MS, scenarioOf } from '../../validation/fidelity/citus/cluster.ts';
import { EXPERIMENTS } from '../../validation/fidelity/experiments/index.ts';
import { PLANS } from '../../validation/fidelity/plans.ts';
import { withFewSamples } from './measurements.ts';

/** `UPDATE=1` regenerates the plans with PGlite. */
const { UPDATE } = process.env;
const DATA = fileURLToPath(new URL('../../validation/fidelity/data', import.meta.url));

/** Returns the plan requests of all experiments, by key. */
function requests(): Map<string, PlanRequest> {
  const wanted = new Map<string, PlanRequest>();
  const plans = (request: PlanRequest) => {
    wanted.set(planKey(request), request);
    return undefined;
  };
  const calibration = calibrate(readCalibrationData(DATA));
  for (const { points } of EXPERIMENTS) {
    for (const { name: file, scenario } of points(DATA, calibration)) {
      if (!JSON.stringify(scenario).includes('"schema"')) continue;
      const loaded = loadScenario(withFewSamples(scenario), { file, plans });
      if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
    }
  }
  const citus = scenarioOf({ rttMs: FAR_MS, seconds: 1, clients: { app: { run: 'a' } } });
  expect(loadScenario(citus, { plans }).ok).toBe(true);
  return wanted;
}

test('every experiment has its plans, and there are no others', async () => {
  const wanted = requests();
  if (UPDATE) await makeAll(wanted);
  expect(wanted.size).toBeGreaterThan(0);
  expect(readdirSync(PLANS).sort()).toEqual([...wanted.keys()].sort().map((key) => `${key}.json`));
  for (const key of wanted.keys()) expect(readPlans([PLANS], key), key).toBeDefined();
});

async function makeAll(wanted: ReadonlyMap<string, PlanRequest>): Promise<void> {
  rmSync(PLANS, { recursive: true, force: true });
  mkdirSync(PLANS);
  const server = await startPglite();
  for (const [key, request] of wanted) {
    const planned = await ask(server, request);
    if (!planned.ok) throw new Error(JSON.stringify(planned.errors));
    writePlans(PLANS, key, planned.answer);
  }
  await server.close();
}
