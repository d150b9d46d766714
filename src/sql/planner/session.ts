/** One request's session on the planning server, and the errors and warnings that it collects. */
import type { PlanError, PlanWarning } from '../compile/request.ts';
import type { SqlSubject } from '../compile/subjects.ts';
import type { SqlGap } from '../script/problem.ts';
import type { PlanningServer, ServerAnswer, ServerError } from './pglite.ts';

export class PlanningSession {
  readonly server: PlanningServer;
  readonly errors: PlanError[] = [];
  readonly warnings: PlanWarning[] = [];
  /** The input being worked on, where a crash or a timeout of the server is reported. */
  position: Pick<PlanError, 'at' | 'offset'> = { at: { kind: 'schema' }, offset: -1 };
  /** The schema was committed, so a rollback does not remove it. */
  hasCommitted = false;

  constructor(server: PlanningServer) {
    this.server = server;
  }

  /** Runs one of pgherd's own commands and returns its rows. A failure is an internal error. */
  async must(sql: string): Promise<readonly Record<string, unknown>[]> {
    const answer = await this.server.query(sql);
    if (!answer.ok) throw new Error(`${answer.error.message}: ${sql}`);
    return answer.rows;
  }

  /** Runs a command that may fail. A failure leaves the transaction as it was before. */
  async guarded(sql: string): Promise<ServerAnswer> {
    await this.must('SAVEPOINT before');
    const answer = await this.server.query(sql);
    await this.must(answer.ok ? 'RELEASE before' : 'ROLLBACK TO before; RELEASE before');
    return answer;
  }

  /** Records an error once. `offset` is in UTF-16 units of the schema or statement, or -1. */
  error(at: PlanError['at'], offset: number, error: Omit<ServerError, 'position'>): void {
    const { message, detail, hint } = error;
    const known = this.errors.some((each) => each.at === at && each.message === message);
    if (!known) this.errors.push({ at, offset, message, detail, hint });
  }

  /** Records a warning once. `message` continues its subject, and `offset` is as for errors. */
  warn(
    at: PlanWarning['at'],
    offset: number,
    about: SqlSubject | string,
    message: string,
    gap: SqlGap,
  ): void {
    const subject = typeof about === 'string' ? { kind: null, name: about } : about;
    this.record({ at, offset, subject, message, gap });
  }

  /** Records that values for the parameters of a statement were guessed, and how. */
  warnOfGuess(at: PlanWarning['at'], offset: number, message: string): void {
    const subject = { kind: null, name: 'guessed parameter values' };
    this.record({ at, offset, subject, message, gap: 'none', isGuess: true });
  }

  private record(warning: PlanWarning): void {
    const text = JSON.stringify(warning);
    if (!this.warnings.some((each) => JSON.stringify(each) === text)) this.warnings.push(warning);
  }
}
