/** Runs the steps of routines for one execution of a statement. */
import { type Random, SECOND } from '../../../kernel/index.ts';
import type {
  BeforeOutcome,
  RoutineRunner,
  RowTriggers,
  Running,
  StatementRoutines,
} from '../../../postgres/executor/routines.ts';
import { isXidFunction, xidCallOf } from '../../../postgres/executor/xid-calls.ts';
import {
  ERRORS,
  type ErrorResponse,
  type Relation,
  type Verb,
} from '../../../postgres/protocol/statement.ts';
import type { PlannedTable } from '../tables/planned-tables.ts';
import type { RoutineLibrary } from './library.ts';
import type { Effects, RoutineStep, RowTriggerSet, Term } from './model.ts';
import { fieldUses } from './row-fields.ts';
import { type Cell, evaluate, type Frame, Row, truthOf, Unknown } from './values.ts';

/** How a list of steps ended; null if it ran to its end. */
type Exit =
  | null
  | ErrorResponse
  | { readonly type: 'return'; readonly value: Cell }
  | { readonly type: 'leave'; readonly loop: number; readonly continues: boolean };

/** The one error that WHEN OTHERS does not catch. */
const QUERY_CANCELED = '57014';

type Steps = Generator<undefined, Exit, undefined>;

export class StatementExecution implements StatementRoutines {
  /** AFTER ROW triggers that are waiting for the end of the statement. */
  readonly queued: { readonly steps: readonly RoutineStep[]; readonly frame: Frame }[] = [];
  readonly library: RoutineLibrary;
  readonly random: Random;
  /** The statement's parameters. */
  readonly frame: Frame;
  /** The `hot_share` of the keys that its statements draw. */
  readonly hotShare: number | undefined;
  private readonly effects: Effects;
  /** The calls in progress. Rules and WHEN clauses run outside any, and follow a RENAME. */
  private depth = 0;

  constructor(
    library: RoutineLibrary,
    effects: Effects,
    frame: Frame,
    random: Random,
    hotShare?: number,
  ) {
    this.hotShare = hotShare;
    this.library = library;
    this.effects = effects;
    this.frame = frame;
    this.random = random;
  }

  *before(runner: RoutineRunner): Running {
    return errorOf(yield* this.run(this.effects.before, this.frame, runner));
  }

  *after(runner: RoutineRunner): Running {
    for (const { steps, frame } of this.queued) {
      const error = errorOf(yield* this.run(steps, frame, runner));
      if (error !== null) return error;
    }
    return errorOf(yield* this.run(this.effects.after, this.frame, runner));
  }

  triggersOf(relation: number, verb: Verb, row: number): RowTriggers | null {
    const { library } = this;
    const set = this.effects.triggers.find(
      (each) => each.verb === verb && library.relationsOf(each).has(relation),
    );
    return set === undefined ? null : new RowEvent(this, set, library.world.tables[relation]!, row);
  }

  writtenRelations(): readonly Relation[] {
    return this.library.writtenBy(this.effects);
  }

  *run(steps: readonly RoutineStep[], frame: Frame, runner: RoutineRunner): Steps {
    const { library, random } = this;
    const of = (term: Term) => evaluate(term, frame, random);
    for (const step of steps) {
      runner.charge('routineStep');
      let exit: Exit = this.brokenBy(step, frame, runner);
      if (exit !== null) return exit;
      switch (step.kind) {
        case 'assign':
          frame[step.variable] = of(step.value);
          break;
        case 'statement': {
          const statement = library.statements[step.statement]!;
          const rows = yield* statement.execute(
            step.arguments.map(of),
            step.rows ?? 0,
            runner,
            this,
          );
          if (!Array.isArray(rows)) return rows;
          if (step.result !== undefined) frame[step.result] = rows;
          // The statement may have waited for the lock of an ALTER TABLE.
          exit = this.brokenBy(step, frame, runner);
          break;
        }
        case 'builtin':
          exit = yield* this.builtin(step.name, step.arguments.map(of), runner);
          break;
        case 'try':
          exit = yield* this.attempt(step, frame, runner);
          break;
        case 'call': {
          runner.charge('routineCall');
          const body = library.routines.bodies[step.body]!;
          this.depth++;
          const ended = yield* this.run(body, step.arguments.map(of), runner);
          this.depth--;
          if (ended?.type === 'error') return ended;
          if (step.result === undefined) break;
          frame[step.result] = ended?.type === 'return' ? ended.value : new Unknown();
          break;
        }
        case 'if': {
          const truth = truthOf(of(step.condition)) ?? step.guess;
          exit = yield* this.run(truth ? step.whenTrue : step.whenFalse, frame, runner);
          break;
        }
        case 'loop':
          exit = yield* this.loop(step, frame, runner);
          break;
        case 'leave':
          return { type: 'leave', loop: step.loop, continues: step.continues };
        case 'return':
          return { type: 'return', value: of(step.value) };
        case 'raise':
          return ERRORS.raised;
      }
      if (exit !== null) return exit;
    }
    return null;
  }

