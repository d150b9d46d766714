/**
 * Asks Postgres about one workload: loads its schema, makes the tables look full and plans each
 * statement. Everything runs in one transaction that is rolled back, so that the next workload
 * finds an empty database.
 */
import { loadParser } from '../../import/sql/parser.ts';
import { CATALOG_QUERY, catalogSchema, withoutFiles } from '../../workload/planner/catalog.ts';
import { clockCommands } from '../../workload/planner/planning-clock.ts';
import {
  PLAN_FORMAT,
  type PlanAnswer,
  type Planned,
  type PlanRequest,
} from '../../workload/planner/request.ts';
import { quoted } from '../../workload/planner/statistics.ts';
import { fillStatistics } from './fill-statistics.ts';
import { loadSchema } from './load-schema.ts';
import type { PlanningServer } from './pglite.ts';
import { readRoutineCatalog } from './routines/catalog.ts';
import { RoutinePlanner } from './routines/planner.ts';
import { planWithRoutines } from './routines/script-statement.ts';
import { PlanningSession } from './session.ts';

export async function ask(server: PlanningServer, request: PlanRequest): Promise<Planned> {
  await loadParser();
  const session = new PlanningSession(server);
  await session.must('BEGIN');
  try {
    return await answer(session, request);
  } finally {
    await session.must('ROLLBACK');
  }
}

async function answer(session: PlanningSession, request: PlanRequest): Promise<Planned> {
  const { errors, warnings } = session;
  await loadSchema(session, request);
  if (errors.length > 0) return { ok: false, errors };
  const [row] = await session.must(CATALOG_QUERY);
  const catalog = catalogSchema.parse(row!['catalog']);
  const facts = await fillStatistics(session, catalog, request);
  await configure(session, request);
  const contents = { catalog, facts, now: request.now };
  const planner = new RoutinePlanner(session, request, contents, await readRoutineCatalog(session));
  const statements: PlanAnswer['statements'] = [];
  for (const index of request.statements.keys()) {
    const plans = await planWithRoutines(planner, index);
    if (plans !== null) statements.push({ ...plans, custom: [...plans.custom] });
  }
  if (errors.length > 0) return { ok: false, errors };
  return {
    ok: true,
    answer: {
      format: PLAN_FORMAT,
      planner: session.server.version,
      catalog: withoutFiles(catalog),
      facts,
      statements,
      ...(planner.planned && { routines: planner.planned }),
      ...(warnings.length > 0 ? { warnings } : {}),
    },
  };
}

/** Applies the planner's settings and the scenario's clock. */
async function configure(session: PlanningSession, { settings, now }: PlanRequest): Promise<void> {
  for (const [name, value] of settings) {
    const set = await session.guarded(`SET LOCAL ${name} = ${quoted(value)}`);
    if (!set.ok) session.error({ kind: 'settings', name }, -1, set.error);
  }
  for (const sql of now === undefined ? [] : clockCommands(now)) await session.must(sql);
}
