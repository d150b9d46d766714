/**
 * Compiles a plan into a tree that backends execute (`../../../postgres/plan`), with joins, sorts,
 * aggregates, parallel scans and row changes. Nodes are numbered in EXPLAIN order. Each table gets
 * a slot for its current row, which its partitions share.
 */
import type {
  InitialPlan,
  JoinType,
  LimitNode,
  PlanValues,
  PlanWork,
  QueryPlan,
  Slots,
} from '../../../postgres/plan/plan-work.ts';
import type { Environment } from '../../script/pgbench/functions.ts';
import { nodeTimesOf } from '../expressions/node-times.ts';
import { pruningOf } from '../partitions/pruning.ts';
import { childrenOf, nodesOf, type PlanNode } from '../plan.ts';
import type { PlannedStatement } from '../statements.ts';
import type { CatalogTable } from '../tables/catalog.ts';
import type { PlannedTable, PlannedWorld } from '../tables/planned-tables.ts';
import { locking, locksOf, modifying, withoutWaiting, withRowOf } from '../writes/changes.ts';
import {
  isLockedByFilter,
  type LockingSubquery,
  lockingSubqueryOf,
} from '../writes/locking-subquery.ts';
import { type Condition, columnsIn, operandOf } from './conditions.ts';
import { type Bounds, limitOf } from './limits.ts';
import { keySubplansOf, PlanColumns, SCANS } from './plan-columns.ts';
import { ScanCompiler } from './query-scans.ts';
import { recursiveNode, workTableNode } from './recursive.ts';
import { isSetOfValues, rowCountOf } from './row-sources.ts';
import { groupsOf } from './time-buckets.ts';

/** The services that the statement compiler provides to the tree compiler. */
export interface QueryContext {
  readonly statement: PlannedStatement;
  readonly world: PlannedWorld;
  /** enable_partition_pruning. */
  readonly prunes: boolean;
  tableOf(node: PlanNode): PlannedTable;
  /** Returns a node's table, which may be partitioned. */
  rootOf(node: PlanNode): CatalogTable | undefined;
  generalised(condition: Condition): Condition;
  /** Returns the corresponding node of the generic plan. */
  generalOf(node: PlanNode): PlanNode;
  /** Returns the alias of a scan's table, without the partition suffix. */
  baseOf(scan: PlanNode): string;
  refuse(node: PlanNode, what?: string): never;
}

export type QueryTree = Omit<QueryPlan, 'values'>;

export function queryOf(plan: PlanNode, context: QueryContext): QueryTree {
  return new QueryCompiler(plan, context).tree();
}

/** Returns the first table of a plan, to which the statement is attributed. */
export function firstTable(plan: PlanNode, context: QueryContext): PlannedTable | null {
  const node = nodesOf(plan).find((each) => each['Relation Name'] !== undefined);
  return node === undefined ? null : context.tableOf(node);
}

const PASSES = ['Subquery Scan', 'WindowAgg', 'ProjectSet', 'Hash'];
/** costsize.c: get_parallel_divisor: the share of the leader's time that each worker takes. */
const LEADER_SHARE = 0.3;

/** The number of processes that share the rows of a parallel scan. */
export function parallelDivisor(workers: number): number {
  return workers + Math.max(0, 1 - LEADER_SHARE * workers);
}

class QueryCompiler {
  private readonly numbers = new Map<PlanNode, number>();
  private readonly columns: PlanColumns;
  private readonly scans: ScanCompiler;
  private readonly root: PlanNode;
  private readonly context: QueryContext;
  /** The number of processes that a parallel scan's row estimate assumes. */
  private divisor = 1;
  /** Node numbers that are in use. */
  private count: number;
  /** The scans being compiled are already below a node that prunes them. */
  private isPruned = false;
  /** For each ModifyTable node that has one, the subquery that locks its rows. */
  private readonly lockedBy = new Map<PlanNode, LockingSubquery>();
  private readonly stored = new Map<PlanNode, PlanWork>();

