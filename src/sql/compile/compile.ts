/**
 * Compiles a statement's plans into a template that the simulator executes. Simple statements are
 * handled here: an index, index-only, single-index bitmap or sequential scan of one table or its
 * partitions, with LIMIT, row locks and one ungrouped aggregate; INSERT ... VALUES; and UPDATE or
 * DELETE over such a scan. Other plans become trees (`query.ts`). An unsupported node is reported
 * at the statement, by name.
 *
 * Simple-protocol clients send literal values, so they get the custom plan. Prepared statements get
 * the plan that plancache.c (choose_custom_plan) settles on after five executions.
 */

import type { StatementDetails, Verb } from '../../postgres/protocol/statement.ts';
import { gapWhen } from '../../unmodelled/effects.ts';
import { Refusal, warningAt } from '../script/problem.ts';
import { PLAIN, type Rows, type Template } from '../script/template.ts';
import { seriesTimeOf, withoutSeries } from './expressions/series.ts';
import { generaliser } from './generalize.ts';
import { bindParameters, type Parameter, parameterIn, withMisses } from './parameters.ts';
import { keyColumnOf, leavesOf } from './partitions/hierarchy.ts';
import {
  ancestorsOf,
  NOTHING_OPENED,
  openedBy,
  openedForValues,
} from './partitions/opened-relations.ts';
import { pruningOf } from './partitions/pruning.ts';
import { movesOf, routingOf } from './partitions/routing.ts';
import { childrenOf, nodesOf, nodesOfKind, type PlanNode, selectivityFactorOf } from './plan.ts';
import { keptPlan, type PlanCacheSettings } from './plan-cache.ts';
import { haveSameShape, planSourceOf } from './plan-source.ts';
import type { StatementPlans } from './request.ts';
import { scannedColumnsOf } from './scans/column-uses.ts';
import { type Condition, conditionsOf } from './scans/conditions.ts';
import { detoastingOf } from './scans/detoasting.ts';
import { dealtRows, EQUAL, filteredRows } from './scans/filters.ts';
import { scannedReachesOf } from './scans/index-ranges.ts';
import { limitOf } from './scans/limits.ts';
import { firstTable, type QueryContext, queryOf } from './scans/query.ts';
import { withSubqueryKeys } from './scans/subquery-keys.ts';
import { assignedValues, changedColumns } from './statement-clauses.ts';
import type { PlannedStatement } from './statements.ts';
import type { CatalogTable } from './tables/catalog.ts';
import type { IndexColumn, PlannedTable, PlannedWorld } from './tables/planned-tables.ts';
import { withoutSystemCatalogs } from './tables/system-catalogs.ts';
import { compositeKeyOf, conflictOf, givenKey, rowsOfConflict } from './writes/conflict.ts';
import { foreignKeyChecks, rechecksOf } from './writes/foreign-keys.ts';
import { newEntriesOf } from './writes/new-entries.ts';
import { rowLockWarnings } from './writes/row-lock-warnings.ts';
import { rowLocksOf } from './writes/row-locks.ts';

export function templateOf(
  statement: PlannedStatement,
  plans: StatementPlans,
  world: PlannedWorld,
  settings: PlanCacheSettings,
): Template {
  const bound = plans.parameters && bindParameters(statement.parameters, plans.parameters);
  const own = bound === undefined ? statement : { ...statement, parameters: bound.parameters };
  const { plans: onTables, warnings: ofCatalogs } = withoutSystemCatalogs(plans, statement);
  const { plans: simulated, warnings: ofKeys } = withSubqueryKeys(onTables, own, world);
  const template = compiled(own, simulated, world, settings);
  const context = new Compiler(own, simulated.generic, world, settings);
  const warnings = [...ofCatalogs, ...ofKeys, ...rowLockWarnings(simulated.generic, context)];
  if (template.relation === null && simulated.generic['One-Time Filter'] === 'false') {
    const why = 'locks no table here, because its condition is always false';
    warnings.push(warningAt(statement.tokens[0]!, why, gapWhen('waits', 'table_locks')));
  }
  const seriesTime = settings.asTrees ? undefined : seriesTimeOf(simulated.generic, context);
  return {
    ...template,
    ...(seriesTime && { seriesTime }),
    ...(bound && { draw: bound.draw }),
    ...(own.foundShare !== undefined && { draw: withMisses(bound?.draw, own.foundShare) }),
    ...(warnings.length > 0 && { warnings: [...(template.warnings ?? []), ...warnings] }),
  };
}

