/** Plans each statement again for every state of the indexes and statistics that concern it. */

import { nodesOf, type PlanNode, shapeOf } from '../../compile/plan.ts';
import type { Factor, Replanned, Replans } from '../../compile/replans/model.ts';
import type { PlanAnswer, PlanRequest, StatementPlans } from '../../compile/request.ts';
import type { Origin } from '../../compile/routines/model.ts';
import { type Catalog, tableName } from '../../compile/tables/catalog.ts';
import type { Clauses } from '../../parse/clauses.ts';
import type { SqlGap } from '../../script/problem.ts';
import { addLimits } from '../limits.ts';
import type { Replan, RoutinePlanner } from '../routines/planner.ts';
import type { PlanningSession } from '../session.ts';
import type { Switch } from './indexes.ts';
import { TrueRows } from './true-rows.ts';

/** The most states that one statement is planned for. */
const MOST_STATES = 64;

export interface Replanning {
  readonly session: PlanningSession;
  readonly request: PlanRequest;
  /** The catalog with all new indexes. */
  readonly catalog: Catalog;
  readonly switches: readonly Switch[];
  /** Plans a statement in the server's present state; null after recording an error. */
  plan(statement: number): Promise<StatementPlans | null>;
}

/** A statement of a script or of a routine. */
interface Subject {
  readonly clauses: Clauses;
  readonly first: StatementPlans;
  readonly origin: Origin;
  /** Undefined if it cannot be planned again. */
  readonly replan: Replan | undefined;
}

/** Returns the plans that differ from the `original` ones and the routines'; null if none does. */
export async function planStates(
  replanning: Replanning,
  original: PlanAnswer['statements'],
  planner: RoutinePlanner,
): Promise<Replans | null> {
  const { switches } = replanning;
  const statements = await planAll(
    replanning,
    original.map((first, index) => ({
      clauses: first.clauses,
      first,
      origin: {
        subject: { kind: 'statement', name: '' },
        at: { kind: 'statement', index },
        offset: -1,
      },
      replan: () => replanning.plan(index),
    })),
  );
  const routines = await planAll(
    replanning,
    planner.statements.map(({ clauses, generic, custom, origin }, number) => ({
      clauses,
      first: { generic, custom },
      origin,
      replan: planner.replans.get(number),
    })),
  );
  if (statements.length + routines.length === 0) return null;
  const factors = switches.map(({ factor }) => factor);
  return { factors, statements, ...(routines.length > 0 && { routines }) };
}

async function planAll(replanning: Replanning, all: readonly Subject[]): Promise<Replanned[]> {
  const { session, switches, catalog } = replanning;
  const replanned: Replanned[] = [];
  for (const [statement, subject] of all.entries()) {
    const { first, origin } = subject;
    session.position = { at: origin.at, offset: origin.offset };
    const scanned = scannedTables([first.generic, ...first.custom]);
    const checked = referencingTables(catalog, first.generic);
    const isChecked = ({ factor }: Switch) => factor.kind !== 'analyzed' && isOn(factor, checked);
    const concerning = switches.filter((each) => isOn(each.factor, scanned) || isChecked(each));
    if (concerning.length > 0 && subject.replan === undefined) {
      warn(session, origin, 'keeps its first plans when indexes or statistics change', 'plan');
      continue;
    }
    const own = withinLimit(concerning);
    if (own.length < concerning.length) {
      const left = concerning.length - own.length;
      const why =
        `ignores ${left} of the changes to its tables' indexes and statistics, because at most ` +
        `${MOST_STATES} combinations are planned; move some changes to a variant`;
      warn(session, origin, why, 'plan');
    }
    const plans: Replanned['plans'] = {};
    for (const states of combinations(own).slice(1)) {
      const later = await planIn(replanning, subject, own, states);
      const changesChecks = own.some((each, place) => states[place]! > 0 && isChecked(each));
      if (later === null || (!changesChecks && shapesOf(later) === shapesOf(first))) continue;
      plans[states.join()] = later;
      warnOfExpressions(session, origin, own, [later.generic, ...later.custom]);
    }
    if (Object.keys(plans).length === 0) continue;
    replanned.push({ statement, factors: own.map((each) => switches.indexOf(each)), plans });
  }
  return replanned;
}

function warn(
  session: PlanningSession,
  { at, offset, subject }: Origin,
  why: string,
  gap: SqlGap,
): void {
  session.warn(at, offset, subject, why, gap);
}