  constructor(root: PlanNode, context: QueryContext) {
    this.root = root;
    this.context = context;
    for (const node of nodesOf(root)) this.numbers.set(node, this.numbers.size);
    this.count = this.numbers.size;
    this.columns = new PlanColumns(root, context);
    this.scans = new ScanCompiler(root, context, this.columns, (node) => this.number(node));
    for (const node of nodesOf(root)) {
      const subquery = lockingSubqueryOf(node, root, context);
      if (subquery !== null) this.lockedBy.set(node, subquery);
    }
  }

  tree(): QueryTree {
    const below = this.of(this.root);
    const once = this.unread().map((node) => ({ plan: this.of(node), columns: [] }));
    const number = this.number(this.root);
    const root: PlanWork =
      once.length === 0 ? below : { kind: 'subplans', number, named: [], once, each: [], below };
    const locks = locksOf(this.root, this.context);
    const times = nodeTimesOf(this.context.world, this.root);
    return { root, slots: this.columns.count, nodes: this.count, locks, times };
  }

  /** Unreferenced data-modifying CTEs still run (execMain.c: ExecPostprocessPlan). */
  private unread(): PlanNode[] {
    const read = new Set(nodesOf(this.root).map((node) => node['CTE Name']));
    const isUnread = ([name, { 'Node Type': kind }]: readonly [string, PlanNode]) =>
      kind === 'ModifyTable' && !read.has(name);
    return [...this.columns.ctes].filter(isUnread).map(([, node]) => node);
  }

  private number(node: PlanNode): number {
    return this.numbers.get(node)!;
  }

  private namedUnder(node: PlanNode): number[] {
    return this.columns.namedUnder(node);
  }

  private of(node: PlanNode): PlanWork {
    const isLocking = [...this.lockedBy.values()].some((each) => each.node === node);
    return isLocking ? this.storedRows(node) : this.withSubplans(node);
  }

  /** Compiles a node that runs once, to its end, and returns the same rows to every reader. */
  private storedRows(node: PlanNode): PlanWork {
    const known = this.stored.get(node);
    if (known !== undefined) return known;
    const rows: PlanWork = {
      kind: 'materialize',
      number: this.count++,
      named: this.namedUnder(node),
      bytes: node['Plan Width'],
      below: this.withSubplans(node),
    };
    const stored = this.after(rows, rows);
    this.stored.set(node, stored);
    return stored;
  }

  /** Runs `first` once and keeps only its `columns`, then returns the rows of `below`. */
  private after(first: PlanWork, below: PlanWork, columns: InitialPlan['columns'] = []): PlanWork {
    const once = [{ plan: first, columns }];
    return { kind: 'subplans', number: this.count++, named: [], once, each: [], below };
  }

  /** Compiles a node with its InitPlans, the SubPlans of its keys, and its per-row SubPlans. */
  private withSubplans(node: PlanNode): PlanWork {
    const plans = node.Plans ?? [];
    const related = (kind: string) => plans.filter((p) => p['Parent Relationship'] === kind);
    const initial = related('InitPlan').filter((p) => !p['Subplan Name']!.startsWith('CTE '));
    const ofKeys = new Map(keySubplansOf(node).map((p) => [p['Subplan Name'], p]));
    const sub = related('SubPlan').filter((p) => !ofKeys.has(p['Subplan Name']));
    if (initial.length + ofKeys.size + sub.length === 0) return this.node(node);
    const isHashed = (p: PlanNode) =>
      JSON.stringify({ ...node, Plans: [] }).includes(`hashed ${p['Subplan Name']}`);
    const constant = initial.filter((p) => !this.isCorrelated(p));
    const locks = sub.filter((p) => isHashed(p) && nodesOf(p).some(isLockRows));
    const hashed = sub.filter((p) => isHashed(p) && !locks.includes(p));
    const once = [...constant, ...hashed].map((p) => this.initial(p));
    const lazy = locks.length > 0 && { lazy: locks.map((p) => this.of(p)) };
    const varying = [...initial.filter((p) => !constant.includes(p)), ...ofKeys.values()];
    const atStart = varying.map((p) => this.initial(p));
    const each = sub.filter((p) => !isHashed(p)).map((p) => this.of(p));
    const below = this.node(node);
    const number = this.number(node);
    return { kind: 'subplans', number, named: [], once, atStart, each, below, ...lazy };
  }