function compiled(
  statement: PlannedStatement,
  plans: StatementPlans,
  world: PlannedWorld,
  settings: PlanCacheSettings,
): Template {
  const compiler = new Compiler(statement, plans.generic, world, settings);
  const sent = plans.custom[0] ?? plans.generic;
  const simple = compiler.template(sent);
  const kept = keptPlan(plans, statement.parameters.length > 0, settings);
  const prepared = compiler.template(kept);
  if (simple.relation === null && !statement.isCursor) return simple;
  if (simple.relation === null) return compiler.refuse(sent, 'a cursor without a table');
  const checks = foreignKeyChecks(world, statement, withoutSeries(plans.generic));
  const isKept = kept === plans.generic;
  const source = planSourceOf(world, {
    statement,
    generic: plans.generic,
    custom: sent,
    kept,
    template: prepared,
    mode: settings.mode,
    hasParameters: statement.parameters.length > 0 && plans.custom.length > 0,
  });
  const rows: Rows = {
    kind: 'planned',
    planning: { source, custom: null },
    differs: isKept && (simple.rows.kind === 'pruned' || !haveSameShape(sent, kept)),
    simple: simple.rows,
    prepared: isKept ? keptRows(prepared.rows) : prepared.rows,
  };
  const compositeKey = compositeKeyOf(world, statement, plans.generic);
  const newEntries = newEntriesOf(world, statement, plans.generic);
  const whole = {
    ...simple,
    rows,
    ...(compositeKey && { compositeKey }),
    ...(newEntries && { newEntries }),
    ...(checks.length > 0 && { checks }),
  };
  return withOpens(whole, world, sent, { plan: kept, rows: prepared, isKept });
}

/** A cached plan locks all partitions, including those that its values prune. */
function keptRows(rows: Rows): Rows {
  return rows.kind === 'pruned' ? { ...rows, opens: null } : rows;
}

/** Adds the partitions that the plan opens, for the custom plan and for the cached plan. */
function withOpens(
  template: Template,
  world: PlannedWorld,
  sent: PlanNode,
  kept: { readonly plan: PlanNode; readonly rows: Template; readonly isKept: boolean },
): Template {
  const simple = openedBy(world, sent, world.tablesIn(template), false);
  if (simple === null) return template;
  const { plan, rows, isKept } = kept;
  const prepared = openedBy(world, plan, world.tablesIn(rows), isKept) ?? NOTHING_OPENED;
  return { ...template, details: { ...(template.details ?? PLAIN), opens: { simple, prepared } } };
}

const BUILT =
  'is not implemented; supported plan nodes are table scans, joins, Sort, Aggregate, Limit, ' +
  'Append, Gather, WindowAgg, SetOp, Recursive Union, ModifyTable, LockRows and their helper ' +
  'nodes';

/** A scan of one table. */
interface Found {
  readonly table: PlannedTable;
  readonly rows: Rows;
  readonly details: Partial<StatementDetails>;
}

class Compiler implements QueryContext {
  readonly statement: PlannedStatement;
  private readonly generic: PlanNode;
  readonly world: PlannedWorld;
  /** Puts parameters back where the plan that is being compiled has a sample's values. */
  generalised: (condition: Condition) => Condition = (condition) => condition;

  private readonly settings: PlanCacheSettings;
  /** The partition key whose bounds selected the partition being compiled. */
  private bounded: string | null = null;
  /** The plan that is being compiled. */
  private root: PlanNode;

