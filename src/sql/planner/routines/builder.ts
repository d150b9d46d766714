/** Builds the steps of one body: its expressions, statements, calls and branches. */

import { isXidFunction } from '../../../postgres/executor/xid-calls.ts';
import { ACCESS_EXCLUSIVE } from '../../../postgres/locking/lock-modes.ts';
import { IGNORED_FUNCTIONS } from '../../../unmodelled/functions.ts';
import {
  allSteps,
  NULL,
  type Origin,
  operation,
  type RoutineStep,
  type Term,
  UNKNOWN,
} from '../../compile/routines/model.ts';
import {
  type FuncCall,
  findNodes,
  kindOf,
  type Node,
  namesOf,
  nodeAs,
  parseSql,
} from '../../parse/parser.ts';
import { effectOfSet } from '../../script/ignored-settings.ts';
import type { SqlGap } from '../../script/problem.ts';
import { findAdvisoryCall } from '../../script/statements/advisory-locks.ts';
import { ServerStopped } from '../server-stopped.ts';
import { gapOfSet } from '../set-gap.ts';
import type { DataType, Routine } from './catalog.ts';
import { planInnerStatement } from './inner-statement.ts';
import type { RoutinePlanner } from './planner.ts';
import type { Scope } from './scope.ts';
import { callsIn, isBuiltinSet, parseExpression, termOf } from './terms.ts';

/** The rows of a statement: an array of records. */
export interface Rows {
  readonly term: Term;
  /** Set where the statement is a list of expressions, which needs no plan. */
  readonly values?: readonly Term[];
  readonly fields: () => Promise<ReadonlyMap<string, DataType>>;
}

const PLANNED = ['SelectStmt', 'InsertStmt', 'UpdateStmt', 'DeleteStmt', 'MergeStmt'];

export const NOTIFY: RoutineStep = { kind: 'builtin', name: 'pg_notify', arguments: [] };

export class BodyBuilder {
  readonly planner: RoutinePlanner;
  readonly scope: Scope;
  /** Where warnings point; the translator moves it from statement to statement. */
  origin: Origin;
  transitions: ReadonlyMap<string, string> = new Map();
  steps: RoutineStep[] = [];
  /** The built-in functions whose calls in this statement are accounted for elsewhere. */
  accountedFor: ReadonlySet<string> = new Set();
  /** Warnings about control flow, which matter only if the body does any work. */
  private readonly guesses: { origin: Origin; message: string; gap: SqlGap }[] = [];
  private loops = 0;

  constructor(planner: RoutinePlanner, scope: Scope, origin: Origin) {
    this.planner = planner;
    this.scope = scope;
    this.origin = origin;
  }

  warn(message: string, gap: SqlGap): void {
    this.planner.warn(this.origin, message, gap);
  }

  guessed(message: string, gap: SqlGap): void {
    this.guesses.push({ origin: this.origin, message, gap });
  }

  /** Returns the body's steps and reports its guesses. */
  finish(): RoutineStep[] {
    const matters =
      this.work(this.steps) > 0 || raises(allSteps(this.steps)) || this.scope.knownFields !== null;
    for (const { origin, message, gap } of matters ? this.guesses : []) {
      this.planner.warn(origin, message, gap);
    }
    return this.steps;
  }

  /**
   * Emits a whole body. If `build` fails with an internal error, the body is left out with a
   * warning, so that one routine cannot stop the planning of a workload.
   */
  async translate(build: () => Promise<void>): Promise<void> {
    const { session } = this.planner;
    const before = [...this.steps];
    await session.must('SAVEPOINT body');
    try {
      await build();
    } catch (error) {
      if (error instanceof ServerStopped) throw error;
      await session.must('ROLLBACK TO body');
      this.steps = before;
      this.guesses.length = 0;
      const cause = `internal error: ${excerpt(String(error))}`;
      this.warn(`cannot be translated (${cause}); its statements are not simulated`, 'work');
    }
    await session.must('RELEASE body');
  }

