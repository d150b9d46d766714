/** Finds the triggers that a statement fires, and what it tells them about NEW and OLD. */

import { leavesOf } from '../../compile/partitions/hierarchy.ts';
import { childrenOf, nodesOf, type PlanNode } from '../../compile/plan.ts';
import {
  NULL,
  operation,
  type RoutineStep,
  type RowTriggerSet,
  type TableName,
  type Term,
} from '../../compile/routines/model.ts';
import type { CatalogTable } from '../../compile/tables/catalog.ts';
import { findNodes, type Node, namesOf, nodeAs } from '../../parse/parser.ts';
import { findAssignedValue } from '../../parse/read-clauses.ts';
import { identifier } from './bind.ts';
import { BodyBuilder } from './builder.ts';
import { fieldsOf } from './catalog.ts';
import type { ParsedTrigger, RoutinePlanner } from './planner.ts';
import { NEW, OLD, Scope } from './scope.ts';
import { parsePlanExpression, termOf } from './terms.ts';

type Verb = RowTriggerSet['verb'];

/** One kind of change to one table. */
export interface Change
  extends Pick<RowTriggerSet, 'verb' | 'columns' | 'newValues' | 'oldValues'> {
  readonly table: TableName;
}

/** One trigger, as a statement fires it. */
export interface Firing {
  readonly trigger: ParsedTrigger;
  readonly verb: Verb;
  readonly knownFields: readonly string[];
  readonly depth: number;
}

export interface FiredTriggers {
  readonly before: RoutineStep[];
  readonly after: RoutineStep[];
  readonly triggers: RowTriggerSet[];
  /** The statement changes a view through INSTEAD OF triggers. */
  replacesChange: boolean;
}

/** Bits of pg_trigger.tgtype (pg_trigger.h). */
const EVENT_BITS = { insert: 4, delete: 8, update: 16 } as const;
const TIMINGS = { 0: 'AFTER', 2: 'BEFORE', 64: 'INSTEAD OF' } as const;

export function firesOn({ tree }: ParsedTrigger, verb: Verb): boolean {
  return ((tree.events ?? 0) & EVENT_BITS[verb]) !== 0;
}

export function timingOf({ tree }: ParsedTrigger) {
  return TIMINGS[(tree.timing ?? 0) as keyof typeof TIMINGS];
}

/** A statement-level trigger with transition tables is run for each row, with a one-row table. */
function runsPerRow({ tree }: ParsedTrigger): boolean {
  return tree.row === true || tree.transitionRels !== undefined;
}

export async function firedTriggers(
  builder: BodyBuilder,
  node: Node,
  plan: PlanNode,
): Promise<FiredTriggers> {
  const { planner } = builder;
  const fired: FiredTriggers = { before: [], after: [], triggers: [], replacesChange: false };
  if (planner.triggers.length === 0) return fired;
  for (const modify of nodesOf(plan).filter((each) => each['Node Type'] === 'ModifyTable')) {
    for (const change of await changesOf(builder, node, modify)) {
      const own = triggersOn(planner, change, change.table);
      const once = own.filter((each) => !runsPerRow(each));
      fired.before.push(...(await chain(builder, change, once, 'BEFORE')));
      fired.after.push(...(await chain(builder, change, once, 'AFTER')));
      const instead = await chain(builder, change, own, 'INSTEAD OF');
      if (instead.length > 0 && modify === plan) {
        fired.replacesChange = true;
        fired.after.unshift(insteadOf(builder, change, instead, modify));
      }
      for (const each of withCascades(planner, change)) {
        fired.triggers.push(...(await rowTriggerSets(builder, each)));
      }
    }
  }
  // Statement-level triggers have no NEW or OLD, and their own variables.
  const isolated = (steps: RoutineStep[]): RoutineStep[] =>
    steps.length === 0 ? [] : [{ kind: 'call', body: planner.addBody(steps), arguments: [] }];
  const [first, ...rest] = fired.after;
  const after = fired.replacesChange ? [first!, ...isolated(rest)] : isolated(fired.after);
  return { ...fired, before: isolated(fired.before), after };
}

function isSame(a: TableName, b: TableName): boolean {
  return a.schema === b.schema && a.name === b.name;
}

function triggersOn(planner: RoutinePlanner, { verb, columns }: Change, table: TableName) {
  return planner.triggers.filter((trigger) => {
    const { columns: watched } = trigger.tree;
    if (!isSame(trigger.table, table) || !firesOn(trigger, verb)) return false;
    if (verb !== 'update' || watched === undefined) return true;
    return namesOf(watched).some((each) => columns.includes(each));
  });
}