  constructor(
    statement: PlannedStatement,
    generic: PlanNode,
    world: PlannedWorld,
    settings: PlanCacheSettings,
  ) {
    this.settings = settings;
    this.statement = statement;
    this.generic = this.root = generic;
    this.world = world;
  }

  get prunes(): boolean {
    return this.settings.prunes !== false;
  }

  template(whole: PlanNode): Template {
    this.generalised = generaliser(this.generic, whole);
    const plan = this.settings.asTrees ? whole : withoutSeries(whole);
    if (plan['Node Type'] === 'Result' && !plan.Plans) return NO_TABLE;
    return this.simple(plan) ?? this.query(plan);
  }

  /** Compiles a simple statement on one table or its partitions. Returns null for other plans. */
  private simple(plan: PlanNode): Template | null {
    const nodes = nodesOf(plan);
    if (nodes.some((node) => node['Subplan Name'] !== undefined)) return null;
    if (this.settings.asTrees || this.statement.isCursor) return null;
    if (this.locksUpToLimit(nodes) || this.dependsOnFilter(nodes)) return null;
    this.root = plan;
    try {
      if (plan['Node Type'] === 'ModifyTable') return this.change(plan);
      return this.found(plan, 'select', () => ({}));
    } catch (thrown) {
      if (!(thrown instanceof Refusal)) throw thrown;
      return null;
    }
  }

  /** Detects SKIP LOCKED with LIMIT, where skipped rows do not count towards the limit. */
  private locksUpToLimit(nodes: readonly PlanNode[]): boolean {
    const has = (kind: string) => nodes.some((node) => node['Node Type'] === kind);
    if (!has('LockRows') || !has('Limit')) return false;
    return rowLocksOf(this.statement)?.details.lockedRows === 'skip';
  }

  /**
   * Whether the filter of an index scan decides how far a LIMIT reads, which rows are changed or
   * locked, or which of a `$n`'s rows have the right owner. Only a tree applies filters; partitions
   * keep their pruning by value instead.
   */
  private dependsOnFilter(nodes: readonly PlanNode[]): boolean {
    const scan = nodes.find((node) => node['Node Type'] in KINDS && node.Filter !== undefined);
    const table = scan && this.world.tableOf(scan);
    if (scan === undefined || table === undefined || table.relation.isPartition) return false;
    const byIndex = nodesOf(scan).find((node) => node['Index Name'] !== undefined);
    const index = table.indexes.find((each) => each.definition.name === byIndex?.['Index Name']);
    const equal = conditionsOf(byIndex?.['Index Cond']).filter((each) =>
      EQUAL.includes(each.operator),
    );
    const isCompared = (name: string | null) => equal.some(({ column }) => column === name);
    if (index?.unique && index.columns.every(({ name }) => isCompared(name))) return false;
    const isOwner = (condition: Condition) => {
      const { operator, text } = this.generalised(condition);
      return operator === '=' && parameterIn(text, this.statement.parameters) !== undefined;
    };
    const isReturned = scan === nodes[0] && this.statement.open !== undefined;
    if (isReturned && conditionsOf(scan.Filter).some(isOwner)) return true;
    return nodes.some((node) => ['Limit', 'LockRows', 'ModifyTable'].includes(node['Node Type']));
  }

  /** Compiles a plan into a tree of nodes. */
  query(plan: PlanNode): Template {
    const nodes = nodesOf(plan);
    const change = nodes.find((node) => node['Node Type'] === 'ModifyTable');
    const tree = { kind: 'plan', plan: queryOf(plan, this) } as const;
    if (change !== undefined) {
      const table = this.world.tableOf(change) ?? firstLeaf(this.world, this.rootOf(change));
      if (table === undefined) return this.refuse(change);
      return this.of(VERBS[change.Operation as keyof typeof VERBS], table, tree, {});
    }
    const table = firstTable(plan, this);
    if (table === null) return NO_TABLE;
    const locks = nodes.some((node) => node['Node Type'] === 'LockRows');
    return this.of('select', table, tree, locks ? (rowLocksOf(this.statement)?.details ?? {}) : {});
  }

