/** Compiles the scan nodes of a plan tree: their table, index and rows. */

import { pulse } from '../../../kernel/activity.ts';
import type {
  BitmapNode,
  IndexNode,
  PlanValues,
  PlanWork,
  Reaches,
  RowsNode,
  ScanNode,
  Slots,
  SortNode,
} from '../../../postgres/plan/plan-work.ts';
import type { Expression } from '../../script/pgbench/expression.ts';
import type { Environment } from '../../script/pgbench/functions.ts';
import { distinctReaches, entriesOf, spreadFrom } from '../../script/template.ts';
import { childrenOf, nodesOf, nodesOfKind, type PlanNode, selectivityFactorOf } from '../plan.ts';
import { ginQuery } from '../tables/gin-keys.ts';
import type { IndexColumn, PlannedTable } from '../tables/planned-tables.ts';
import { lockedScans } from '../writes/changes.ts';
import { rowLocksOf } from '../writes/row-locks.ts';
import { scannedColumnsOf } from './column-uses.ts';
import { type Condition, columnsIn, conditionsOf, elementsOf, operandOf } from './conditions.ts';
import { detoastingOf } from './detoasting.ts';
import { dealtRows, EQUAL, filteredRows, RANGES } from './filters.ts';
import { reachesOf, scannedReachesOf } from './index-ranges.ts';
import type { PlanColumns } from './plan-columns.ts';
import type { QueryContext } from './query.ts';
import { limitedLocks, locksFirstRows, pendingScan } from './queue-scans.ts';
import { findsMaximum } from './subquery-keys.ts';
import { relativeSizeOf } from './value-sizes.ts';

const KINDS = { 'Index Only Scan': 'index only', 'Index Scan': 'index' } as const;

export class ScanCompiler {
  /** The partition key whose bounds have led to the scan that is being compiled. */
  bounded: string | null = null;
  private readonly root: PlanNode;
  private readonly context: QueryContext;
  private readonly columns: PlanColumns;
  private readonly number: (node: PlanNode) => number;

  constructor(
    root: PlanNode,
    context: QueryContext,
    columns: PlanColumns,
    number: (node: PlanNode) => number,
  ) {
    this.root = root;
    this.context = context;
    this.columns = columns;
    this.number = number;
  }

  /** Compiles a scan. `divisor` is the number of processes that a parallel estimate assumes. */
  scan(node: PlanNode, divisor: number): PlanWork {
    const { context } = this;
    pulse();
    const planned = this.planned(node, divisor);
    const { pendingRows } = context.statement;
    if (pendingRows === undefined || !this.skipsLocked) return planned;
    const [claim] = limitedLocks(this.root).flatMap((lock) => lockedScans(lock, context));
    if (claim === undefined || context.baseOf(claim) !== context.baseOf(node)) return planned;
    return pendingScan(node, planned, context.tableOf(node), pendingRows);
  }

