/**
 * Runs the statements inside functions, procedures, triggers and rules (spi.c, trigger.c). They
 * execute in the backend of the outer statement and in its transaction, without a round trip.
 *
 * BEFORE ROW triggers run before each row changes; for UPDATE and DELETE the row is locked first,
 * which writes a WAL record (trigger.c: GetTupleForTrigger). AFTER ROW triggers run when the
 * statement and its foreign keys are done. The workload supplies the programs
 * (`sql/compile/routines`).
 */

import { SLICE } from '../commands/copy.ts';
import type { Backend } from '../protocol/backend.ts';
import { refusalOf } from '../protocol/refusal.ts';
import type {
  ErrorResponse,
  Relation,
  Statement,
  StatementDetails,
  Verb,
} from '../protocol/statement.ts';
import { STORED_ROUTINES } from '../storage/schema-history.ts';
import { brokenUse, type ColumnUse } from './column-checks.ts';
import { meetsRow } from './conflicts.ts';
import type { Executor } from './executor.ts';
import { applyEffects, type SessionEffects } from './session-effects.ts';
import { changes, keysOf, rowLockOf, rowOf } from './statement-rows.ts';

export type Running<Result = null> = Generator<undefined, ErrorResponse | Result, undefined>;

/** The routines that one execution of a statement runs besides its own plan. */
export interface StatementRoutines {
  /** Functions that it calls, BEFORE STATEMENT triggers and the actions of rules. */
  before(runner: RoutineRunner): Running;
  /** AFTER triggers of the rows that it changed, AFTER STATEMENT triggers and actions of rules. */
  after(runner: RoutineRunner): Running;
  /** The row-level triggers for changing a row (numbered from 0); null if there are none. */
  triggersOf(relation: number, verb: Verb, row: number): RowTriggers | null;
  /** The tables that the routines may change, whichever branches they take. */
  writtenRelations(): readonly Relation[];
}

export interface RowTriggers {
  readonly hasBefore: boolean;
  /** Runs the BEFORE triggers, which may cancel the change or set further columns. */
  before(runner: RoutineRunner): Running<BeforeOutcome>;
  /** Queues the AFTER triggers; an inserted row's number is final only now. */
  changed(row: number): void;
}

export interface BeforeOutcome {
  readonly type: 'outcome';
  readonly isSkipped: boolean;
  readonly details: Partial<StatementDetails> | null;
}

interface Tally {
  readonly relation: Relation | null;
  byTriggers: number;
}

/** The savepoint of a block with EXCEPTION; no script can write this name. */
const BLOCK = '';

export class RoutineRunner {
  /** Set by a client's backend. Background workers run no routines. */
  backend: Backend | null = null;
  /** The rows that the last statement with routines wrote to its table, without theirs. */
  ownRows = 0;
  /** The statement that `ownRows` is being counted for, and its BEFORE ROW triggers' rows. */
  private tally: Tally = { relation: null, byTriggers: 0 };
  /** The routines of the statement whose rows are being changed. */
  private active: StatementRoutines | null = null;
  /** CPU time that has not been served yet, in nanoseconds. */
  private owed = 0;
  private readonly executor: Executor;

  constructor(executor: Executor) {
    this.executor = executor;
  }

  get server(): Executor['server'] {
    return this.executor.server;
  }

  /** Whether the statement's row changes must go through `changeRow`. */
  intercepts({ verb }: Statement): boolean {
    return this.active !== null && verb !== 'select';
  }

  /** Executes a statement that has routines. */
  *run(statement: Statement): Running {
    const { executor } = this;
    const routines = statement.details!.routines!;
    const bare = { ...statement, details: { ...statement.details!, routines: null } };
    let error = (yield* routines.before(this)) ?? (yield* this.pay());
    if (error !== null) return error;
    const { mark, tally: outer } = this;
    this.tally = { relation: statement.relation, byTriggers: 0 };
    this.active = routines;
    error = executor.begin(bare) ? null : yield* executor.finish(bare);
    this.active = null;
    const ownRows = this.countWritten(mark) - this.tally.byTriggers;
    this.tally = outer;
    error ??= (yield* routines.after(this)) ?? (yield* this.pay());
    this.ownRows = ownRows;
    return error;
  }

  /** Counts the rows written to the current statement's table after `mark`. */
  private countWritten(mark: number): number {
    const { relation } = this.tally;
    if (relation === null) return 0;
    return this.executor.changes.writtenSince(mark, this.server.storage.tables[relation.index]!);
  }

  /** Changes one row and fires its triggers. */
  *changeRow(statement: Statement): Running {
    const routines = this.active!;
    this.active = null;
    const error = yield* this.changeWithTriggers(statement, routines);
    this.active = routines;
    return error;
  }

  /** Executes a statement of a routine. Its plan is cached, so only execution costs CPU time. */
  *execute(statement: Statement): Running {
    const { executor } = this;
    const { costs } = executor.server;
    this.owed += costs.furtherRow(changes(statement.verb) ? 'routineChange' : 'routineQuery');
    const error = (yield* this.pay()) ?? refusalOf(executor, statement);
    if (error !== null) return error;
    statement.session = executor.transaction.session;
    return executor.begin(statement) ? null : yield* executor.finish(statement);
  }

