/**
 * Estimates how much longer a statement takes to parse and plan than a lookup of one row by its
 * key, whose cost is in `postgres/costs.ts`. Partitions and range conditions are charged separately
 * (`partitions/opened-relations.ts`).
 *
 * The terms are fitted to 114 statements of one to eight tables on PostgreSQL 15.18: the least of
 * 75 planning times from EXPLAIN, and the least of 75 times of PREPARE. They are scaled by the
 * backend's CPU time in the simple protocol minus that in the prepared one, which was 27 us for a
 * lookup, 90 us for a join of two tables and 153 us for three. `PlanningCosts` brings them to the
 * reference host, and `validation/fidelity/protocols` has the errors on other statements.
 *
 * Left out: joins that the planner removes, the rewriting of views and policies, and the cost of
 * particular functions and types.
 */
import { DEFAULT_COSTS } from '../../postgres/costs.ts';
import { type PlanningWork, timeOfWork } from '../../postgres/executor/plan-cache.ts';
import type { PlanNode } from './plan.ts';
import { type PlanningShape, planningShapeOf } from './planning-shape.ts';
import type { PlannedStatement } from './statements.ts';
import type { PlannedWorld } from './tables/planned-tables.ts';

type Times = Pick<PlanningWork, 'analysis' | 'planner'>;
type Part = Exclude<keyof PlanningShape, keyof PlanningWork>;

/** Nanoseconds for each part of a statement, before the host's `workFactor`. */
const TERMS: Readonly<Record<Part, Times>> = {
  tables: { analysis: 1_270, planner: 2_950 },
  indexes: { analysis: 0, planner: 460 },
  columns: { analysis: 90, planner: 80 },
  conditions: { analysis: 590, planner: 610 },
  elements: { analysis: 30, planner: 110 },
  steps: { analysis: 470, planner: 1_730 },
  subqueries: { analysis: 150, planner: 1_250 },
  joins: { analysis: 300, planner: 17_300 },
  // Fitted to the shapes `exists` and `join-of-three` of `validation/fidelity/protocols`.
  plainJoins: { analysis: 300, planner: 7_500 },
  joinSets: { analysis: 0, planner: 1_990 },
};

/** Nanoseconds to parse a token. The base cost covers statements as long as pgbench's. */
const TOKEN = 40;
const INCLUDED_TOKENS = 30;

export function planningWorkOf(
  world: PlannedWorld,
  plan: PlanNode,
  { tokens, open = 0 }: Pick<PlannedStatement, 'tokens' | 'open'>,
): PlanningWork {
  const { joinedIndexes, writtenColumns, rowLocks, ...parts } = planningShapeOf(world, plan);
  const { analysis, planner } = timesOf(parts);
  // The script's lexer splits `$1` in two.
  const further = Math.max(0, tokens.length - open - INCLUDED_TOKENS);
  return { analysis: analysis + further * TOKEN, planner, joinedIndexes, writtenColumns, rowLocks };
}

/** Returns the reference host's time for a chain of a few tables, each joined by its only index. */
export function joinPlanningTime(tables: number): number {
  const joins = tables - 1;
  const joinSets = (joins * (joins - 1)) / 2;
  const times = timesOf({ tables: joins, conditions: joins, joins, joinSets });
  const work = { joinedIndexes: joins, writtenColumns: 0, rowLocks: 0, ...times };
  return timeOfWork(work, DEFAULT_COSTS.planning);
}

function timesOf(shape: Partial<Record<Part, number>>): Times {
  let analysis = 0;
  let planner = 0;
  for (const [part, count] of Object.entries(shape)) {
    const term = TERMS[part as Part];
    analysis += count * term.analysis;
    planner += count * term.planner;
  }
  return { analysis, planner };
}
