/** REFRESH MATERIALIZED VIEW has no plan of its own, so the view's query is planned instead. */
import type { PlanRequest, StatementRequest } from '../compile/request.ts';
import { quoted } from '../compile/tables/statistics.ts';
import type { PlanningSession } from './session.ts';

const REFRESH = /^REFRESH MATERIALIZED VIEW (.+)$/s;

/** Replaces each REFRESH by its view's query. Records an error if the name is no such view. */
export async function withViewQueries(
  session: PlanningSession,
  request: PlanRequest,
): Promise<PlanRequest> {
  const statements: StatementRequest[] = [];
  for (const [index, statement] of request.statements.entries()) {
    const name = REFRESH.exec(statement.sql)?.[1];
    if (name === undefined) {
      statements.push(statement);
      continue;
    }
    const answer = await session.guarded(
      `SELECT pg_get_viewdef(oid) AS query FROM pg_class
        WHERE oid = to_regclass(${quoted(name)}) AND relkind = 'm'`,
    );
    const query = answer.ok ? answer.rows[0]?.['query'] : undefined;
    if (query === undefined) {
      const message = `${name} is not a materialized view`;
      session.error({ kind: 'statement', index }, -1, { message, detail: null, hint: null });
    }
    statements.push({ ...statement, sql: String(query ?? 'SELECT').replace(/;\s*$/, '') });
  }
  return { ...request, statements };
}