  /** Returns the steps that `build` emits, instead of appending them. */
  async collect(build: () => Promise<unknown>): Promise<RoutineStep[]> {
    const outer = this.steps;
    const inner: RoutineStep[] = [];
    this.steps = inner;
    await build();
    this.steps = outer;
    return inner;
  }

  newLoop(): number {
    return this.loops++;
  }

  assign(variable: number, value: Term): void {
    this.scope.assigned(variable, this.scope.argumentOf(value));
    this.steps.push({ kind: 'assign', variable, value });
  }

  /** Stores a value in a new variable. */
  keep(value: Term): { readonly variable: number } {
    const variable = this.scope.allocate();
    this.assign(variable, value);
    return { variable };
  }

  /** Counts the statements that steps can reach, to compare branches. */
  work(steps: readonly RoutineStep[]): number {
    return allSteps(steps).reduce((sum, step) => {
      if (step.kind === 'call') return sum + this.planner.workOf(step.body);
      return sum + (step.kind === 'statement' || step.kind === 'builtin' ? 1 : 0);
    }, 0);
  }

  /** Evaluates an expression of the routine, which may contain queries. */
  async expression(text: string): Promise<Term> {
    const rows = await this.statement(`SELECT ${text}`, 1);
    return rows.values?.[0] ?? operation('field', firstOf(rows), { value: '#1' });
  }

  /** Emits the calls in an expression without queries, and returns its value. */
  async term(node: Node | undefined): Promise<Term> {
    const results = new Map<FuncCall, Term>();
    for (const call of callsIn(node)) {
      const result = await this.call(call, results);
      if (result !== undefined) results.set(call, result);
    }
    return termOf(node, this.scope, results);
  }

  /** Emits an SQL statement. `wanted` is the number of its rows that the routine looks at. */
  async statement(sql: string, wanted: number): Promise<Rows> {
    const parsed = parseSql(sql);
    const node = parsed.ok ? parsed.value[0]?.node : undefined;
    if (node === undefined) return this.skipped('has a statement that cannot be parsed', 'work');
    if ('CallStmt' in node) {
      await this.procedure(node.CallStmt.funccall!);
      return UNKNOWN_ROWS;
    }
    if ('NotifyStmt' in node) {
      this.steps.push(NOTIFY);
      return UNKNOWN_ROWS;
    }
    // The lock is logged for standbys, which needs a transaction ID.
    if (nodeAs(node, 'LockStmt')?.mode === ACCESS_EXCLUSIVE)
      this.steps.push({ kind: 'builtin', name: 'pg_current_xact_id', arguments: [] });
    if (!PLANNED.includes(kindOf(node)))
      return this.skipped(`runs ${excerpt(sql)}`, gapOfUtility(node));
    const expressions = this.bareExpressions(node);
    if (expressions === undefined) return await planInnerStatement(this, sql, node, wanted);
    const values: Term[] = [];
    for (const { val } of expressions) values.push(await this.term(val));
    const pairs = values.flatMap((value, i) => [{ value: expressions[i]!.name ?? '' }, value]);
    return { ...UNKNOWN_ROWS, term: operation('array', operation('record', ...pairs)), values };
  }

  /** Warns of a statement that is left out. */
  skipped(why: string, gap: SqlGap): Rows {
    this.warn(`${why}; that statement is not simulated`, gap);
    return UNKNOWN_ROWS;
  }

  /** Emits CALL and assigns its OUT parameters. Returns false if there is no such procedure. */
  async procedure(call: FuncCall): Promise<boolean> {
    const routine = this.planner.resolve(call, true, this.origin);
    if (routine === undefined) {
      const name = namesOf(call.funcname).join('.');
      this.skipped(`calls the procedure ${name}, which the schema does not define`, 'work');
      return false;
    }
    const nodes = argumentNodes(routine, call);
    const values: Term[] = [];
    for (const node of nodes) values.push(node === undefined ? NULL : await this.term(node));
    const result = await this.invoke(routine, values);
    routine.parameters.forEach(({ mode, name }, i) => {
      const target = values[i]!;
      if ((mode !== 'o' && mode !== 'b') || !('variable' in target)) return;
      this.assign(target.variable, operation('field', result, { value: name }));
    });
    return true;
  }