  /** Compiles a plan's scan over the partitions that each execution's values select. */
  private found(
    plan: PlanNode,
    verb: Verb,
    more: (table: PlannedTable) => Partial<StatementDetails>,
    moves: Pick<Template, 'moves'> = {},
  ): Template {
    const all = this.each(this.read(plan, null), verb, more, moves);
    const { parameters } = this.statement;
    if (!this.prunes) return all;
    const pruning = pruningOf(this.world, plan, parameters, (each) => this.generalised(each));
    if (pruning === null) return all;
    const { leaves, plans, choose, key } = pruning;
    this.bounded = key;
    const parts = plans.map((each) => this.each(this.read(each, null), verb, more, moves));
    this.bounded = null;
    const parents = ancestorsOf(this.world, leaves[0]!.catalog);
    const opens = (chosen: readonly number[]) => {
      const catalogs = chosen.map((place) => leaves[place]!.catalog);
      const own = plans[chosen[0] ?? -1] ?? null;
      const opened = openedForValues(this.world, own, catalogs, parents);
      return { simple: opened, prepared: opened };
    };
    return { ...all, relation: parts[0]!.relation, rows: { kind: 'pruned', parts, choose, opens } };
  }

  /** Builds one statement, or one per partition. */
  private each(
    found: readonly Found[],
    verb: Verb,
    more: (table: PlannedTable) => Partial<StatementDetails>,
    moves: Pick<Template, 'moves'> = {},
  ): Template {
    const parts = found.map(({ table, rows, details }) => ({
      ...this.of(verb, table, rows, { ...details, ...more(table) }),
      ...moves,
    }));
    const [first] = parts;
    if (first !== undefined && parts.length === 1) return first;
    if (first === undefined) return NO_TABLE;
    return { ...first, rows: { kind: 'parts', parts } };
  }

  private of(
    verb: Verb,
    { relation }: PlannedTable,
    rows: Rows,
    more: Partial<StatementDetails>,
  ): Template {
    const isPlain = Object.keys(more).length === 0;
    return { verb, relation, rows, details: isPlain ? null : { ...PLAIN, ...more } };
  }

  private change(plan: PlanNode): Template {
    const { Operation: operation, Plans: below = [] } = plan;
    const [source] = below;
    if (source === undefined || below.length !== 1) return this.refuse(plan);
    switch (operation) {
      case 'Insert':
        return this.insert(plan, source);
      case 'Update': {
        const columns = changedColumns(this.statement, plan);
        const moves = movesOf(this.world, plan, this.generic, this.statement);
        const details = (table: PlannedTable) => ({
          ...table.updateOf(columns, assignedValues(this.statement, plan)),
          ...rechecksOf(this.world, table, columns),
          ...this.addedRowsOf(table),
        });
        return this.found(source, 'update', details, moves === null ? {} : { moves });
      }
      case 'Delete':
        return this.found(source, 'delete', (table) => this.addedRowsOf(table));
      default:
        return this.refuse(plan, operation ?? 'a change');
    }
  }

  /** Lets a drawn key that stands for any existing row also name those that the run adds. */
  private addedRowsOf(table: PlannedTable): Partial<StatementDetails> {
    const isAny = ({ draw }: Parameter) =>
      draw?.source.kind === 'uniform' &&
      (draw.relation === 'existing' || draw.relation === 'claimed');
    return this.statement.parameters.some(isAny) ? { firstAddedRow: table.rows } : {};
  }

