/** Finds what a planned statement runs besides its own plan: calls, triggers and rule actions. */

import { childrenOf, nodesOf, type PlanNode } from '../../compile/plan.ts';
import type { Effects, Origin } from '../../compile/routines/model.ts';
import { conditionsOfNode } from '../../compile/scans/conditions.ts';
import { findNodes, type Node, namesOf } from '../../parse/parser.ts';
import { isReadWithScript } from '../../script/statements/calls.ts';
import { BodyBuilder } from './builder.ts';
import { EMPTY_PLAN } from './explain.ts';
import type { RoutinePlanner } from './planner.ts';
import { ruleActions } from './rules.ts';
import { type Argument, Scope } from './scope.ts';
import { callsIn, isBuiltinSet, parsePlanExpression } from './terms.ts';
import { firedTriggers } from './triggers.ts';

export interface ExplainedStatement {
  /** The text with `$1`, `$2` ..., and its parse tree. */
  readonly sql: string;
  readonly node: Node;
  /** The generic plan. */
  readonly plan: PlanNode;
  /** The generic plans of everything that rules make of the statement. */
  readonly rewritten: readonly PlanNode[];
  /** Set for one of those plans, to which rules have been applied already. */
  readonly isRuleAction?: true;
  readonly isScriptStatement?: true;
  readonly arguments: readonly Argument[];
  /** The value of pg_trigger_depth(). */
  readonly depth: number;
  readonly origin: Origin;
}

export interface FoundEffects {
  readonly effects: Effects | undefined;
  /** Removes from a plan what INSTEAD rules and INSTEAD OF triggers replace. */
  readonly adapt: (plan: PlanNode) => PlanNode;
}

/** A builder whose first variables are a statement's parameters. */
export function statementBuilder(
  planner: RoutinePlanner,
  { arguments: given, depth, origin }: Pick<ExplainedStatement, 'arguments' | 'depth' | 'origin'>,
): BodyBuilder {
  const scope = new Scope(depth);
  for (const [i, each] of given.entries()) {
    scope.declare(`$${i + 1}`, { variable: scope.allocate(each) });
  }
  return new BodyBuilder(planner, scope, origin);
}

export async function effectsOf(
  planner: RoutinePlanner,
  statement: ExplainedStatement,
): Promise<FoundEffects> {
  const builder = statementBuilder(planner, statement);
  builder.accountedFor = accountedFor(statement);
  const rules = await ruleActions(planner, statement);
  const plan = rules.replacesStatement ? EMPTY_PLAN : statement.plan;
  const calls = await builder.collect(() => emitCalls(builder, plan, 1, Number.POSITIVE_INFINITY));
  const fired = await firedTriggers(builder, statement.node, plan);
  const before = [...rules.before, ...fired.before, ...calls];
  const after = [...fired.after, ...rules.after];
  builder.steps = [...before, ...after];
  builder.finish();
  const isEmpty = before.length + after.length + fired.triggers.length === 0;
  return {
    effects: isEmpty ? undefined : { before, after, triggers: fired.triggers },
    adapt: (each) => {
      if (rules.replacesStatement) return EMPTY_PLAN;
      return fired.replacesChange ? (childrenOf(each)[0] ?? EMPTY_PLAN) : each;
    },
  };
}

/**
 * Returns the built-in functions that need no step. A script's reader has seen those in its own
 * text, but not those of views, defaults and inlined functions. The nextval() of a row that is
 * written is the key which the model gives to that row.
 */
function accountedFor(statement: ExplainedStatement): Set<string> {
  const { node, plan, isScriptStatement, isRuleAction } = statement;
  const written = isScriptStatement && !isRuleAction ? findNodes(node, 'FuncCall') : [];
  const names = written.map(({ funcname }) => namesOf(funcname).at(-1)!).filter(isReadWithScript);
  const writes = nodesOf(plan).some((each) => each['Node Type'] === 'ModifyTable');
  return new Set(writes ? [...names, 'nextval'] : names);
}

/** The expressions of a node that are evaluated once per scan, and those evaluated per row. */
const PER_SCAN = ['Function Call', 'Index Cond', 'One-Time Filter'];
const PER_ROW = ['Output', 'Filter', 'Join Filter', 'Hash Cond', 'Merge Cond'];