  /** Whether a subplan's conditions use the current row of a table outside it. */
  private isCorrelated(plan: PlanNode): boolean {
    const nodes = nodesOf(plan);
    const own = new Set(nodes.flatMap((node) => [node.Alias, this.context.baseOf(node)]));
    return nodes
      .flatMap((node) => columnsIn(`${node['Index Cond'] ?? ''} ${node.Filter ?? ''}`))
      .some(([alias]) => !own.has(alias) && this.columns.slotOf(alias) >= 0);
  }

  private initial(node: PlanNode): InitialPlan {
    const kept = [...(this.columns.initialOf(node)?.slots ?? [])];
    const columns = kept.map(([place, slot]) => ({
      slot,
      value: this.columns.valueOf(node, place),
    }));
    return { plan: this.of(node), columns };
  }

  private node(node: PlanNode): PlanWork {
    const number = this.number(node);
    const [first, second] = childrenOf(node);
    const kind = node['Node Type'];
    const pruned = this.pruned(node);
    if (pruned !== null) return pruned;
    if (SCANS.includes(kind)) return this.scans.scan(node, this.divisor);
    if (kind === 'Append' || kind === 'Merge Append') {
      return { kind: 'append', number, of: childrenOf(node).map((each) => this.of(each)) };
    }
    if (kind === 'SetOp') return this.setOperation(node, first!, second);
    if (kind === 'Recursive Union') {
      return recursiveNode(node, number, this.columns, this.context, (each) => this.of(each));
    }
    if (second !== undefined) return this.join(node, first!, second);
    if (kind === 'CTE Scan') return this.cteScan(node);
    if (kind === 'WorkTable Scan') return this.workTable(node);
    if (first === undefined || isSetOfValues(node)) return this.leaf(node);
    const named = this.namedUnder(first);
    const bytes = first['Plan Width'];
    switch (kind) {
      case 'Limit':
        return this.limit(node, first);
      case 'Sort':
      case 'Incremental Sort': {
        const order = this.scans.orderOf(node, first);
        return { kind: 'sort', number, below: this.of(first), bytes, bound: null, named, ...order };
      }
      case 'Aggregate':
      case 'Group':
      case 'Unique':
        return this.aggregate(node, first);
      case 'Materialize':
        return { kind: 'materialize', number, below: this.of(first), bytes, named };
      case 'Memoize':
        return this.memoize(node, first);
      case 'Gather':
      case 'Gather Merge':
        return this.gather(node, first);
      case 'LockRows':
      case 'ModifyTable':
        return this.change(node, first);
      default:
        return this.pass(node, first);
    }
  }