  private insert(plan: PlanNode, source: PlanNode): Template {
    const isOne = source['Node Type'] === 'Result' && !source.Plans;
    if (!isOne && source['Node Type'] !== 'Values Scan') return this.refuse(source);
    const count = isOne ? 1 : source['Plan Rows'];
    const root = this.world.namedIn(plan);
    if (root === undefined) return this.refuse(plan);
    const values = childrenOf(this.generic)[0]?.Output ?? source.Output ?? [];
    if (plan['Conflict Resolution'] !== undefined) {
      if (root.kind === 'p' || !isOne) {
        return this.refuse(plan, 'ON CONFLICT with several rows, or on a partitioned table,');
      }
      const target = this.tableOf(plan);
      const conflict = conflictOf(this.statement, plan, values, target);
      return conflict === null
        ? this.refuse(plan, 'ON CONFLICT without a b-tree')
        : this.of('insert', target, rowsOfConflict(conflict), conflict.details);
    }
    if (root.kind === 'p') return this.routed(plan, root, count);
    const table = this.tableOf(plan);
    const given = isOne ? givenKey(this.statement, values, table) : null;
    if (given !== null) return this.of('insert', table, given, { isKeyGiven: true });
    return this.of('insert', table, isOne ? { kind: 'none' } : { kind: 'new', count }, {});
  }

  /** Compiles an INSERT that routes each row to the partition for its key. */
  private routed(plan: PlanNode, root: CatalogTable, count: number): Template {
    const at = root.columns.findIndex(({ name }) => name === keyColumnOf(root));
    const [source] = childrenOf(this.generic);
    const texts = source?.['Node Type'] === 'Result' ? source['Output'] : undefined;
    const text = Array.isArray(texts) && at >= 0 ? String(texts[at]) : null;
    const { statement } = this;
    const routing = routingOf(this.world, root, text, statement.parameters, { statement });
    const [first] = [...routing.partitions, routing.fallback].filter((each) => each !== null);
    if (first === undefined)
      return this.refuse(plan, 'INSERT into a partitioned table that has no partitions');
    const table = this.world.tables[first.relation.index]!;
    return this.of('insert', table, { kind: 'routed', routing, count }, {});
  }

  /** Compiles the scans under a node. The consumer reads at most `limit` rows. */
  private read(node: PlanNode, limit: number | null): Found[] {
    const [below] = node.Plans ?? [];
    switch (node['Node Type']) {
      case 'Limit': {
        const { fixed } = limitOf(node, false, this.statement);
        if (fixed === null || fixed.offset > 0) return this.refuse(node);
        return this.read(below!, fixed.rows);
      }
      case 'Aggregate':
        if (node['Strategy'] !== 'Plain' || limit !== null) return this.refuse(node);
        return this.read(below!, null);
      case 'Append':
        if (node['Parallel Aware'] || limit !== null) return this.refuse(node);
        return (node.Plans ?? []).flatMap((each) => this.read(each, null));
      case 'Result':
        return below === undefined ? [] : this.refuse(node);
      case 'LockRows': {
        // Only a tree locks rows in descending order.
        if (below?.['Scan Direction'] === 'Backward') return this.refuse(node);
        const found = this.read(below!, limit);
        const locks = rowLocksOf(this.statement)?.details;
        if (locks === undefined) return this.refuse(node);
        return found.map((each) => ({ ...each, details: { ...each.details, ...locks } }));
      }
      case 'Seq Scan':
        return this.sequential(node, limit);
      case 'Index Scan':
      case 'Index Only Scan':
        return this.index(node, node, limit);
      case 'Bitmap Heap Scan':
        if (below?.['Node Type'] !== 'Bitmap Index Scan') return this.refuse(below ?? node);
        return this.index(node, below, limit);
      default:
        return this.refuse(node);
    }
  }

  private sequential(node: PlanNode, limit: number | null): Found[] {
    if (node['Parallel Aware']) return this.refuse(node);
    if (limit !== null) return this.refuse(node, 'LIMIT of a Seq Scan');
    const table = this.tableOf(node);
    if (detoastingOf(this.root, node, table) !== null) return this.refuse(node);
    const count = node['Plan Rows'];
    const conditions = conditionsOf(node.Filter).map((each) => this.generalised(each));
    const about = { estimate: count, bounded: this.bounded };
    const kept = filteredRows(table, conditions, this.statement.parameters, about);
    const dealt = kept === null ? dealtRows(table, conditions, this.statement.parameters) : null;
    const details = { scannedColumns: scannedColumnsOf(this.root, node, table) };
    const isWhole = node.Filter === undefined;
    return [{ table, rows: { kind: 'all', count, kept, dealt, isWhole }, details }];
  }