/**
 * Emits the calls of user-defined functions in a plan, and returns their texts. The plan is read
 * rather than the statement, because it has views and defaults expanded and has no calls of the
 * SQL functions that were inlined. `scans` is how often the node runs, `limit` how many rows are
 * asked of it.
 */
async function emitCalls(
  builder: BodyBuilder,
  node: PlanNode,
  scans: number,
  limit: number,
): Promise<string[]> {
  const kind = node['Node Type'];
  const rows = Math.max(1, Math.min(node['Plan Rows'], limit));
  const [outer] = childrenOf(node);
  const below: string[] = [];
  for (const child of node.Plans ?? []) {
    const relationship = child['Parent Relationship'];
    const isRescanned = kind === 'Nested Loop' && relationship === 'Inner';
    const each = relationship === 'SubPlan' ? rows : isRescanned ? outer!['Plan Rows'] : 1;
    const isLimited = kind === 'Limit' || kind === 'LockRows' || kind === 'Result';
    const asked = isLimited ? rows : Number.POSITIVE_INFINITY;
    below.push(...(await emitCalls(builder, child, scans * each, asked)));
  }
  const own: string[] = [];
  for (const key of [...PER_SCAN, ...PER_ROW]) {
    const texts = [node[key]].flat().filter((each) => typeof each === 'string');
    for (const text of texts.filter((each) => builder.mayCall(each))) {
      // An upper node prints a value that it only passes on as the expression that computed it.
      const passedOn = below.reduce((rest, each) => rest.replaceAll(`(${each})`, '(a.b)'), text);
      if (below.includes(text)) continue;
      own.push(text);
      // One call of a set-returning function yields all its rows (nodeProjectSet.c).
      const isSet = kind === 'ProjectSet' && returnsSet(builder.planner, passedOn);
      const perScan = isSet ? Math.min(rows, outer!['Plan Rows']) : rows;
      const times = Math.round(scans * (PER_ROW.includes(key) ? perScan : 1));
      const isEstimate = times > 1 || key === 'Filter' || key === 'Join Filter';
      await emitRepeated(builder, withEqualities(passedOn, node), isEstimate ? times : null);
    }
  }
  return [...below, ...own];
}

/** Whether an expression of a plan calls a set-returning function. */
function returnsSet(planner: RoutinePlanner, text: string): boolean {
  const calls = callsIn(parsePlanExpression(text));
  return calls.some((call) => isBuiltinSet(call) || planner.returnsSet(call));
}

/** Replaces the columns that a scan compares with a value by that value. */
function withEqualities(text: string, node: PlanNode): string {
  const values = new Map<string, string>();
  for (const scan of nodesOf(node)) {
    for (const { column, operator, text: value } of conditionsOfNode(scan)) {
      if (operator !== '=') continue;
      // EXPLAIN qualifies an output column only if the query has several tables.
      for (const name of [column, `${scan.Alias}.${column}`]) values.set(name, `(${value})`);
    }
  }
  // A condition that has the call itself is left alone, or the call would be repeated.
  const isPlain = (value: string) => !/\w\(/.test(value);
  return text.replace(/'[^']*'|::\w+|[\w.$]+\(?/g, (name) => {
    const value = values.get(name);
    return value !== undefined && isPlain(value) ? value : name;
  });
}

/** `times` is the estimated number of evaluations, or null for exactly one. */
async function emitRepeated(
  builder: BodyBuilder,
  text: string,
  times: number | null,
): Promise<void> {
  const node = parsePlanExpression(text);
  const steps = await builder.collect(() => builder.term(node));
  if (times === null) {
    builder.steps.push(...steps);
    return;
  }
  if (builder.work(steps) === 0) return;
  const names = callsIn(node).map(({ funcname }) => `${namesOf(funcname).at(-1)}(`);
  const called = [...new Set(names)].filter((each) => builder.mayCall(each));
  builder.warn(
    `calls ${called.map((each) => `${each})`).join(', ')} for each row; the number of calls is ` +
      `the planner's estimate (${times}), and arguments that are columns are drawn`,
    'none',
  );
  builder.steps.push({ kind: 'loop', id: builder.newLoop(), limit: times, steps });
}
