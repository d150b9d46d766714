/** An interleaving of sessions, its outcome, and the setup that server and simulator share. */

export interface Step {
  readonly session: string;
  readonly sql: string;
}

export interface Interleaving {
  /** The family and the seed, as in `upserts-17`. */
  readonly name: string;
  /** The rows of table `t`, with keys from 1. */
  readonly rows: number;
  readonly steps: readonly Step[];
}

export interface StepResult {
  /** The index of the step during which the statement ended; a later one if it waited. */
  readonly endedAt: number;
  /** The SQLSTATE, or null on success. */
  readonly error: string | null;
  /** The rows returned or written; null if the statement has no count. */
  readonly rows: number | null;
}

export interface Outcome {
  /** The result of each step; null if it never ended. */
  readonly results: readonly (StepResult | null)[];
  /** The live and dead rows of table `t` after the last step. */
  readonly live: number;
  readonly dead: number;
}

/** The steps in the order in which a real server ran them, with their outcome. */
export interface Recording extends Interleaving, Outcome {}

/** The name of the session that connects to the standby. */
export const STANDBY = 's';
/** The name of a second session there, which pauses and resumes replay. */
export const REPLAY = 'r';
export const STANDBY_SESSIONS: readonly string[] = [STANDBY, REPLAY];

export const DEADLOCK_TIMEOUT_MS = 10;

export const SETTINGS: Readonly<Record<string, string>> = {
  autovacuum: 'off',
  deadlock_timeout: `${DEADLOCK_TIMEOUT_MS}ms`,
  max_standby_streaming_delay: '50ms',
};

/** A commit that follows each step when there is a standby, so that the step's WAL is sent. */
export const FLUSH = 'INSERT INTO flushes VALUES (1);';

export function usesStandby({ steps }: Pick<Interleaving, 'steps'>): boolean {
  return steps.some((step) => step.session === STANDBY);
}

export function usesChildren({ steps }: Interleaving): boolean {
  return steps.some((step) => step.sql.includes('child'));
}

export function writeSchema(interleaving: Interleaving): string {
  const tables = 'CREATE TABLE t (id int PRIMARY KEY, v int); CREATE TABLE flushes (n int);';
  if (!usesChildren(interleaving)) return tables;
  return `${tables}
    CREATE TABLE child (id serial PRIMARY KEY, parent int NOT NULL REFERENCES t);
    CREATE INDEX ON child (parent);`;
}

export function beginsBlock({ sql }: Step): boolean {
  return sql.startsWith('BEGIN');
}

export function endsBlock({ sql }: Step): boolean {
  return sql === 'COMMIT' || sql === 'ROLLBACK';
}

/** Groups steps by transaction, in the order of their first steps. */
export function groupTransactions(steps: readonly Step[]): Step[][] {
  const transactions: Step[][] = [];
  const open = new Map<string, Step[]>();
  for (const step of steps) {
    const transaction = open.get(step.session) ?? [];
    if (transaction.length === 0) transactions.push(transaction);
    transaction.push(step);
    if (beginsBlock(step)) open.set(step.session, transaction);
    if (endsBlock(step)) open.delete(step.session);
  }
  return transactions;
}
