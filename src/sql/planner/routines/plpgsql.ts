/** Translates a PL/pgSQL body into steps (pl_exec.c has the meaning of each statement). */

import { conditionName } from '../../../postgres/protocol/sqlstates.ts';
import { FAILURES } from '../../../workload/events.ts';
import {
  allSteps,
  NULL,
  operation,
  type RoutineStep,
  type Term,
  UNKNOWN,
} from '../../compile/routines/model.ts';
import { depthOf } from '../../compile/scans/conditions.ts';
import { scanSql } from '../../parse/parser.ts';
import { type BodyBuilder, excerpt, firstOf, type Rows, UNKNOWN_ROWS } from './builder.ts';
import { typeNamed } from './catalog.ts';
import { parseBody, type Signature } from './declarations.ts';
import type {
  PlDatum,
  PlDatumFields,
  PlExpression,
  PlFunction,
  PlHandler,
  PlStatement,
  PlStatementFields,
} from './plpgsql-tree.ts';
import type { Variable } from './scope.ts';
import { not } from './terms.ts';

/** elog.h: ERROR. */
const ERROR_LEVEL = 21;
/** The most rows of a query that a loop or a cursor goes through. */
const ALL_ROWS = 1_000_000;
const ONE: Term = { value: 1 };

/**
 * Emits the steps of a body. `moveTo` points the builder's warnings at one of its lines; `outputs`
 * is the result of a routine with OUT parameters.
 */
export async function translatePlpgsql(
  builder: BodyBuilder,
  signature: Signature,
  moveTo: (line: number) => void,
  outputs: Term | undefined,
): Promise<void> {
  const { scope, planner } = builder;
  scope.prefersColumns = /#variable_conflict\s+use_column/i.test(signature.source);
  await builder.translate(async () => {
    const parsed = await parseBody(planner.session, signature, scope);
    if (parsed.ok) return new Translator(builder, parsed.value, moveTo, outputs).run(signature);
    builder.warn(
      `cannot be parsed (${parsed.error.message}); its statements are not simulated`,
      'work',
    );
  });
}

interface Cursor {
  readonly rows: { readonly variable: number };
  readonly position: { readonly variable: number };
  fields: Rows['fields'];
}

class Translator {
  private readonly builder: BodyBuilder;
  private readonly tree: PlFunction;
  private readonly datums: readonly PlDatumFields[];
  private readonly moveTo: (line: number) => void;
  private readonly outputs: Term | undefined;
  /** The enclosing loops and labelled blocks, innermost last. */
  private readonly enclosing: { id: number; label: string | undefined; isLoop: boolean }[] = [];
  private readonly cursors = new Map<number, Cursor>();
  private usesFound = false;
  private fetches = 0;

  constructor(
    builder: BodyBuilder,
    tree: PlFunction,
    moveTo: (line: number) => void,
    outputs: Term | undefined,
  ) {
    this.builder = builder;
    this.tree = tree;
    this.datums = (tree.datums ?? []).map(fieldsOfDatum);
    this.moveTo = moveTo;
    this.outputs = outputs;
  }

  async run({ source }: Signature): Promise<void> {
    const { builder, datums } = this;
    const { scope, planner } = builder;
    this.usesFound = /\bfound\b/i.test(source);
    for (const datum of this.tree.datums ?? []) {
      const { refname, datatype } = datum.PLpgSQL_var ?? datum.PLpgSQL_rec ?? {};
      if (refname === undefined || scope.named(refname) !== undefined) continue;
      const type = await typeNamed(planner.session, datatype?.PLpgSQL_type.typname ?? 'record');
      scope.declare(refname, { variable: scope.allocate() }, type);
    }
    for (const { PLpgSQL_alias: alias } of this.tree.aliases ?? []) {
      scope.alias(alias.name, this.variable(alias.varno));
    }
    this.setFound({ value: false });
    for (const datum of datums.filter((each) => each.default_val !== undefined)) {
      if (datum.lineno !== undefined) this.moveTo(datum.lineno);
      this.store(datum, await this.expression(datum.default_val));
    }
    await this.list([this.tree.action]);
  }

