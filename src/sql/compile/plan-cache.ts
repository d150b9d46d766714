/** Chooses between the generic and custom plans of a prepared statement (plancache.c). */
import { nodesOf, type PlanNode } from './plan.ts';
import type { StatementPlans } from './request.ts';

/** The server settings that affect the choice of plan. */
export interface PlanCacheSettings {
  readonly mode: string;
  readonly cpuOperatorCost: number;
  /** Compiles every SELECT as a tree, so that its nodes can be inspected individually. */
  readonly asTrees?: boolean;
  /** enable_partition_pruning. */
  readonly prunes?: boolean;
}

/** plancache.c: the assumed planning cost in operator costs, per relation plus one. */
const PLANNING = 1000;

/** plancache.c:choose_custom_plan, for a session that has executed the statement often. */
export function keptPlan(
  { generic, custom }: StatementPlans,
  hasParameters: boolean,
  { mode, cpuOperatorCost }: PlanCacheSettings,
): PlanNode {
  if (!hasParameters || mode === 'force_generic_plan' || custom.length === 0) return generic;
  if (mode === 'force_custom_plan') return custom[0]!;
  const costs = custom.map((plan) => {
    const relations = new Set(nodesOf(plan).flatMap(({ Alias }) => (Alias ? [Alias] : []))).size;
    return plan['Total Cost'] + PLANNING * cpuOperatorCost * (relations + 1);
  });
  const mean = costs.reduce((sum, cost) => sum + cost, 0) / costs.length;
  return generic['Total Cost'] < mean ? generic : custom[0]!;
}