  /** Scans of the partitions that each execution's values lead to; null if the plan's stay. */
  private pruned(node: PlanNode): PlanWork | null {
    const { context, scans } = this;
    const all = node['Node Type'] === 'Append' ? childrenOf(node) : [node];
    const [first] = all;
    const isPlain = (each: PlanNode) =>
      SCANS.includes(each['Node Type']) &&
      context.baseOf(each) === context.baseOf(first!) &&
      nodesOf(each).every((part) => !part['Parallel Aware'] && !part['Subplan Name']);
    if (first === undefined || !context.prunes || this.isPruned || !all.every(isPlain)) return null;
    const { world, statement, generalised } = context;
    const bare = node === first ? node : { ...node, Plans: [...all] };
    const { columns } = this.columns;
    const pruning = pruningOf(world, bare, statement.parameters, generalised, columns);
    if (pruning === null) return null;
    [scans.bounded, this.isPruned] = [pruning.key, true];
    const of = pruning.plans.map((plan) => {
      const scan = plan['Node Type'] === 'Append' ? plan.Plans![0]! : plan;
      const originals = nodesOf(first);
      nodesOf(scan).forEach((each, i) => {
        if (!this.numbers.has(each)) this.numbers.set(each, this.number(originals[i] ?? first));
      });
      return this.of(scan);
    });
    [scans.bounded, this.isPruned] = [null, false];
    const choose = (slots: Slots, { environment }: PlanValues) => {
      const at: Environment = { ...(environment as Environment), slots };
      return (pruning.choose(at) ?? []).map((place) => of[place]!);
    };
    // A scan that stood alone keeps its number, so the Append needs one of its own.
    return {
      kind: 'append',
      number: node === first ? this.count++ : this.number(node),
      of,
      choose,
    };
  }

  /** Compiles a row source that has no table. */
  private leaf(node: PlanNode): PlanWork {
    const kinds = ['Result', 'Values Scan', 'Function Scan', 'Table Function Scan'];
    if (!kinds.includes(node['Node Type']) && !isSetOfValues(node))
      return this.context.refuse(node);
    const own = this.columns.slotOf(node.Alias);
    const slot = this.columns.wanted.has(own) ? own : -1;
    const count = rowCountOf(node, this.context);
    return { kind: 'values', number: this.number(node), count, slot };
  }

  private change(node: PlanNode, below: PlanNode): PlanWork {
    const { context, columns } = this;
    const isLock = node['Node Type'] === 'LockRows';
    const own = (isLock ? locking : modifying)(node, context, columns);
    const changes = isLockedByFilter(node, this.root, context) ? withoutWaiting(own) : own;
    const number = this.number(node);
    const named = this.namedUnder(below);
    const returns = isLock || node.Output !== undefined;
    const how = { isOnce: !isLock, returns, isCommand: node === this.root };
    const work = { kind: 'change', number, named, below: this.of(below), changes, ...how } as const;
    const subquery = this.lockedBy.get(node);
    if (subquery === undefined) return work;
    return {
      ...work,
      below: this.lockedRows(subquery, work.below),
      changes: withRowOf(subquery.alias, node, columns, changes),
    };
  }

  /** `plan` does its work, but the subquery determines which rows change. */
  private lockedRows({ node, share }: LockingSubquery, plan: PlanWork): PlanWork {
    const below = this.of(node);
    // The jobs of a poll were counted after all conditions.
    if (share === 1 || this.context.statement.pendingRows !== undefined)
      return this.after(plan, below);
    if (share === null) return this.scaledBy(plan, 1, below);
    return this.after(plan, this.scaledBy(below, share, below));
  }

  /** Returns as many rows of `below` as a `share` of the rows of `counted`, to the nearest row. */
  private scaledBy(counted: PlanWork, share: number, below: PlanWork): PlanWork {
    const slot = this.columns.count++;
    const number = this.count++;
    const limit: LimitNode = { kind: 'limit', number, named: [], below, offset: 0, rows: 0 };
    const forValues = ({ lists }: PlanValues) => ({
      ...limit,
      rows: Math.round(share * lists.get(slot)!.length),
    });
    return this.after(counted, { ...limit, forValues }, [{ slot, value: () => 0 }]);
  }

  private setOperation(node: PlanNode, first: PlanNode, second: PlanNode | undefined): PlanWork {
    if (second === undefined) return this.context.refuse(node);
    const share = Math.min(1, node['Plan Rows'] / Math.max(1, first['Plan Rows']));
    const parts = { first: this.of(first), second: this.of(second), share };
    return { kind: 'set operation', number: this.number(node), ...parts };
  }