  private planned(node: PlanNode, divisor: number): PlanWork & ScanNode {
    const table = this.context.tableOf(node);
    const { relation, before: first } = table;
    const slot = this.columns.slotOf(node.Alias);
    const isNamed = this.columns.wanted.has(slot);
    const isPartition = relation.isPartition === true;
    const isParallel = node['Parallel Aware'];
    const tableSlot = this.columns.tableSlotOf(this.context.baseOf(node));
    const common = {
      ...{ number: this.number(node), relation, isPartition, slot, tableSlot, first },
      ...{ isNamed, isParallel },
      ...(table.definition.toast && { detoasting: detoastingOf(this.root, node, table) }),
    };
    const rows = node['Plan Rows'] * (isParallel ? divisor : 1);
    const kept = node.Filter === undefined ? null : (antiJoinMatches(this.root, node) ?? rows);
    const [below] = childrenOf(node);
    const sized = kept === null ? {} : this.keptFactor(table, node);
    switch (node['Node Type']) {
      case 'Seq Scan': {
        const share =
          kept === null ? 1 : Math.min(1, rows / Math.max(1, table.share?.shardRows ?? table.rows));
        const isLocked = !table.share && this.isLocked(node);
        // Whether one row is inserted depends on the snapshot, which a count of live rows ignores.
        const decidesInsert = kept === 1 && isInsertGuard(this.root, node);
        const slice = ({ environment }: PlanValues) =>
          table.share!.sliceOf((environment as Environment).task);
        return {
          kind: 'sequential',
          ...(table.share && { slice }),
          ...(isLocked && { isLocked }),
          ...common,
          share,
          scannedColumns: scannedColumnsOf(this.root, node, table),
          ...(this.context.statement.foundShare !== undefined && { findsNothing }),
          only:
            isNamed || decidesInsert
              ? this.only(table, node, rows, isLocked && this.skipsLocked)
              : null,
        };
      }
      case 'Tid Scan':
        return { kind: 'rows', ...common, rows: this.places(node) };
      case 'Bitmap Heap Scan':
        return {
          kind: 'bitmap heap',
          ...common,
          ...sized,
          kept,
          bitmap: this.bitmap(table, below!),
        };
      default: {
        if (!hasTree(table, node)) {
          const bitmap = this.someRows(table, node, rows);
          return { kind: 'bitmap heap', ...common, kept: null, bitmap };
        }
        const kind = KINDS[node['Node Type'] as keyof typeof KINDS];
        const reaches = this.reaches(table, node, kind, node['Index Rows'] ?? rows);
        const isPartialIndex = table.catalog.indexes.some(
          ({ name, predicate }) => name === node['Index Name'] && predicate !== null,
        );
        const claim =
          locksFirstRows(this.root, node) &&
          (this.skipsLocked ? { claim: { isPartialIndex } } : ({ waitsAtHead: true } as const));
        if (node['Scan Direction'] !== 'Backward')
          return { kind: 'index', ...common, ...sized, kept, reaches, ...claim };
        const ranges = findsMaximum(this.root, node) ? lastEntryFirst(reaches) : reaches;
        const locksBackward = this.isLocked(node);
        const backward: Reaches = (slots, values) =>
          ranges(slots, values).map((access) => ({ isBackward: true, locksBackward, ...access }));
        return { kind: 'index', ...common, ...sized, kept, reaches: backward };
      }
    }
  }

  /** The order in which a sort by a table's key passes its rows on to be locked or changed. */
  orderOf(sort: PlanNode, scan: PlanNode): Pick<SortNode, 'order'> {
    const keys = sort['Sort Key'];
    const table = this.takesRowLocks && scan.Alias ? this.context.world.tableOf(scan) : undefined;
    if (table === undefined || !Array.isArray(keys)) return {};

    const key = /^([^\s()]+)( DESC)?( NULLS \w+)?$/.exec(String(keys[0]));
    const name = columnsIn(key?.[1] ?? '')[0]?.[1];
    const isKey = table.indexes.some(
      ({ unique, columns: [first] }) => unique && first?.runsOn && first.name === name,
    );
    const slot = this.columns.slotOf(scan.Alias);
    return isKey ? { order: { slot, isDescending: key?.[2] !== undefined } } : {};
  }

  private get takesRowLocks(): boolean {
    return nodesOf(this.root).some(
      ({ Operation, 'Node Type': kind }) =>
        kind === 'LockRows' || (kind === 'ModifyTable' && Operation !== 'Insert'),
    );
  }

  private get skipsLocked(): boolean {
    return rowLocksOf(this.context.statement)?.details.lockedRows === 'skip';
  }

  private isLocked(scan: PlanNode): boolean {
    const locks = nodesOfKind(this.root, 'LockRows');
    return locks.some((node) => lockedScans(node, this.context).includes(scan));
  }

  /** Lets the rows that pass the filter of an index scan follow the size of a skewed value. */
  private keptFactor(table: PlannedTable, node: PlanNode): Pick<IndexNode, 'keptFactor'> {
    const { context } = this;
    const scan = nodesOf(node).find((each) => each['Index Name'] !== undefined);
    const index = table.indexes.find(({ definition }) => definition.name === scan?.['Index Name']);
    const conditions = conditionsOf(scan?.['Index Cond']).map((each) => context.generalised(each));
    const size = relativeSizeOf(index?.columns ?? [], conditions, context.statement.parameters);
    return size ? { keptFactor: ({ environment }) => size(environment as Environment) } : {};
  }