  /** Translates statements up to the first that always leaves the list. */
  private async list(statements: readonly PlStatement[] = []): Promise<void> {
    for (const statement of statements) {
      const [kind, fields] = Object.entries(statement)[0]!;
      if (fields.lineno !== undefined) this.moveTo(fields.lineno);
      await this.statement(kind.replace('PLpgSQL_stmt_', ''), fields);
      if (['return', 'raise', 'leave'].includes(this.builder.steps.at(-1)?.kind ?? '')) return;
    }
  }

  private async statement(kind: string, own: PlStatementFields): Promise<unknown> {
    const { builder } = this;
    switch (kind) {
      case 'block':
        return this.block(own);
      case 'assign':
        return this.assignment(own);
      case 'if':
        return this.branches(
          [
            { ...own, stmts: own.then_body ?? [] },
            ...(own.elsif_list ?? []).map((each) => each.PLpgSQL_if_elsif),
          ],
          own.else_body,
        );
      case 'case':
        if (own.t_expr)
          this.store(this.datums[own.t_varno ?? 0]!, await this.expression(own.t_expr));
        return this.branches(
          (own.case_when_list ?? []).map((each) => each.PLpgSQL_case_when),
          own.else_stmts,
          own.t_expr,
        );
      case 'loop':
      case 'while':
        return this.conditionalLoop(own);
      case 'fori':
        return this.integerLoop(own);
      case 'fors':
        return this.rowLoop(own, await builder.statement(textOf(own.query), ALL_ROWS));
      case 'forc':
        return this.rowLoop(own, await this.cursorQuery(own));
      case 'dynfors':
        return this.rowLoop(own, this.dynamic());
      case 'foreach_a':
        return this.arrayLoop(own);
      case 'exit':
        return this.exit(own);
      case 'return': {
        // Several OUT parameters are returned as a row, which is no variable.
        const datum = own.retvarno === undefined ? undefined : this.tree.datums?.[own.retvarno];
        const variable = datum && !datum.PLpgSQL_row ? this.variable(own.retvarno).term : undefined;
        const value = own.expr ? await this.expression(own.expr) : (this.outputs ?? variable);
        return builder.steps.push({ kind: 'return', value: value ?? UNKNOWN });
      }
      case 'return_next':
        return own.expr && this.expression(own.expr);
      case 'return_query':
        return own.query ? this.query(own.query) : this.dynamic();
      case 'raise':
        return (own.elog_level ?? 0) >= ERROR_LEVEL && builder.steps.push({ kind: 'raise' });
      case 'assert':
        return this.expression(own.cond);
      case 'execsql':
        return this.query(own.sqlstmt, own.target);
      case 'perform':
        return this.query(own.expr);
      case 'call':
        return builder.statement(textOf(own.expr), 0);
      case 'dynexecute':
        this.dynamic();
        return own.target && this.storeRow(own.target, UNKNOWN, UNKNOWN_ROWS);
      case 'getdiag':
        return own.diag_items?.map(({ PLpgSQL_diag_item: { target = 0 } }) =>
          this.store(this.datums[target]!, UNKNOWN),
        );
      case 'open':
        return this.open(own);
      case 'fetch':
        return this.fetch(own);
      case 'close':
        return undefined;
      default:
        return builder.warn(
          `runs ${kind.toUpperCase()}, which is not simulated; the whole call is one transaction`,
          'plan',
        );
    }
  }

  private expression(expression: PlExpression | undefined): Promise<Term> {
    return this.builder.expression(textOf(expression));
  }

  private dynamic(): Rows {
    return this.builder.skipped('builds SQL at run time with EXECUTE', 'work');
  }

  private variable(number = 0): Variable {
    return this.builder.scope.named(this.datums[number]!.refname!)!;
  }

  private setFound(value: Term): void {
    if (this.usesFound) this.store({ refname: 'found' }, value);
  }

  /** Assigns to a variable or to a field of a record. */
  private store({ refname, fieldname, recparentno }: PlDatumFields, value: Term): void {
    const { builder } = this;
    const { term } = fieldname ? this.variable(recparentno) : builder.scope.named(refname!)!;
    if (!('variable' in term)) return;
    const whole = fieldname ? operation('with', term, { value: fieldname }, value) : value;
    builder.assign(term.variable, whole);
  }

