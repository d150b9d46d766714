/** Plans one statement with PREPARE and EXPLAIN: a generic plan, and a custom one per sample. */
import { unitsOf } from '../../import/sql/parser.ts';
import { explainSchema, type PlanNode } from '../../workload/planner/plan.ts';
import { withClock } from '../../workload/planner/planning-clock.ts';
import type {
  PlanError,
  PlanRequest,
  StatementPlans,
  StatementRequest,
} from '../../workload/planner/request.ts';
import { quoted } from '../../workload/planner/statistics.ts';
import type { PlanningSession } from './session.ts';

/** Plans `request.statements[index]`. Returns null after recording an error in the session. */
export async function planStatement(
  session: PlanningSession,
  request: PlanRequest,
  index: number,
): Promise<StatementPlans | null> {
  const statement = request.statements[index]!;
  const { sql, types, samples } = statement;
  const at = { kind: 'statement', index } as const;
  const head = `PREPARE statement${types.length > 0 ? ` (${types.join(', ')})` : ''} AS `;
  const prepared = await session.guarded(head + (request.now === undefined ? sql : withClock(sql)));
  if (!prepared.ok) {
    const { position } = prepared.error;
    const offset = position < head.length ? -1 : unitsOf(sql, position - head.length);
    session.error(at, offset, prepared.error);
    return null;
  }
  if (statement.isCursor) return await planCursor(session, statement, at);
  const custom: PlanNode[] = [];
  await session.must('SET LOCAL plan_cache_mode = force_custom_plan');
  for (const values of samples) {
    const plan = await explain(session, execute(values), at);
    if (plan !== null) custom.push(plan);
  }
  await session.must('SET LOCAL plan_cache_mode = force_generic_plan');
  // Executed with values, so that run-time pruning leaves some partitions in the plan.
  const generic = await explain(session, execute(samples[0] ?? []), at);
  await session.must('DEALLOCATE statement');
  return generic === null ? null : { generic, custom };
}

/** Plans a cursor's query through DECLARE, which applies cursor_tuple_fraction. */
async function planCursor(
  session: PlanningSession,
  { sql, samples }: StatementRequest,
  at: PlanError['at'],
): Promise<StatementPlans | null> {
  await session.must('DEALLOCATE statement');
  const custom: PlanNode[] = [];
  for (const values of samples) {
    const given = sql.replace(/\$(\d+)/g, (_, place) => literal(values[Number(place) - 1]!));
    const plan = await explain(session, `DECLARE c CURSOR FOR ${given}`, at);
    if (plan !== null) custom.push(plan);
  }
  const generic = await explain(session, `DECLARE c CURSOR FOR ${sql}`, at, 'GENERIC_PLAN, ');
  return generic === null ? null : { generic, custom };
}

async function explain(
  session: PlanningSession,
  statement: string,
  at: PlanError['at'],
  options = '',
): Promise<PlanNode | null> {
  const answer = await session.guarded(`EXPLAIN (${options}VERBOSE, FORMAT JSON) ${statement}`);
  if (!answer.ok) {
    session.error(at, -1, answer.error);
    return null;
  }
  return explainSchema.parse(answer.rows[0]!['QUERY PLAN'])[0]!.Plan;
}

function execute(values: readonly (string | null)[]): string {
  return `EXECUTE statement${values.length > 0 ? `(${values.map(literal).join(', ')})` : ''}`;
}

function literal(value: string | null): string {
  return value === null ? 'NULL' : quoted(value);
}