  /**
   * Returns the rows that pass a filter on a unique key or a column value. A value has fixed rows,
   * which a queue would soon use up, so its claims take the oldest rows instead.
   */
  private only(
    table: PlannedTable,
    node: PlanNode,
    rows: number,
    isClaim: boolean,
  ): Reaches | null {
    const conditions = conditionsOf(node.Filter).map((each) => this.context.generalised(each));
    const byKey = this.onlyOfKey(table, node, conditions);
    if (byKey !== null || isClaim) return byKey;
    const inRange = this.onlyOfRange(table, conditions, rows);
    if (inRange !== null) return inRange;
    const { parameters } = this.context.statement;
    const dealt = dealtRows(table, conditions, parameters, this.columns.columns);
    if (dealt === null) return null;
    return (slots, { environment }) =>
      spreadFrom(dealt({ ...(environment as Environment), slots }), rows);
  }

  /** Finds the rows to lock or change in a range of numbers, as a plan that needs no tree does. */
  private onlyOfRange(
    table: PlannedTable,
    conditions: readonly Condition[],
    estimate: number,
  ): Reaches | null {
    if (!this.takesRowLocks || table.rows === 0 || table.share) return null;
    const { parameters } = this.context.statement;
    const found = filteredRows(table, conditions, parameters, { estimate, bounded: this.bounded });
    if (found === null) return null;

    const { index, scan, reach, limit } = found;
    const { columns } = table.indexes.find(({ number }) => number === index)!;
    const own = conditions.filter(({ column }) => columns.some(({ name }) => name === column));
    const areNumbers = own.every(({ text }) => operandOf(text, parameters).kind === 'number');
    if (!areNumbers || !own.some(({ operator }) => RANGES.includes(operator))) return null;

    const isOpenEnded =
      limit === null && columns[0]!.runsOn && own.every(({ operator }) => operator[0] === '>');
    // Each value of another column has its own rows in the range.
    const others = conditions.filter((each) => !own.includes(each));
    const dealt = dealtRows(table, others, parameters, this.columns.columns);
    return (slots, { environment }) => {
      const at: Environment = { ...(environment as Environment), slots };
      const place = dealt?.(at).from[0] ?? 0;
      return reach
        .flatMap((each) => each(at) ?? [])
        .map((each) => {
          const range = entriesOf(each);
          const entries = Math.min(range.entries, limit ?? range.entries);
          const skipped = Math.min(range.entries - entries, Math.floor(place * range.entries));
          return { index, scan, ...range, from: range.from + skipped, entries, isOpenEnded };
        });
    };
  }

  private onlyOfKey(
    table: PlannedTable,
    node: PlanNode,
    conditions: readonly Condition[],
  ): Reaches | null {
    const isKnown = ({ operator, text }: Condition) =>
      operator !== '= ANY' || elementsOf(text) !== null;
    if (!conditions.every(isKnown)) return null;
    const equal = conditions.filter(({ operator }) => EQUAL.includes(operator));
    const isCompared = (name: string | null) => equal.some(({ column }) => column === name);
    const isBetween = ({ name, runsOn }: IndexColumn) =>
      runsOn &&
      table.rows > 0 &&
      conditions.length === 2 &&
      ['<', '>'].every((sign) =>
        conditions.some(
          ({ column, operator }) => column === name && [sign, `${sign}=`].includes(operator),
        ),
      );
    const index = table.indexes.find(
      ({ unique, columns }) =>
        unique && columns.every((each) => isCompared(each.name) || isBetween(each)),
    );
    if (index === undefined) return null;
    const found = { 'Index Name': index.definition.name, 'Index Cond': node.Filter };
    return this.reaches(
      table,
      { ...node, ...found },
      'index',
      equal.length > 0 ? 1 : node['Plan Rows'],
    );
  }

