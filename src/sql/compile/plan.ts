/** The output of EXPLAIN (VERBOSE, FORMAT JSON). Fields that are not listed are passed through. */
import { z } from 'zod';

const own = z.looseObject({
  'Node Type': z.string(),
  'Parallel Aware': z.boolean(),
  'Startup Cost': z.number(),
  'Total Cost': z.number(),
  'Plan Rows': z.number(),
  'Plan Width': z.number(),
  Operation: z.string().optional(),
  Strategy: z.string().optional(),
  'Relation Name': z.string().optional(),
  Schema: z.string().optional(),
  Alias: z.string().optional(),
  'Index Name': z.string().optional(),
  'Scan Direction': z.string().optional(),
  'Index Cond': z.string().optional(),
  Filter: z.string().optional(),
  'Join Type': z.string().optional(),
  'Join Filter': z.string().optional(),
  'Inner Unique': z.boolean().optional(),
  'Cache Key': z.string().optional(),
  'Hash Cond': z.string().optional(),
  'Merge Cond': z.string().optional(),
  'TID Cond': z.string().optional(),
  'Workers Planned': z.number().optional(),
  'Parent Relationship': z.string().optional(),
  'Subplan Name': z.string().optional(),
  'CTE Name': z.string().optional(),
  'Conflict Resolution': z.string().optional(),
  'Conflict Arbiter Indexes': z.array(z.string()).optional(),
  /** Not from EXPLAIN: the expressions after LIMIT and OFFSET (`../planner/limits.ts`). */
  'Limit Count': z.string().optional(),
  'Limit Offset': z.string().optional(),
  /** Not from EXPLAIN: the entries that an index scan reads before its filter, if known. */
  'Index Rows': z.number().optional(),
  /** Not from EXPLAIN: the columns that are compared with subqueries (`scans/subquery-keys.ts`). */
  'Subquery Keys': z.array(z.string()).optional(),
  Output: z.array(z.string()).optional(),
});

type Own = z.output<typeof own>;

/** A plan node, with Postgres's field names. */
export interface PlanNode extends Own {
  Plans?: PlanNode[] | undefined;
}

const node: z.ZodType<PlanNode> = own.extend({
  get Plans() {
    return z.array(node).optional();
  },
}) as z.ZodType<PlanNode>;

/** The result of one EXPLAIN: a list of one plan, unless a rule added more queries. */
export const explainSchema = z.array(z.looseObject({ Plan: node })).length(1);

export const planSchema = node;

/** Returns all nodes in pre-order. */
export function nodesOf(plan: PlanNode): PlanNode[] {
  const nodes: PlanNode[] = [];
  const add = (node: PlanNode): void => {
    nodes.push(node);
    node.Plans?.forEach(add);
  };
  add(plan);
  return nodes;
}

/**
 * Returns a function that calls `compute` once for each plan. The scan of each partition asks the
 * same about the whole plan, which would otherwise take quadratic time.
 */
export function oncePerPlan<Result>(compute: (plan: PlanNode) => Result): typeof compute {
  const known = new WeakMap<PlanNode, Result>();
  return (plan) => {
    return known.getOrInsertComputed(plan, compute) as Result;
  };
}

const nodesByKind = oncePerPlan((plan) => Map.groupBy(nodesOf(plan), (node) => node['Node Type']));

/** Returns those of `nodesOf` that have one `Node Type`. */
export function nodesOfKind(plan: PlanNode, kind: string): readonly PlanNode[] {
  return nodesByKind(plan).get(kind) ?? [];
}

/** Returns a node's input nodes, excluding subplans. */
export function childrenOf({ Plans: plans = [] }: PlanNode): readonly PlanNode[] {
  return plans.filter(
    (each) => !['InitPlan', 'SubPlan', 'Unused'].includes(each['Parent Relationship'] ?? ''),
  );
}

/** Returns a node and all that feed it rows, excluding subplans. */
export function inputsOf(node: PlanNode): PlanNode[] {
  return [node, ...childrenOf(node).flatMap(inputsOf)];
}

/** Returns a plan's node types, tables and indexes, ignoring values and estimates. */
export function shapeOf(plan: PlanNode): string {
  const { 'Node Type': kind, Operation, 'Index Name': index, Alias } = plan;
  const below = (plan.Plans ?? []).map(shapeOf).join(' ');
  const named = [kind, Operation, index, Alias].filter((each) => each !== undefined).join('/');
  return `(${named}${below === '' ? '' : ` ${below}`})`;
}

/** The part of `selectivity_factor` that multiplies the rows of an index scan for a match. */
export function selectivityFactorOf(node: PlanNode): number {
  return Number(node['Selectivity Factor'] ?? 1);
}
