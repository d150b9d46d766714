/**
 * Stored plans for the experiments that have a schema. To regenerate them, run `UPDATE=1 npx vitest
 * run test/validation/fidelity-plans.slow.test.ts`.
 */
import { fileURLToPath } from 'node:url';
import type { Scenario } from '../../src/scenario/model.ts';
import type { Planned, PlanRequest } from '../../src/sql/compile/request.ts';
import { planKey, readPlans } from '../../src/sql/planner/cache.ts';

export const PLANS = fileURLToPath(new URL('data/plans', import.meta.url));

export function keptPlans(request: PlanRequest): Planned | undefined {
  const answer = readPlans([PLANS], planKey(request));
  return answer && { ok: true, answer };
}

export function lacksPlans({ workload }: Scenario): boolean {
  return workload.schema !== null && workload.plans === null;
}
