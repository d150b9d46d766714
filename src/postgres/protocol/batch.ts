/**
 * Several statements in one round trip: a pipeline, or one query string with several commands
 * (protocol manual: "Pipelining", "Multiple Statements in a Simple Query").
 *
 * The statements up to each sync point share an implicit transaction, unless they open a block
 * themselves. An error skips the statements up to the next sync point.
 *
 * Left out: the server answers once, at the end. Postgres also answers at each sync point, so after
 * a broken connection its client knows about earlier commits that are unknown here.
 */
import { CommitRecord, type Statement, type Verb } from './statement.ts';

export interface Batch {
  readonly type: 'batch';
  /** The statements between sync points. */
  readonly segments: readonly (readonly Statement[])[];
  /** Filled in by the server: the statements that it began, implicit BEGIN and COMMIT included. */
  readonly started: Statement[];
  /** Filled in by the server: those of them that succeeded. */
  readonly completed: Statement[];
  /** Filled in by the server: whether the session is in a transaction block afterwards. */
  inBlock: boolean;
  /** See `Statement.jobWeight`. */
  jobWeight: number | null;
}

export function batchOf(segments: Batch['segments']): Batch {
  return { type: 'batch', segments, started: [], completed: [], inBlock: false, jobWeight: null };
}

/** Hands a backend the statements of a batch, with those that bound implicit transactions. */
export class BatchReader {
  /** Whether the open transaction ends at the next sync point. */
  isImplicit = false;
  readonly batch: Batch;
  private segment = 0;
  private at = 0;
  private hasFailed = false;

  constructor(batch: Batch) {
    this.batch = batch;
  }

  /** Records the outcome of the statement that `next` returned last. */
  record(statement: Statement, succeeded: boolean): void {
    if (succeeded) this.batch.completed.push(statement);
    else this.hasFailed = true;
  }

  /** The next statement to execute; null at the end of the batch. */
  next(inBlock: boolean): Statement | null {
    const statement = this.choose(inBlock);
    if (statement === null) this.batch.inBlock = inBlock;
    else this.batch.started.push(statement);
    return statement;
  }

  private choose(inBlock: boolean): Statement | null {
    if (!inBlock) this.isImplicit = false;
    for (; this.segment < this.batch.segments.length; this.segment++) {
      const statements = this.batch.segments[this.segment]!;
      const statement = this.hasFailed ? undefined : statements[this.at];
      if (statement !== undefined) {
        if (statement.verb === 'begin') this.isImplicit = false;
        else if (!inBlock && this.at + 1 < statements.length) {
          this.isImplicit = true;
          return implicit('begin', statements);
        }
        this.at++;
        return statement;
      }
      if (this.isImplicit) return implicit(this.hasFailed ? 'rollback' : 'commit', statements);
      this.at = 0;
      this.hasFailed = false;
    }
    return null;
  }
}

function implicit(verb: Verb, segment: readonly Statement[]): Statement {
  const mayWrite = verb === 'commit' && segment.some(({ commit }) => commit !== null);
  const commit = mayWrite ? new CommitRecord() : null;
  const { session } = segment[0]!;
  const type = 'statement';
  const [relation, details, usage] = [null, null, null];
  return { type, verb, relation, key: 0, prepared: true, commit, details, usage, session };
}