/** Groups the partitions of the changed table by the row-level triggers that they have. */
async function rowTriggerSets(builder: BodyBuilder, change: Change): Promise<RowTriggerSet[]> {
  const { planner } = builder;
  const { table: name, ...event } = change;
  const root = planner.contents.catalog.tables.find((each) => isSame(each, name));
  const collecting = triggersOn(planner, change, name).filter((t) => !t.tree.row && runsPerRow(t));
  const groups = new Map<string, { tables: TableName[]; triggers: ParsedTrigger[] }>();
  for (const { schema, name } of root === undefined
    ? []
    : leavesOf(planner.contents.catalog, root)) {
    const own = triggersOn(planner, change, { schema, name }).filter(({ tree }) => tree.row);
    const triggers = [...own, ...collecting];
    if (triggers.length === 0) continue;
    const key = JSON.stringify(triggers.map((each) => [each.name, each.routine]));
    groups.getOrInsert(key, { tables: [], triggers }).tables.push({ schema, name });
  }
  const sets: RowTriggerSet[] = [];
  for (const { tables, triggers } of groups.values()) {
    const before = await chain(builder, change, triggers, 'BEFORE');
    sets.push({ tables, ...event, before, after: await chain(builder, change, triggers, 'AFTER') });
  }
  return sets;
}

/** Builds the steps that call the triggers of one timing in order, in a frame of NEW and OLD. */
async function chain(
  outer: BodyBuilder,
  change: Change,
  triggers: readonly ParsedTrigger[],
  timing: ReturnType<typeof timingOf>,
): Promise<RoutineStep[]> {
  const { planner } = outer;
  const own = triggers.filter((each) => timingOf(each) === timing);
  if (own.length === 0) return [];
  const { verb } = change;
  const known = (slot: number, values: Change['newValues']) =>
    Object.keys(values).flatMap((name) =>
      outer.scope.isKnown(values[name]!) ? `${slot}.${name}` : [],
    );
  const knownFields = [
    ...known(NEW.variable, change.newValues),
    ...known(OLD.variable, change.oldValues),
  ];
  const firing = { verb, knownFields, depth: outer.scope.depth };
  const scope = await triggerScope(planner, { ...firing, trigger: own[0]! });
  const builder = new BodyBuilder(planner, scope, outer.origin);
  for (const trigger of own) {
    const { name, tree } = trigger;
    builder.origin = planner.originOf('trigger', name);
    if (tree.initdeferred)
      builder.warn('is deferred, but runs at the end of its statement here', 'none');
    if (!tree.row && runsPerRow(trigger)) {
      builder.warn(
        'has transition tables; it runs once for each changed row here, which overstates its ' +
          'cost for statements that change many rows',
        'overstated',
      );
    }
    const fire = async () => {
      const body = await planner.triggerBody({ ...firing, trigger, depth: firing.depth + 1 });
      if (body === undefined) return;
      const result = scope.allocate();
      builder.steps.push({ kind: 'call', body, arguments: [NEW, OLD], result });
      if (timing === 'AFTER' || !tree.row) return;
      const condition = operation('is null', { variable: result });
      const whenTrue: RoutineStep[] = [{ kind: 'return', value: NULL }];
      builder.steps.push({ kind: 'if', condition, guess: false, whenTrue, whenFalse: [] });
      if (verb !== 'delete') builder.assign(NEW.variable, { variable: result });
    };
    const text = /\bWHEN \((.*)\) EXECUTE FUNCTION/s.exec(trigger.definition)?.[1] ?? '';
    const condition = tree.whenClause ? await builder.term(tree.whenClause) : { value: true };
    await builder.branch(condition, text, fire);
  }
  if (timing === 'BEFORE' && own[0]!.tree.row) {
    builder.steps.push({ kind: 'return', value: verb === 'delete' ? OLD : NEW });
  }
  return builder.finish();
}

/** A scope whose first variables are NEW and OLD. */
export async function triggerScope(
  planner: RoutinePlanner,
  { trigger, verb, knownFields, depth }: Firing,
): Promise<Scope> {
  const scope = new Scope(depth);
  const fields = await fieldsOf(planner.session, trigger.rowType);
  const type = { name: trigger.rowType, isRecord: true };
  scope.declare('new', { variable: scope.allocate() }, type, fields);
  scope.declare('old', { variable: scope.allocate() }, type, fields);
  scope.knownFields = new Set(knownFields);
  if (verb === 'delete') scope.isNull(NEW.variable);
  if (verb === 'insert') scope.isNull(OLD.variable);
  return scope;
}

/** Calls a view's INSTEAD OF triggers for as many rows as the planner expects. */
function insteadOf(
  builder: BodyBuilder,
  change: Change,
  steps: RoutineStep[],
  modify: PlanNode,
): RoutineStep {
  const { verb, newValues, oldValues } = change;
  const record = (values: Change['newValues']) =>
    operation('record', ...Object.entries(values).flatMap(([value, term]) => [{ value }, term]));
  const variable = builder.scope.allocate();
  const updated = Object.entries(newValues).reduce<Term>(
    (row, [value, term]) => operation('with', row, { value }, term),
    { variable },
  );
  const rows = [verb === 'delete' ? NULL : updated, verb === 'insert' ? NULL : { variable }];
  return {
    kind: 'loop',
    id: builder.newLoop(),
    limit: childrenOf(modify)[0]?.['Plan Rows'] ?? 0,
    steps: [
      { kind: 'assign', variable, value: record(oldValues) },
      { kind: 'call', body: builder.planner.addBody(steps), arguments: rows },
    ],
  };
}

