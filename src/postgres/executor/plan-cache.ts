/**
 * One backend's prepared statements (plancache.c: GetCachedPlan, choose_custom_plan). The first
 * five executions are planned for their values. The sixth builds the generic plan, which opens
 * every partition with all its indexes, and compares its cost with the mean of the custom plans.
 * Later executions use the cheaper kind. The rule is the same in versions 13 to 18.
 *
 * An execution that is planned costs as much as one in the simple protocol.
 *
 * A statement whose plan changes during the run starts again with five custom plans.
 *
 * Left out: rebuilding an unchanged generic plan after ANALYZE or DDL has invalidated it, and the
 * first executions of statements in functions, of foreign key checks and on pgbench's tables.
 */

import type { Nanoseconds } from '../../kernel/index.ts';
import type { Costs, PlanningCosts } from '../costs.ts';
import type { IndexLock } from '../locking/held-locks.ts';
import type { Opens } from '../partitioning/opening.ts';
import type { Statement } from '../protocol/statement.ts';
import type { Server } from '../server.ts';
import type { CatalogEntry } from './catalog-cache.ts';
import { PLAIN } from './statement-rows.ts';

/** The work beyond that of a lookup by key. `PlanningCosts` turns it into CPU time. */
export interface PlanningWork {
  /** Parsing, analysis and rewriting. */
  readonly analysis: Nanoseconds;
  readonly planner: Nanoseconds;
  /** The joined columns with which an index begins. */
  readonly joinedIndexes: number;
  /** The written columns beyond those of a plain INSERT or UPDATE. */
  readonly writtenColumns: number;
  readonly rowLocks: number;
}

/** The executor's CPU time on the reference host beyond that of a lookup by key. */
export interface Computation {
  readonly startup: Nanoseconds;
  /** Without a plan tree: for each row that the filter tests, and that the scan finds. */
  readonly examined: Nanoseconds;
  readonly found: Nanoseconds;
}

/** What all executions of one SQL statement have in common. Its identity names the statement. */
export interface PlanSource {
  /** Executions before the generic plan is built: 5, 0 or infinity. */
  readonly customPlans: number;
  /** Whether the generic plan is used once it has been built. */
  readonly keepsGeneric: boolean;
  /** The partitions and indexes that building the generic plan opens; null if there are none. */
  readonly genericOpens: Opens | null;
  readonly work: PlanningWork;
  readonly computation: Computation;
  /** Without a plan tree: `one` for an aggregate, or the share of the scanned rows it returns. */
  readonly returns?: 'one' | number;
  /** What a session reads from the catalogs when it first plans the statement. */
  readonly catalogEntries: readonly CatalogEntry[];
  /** Locks on other indexes, when the statement is planned and when its plan is cached. */
  readonly plannedLocks: readonly IndexLock[];
  readonly cachedLocks: readonly IndexLock[];
}

/** The plans of a statement that describes the work of the plan that is kept in the end. */
export interface StatementPlanning {
  readonly source: PlanSource;
  /** Returns the same execution under a custom plan; null if that does the same work. */
  readonly custom: (() => Statement | undefined) | null;
  /** Returns the same execution under the server's present plan, unless that is the first one. */
  readonly replan?: (server: Server) => Statement | undefined;
  /** The plan was made for indexes or statistics that have changed during the run. */
  readonly isReplanned?: true;
}

/** Returns a statement under the plan for the indexes and statistics that the server has now. */
export function replanned(statement: Statement, server: Server): Statement {
  const later = statement.planning?.replan?.(server);
  if (later?.planning === undefined) return statement;
  const { effects, result, routines, cursor, tableCommand } = statement.details ?? PLAIN;
  const details = { ...(later.details ?? PLAIN), effects, result, routines, cursor, tableCommand };
  const planning = { isReplanned: true as const, ...later.planning };
  return { ...statement, relation: later.relation, key: later.key, details, planning };
}

/** Returns the CPU time of parsing and planning on this host, beyond the command's own `plan`. */
export function planningCost(statement: Statement, costs: Costs): Nanoseconds {
  const { planning, prepared, isUnnamed, verb } = statement;
  if (prepared) return 0;
  const further = planning ? timeOfWork(planning.source.work, costs.planning) : 0;
  if (!isUnnamed || costs.planner(verb) === 0) return Math.round(further * costs.planningScale);

  const { unnamed, unnamedShare } = costs.planning;
  const copied = further * (1 + unnamedShare);
  return Math.round(copied * costs.planningScale + unnamed * costs.statementScale);
}

/** Returns the whole CPU time of `work` on the reference host. */
export function timeOfWork(work: PlanningWork, costs: PlanningCosts): number {
  const analysis = work.analysis * costs.workFactor + work.writtenColumns * costs.writtenColumn;
  return analysis + plannerTime(work, costs);
}

/** The part of `planningCost` that Postgres reports as planning time. */
export function plannerCost({ planning, prepared }: Statement, costs: Costs): Nanoseconds {
  if (prepared || planning === undefined) return 0;
  return Math.round(plannerTime(planning.source.work, costs.planning) * costs.planningScale);
}

function plannerTime(work: PlanningWork, costs: PlanningCosts): number {
  const { planner, joinedIndexes, rowLocks } = work;
  return planner * costs.workFactor + joinedIndexes * costs.joinedIndex + rowLocks * costs.rowLock;
}

export class PlanCache {
  private readonly executions = new Map<PlanSource, number>();
  private readonly isSettled: boolean;

  /** `isSettled` starts it as after many executions of every statement. */
  constructor(isSettled = false) {
    this.isSettled = isSettled;
  }

  /** Returns a prepared statement as this backend executes it this time. */
  choose(statement: Statement, { source, custom }: StatementPlanning): Statement {
    const before = this.executions.get(source) ?? (this.isSettled ? source.customPlans + 1 : 0);
    if (before > source.customPlans) return source.keepsGeneric ? statement : planned(statement);
    this.executions.set(source, before + 1);
    if (before < source.customPlans) return planned(statement, custom?.());
    const { genericOpens: opens } = source;
    const details = opens === null ? statement.details : { ...(statement.details ?? PLAIN), opens };
    return { ...statement, prepared: false, details };
  }
}

/** The statement as one that is planned now, with the scans of `custom` if it is given. */
export function planned(statement: Statement, custom?: Statement): Statement {
  if (custom === undefined) return { ...statement, prepared: false };
  const { effects, result, routines, foreignKeys, cursor } = statement.details ?? PLAIN;
  const details = { ...(custom.details ?? PLAIN), effects, result, routines, foreignKeys, cursor };
  return { ...statement, relation: custom.relation, key: custom.key, prepared: false, details };
}