  /** Compiles a lookup by ctid, which comes from a current row or an InitPlan. */
  private places(node: PlanNode): RowsNode['rows'] {
    const found = /ctid = (?:ANY \()?(.+?)\)+$/.exec(node['TID Cond'] ?? '');
    const text = found?.[1] ?? '';
    const list = this.listOf(text);
    if (list >= 0) return (_slots, { lists }) => (lists.get(list) ?? []).map((place) => place - 1);
    const operand = operandOf(text, [], this.columns.columns);
    if (operand.kind !== 'number') return this.context.refuse(node);
    return (slots, { environment }) => {
      const value = operand.expression.value({ ...(environment as Environment), slots });
      return typeof value === 'number' ? [value - 1] : [];
    };
  }

  /** Returns the slot of an array that an InitPlan produces, or -1 if the text is not one. */
  private listOf(text: string): number {
    const [found] = columnsIn(text);
    if (found === undefined || !/^\(*InitPlan /.test(text)) return -1;
    const node = nodesOf(this.root).find((each) => each['Subplan Name'] === found[0]);
    if (node?.['Parent Relationship'] !== 'InitPlan') return -1;
    const place = Number(found[1].replace('col', '')) - 1;
    return this.columns.initialOf(node)?.slots.get(place) ?? -1;
  }

  /** Compiles a scan of an index that is not a b-tree. */
  private someRows(table: PlannedTable, node: PlanNode, expected: number): BitmapNode {
    const { parameters } = this.context.statement;
    const text = `${node['Index Name']} ${this.context.generalOf(node)['Index Cond'] ?? ''}`;
    const operand = operandOf(text, parameters, this.columns.columns);
    const place = (slots: Slots, { environment }: PlanValues) =>
      operand.kind === 'number' ? 0 : operand.place({ ...(environment as Environment), slots });
    const found = { kind: 'some rows', number: this.number(node), expected, place } as const;
    const gin = table.gin(node['Index Name']);
    if (gin === undefined) return found;
    const scanned = table.share?.shardRows ?? table.rows;
    const factor = selectivityFactorOf(node);
    const share = expected / factor / Math.max(1, scanned);
    const { selectivity, ...usual } = ginQuery(gin.columns, node['Index Cond'] ?? '', share);
    const frequencies = usual.frequencies.map((each) =>
      each < 1 ? Math.min(1, each * factor) : each,
    );
    const rows =
      selectivity === null ? expected : Math.max(1, Math.max(1, selectivity * scanned) * factor);
    return { ...found, expected: rows, gin: { number: gin.number, frequencies } };
  }

  private bitmap(table: PlannedTable, node: PlanNode): BitmapNode {
    const number = this.number(node);
    const of = () => childrenOf(node).map((each) => this.bitmap(table, each));
    const expected = node['Plan Rows'];
    if (node['Node Type'] === 'BitmapAnd') return { kind: 'and', number, expected, of: of() };
    if (node['Node Type'] === 'BitmapOr') return { kind: 'or', number, expected, of: of() };
    if (!hasTree(table, node)) return this.someRows(table, node, expected);
    return { kind: 'bitmap index', number, reaches: this.reaches(table, node, 'bitmap', expected) };
  }

  /** Returns the operands that come from the current rows of other tables. */
  private joinKeysOf(conditions: readonly Condition[]): Expression[] {
    const { columns, context } = this;
    return conditions.flatMap(({ operator, text }) => {
      const isJoined = columnsIn(text).some(([alias]) => columns.slotOf(alias) >= 0);
      if (!isJoined || operator === '?') return [];
      const operand = operandOf(text, context.statement.parameters, columns.columns);
      return operand.kind === 'number' ? [operand.expression] : [];
    });
  }

  private reaches(
    table: PlannedTable,
    node: PlanNode,
    scan: 'index' | 'index only' | 'bitmap',
    estimate: number,
  ): Reaches {
    const { context } = this;
    const name = node['Index Name'];
    const index = table.indexes.find(({ definition }) => definition.name === name);
    if (index === undefined) return context.refuse(node, `a scan of the non-b-tree index ${name}`);
    const stated = conditionsOf(node['Index Cond']).map((each) => context.generalised(each));
    const list = stated.find(({ operator }) => operator === '= ANY');
    const slot = list === undefined ? -1 : this.listOf(list.text);
    const one = (each: Condition) =>
      slot >= 0 && each === list ? { ...each, operator: '=', text: listElement(each.text) } : each;
    const conditions = stated.map(one);
    const { rows, before } = table;
    const scanned = {
      rows,
      before,
      estimate,
      factor: selectivityFactorOf(node),
      bounded: this.bounded,
      columns: this.columns.columns,
    };
    // A queue's claim follows its own rules (`heap/claimed-entries.ts`).
    const isClaim = locksFirstRows(this.root, node);
    const compile = isClaim ? reachesOf : scannedReachesOf;
    const all = compile(index, conditions, context.statement.parameters, scanned);
    const joinKeys = this.joinKeysOf(stated);
    return (slots, { environment, lists }) => {
      const at: Environment = { ...(environment as Environment), slots };
      // A NULL key ends the scan before it reads a page (nbtsearch.c: _bt_first).
      if (joinKeys.some((key) => key.value(at) === null)) return [];
      const each = () => all.flatMap((reach) => reach(at) ?? []);
      const found =
        slot < 0
          ? each()
          : (lists.get(slot) ?? []).flatMap((value) => {
              slots[slot] = value;
              return each();
            });
      return distinctReaches(found).map((each) => ({
        index: index.number,
        scan,
        ...entriesOf(each),
        ...(isClaim && { keyColumns: 0 }),
      }));
    };
  }
}

/**
 * Returns the mean rows of the inner scan of an anti-join, if the planner has rounded them up to
 * one (costsize.c: clamp_row_est), so that no outer row would be left. Otherwise returns null.
 */
function antiJoinMatches(root: PlanNode, scan: PlanNode): number | null {
  if (scan['Plan Rows'] !== 1 || scan['Parent Relationship'] !== 'Inner') return null;
  const join = nodesOfKind(root, 'Nested Loop').find((each) => childrenOf(each)[1] === scan);
  if (join?.['Join Type'] !== 'Anti' || join['Join Filter'] !== undefined) return null;
  const left = join['Plan Rows'];
  return left > 1 ? Math.max(0, 1 - left / childrenOf(join)[0]!['Plan Rows']) : null;
}

function findsNothing({ environment }: PlanValues): boolean {
  return (environment as Environment).findsNothing === true;
}

/** A scan returns a range's entries in ascending order, so the last one gets a range of its own. */
function lastEntryFirst(reaches: Reaches): Reaches {
  return (slots, values) => {
    const all = reaches(slots, values);
    const last = all.at(-1);
    if (last === undefined || last.entries <= 1 || last.skip) return all;
    const end = {
      ...last,
      from: last.from + last.entries - 1,
      entries: 1,
      isWhole: false,
      keyColumns: 0,
    };
    // The scan of that entry has passed the dead ones at the end of the index.
    return [end, ...all.map((each) => ({ isBackward: false, ...each }))];
  };
}

/** Returns the column reference that iterates over the elements of an InitPlan's array. */
function listElement(text: string): string {
  const [found] = columnsIn(text);
  return found === undefined ? text : `"${found[0]}".${found[1]}`;
}

/** Whether a node's index is a b-tree with simulated pages. */
function hasTree({ indexes }: PlannedTable, { 'Index Name': name }: PlanNode): boolean {
  return indexes.some(({ definition }) => definition.name === name);
}

/** Whether a scan is the EXISTS test of an INSERT of one row. */
function isInsertGuard(root: PlanNode, scan: PlanNode): boolean {
  const [source] = childrenOf(root);
  if (root.Operation !== 'Insert' || source?.['Join Type'] !== 'Semi') return false;
  const [outer, inner] = childrenOf(source);
  return outer?.['Node Type'] === 'Result' && inner === scan;
}
