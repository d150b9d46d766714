/**
 * Asks Postgres about one workload: loads its schema, makes the tables look full and plans each
 * statement. Afterwards the transaction is rolled back or the database is discarded, so that the
 * next workload finds an empty one.
 */

import { clockCommands } from '../compile/planning-clock.ts';
import {
  PLAN_FORMAT,
  type PlanAnswer,
  type Planned,
  type PlanRequest,
} from '../compile/request.ts';
import { withoutFiles } from '../compile/tables/catalog.ts';
import { quoted } from '../compile/tables/statistics.ts';
import { isDeeperThan, loadParser } from '../parse/parser.ts';
import { parseStatement } from '../parse/statement.ts';
import { parseDdl } from './ddl-trees.ts';
import { fillStatistics } from './fill-statistics.ts';
import type { PlanningServer } from './pglite.ts';
import { withViewQueries } from './refresh.ts';
import { beliefSwitches } from './replans/beliefs.ts';
import { indexSwitches } from './replans/indexes.ts';
import { planStates } from './replans/states.ts';
import { readRoutineCatalog } from './routines/catalog.ts';
import { RoutinePlanner } from './routines/planner.ts';
import { planWithRoutines } from './routines/script-statement.ts';
import { type LoadedSchema, loadSchema } from './schema/load.ts';
import { warnOfTables } from './schema/table-warnings.ts';
import { ServerStopped } from './server-stopped.ts';
import { PlanningSession } from './session.ts';

/** The trees of statements are read by recursion, which would overflow the stack. */
const DEEPEST = 500;
const TOO_DEEP = {
  message: `this statement is nested more than ${DEEPEST} levels deep`,
  detail: null,
  hint: 'Each operator of a long sum counts as a level. Simplify the statement.',
};

export async function ask(server: PlanningServer, request: PlanRequest): Promise<Planned> {
  await loadParser();
  const { trees, errors } = parseDdl(request.ddl ?? []);
  if (errors.length > 0) return { ok: false, errors };
  const session = new PlanningSession(server);
  let isRunning = true;
  try {
    const planned = await answer(session, request);
    if (!planned.ok || trees.length === 0) return planned;
    return { ok: true, answer: { ...planned.answer, trees } };
  } catch (thrown) {
    if (!(thrown instanceof ServerStopped)) throw thrown;
    isRunning = false;
    session.error(session.position.at, session.position.offset, thrown);
    return failure(session);
  } finally {
    if (session.hasCommitted) await server.discard?.();
    else if (isRunning) await session.must('ROLLBACK');
  }
}

async function answer(session: PlanningSession, given: PlanRequest): Promise<Planned> {
  const { errors, warnings } = session;
  const schema = await loadSchema(session, given);
  if (schema === null) return failure(session);
  const request = await withViewQueries(session, given);
  const { catalog } = schema;
  const indexes = await indexSwitches(session, catalog, request.changes?.statements ?? []);
  const facts = await fillStatistics(session, indexes.catalog, request, schema.dumped);
  for (const sql of indexes.hide) await session.must(sql);
  const beliefs = await beliefSwitches(session, request, catalog, facts);
  await configure(session, request);
  const contents = { catalog, facts, now: request.now };
  const routines = await readRoutineCatalog(session);
  const planner = new RoutinePlanner(session, request, contents, routines);
  const statements: PlanAnswer['statements'] = [];
  const parsed = request.statements.map(({ sql }) => parseStatement(sql));
  for (const [index, syntax] of parsed.entries()) {
    session.position = { at: { kind: 'statement', index }, offset: -1 };
    if (isDeeperThan(syntax.node, 2 * DEEPEST)) {
      session.error(session.position.at, -1, TOO_DEEP);
      continue;
    }
    const plans = await planWithRoutines(planner, index, syntax);
    if (plans !== null)
      statements.push({ ...plans, custom: [...plans.custom], clauses: syntax.clauses });
  }
  if (errors.length > 0) return failure(session, schema);
  await warnOfTables(session, statements);
  const switches = [...beliefs, ...indexes.switches];
  const plan = (index: number) =>
    planWithRoutines(
      new RoutinePlanner(session, request, contents, routines),
      index,
      parsed[index]!,
    );
  const replanning = { session, request, catalog: indexes.catalog, switches, plan };
  const replans = switches.length > 0 ? await planStates(replanning, statements, planner) : null;
  return {
    ok: true,
    answer: {
      format: PLAN_FORMAT,
      planner: session.server.version,
      catalog: withoutFiles(catalog),
      facts,
      statements,
      ...(planner.planned && { routines: planner.planned }),
      ...(replans && { replans }),
      ...(warnings.length > 0 ? { warnings } : {}),
    },
  };
}

/** The session's errors: those of the schema in its order, those of statements with hints. */
function failure({ errors }: PlanningSession, schema?: LoadedSchema): Planned {
  const ofSchema = errors.filter(({ at }) => at.kind === 'schema');
  const others = errors
    .filter(({ at }) => at.kind !== 'schema')
    .map((error) => ({ ...error, hint: schema?.hintFor(error.message) ?? error.hint }));
  return { ok: false, errors: [...ofSchema.sort((a, b) => a.offset - b.offset), ...others] };
}

/** Applies the planner's settings and the scenario's clock. */
async function configure(session: PlanningSession, { settings, now }: PlanRequest): Promise<void> {
  for (const [name, value] of settings) {
    const set = await session.guarded(`SET LOCAL ${name} = ${quoted(value)}`);
    if (!set.ok) session.error({ kind: 'settings', name }, -1, set.error);
  }
  for (const sql of now === undefined ? [] : clockCommands(now)) await session.must(sql);
}
