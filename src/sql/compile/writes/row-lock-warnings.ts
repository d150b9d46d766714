/** Warns about row locks that the model does not take as Postgres does. */
import { type ScriptProblem, warningAt } from '../../script/problem.ts';
import type { PlanNode } from '../plan.ts';
import type { QueryContext } from '../scans/query.ts';
import { allRowLockWords } from '../statement-clauses.ts';
import { changesOtherRows } from './locking-subquery.ts';

const SEVERAL_CLAUSES =
  'has locking clauses that differ, but the last one is simulated for all: lock waits and ' +
  'deadlocks are not reliable; split the statement';
const OTHER_ROWS =
  'may be simulated as changing other rows than those it locks, so workers can wait or deadlock ' +
  'despite SKIP LOCKED; join the locking subquery directly on a unique key or ctid';

export function rowLockWarnings(plan: PlanNode, context: QueryContext): ScriptProblem[] {
  const clauses = allRowLockWords(context.statement);
  const warning = (why: string) => [warningAt(context.statement.tokens[0]!, why)];
  const kinds = new Set(clauses.map(({ strength, locked }) => `${strength} ${locked}`));
  if (kinds.size > 1) return warning(SEVERAL_CLAUSES);
  const skips = clauses[0]?.locked === 'skip';
  return skips && changesOtherRows(plan, context) ? warning(OTHER_ROWS) : [];
}