  /** Assigns a row to a record, or its columns to a list of variables. */
  private async storeRow(target: PlDatum, row: Term, rows: Rows): Promise<void> {
    const datum = fieldsOfDatum(target);
    for (const [i, { varno = 0 }] of (datum.fields ?? []).entries()) {
      const column = rows.values?.[i] ?? operation('field', row, { value: `#${i + 1}` });
      this.store(this.datums[varno]!, column);
    }
    if (datum.fields !== undefined) return;
    const record = this.builder.scope.named(datum.refname!)!;
    if (record.type.name === null) record.fields = await rows.fields();
    this.store(datum, row);
  }

  private async assignment({ varno = 0, expr }: PlStatementFields): Promise<void> {
    const text = textOf(expr);
    const scanned = scanSql(text);
    const tokens = scanned.ok ? scanned.value : [];
    let depth = 0;
    const at = tokens.findIndex((each) => {
      depth += depthOf(each);
      return depth === 0 && (each.text === ':=' || each.text === '=');
    });
    const value = await this.builder.expression(text.slice(tokens[at]?.end));
    const datum = this.datums[varno]!;
    const hasSubscript = tokens.slice(0, at).some((each) => each.text === '[');
    if (!hasSubscript) return this.store(datum, value);
    const target = await this.builder.expression(text.slice(0, tokens[at]!.start));
    const isElement = 'operator' in target && target.operator === 'element';
    const [array, index] = isElement ? target.operands : [];
    if (array === undefined || !('variable' in array)) return this.store(datum, UNKNOWN);
    const { scope } = this.builder;
    const whole = operation('with element', array, index!, value);
    this.store(datum, whole);
    // A loop may add more elements, so the sample's length means nothing.
    scope.assigned(array.variable, { isKnown: scope.isKnown(whole) });
  }

  private async query(sql: PlExpression | undefined, target?: PlDatum): Promise<void> {
    const rows = await this.builder.statement(textOf(sql), target || this.usesFound ? 1 : 0);
    if (target !== undefined) await this.storeRow(target, firstOf(rows), rows);
    this.setFound(operation('>', operation('cardinality', rows.term), { value: 0 }));
  }

  private async block({ label, body, exceptions }: PlStatementFields): Promise<void> {
    const list = exceptions?.PLpgSQL_exception_block.exc_list;
    const build = () => (list === undefined ? this.list(body) : this.attempt(body, list));
    if (label === undefined) return build();
    const { id, steps } = await this.enclosed(label, false, build);
    this.builder.steps.push({ kind: 'loop', id, limit: 1, steps });
  }

  /** A block with EXCEPTION. Handlers for errors that the simulator never raises are left out. */
  private async attempt(
    body: PlStatementFields['body'],
    list: readonly PlHandler[],
  ): Promise<void> {
    const { builder } = this;
    const steps = await builder.collect(() => this.list(body));
    const handlers: Extract<RoutineStep, { kind: 'try' }>['handlers'][number][] = [];
    for (const { PLpgSQL_exception: handler } of list) {
      const names = handler.conditions.map((each) => each.PLpgSQL_condition.condname);
      const sqlstates = FAILURES.filter(
        (code) => names.includes(code) || names.includes(conditionName(code)),
      );
      const isOthers = names.includes('others');
      if (!isOthers && sqlstates.length === 0) continue;
      const own = await builder.collect(() => this.list(handler.action));
      handlers.push({ ...(!isOthers && { sqlstates }), steps: own });
    }
    builder.steps.push({ kind: 'try', steps, handlers });
  }

  /** IF with its ELSIFs, or CASE with its WHENs. */
  private async branches(
    [first, ...rest]: readonly PlStatementFields[],
    otherwise: readonly PlStatement[] | undefined,
    tested?: PlExpression,
  ): Promise<void> {
    if (first === undefined) return this.list(otherwise);
    if (first.lineno !== undefined) this.moveTo(first.lineno);
    const condition = first.cond ?? first.expr;
    await this.builder.branch(
      await this.expression(condition),
      textOf(condition).replace(/"__Case__Variable_\d+__"/, () => textOf(tested)),
      () => this.list(first.stmts),
      () => this.branches(rest, otherwise, tested),
    );
  }

