/** Makes the empty tables look full to the planner: file sizes and statistics. */
import type { Catalog } from '../../workload/planner/catalog.ts';
import type { Facts } from '../../workload/planner/facts.ts';
import type { PlanRequest } from '../../workload/planner/request.ts';
import { fileSizes, statisticsCommands } from '../../workload/planner/statistics.ts';
import { tableDefinitions } from '../../workload/planner/tables.ts';
import type { PlanningSession } from './session.ts';

const NOT_TAKEN = {
  message: 'these statistics were not taken: the values do not fit the type of the column',
  detail: null,
  hint: null,
};

/** Sets sizes and statistics from `request.facts`. Returns the facts to keep in the answer. */
export async function fillStatistics(
  session: PlanningSession,
  catalog: Catalog,
  request: PlanRequest,
): Promise<Facts> {
  const { facts, version } = request;
  const definitions = tableDefinitions(catalog, facts, { version, isLogical: false });
  for (const { file, pages, height } of fileSizes(catalog, definitions)) {
    session.server.resize(file, pages, height);
  }
  for (const { sql, table, column } of statisticsCommands(catalog, facts, definitions)) {
    const answer = await session.guarded(sql);
    const at = { kind: 'statistics', table, column } as const;
    if (!answer.ok) session.error(at, -1, answer.error);
    else if (answer.rows[0]!['done'] !== true) session.error(at, -1, NOT_TAKEN);
  }
  return facts;
}
