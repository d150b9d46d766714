/** Runs a workload's schema on the planning server. */
import { unitsOf } from '../../import/sql/parser.ts';
import { scriptItems } from '../../import/sql/psql-script.ts';
import type { PlanRequest } from '../../workload/planner/request.ts';
import type { PlanningSession } from './session.ts';

/** Runs the schema, then the commands that create partitions. Stops at the first error. */
export async function loadSchema(session: PlanningSession, request: PlanRequest): Promise<void> {
  for (const item of scriptItems(request.schema)) {
    if (item.kind === 'meta' || item.copyData !== null) continue;
    const { text, offset } = item;
    const answer = await session.server.query(text);
    if (answer.ok) continue;
    session.error({ kind: 'schema' }, offset + unitsOf(text, answer.error.position), answer.error);
    return;
  }
  for (const { table, sql } of request.partitions) {
    const answer = await session.server.query(sql);
    if (answer.ok) continue;
    session.error({ kind: 'partitions', table }, -1, answer.error);
    return;
  }
}