/** Adds the changes that ON DELETE actions of foreign keys make to other tables. */
function withCascades({ contents: { catalog } }: RoutinePlanner, first: Change): Change[] {
  const changes = [first];
  const nameOf = ({ schema, name }: CatalogTable) => ({ schema, name });
  for (const { table, verb, oldValues } of changes) {
    for (const child of verb === 'delete' ? catalog.tables : []) {
      for (const { table: parent, onDelete, columns, referenced } of child.parent
        ? []
        : child.references) {
        if (!isSame(parent, table) || onDelete === 'a' || onDelete === 'r') continue;
        const names = columns.map((place) => child.columns[place - 1]!.name);
        const keys = catalog.tables.find((each) => isSame(each, table))!.columns;
        const inherited = referenced.flatMap((place, i) => {
          const value = oldValues[keys[place - 1]!.name];
          return value === undefined ? [] : [[names[i]!, value] as const];
        });
        const own: Change = {
          table: nameOf(child),
          verb: onDelete === 'c' ? 'delete' : 'update',
          columns: onDelete === 'c' ? [] : names,
          newValues: {},
          oldValues: Object.fromEntries(inherited),
        };
        const isListed = changes.some(
          (each) => isSame(each.table, own.table) && each.verb === own.verb,
        );
        if (!isListed) changes.push(own);
      }
    }
  }
  return changes;
}

/** Lists the kinds of change that a ModifyTable node makes. */
async function changesOf(builder: BodyBuilder, node: Node, modify: PlanNode): Promise<Change[]> {
  const { scope, planner } = builder;
  const table = { schema: modify.Schema ?? 'public', name: modify['Relation Name']! };
  const none = { table, columns: [], newValues: {}, oldValues: {} };
  const own = <T extends { relation?: { relname?: string } }>(all: T[]) =>
    all.find(({ relation }) => relation?.relname === table.name) ?? all[0];
  const update = (list: readonly Node[] = [], oldValues: Change['oldValues'] = {}): Change => {
    const targets = list.map((each) => nodeAs(each, 'ResTarget')!);
    const newValues = Object.fromEntries(
      targets.map((target) => [target.name!, termOf(findAssignedValue(target), scope)]),
    );
    return { table, verb: 'update', columns: Object.keys(newValues), newValues, oldValues };
  };
  switch (modify.Operation) {
    case 'Insert': {
      const type = `${identifier(table.schema)}.${identifier(table.name)}`;
      const names = [...(await fieldsOf(planner.session, type)).keys()];
      const output = childrenOf(modify)[0]?.Output ?? [];
      const values = output.map((text) => termOf(parsePlanExpression(text), scope));
      const isAligned = values.length === names.length;
      const newValues = Object.fromEntries(isAligned ? names.map((n, i) => [n, values[i]!]) : []);
      const insert: Change = { ...none, verb: 'insert', newValues };
      if (modify['Conflict Resolution'] !== 'UPDATE') return [insert];
      const list = own(findNodes(node, 'InsertStmt'))?.onConflictClause?.targetList;
      return [insert, update(list ?? nodeAs(node, 'UpdateStmt')?.targetList)];
    }
    case 'Update': {
      const written = own(findNodes(node, 'UpdateStmt'));
      return [update(written?.targetList, equalities(written?.whereClause, modify, scope))];
    }
    case 'Delete': {
      const oldValues = equalities(own(findNodes(node, 'DeleteStmt'))?.whereClause, modify, scope);
      return [{ ...none, verb: 'delete', oldValues }];
    }
    default:
      return findNodes(node, 'MergeWhenClause').flatMap(({ commandType, targetList }): Change[] => {
        if (commandType === 'CMD_UPDATE') return [update(targetList)];
        if (commandType === 'CMD_NOTHING') return [];
        return [{ ...none, verb: commandType === 'CMD_INSERT' ? 'insert' : 'delete' }];
      });
  }
}

/** The values that a WHERE clause requires of the changed table's columns. */
function equalities(where: Node | undefined, modify: PlanNode, scope: Scope): Record<string, Term> {
  const conjunction = nodeAs(where, 'BoolExpr');
  if (conjunction?.boolop === 'AND_EXPR') {
    return Object.assign({}, ...conjunction.args!.map((each) => equalities(each, modify, scope)));
  }
  const { kind, name, lexpr, rexpr } = nodeAs(where, 'A_Expr') ?? {};
  if (kind !== 'AEXPR_OP' || namesOf(name)[0] !== '=') return {};
  const [column, value] = nodeAs(lexpr, 'ColumnRef') ? [lexpr, rexpr] : [rexpr, lexpr];
  const names = namesOf(nodeAs(column, 'ColumnRef')?.fields);
  const isOwn = names.length === 1 || (names.length > 1 && names.at(-2) === modify.Alias);
  return isOwn ? { [names.at(-1)!]: termOf(value, scope) } : {};
}