  private async enclosed(
    label: string | undefined,
    isLoop: boolean,
    build: (id: number) => Promise<void>,
  ): Promise<{ id: number; steps: RoutineStep[] }> {
    const { builder, enclosing } = this;
    const { origin } = builder;
    const id = builder.newLoop();
    if (label !== undefined) builder.scope.qualifiers.add(label);
    enclosing.push({ id, label, isLoop });
    const steps = await builder.collect(() => build(id));
    enclosing.pop();
    builder.origin = origin;
    return { id, steps };
  }

  private async exit({ label, cond, is_exit: isExit }: PlStatementFields): Promise<void> {
    const { builder } = this;
    const { id } = this.enclosing.findLast((each) => (label ? each.label === label : each.isLoop))!;
    const leave = async () => builder.steps.push({ kind: 'leave', loop: id, continues: !isExit });
    if (cond === undefined) await leave();
    else await builder.branch(await this.expression(cond), textOf(cond), leave);
  }

  /** LOOP and WHILE. A loop whose end the simulator cannot tell runs once. */
  private async conditionalLoop({ label, cond, body }: PlStatementFields): Promise<void> {
    const { builder, fetches } = this;
    let test: RoutineStep | undefined;
    const { id, steps } = await this.enclosed(label, true, async (own) => {
      if (cond !== undefined) {
        test = leaveIf(not(operation('is true', await this.expression(cond))), own);
        builder.steps.push(test);
      }
      await this.list(body);
    });
    const ends = (each: RoutineStep) =>
      each.kind === 'return' || (each.kind === 'leave' && !each.continues && each.loop <= id);
    // A loop that waits for FOUND to change ends only with data, unless it fetches from a cursor.
    const found = JSON.stringify(builder.scope.named('found')!.term);
    const isDecided = (condition: Term) =>
      builder.scope.isKnown(condition) &&
      (this.fetches > fetches || !JSON.stringify(condition).includes(found));
    const isBounded =
      steps.some((each) => ends(each) || (each.kind === 'try' && each.steps.some(ends))) ||
      allSteps(steps).some(
        (each) =>
          each.kind === 'if' &&
          isDecided(each.condition) &&
          [...each.whenTrue, ...each.whenFalse].some(ends),
      );
    for (const step of allSteps(isBounded ? [] : steps)) {
      if (step.kind === 'assign') builder.scope.assigned(step.variable, { isKnown: false });
    }
    if (isBounded) {
      builder.steps.push({ kind: 'loop', id, steps });
      return;
    }
    builder.guessed(
      'has a loop whose end depends on data that is not simulated; it runs once',
      'work',
    );
    const once = steps.filter((each) => each !== test);
    builder.steps.push({ kind: 'loop', id, limit: 1, steps: once });
  }

  private async integerLoop(own: PlStatementFields): Promise<void> {
    const { builder } = this;
    const first = builder.keep(await this.expression(own.lower));
    const last = builder.keep(await this.expression(own.upper));
    const step = own.step ? await this.expression(own.step) : ONE;
    const by = builder.keep(own.reverse ? operation('-', { value: 0 }, step) : step);
    const count = operation('/', operation('+', operation('-', last, first), by), by);
    await this.countedLoop(
      own,
      count,
      `${textOf(own.lower)}..${textOf(own.upper)}`,
      async (turn) => {
        const offset = operation('*', operation('-', turn, ONE), by);
        this.store(fieldsOfDatum(own.var!), operation('+', first, offset));
      },
    );
  }

  private async arrayLoop(own: PlStatementFields): Promise<void> {
    const array = this.builder.keep(await this.expression(own.expr));
    const datum = this.tree.datums![own.varno ?? 0]!;
    await this.countedLoop(own, operation('cardinality', array), textOf(own.expr), async (turn) => {
      const element = operation('element', array, turn);
      if (datum.PLpgSQL_var) this.store(datum.PLpgSQL_var, element);
      else await this.storeRow(datum, element, UNKNOWN_ROWS);
    });
  }