  private pass(node: PlanNode, below: PlanNode): PlanWork {
    const kind = node['Node Type'];
    if (kind !== 'Result' && !PASSES.includes(kind)) return this.context.refuse(node);
    const isSet = kind === 'ProjectSet';
    const changes = node.Filter !== undefined || isSet;
    const rows = changes ? node['Plan Rows'] / Math.max(1, below['Plan Rows']) : 1;
    const share = isSet ? rows : Math.min(1, rows);
    const named = this.namedUnder(below);
    return { kind: 'pass', number: this.number(node), named, below: this.of(below), share };
  }

  private workTable(node: PlanNode): PlanWork {
    const { columns, context } = this;
    const cte = columns.ctes.get(node['CTE Name'] ?? '');
    if (cte?.['Node Type'] !== 'Recursive Union') return context.refuse(node);
    const recursion = { node: cte, number: this.number(cte) };
    return workTableNode(node, this.number(node), recursion, columns, context);
  }

  /** Compiles a CTE scan. A CTE that is referenced twice is evaluated once. */
  private cteScan(node: PlanNode): PlanWork {
    const cte = this.columns.ctes.get(node['CTE Name'] ?? '');
    if (cte === undefined) return this.context.refuse(node);
    const number = this.number(cte);
    const named = this.namedUnder(node);
    const bytes = cte['Plan Width'];
    const kept: PlanWork = { kind: 'materialize', number, named, bytes, below: this.of(cte) };
    const share = node.Filter === undefined ? 1 : node['Plan Rows'] / Math.max(1, cte['Plan Rows']);
    const own = { number: this.number(node), share: Math.min(1, share) };
    return { kind: 'pass', named, below: kept, ...own };
  }

  private limit(node: PlanNode, below: PlanNode): PlanWork {
    const isOutermost = nodesOf(this.root).find((n) => n['Node Type'] === 'Limit') === node;
    const { fixed, bounds } = limitOf(node, isOutermost, this.context.statement);
    const number = this.number(node);
    const first = below['Node Type'] === 'Merge Append' ? this.merged(below) : this.sorted(below);
    const build = ({ offset, rows }: Bounds): LimitNode => {
      return { kind: 'limit', number, named: [], below: first(rows + offset), offset, rows };
    };
    if (fixed !== null) return build(fixed);
    const forValues = ({ environment }: PlanValues) => build(bounds(environment as Environment));
    return { ...build({ offset: 0, rows: node['Plan Rows'] }), forValues };
  }

  /** A node below a LIMIT, by the rows wanted: a sort keeps no more than those. */
  private sorted(node: PlanNode): (wanted: number) => PlanWork {
    const own = this.of(node);
    return (bound) => {
      if (own.kind !== 'sort' || !Number.isFinite(bound)) return own;
      if (node['Node Type'] !== 'Incremental Sort') return { ...own, bound };
      // Reads to the end of the last group needed, plus one row to detect that end.
      const group = groupRows(node);
      const rows = Math.ceil(bound / group) * group + 1;
      const { below, named } = own;
      return {
        ...own,
        bound,
        below: { kind: 'limit', number: own.number, named, below, offset: 0, rows },
      };
    };
  }

  /** A Merge Append below a LIMIT asks each child for its share of the rows, and one more. */
  private merged(node: PlanNode): (wanted: number) => PlanWork {
    const children = childrenOf(node).map((each) => {
      const below = this.of(each);
      return { number: below.number, named: this.namedUnder(each), offset: 0, below };
    });
    return (wanted) => {
      const rows = Math.ceil(wanted / children.length) + 1;
      const of = children.map((each): PlanWork => ({ kind: 'limit', ...each, rows }));
      return { kind: 'append', number: this.number(node), of };
    };
  }