  /** The error of a step that names a column or a view that is gone; otherwise null. */
  private brokenBy(step: RoutineStep, frame: Frame, runner: RoutineRunner): ErrorResponse | null {
    const { library } = this;
    const statement = step.kind === 'statement' ? library.statements[step.statement]! : null;
    const isOfDoBlock = statement?.planned.origin.at.kind === 'statement';
    if (this.depth === 0 && !isOfDoBlock) return null;
    const uses = () => [...fieldUses(library, step, frame), ...(statement?.columns() ?? [])];
    return runner.checkColumns(uses, !isOfDoBlock);
  }

  private *builtin(name: string, cells: readonly Cell[], runner: RoutineRunner): Running {
    if (name === 'pg_notify') return yield* runner.apply({ notifies: true });
    if (name === 'pg_sleep') {
      const seconds = typeof cells[0] === 'number' ? Math.max(0, cells[0]) : 0;
      return yield* runner.apply({ sleep: Math.round(seconds * SECOND) });
    }
    if (isXidFunction(name)) {
      const sequence = typeof cells[0] === 'string' ? cells[0] : '';
      return yield* runner.apply({ xidCalls: [xidCallOf(name, sequence)] });
    }
    const statement = this.library.advisoryCall(name, cells, this.random);
    return statement === undefined ? null : yield* runner.execute(statement);
  }

  private *attempt(
    step: Extract<RoutineStep, { kind: 'try' }>,
    frame: Frame,
    runner: RoutineRunner,
  ): Steps {
    runner.beginSubtransaction();
    const exit = yield* this.run(step.steps, frame, runner);
    runner.endSubtransaction(exit?.type === 'error');
    if (exit?.type !== 'error' || exit.fatal) return exit;
    const handler = step.handlers.find(
      ({ sqlstates }) => sqlstates?.includes(exit.sqlstate) ?? exit.sqlstate !== QUERY_CANCELED,
    );
    if (handler === undefined) return exit;
    const handled = yield* this.run(handler.steps, frame, runner);
    return handled === ERRORS.raised ? exit : handled;
  }

  private *loop(
    step: Extract<RoutineStep, { kind: 'loop' }>,
    frame: Frame,
    runner: RoutineRunner,
  ): Steps {
    for (let turn = 0; turn < (step.limit ?? Number.POSITIVE_INFINITY); turn++) {
      runner.charge('routineStep');
      const cancelled = runner.isDue ? yield* runner.pay() : null;
      const exit = cancelled ?? (yield* this.run(step.steps, frame, runner));
      if (exit === null) continue;
      if (exit.type !== 'leave' || exit.loop !== step.id) return exit;
      if (!exit.continues) break;
    }
    return null;
  }
}

function errorOf(exit: Exit): ErrorResponse | null {
  return exit?.type === 'error' ? exit : null;
}

/** One changed row, with its NEW and OLD. */
class RowEvent implements RowTriggers {
  readonly hasBefore: boolean;
  private readonly execution: StatementExecution;
  private readonly set: RowTriggerSet;
  private readonly table: PlannedTable;
  private readonly oldRow: Row | null;
  private newRow: Row | null;
  private row: number;

  constructor(execution: StatementExecution, set: RowTriggerSet, table: PlannedTable, row: number) {
    this.execution = execution;
    this.set = set;
    this.table = table;
    this.row = row;
    this.hasBefore = set.before.length > 0;
    this.oldRow = set.verb === 'insert' ? null : new Row((name) => this.field(set.oldValues, name));
    this.newRow = set.verb === 'delete' ? null : new Row((name) => this.newField(name));
    for (const each of [this.oldRow, this.newRow]) if (each) each.table = table.relation.index;
  }

  *before(runner: RoutineRunner): Running<BeforeOutcome> {
    const { execution, set, table } = this;
    const exit = yield* execution.run(set.before, [this.newRow, this.oldRow], runner);
    if (exit?.type === 'error') return exit;
    const returned = exit?.type === 'return' ? exit.value : this.newRow;
    if (returned instanceof Row && this.newRow !== null) this.newRow = returned;
    const assigned = set.verb === 'update' ? this.newRow!.assigned : [];
    const details =
      assigned.length === 0
        ? null
        : execution.library.updateOf(table, [...set.columns, ...assigned]);
    return { type: 'outcome', isSkipped: returned === null, details };
  }

  changed(row: number): void {
    this.row = row;
    const { after: steps } = this.set;
    if (steps.length > 0) this.execution.queued.push({ steps, frame: [this.newRow, this.oldRow] });
  }

  private newField(name: string): Cell {
    const { set, oldRow } = this;
    if (oldRow === null) return this.field(set.newValues, name);
    if (!set.columns.includes(name)) return oldRow.get(name);
    const given = this.given(set.newValues, name);
    return given === undefined ? new Unknown(undefined, true) : given;
  }

  private field(values: RowTriggerSet['newValues'], name: string): Cell {
    const given = this.given(values, name);
    return given === undefined ? this.execution.library.cellOf(this.table, name, this.row) : given;
  }

  /** The value that the statement gives a column; undefined if it gives none that is usable. */
  private given(values: RowTriggerSet['newValues'], name: string): Cell | undefined {
    if (!Object.hasOwn(values, name)) return undefined;
    const cell = evaluate(values[name]!, this.execution.frame, null);
    if (!(cell instanceof Unknown)) return cell;
    return cell.place === undefined ? undefined : new Unknown(cell.place, true);
  }
}