  private async rowLoop(own: PlStatementFields, rows: Rows): Promise<void> {
    const count = operation('cardinality', rows.term);
    await this.countedLoop(own, count, '', (turn) =>
      this.storeRow(own.var!, operation('element', rows.term, turn), rows),
    );
    this.setFound(operation('>', count, { value: 0 }));
  }

  /** Runs a body `count` times, or once if that is unknown. `begin` sets the loop's variable. */
  private async countedLoop(
    { label, body }: PlStatementFields,
    count: Term,
    text: string,
    begin: (turn: Term) => Promise<void>,
  ): Promise<void> {
    const { builder } = this;
    const isKnown = text === '' || builder.scope.isKnown(count);
    if (!isKnown)
      builder.guessed(`loops over ${excerpt(text)}, whose size is unknown; it runs once`, 'work');
    const turn = builder.keep({ value: 0 });
    const { id, steps } = await this.enclosed(label, true, async (own) => {
      builder.assign(turn.variable, operation('+', turn, ONE));
      const isOver = not(operation('is true', operation('<=', turn, count)));
      const otherwise = operation('>', turn, ONE);
      builder.steps.push(leaveIf(operation('if unknown', isOver, otherwise), own));
      await begin(turn);
      await this.list(body);
    });
    builder.steps.push({ kind: 'loop', id, steps });
  }

  /** Runs the query of a bound cursor with its arguments. */
  private async cursorQuery({ curvar = 0, argquery }: PlStatementFields): Promise<Rows> {
    const { builder, datums } = this;
    const { cursor_explicit_expr: query, cursor_explicit_argrow: row = 0 } = datums[curvar]!;
    if (argquery !== undefined) {
      const values = await builder.statement(`SELECT ${textOf(argquery)}`, 1);
      await this.storeRow(this.tree.datums![row]!, firstOf(values), values);
    }
    return builder.statement(textOf(query), ALL_ROWS);
  }

  /** A cursor's query is executed whole when the cursor is opened. */
  private async open(own: PlStatementFields): Promise<void> {
    const { builder, cursors } = this;
    const { curvar = 0, query, dynquery } = own;
    const rows = dynquery
      ? this.dynamic()
      : await (query ? builder.statement(textOf(query), ALL_ROWS) : this.cursorQuery(own));
    const cursor = cursors.get(curvar) ?? {
      rows: builder.keep(NULL),
      position: builder.keep(NULL),
      fields: rows.fields,
    };
    cursor.fields = rows.fields;
    cursors.set(curvar, cursor);
    builder.assign(cursor.rows.variable, rows.term);
    builder.assign(cursor.position.variable, { value: 0 });
  }

  private async fetch({ curvar = 0, target }: PlStatementFields): Promise<void> {
    const cursor = this.cursors.get(curvar);
    if (cursor === undefined) {
      if (target !== undefined) await this.storeRow(target, UNKNOWN, UNKNOWN_ROWS);
      this.setFound(UNKNOWN);
      return;
    }
    const { rows, position, fields } = cursor;
    this.fetches++;
    this.builder.assign(position.variable, operation('+', position, ONE));
    const row = operation('element', rows, position);
    if (target !== undefined) await this.storeRow(target, row, { term: rows, fields });
    this.setFound(operation('<=', position, operation('cardinality', rows)));
  }
}

/** Leaves a loop unless the condition is known to be false. */
function leaveIf(condition: Term, loop: number): RoutineStep {
  const whenTrue: RoutineStep[] = [{ kind: 'leave', loop, continues: false }];
  return { kind: 'if', condition, guess: true, whenTrue, whenFalse: [] };
}

function fieldsOfDatum(datum: PlDatum): PlDatumFields {
  return Object.values(datum)[0]!;
}

function textOf(expression: PlExpression | undefined): string {
  return expression?.PLpgSQL_expr.query ?? '';
}