  /** Emits one function call. Returns undefined for a built-in function that does no work. */
  async call(call: FuncCall, results: ReadonlyMap<FuncCall, Term>): Promise<Term | undefined> {
    const of = (node: Node | undefined) => (node ? termOf(node, this.scope, results) : NULL);
    const routine = this.planner.resolve(call, false, this.origin);
    if (routine !== undefined) return this.invoke(routine, argumentNodes(routine, call).map(of));
    const name = namesOf(call.funcname).at(-1)!;
    if (!this.matters(name)) return undefined;
    if (!isSimulated(name)) {
      const gap = name === 'set_config' ? gapOfConfig(call) : IGNORED_FUNCTIONS.effectOf(name).gap;
      if (gap !== 'none') this.warn(`calls ${name}(), which is not simulated there`, gap);
      return undefined;
    }
    const values = name === 'pg_notify' ? [] : (call.args ?? []).map(of);
    if (name === 'pg_sleep' && !values.every((each) => this.scope.isKnown(each))) {
      this.warn('calls pg_sleep() with a duration that is unknown; it does not sleep', 'work');
    }
    this.steps.push({ kind: 'builtin', name, arguments: values });
    return UNKNOWN;
  }

  /** Whether an expression's text may call a function that matters: a quick test. */
  mayCall(text: string): boolean {
    const names = text.match(/\w+(?=\()/g) ?? [];
    return names.some((name) => this.matters(name)) || this.planner.mayCall(text);
  }

  /** Whether a call of a function that the user has not defined needs a step or a warning. */
  private matters(name: string): boolean {
    if (this.accountedFor.has(name)) return false;
    if (IGNORED_FUNCTIONS.has(name)) return IGNORED_FUNCTIONS.effectOf(name).gap !== 'none';
    return isSimulated(name) || this.planner.volatileFunctions.has(name);
  }

  /**
   * Emits an IF. A condition that the simulator cannot decide is guessed: no exception is raised,
   * and otherwise the branch with more statements is taken.
   */
  async branch(
    condition: Term,
    text: string,
    whenTrue: () => Promise<unknown>,
    whenFalse: () => Promise<unknown> = async () => {},
  ): Promise<void> {
    const { scope, origin } = this;
    const constant = scope.constantTruth(condition);
    if (constant !== undefined) {
      await (constant ? whenTrue() : whenFalse());
      return;
    }
    const isDecided = scope.isKnown(condition);
    const [yes, no] = [await this.collect(whenTrue), await this.collect(whenFalse)];
    // Filters are not evaluated, so FOUND can be true where a real query finds nothing.
    const found = scope.named('found')?.term;
    const assumed = new Map(found && 'variable' in found ? [[found.variable, true]] : []);
    const ifFound = scope.constantTruth(condition, assumed);
    const raisesIfFound = ifFound !== undefined && raises(ifFound ? yes : no);
    const isKnown = isDecided && !raisesIfFound;
    const leaves = yes.some(({ kind }) => kind === 'leave');
    const guess = (isKnown && leaves) || this.preference(yes) > this.preference(no);
    const own = raisesIfFound ? UNKNOWN : condition;
    this.steps.push({ kind: 'if', condition: own, guess, whenTrue: yes, whenFalse: no });
    if (isKnown) return;
    for (const step of allSteps([...yes, ...no])) {
      if (step.kind === 'assign') scope.assigned(step.variable, { isKnown: false });
    }
    if (this.preference(yes) === 0 && this.preference(no) === 0) return;
    const message = `tests ${excerpt(text)}, which depends on data that is not simulated`;
    // The guess is the branch with more work, so it leaves no gap.
    this.guesses.push({
      origin,
      message: `${message}; it is assumed to be always ${guess}`,
      gap: 'none',
    });
  }

  private preference(steps: readonly RoutineStep[]): number {
    if (raises(steps)) return Number.NEGATIVE_INFINITY;
    const nested = allSteps(steps);
    const setsField = nested.some(
      (step) =>
        step.kind === 'assign' && 'operator' in step.value && step.value.operator === 'with',
    );
    const jumps = nested.some(({ kind }) => kind === 'return' || kind === 'leave');
    return this.work(steps) || (setsField ? 0.5 : jumps ? -0.5 : 0);
  }

  private async invoke(routine: Routine, values: readonly Term[]): Promise<Term> {
    const { planner, scope } = this;
    const known = values.map((each) => scope.argumentOf(each));
    const body = await planner.functionBody(routine, known, scope.depth);
    if (body === undefined) return UNKNOWN;
    const result = scope.allocate({ isKnown: planner.returnsKnown(body) });
    this.steps.push({ kind: 'call', body, arguments: values, result });
    return { variable: result };
  }

  /** The select list of a SELECT that has nothing else: no table, subquery or set of rows. */
  private bareExpressions(node: Node) {
    const select = nodeAs(node, 'SelectStmt');
    const { targetList, limitOption, op, ...clauses } = select ?? {};
    if (targetList === undefined || Object.keys(clauses).length > 0) return undefined;
    if (findNodes(node, 'SubLink').length > 0) return undefined;
    const returnsSet = callsIn(node).some(isBuiltinSet);
    return returnsSet ? undefined : targetList.map((each) => nodeAs(each, 'ResTarget')!);
  }
}

/** One row of unknown values. */
export const UNKNOWN_ROWS: Rows = {
  term: operation('array', operation('record')),
  fields: async () => new Map(),
};

export function firstOf({ term }: Rows): Term {
  return operation('element', term, { value: 1 });
}

/** Quotes the start of a user's text on one line. */
export function excerpt(text: string): string {
  const line = text.trim().replace(/[\s\p{Cc}]+/gu, ' ');
  return `"${line.length > 60 ? `${line.slice(0, 57)}...` : line}"`;
}

/** Whether the interpreter executes the built-in function. */
function isSimulated(name: string): boolean {
  const isAdvisory = findAdvisoryCall(name) !== undefined;
  return isAdvisory || isXidFunction(name) || name === 'pg_notify' || name === 'pg_sleep';
}

function raises(steps: readonly RoutineStep[]): boolean {
  return steps.some(({ kind }) => kind === 'raise');
}

/** Matches a call's arguments, by position or name, and defaults to all of the parameters. */
function argumentNodes(routine: Routine, call: FuncCall): (Node | undefined)[] {
  const given = call.args ?? [];
  const positional = given.filter((each) => !('NamedArgExpr' in each));
  return routine.parameters.map(({ name, mode, default: fallback }) => {
    if (mode === 't' || (mode === 'o' && !routine.isProcedure)) return undefined;
    if (mode === 'v' && !call.func_variadic && positional.length > 0) {
      return { A_ArrayExpr: { elements: positional.splice(0) } };
    }
    const named = given.find((each) => nodeAs(each, 'NamedArgExpr')?.name === name);
    return (
      positional.shift() ?? named ?? (fallback === null ? undefined : parseExpression(fallback))
    );
  });
}

/** Returns the gap that is left by skipping a call of set_config. */
function gapOfConfig({ args = [] }: FuncCall): SqlGap {
  const name = findNodes(args[0], 'A_Const')[0]?.sval?.sval;
  return name === undefined ? 'none' : effectOfSet(name).gap;
}

/** Returns the gap that is left by skipping a statement that has no plan. */
function gapOfUtility(node: Node): SqlGap {
  if ('VariableSetStmt' in node) return gapOfSet(node.VariableSetStmt);
  if ('LockStmt' in node) return 'waits';
  const isHarmless = /^(ConstraintsSet|Listen|Unlisten)Stmt$/;
  return isHarmless.test(kindOf(node)) ? 'none' : 'work';
}