/** Warns of searches in new indexes on expressions. A unique expression has one row per value. */
function warnOfExpressions(
  session: PlanningSession,
  origin: Origin,
  switches: readonly Switch[],
  plans: readonly PlanNode[],
): void {
  const searches = plans.flatMap(nodesOf).filter((node) => node['Index Cond'] !== undefined);
  const built = switches.flatMap(({ factor }) => (factor.kind === 'built' ? factor.parts : []));
  for (const { name, columns, unique } of built.map(({ index }) => index)) {
    const isGuessed = (node: PlanNode) =>
      node['Index Name'] === name && !(unique && node['Plan Rows'] === 1);
    if (!columns.includes(0) || !searches.some(isGuessed)) continue;
    const why =
      `searches the new index ${name}, whose expression has no statistics; its rows are the ` +
      "planner's default guess, such as 0.5% of the table for an equality";
    warn(session, origin, why, 'none');
  }
}

/** The tables that plans read. */
function scannedTables(plans: readonly PlanNode[]): string[] {
  return tablesOf(plans.flatMap(nodesOf).filter((node) => node['Node Type'] !== 'ModifyTable'));
}

function tablesOf(nodes: readonly PlanNode[]): string[] {
  return nodes.flatMap(({ Schema: schema = 'public', 'Relation Name': name }) =>
    name === undefined ? [] : [tableName({ schema, name })],
  );
}

/** The tables in which foreign keys search for the rows that a plan deletes or updates. */
function referencingTables({ tables }: Catalog, plan: PlanNode): string[] {
  const changes = nodesOf(plan).filter(({ Operation }) => Operation && Operation !== 'Insert');
  const reached = new Set(tablesOf(changes));
  const found = new Set<string>();
  for (const name of reached) {
    for (const table of tables) {
      if (!table.references.some((key) => tableName(key.table) === name)) continue;
      found.add(tableName(table));
      reached.add(tableName(table));
    }
  }
  return [...found];
}

function isOn({ parts }: Factor, tables: readonly string[]): boolean {
  return parts.some(({ table }) => tables.includes(table));
}

function withinLimit(switches: readonly Switch[]): Switch[] {
  let count = 1;
  return switches.filter(({ commands }) => {
    count *= commands.length + 1;
    return count <= MOST_STATES;
  });
}

/** All combinations of states, starting with the original one. */
function combinations(switches: readonly Switch[]): number[][] {
  return switches.reduce<number[][]>(
    (all, { commands }) =>
      all.flatMap((states) =>
        Array.from({ length: commands.length + 1 }, (_, n) => [...states, n]),
      ),
    [[]],
  );
}

function shapesOf({ generic, custom }: StatementPlans): string {
  return [generic, ...custom].map(shapeOf).join();
}

/** Returns null, after a warning, if the statement cannot be planned in these states. */
async function planIn(
  replanning: Replanning,
  { clauses, origin, replan }: Subject,
  switches: readonly Switch[],
  states: readonly number[],
): Promise<Replanned['plans'][string] | null> {
  const { session, catalog } = replanning;
  await session.must('SAVEPOINT state');
  const changes = switches.flatMap(({ commands }, place) => commands[states[place]! - 1] ?? []);
  for (const command of changes) await session.must(command);
  const plans = await replan!();
  await session.must('ROLLBACK TO state; RELEASE state');
  const [error] = session.errors.splice(0);
  if (plans === null || error !== undefined) {
    const cause = error === undefined ? '' : `: ${error.message}`;
    warn(
      session,
      origin,
      `keeps its first plan, although it fails after a change${cause}`,
      'errors',
    );
    return null;
  }
  const { generic, custom } = plans;
  const believed = switches.flatMap(({ believed }, place) => believed?.[states[place]! - 1] ?? []);
  if (believed.length > 0) {
    addLimits(clauses.limits, [generic, ...custom], true);
    const rows = new TrueRows(session, catalog, believed);
    for (const plan of [generic, ...custom]) await rows.correct(plan);
    if (rows.isIncomplete) {
      const why = 'has a node whose true rows cannot be estimated; the wrong estimate is used';
      warn(session, { ...origin, subject: { kind: 'plan', name: 'after ANALYZE' } }, why, 'plan');
    }
  }
  return { generic, custom: [...custom] };
}