  private index(node: PlanNode, scan: PlanNode, limit: number | null): Found[] {
    if (node['Parallel Aware']) return this.refuse(node);
    const table = this.tableOf(node);
    const index = table.indexes.find(({ definition }) => definition.name === scan['Index Name']);
    if (index === undefined)
      return this.refuse(node, `a scan of the non-b-tree index ${scan['Index Name']}`);
    const conditions = conditionsOf(scan['Index Cond']).map((each) => this.generalised(each));
    const { parameters } = this.statement;
    const { rows: all, before } = table;
    const { bounded } = this;
    const factor = selectivityFactorOf(scan);
    const estimate = scan['Index Rows'] ?? scan['Plan Rows'];
    const about = { rows: all, before, estimate, bounded, factor };
    const reach = scannedReachesOf(index, conditions, parameters, about);
    const kind = KINDS[node['Node Type'] as keyof typeof KINDS];
    const order = scan['Scan Direction'] === 'Backward' && { isBackward: true };
    const rows: Rows = { kind: 'reach', index: index.number, scan: kind, reach, limit, ...order };
    const detoasting = detoastingOf(this.root, node, table);
    if (detoasting === null) return [{ table, rows, details: {} }];
    // The executor fetches out-of-line values for one row; for more it takes a tree.
    const isEqual = ({ name }: IndexColumn) =>
      conditions.some(({ column, operator }) => column === name && operator === '=');
    if (kind !== 'index' || !index.unique || !index.columns.every(isEqual))
      return this.refuse(node);
    const fetchedValues = [...detoasting.tested, ...detoasting.kept];
    return [{ table, rows, details: { fetchedValues } }];
  }

  /** Returns the generic plan's node with the same table and operation. */
  generalOf(node: PlanNode): PlanNode {
    const { Alias, Operation, 'Node Type': kind, 'Relation Name': relation } = node;
    const isSame = (each: PlanNode) =>
      each.Alias === Alias && each.Operation === Operation && each['Relation Name'] === relation;
    return nodesOfKind(this.generic, kind).find(isSame) ?? node;
  }

  rootOf(node: PlanNode): CatalogTable | undefined {
    return this.world.namedIn(node);
  }

  baseOf(scan: PlanNode): string {
    const alias = scan.Alias ?? '';
    const isPartition = this.world.tableOf(scan)?.relation.isPartition === true;
    return isPartition ? alias.replace(/_\d+$/, '') : alias;
  }

  tableOf(node: PlanNode): PlannedTable {
    return this.world.tableOf(node) ?? this.refuse(node, node['Relation Name']);
  }

  refuse(node: PlanNode, what?: string): never {
    const { 'Node Type': kind, 'Relation Name': relation } = node;
    const name = relation === undefined ? kind : `${kind} on ${relation}`;
    const { tokens, offset } = this.statement;
    throw new Refusal({ offset, text: tokens[0]!.text }, `${what ?? name} ${BUILT}`);
  }
}

const KINDS = {
  'Index Scan': 'index',
  'Index Only Scan': 'index only',
  'Bitmap Heap Scan': 'bitmap',
} as const;

const VERBS = { Insert: 'insert', Update: 'update', Delete: 'delete', Merge: 'update' } as const;

/** Returns the first partition of a table, as a representative of all of them. */
function firstLeaf(world: PlannedWorld, root: CatalogTable | undefined): PlannedTable | undefined {
  const [leaf] = root === undefined ? [] : leavesOf(world.catalog, root);
  return world.tables.find(({ catalog }) => catalog === leaf);
}

const NO_TABLE: Template = {
  verb: 'select',
  relation: null,
  rows: { kind: 'none' },
  details: null,
};