  /**
   * The error for the first use that DDL has broken. `uses` is not called before any DDL. Stored
   * routines are not checked once a script has redefined one, because its new body is not known.
   */
  checkColumns(uses: () => readonly ColumnUse[], isStored: boolean): ErrorResponse | null {
    const { executor } = this;
    const { history } = executor.server.storage.database;
    if (history.columns.size === 0) return null;
    if (isStored && history.stateOf(executor, STORED_ROUTINES) !== 'original') return null;
    for (const use of uses()) {
      const error = brokenUse(executor, use);
      if (error !== null) return error;
    }
    return null;
  }

  /** Sleeps, notifies or takes a transaction ID. */
  *apply(effects: SessionEffects): Running {
    return (yield* this.pay()) ?? (yield* applyEffects(this.backend!, effects));
  }

  /** Enters a block with EXCEPTION (pl_exec.c: exec_stmt_block). */
  beginSubtransaction(): void {
    const { changes: own, transaction } = this.executor;
    const cursors = this.backend!.cursors.declared;
    transaction.defineSavepoint(BLOCK, { changes: own.count, defined: own.defined, cursors });
  }

  endSubtransaction(hasFailed: boolean): void {
    const { subtransactions } = this.executor.transaction;
    if (hasFailed) this.backend!.undo(subtransactions.rollBackTo(BLOCK)!);
    subtransactions.release(BLOCK);
  }

  charge(work: 'routineCall' | 'routineStep'): void {
    this.owed += this.executor.server.costs.furtherRow(work);
  }

  /** Whether a loop should `pay()` now, so that time passes and it can be cancelled. */
  get isDue(): boolean {
    return this.owed >= SLICE;
  }

  *pay(): Running {
    const { server, transaction, wait } = this.executor;
    const time = Math.round(this.owed);
    this.owed = 0;
    if (time > 0) yield server.host.cpu.serve(wait.charged(time), server.group);
    return transaction.cancellation;
  }

  /** The number of row changes in the transaction so far: the `since` of `rowsOf`. */
  get mark(): number {
    return this.executor.changes.count;
  }

  /** Lists up to `limit` rows that an executed statement on one table changed or found. */
  rowsOf(statement: Statement, since: number, limit: number): FoundRow[] {
    const { verb, relation, details, key } = statement;
    const { tables } = this.executor.server.storage;
    const found: FoundRow[] = [];
    if (changes(verb)) {
      for (let number = since; number < this.mark && found.length < limit; number++) {
        const { change, relation: changed } = this.executor.changes.at(number);
        const { kind, row } = change.heap;
        if (kind === 'lock') continue;
        const index = tables.findIndex(({ definition }) => definition.relation === changed);
        found.push({ relation: index, row });
      }
      return found;
    }
    if (details?.rows === 'parts') {
      return details.parts.flatMap((part) => this.rowsOf(part, since, limit)).slice(0, limit);
    }
    if (relation === null) return found;
    const table = tables[relation.index]!;
    for (const each of details?.rows ? keysOf(statement, table) : [key]) {
      if (found.length >= limit) break;
      const isLive = this.executor.transaction.visible.has(table, each - 1);
      if (isLive) found.push({ relation: relation.index, row: each - 1 });
    }
    return found;
  }

  private *changeWithTriggers(statement: Statement, routines: StatementRoutines): Running {
    const { executor } = this;
    const { relation, key, details } = statement;
    const table = executor.server.storage.tables[relation!.index]!;
    const row = rowOf(key, table);
    const isUpsert = details?.onConflict === 'update' && meetsRow(statement, table);
    const verb = isUpsert || details?.isMove ? 'update' : statement.verb;
    const triggers = routines.triggersOf(relation!.index, verb, row);
    if (triggers === null) return yield* executor.changeRow(statement);
    let own = statement;
    if (triggers.hasBefore) {
      if (statement.verb !== 'insert') {
        const lock = { ...details!, rowLock: rowLockOf(statement) };
        const error = yield* executor.changeRow({ ...statement, verb: 'select', details: lock });
        if (error !== null || executor.isLeftOut) return error;
        // The row has been found, so the change does not descend the index again.
        const access = { index: -1, scan: 'index', from: 0, entries: 0 } as const;
        own = { ...statement, details: { ...details!, access } };
      }
      const { mark } = this;
      const outcome = yield* triggers.before(this);
      this.tally.byTriggers += this.countWritten(mark);
      if (outcome.type === 'error') return outcome;
      executor.isLeftOut = outcome.isSkipped;
      if (outcome.isSkipped) return null;
      if (outcome.details !== null) {
        own = { ...own, details: { ...own.details!, ...outcome.details } };
      }
    }
    const error = yield* executor.changeRow(own);
    if (error === null && !executor.isLeftOut) {
      triggers.changed(executor.changes.at(this.mark - 1).change.heap.row);
    }
    return error;
  }
}

export interface FoundRow {
  /** The table's `Relation.index`. */
  readonly relation: number;
  readonly row: number;
}