  private aggregate(node: PlanNode, below: PlanNode): PlanWork {
    const strategy = node.Strategy ?? 'Sorted';
    const kinds = {
      Plain: 'plain aggregate',
      Sorted: 'sorted aggregate',
      Hashed: 'hash aggregate',
      Mixed: 'hash aggregate',
    };
    const kind = kinds[strategy as keyof typeof kinds];
    if (kind === undefined) return this.context.refuse(node, `Aggregate ${strategy}`);
    return {
      kind: kind as 'plain aggregate',
      number: this.number(node),
      below: this.of(below),
      groups: groupsOf(node, this.context.world),
      expected: below['Plan Rows'],
      bytes: node['Plan Width'],
      named: this.namedUnder(below),
    };
  }

  private memoize(node: PlanNode, below: PlanNode): PlanWork {
    const { parameters } = this.context.statement;
    const texts = (node['Cache Key'] ?? '').split(', ');
    const operands = texts.map((text) => operandOf(text, parameters, this.columns.columns));
    const key = (slots: Float64Array) => {
      const environment = { variables: [], slots } as unknown as Environment;
      return operands
        .map((each) =>
          each.kind === 'number'
            ? String(each.expression.value(environment))
            : each.place(environment),
        )
        .join();
    };
    const bytes = below['Plan Width'];
    const named = this.namedUnder(below);
    const number = this.number(node);
    return { kind: 'memoize', number, below: this.of(below), bytes, named, key };
  }

  private gather(node: PlanNode, below: PlanNode): PlanWork {
    const workers = node['Workers Planned'] ?? 1;
    const before = this.divisor;
    this.divisor = parallelDivisor(workers);
    const own = this.of(below);
    this.divisor = before;
    const named = this.namedUnder(below);
    return { kind: 'gather', number: this.number(node), below: own, workers, named };
  }

  private join(node: PlanNode, outer: PlanNode, inner: PlanNode): PlanWork {
    const kind = node['Node Type'];
    const join = JOINS.get(node['Join Type'] ?? 'Inner');
    if (join === undefined) return this.context.refuse(node, `${node['Join Type']} Join`);
    const parts = { number: this.number(node), join, outer: this.of(outer), inner: this.of(inner) };
    const rows = node['Plan Rows'];
    const pairs = Math.max(1, outer['Plan Rows']) * Math.max(1, inner['Plan Rows']);
    if (kind === 'Nested Loop') {
      const share = node['Join Filter'] === undefined ? 1 : Math.min(1, rows / pairs);
      const isUnique = node['Inner Unique'] === true;
      return { kind: 'nested loop', ...parts, share, isUnique, named: this.namedUnder(inner) };
    }
    if (kind !== 'Hash Join' && kind !== 'Merge Join') return this.context.refuse(node);
    return {
      kind: kind === 'Hash Join' ? 'hash join' : 'merge join',
      ...parts,
      estimate: { rows, outer: outer['Plan Rows'], inner: inner['Plan Rows'] },
      outerBytes: outer['Plan Width'],
      innerBytes: inner['Plan Width'],
      named: this.namedUnder(inner),
    };
  }
}

function isLockRows(node: PlanNode): boolean {
  return node['Node Type'] === 'LockRows';
}

/** Rows with equal presorted keys, from the cost of the first group (cost_incremental_sort). */
function groupRows(sort: PlanNode): number {
  const below = childrenOf(sort)[0]!;
  const first = sort['Startup Cost'] - below['Startup Cost'];
  const all = sort['Total Cost'] - below['Startup Cost'];
  return Math.max(1, Math.round((below['Plan Rows'] * first) / Math.max(first, all, 0.01)));
}

const JOINS = new Map<string, JoinType>([
  ['Inner', 'inner'],
  ['Left', 'left'],
  ['Right', 'right'],
  ['Full', 'full'],
  ['Semi', 'semi'],
  ['Anti', 'anti'],
  ['Right Semi', 'semi'],
  ['Right Anti', 'anti'],
]);
