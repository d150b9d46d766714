/** An interleaving with values, and the form in which its answers are stored and compared. */
import type { ResultSet } from '../../../src/postgres/rows/messages.ts';
import type { Step } from '../interleaving.ts';

/** The session of a step whose `sql` is not a statement, but `partition` or `promote`. */
export const OPERATOR = 'operator';

export interface Script {
  /** The family and the seed, as in `cursors-17`. */
  readonly name: string;
  readonly steps: readonly Step[];
}

export interface Ending {
  /** The index of the step during which the statement ended. */
  readonly endedAt: number;
  /** The text from `formatAnswer`; empty for a step of the operator. */
  readonly answer: string;
}

export interface Transcript extends Script {
  readonly results: readonly Ending[];
}

export interface Answer {
  readonly tag?: string | null;
  readonly result?: {
    readonly columns: readonly { readonly name: string }[];
    readonly rows: ResultSet['rows'];
  } | null;
  readonly error?: { readonly sqlstate: string; readonly message: string } | null;
}

/** Writes an answer on one line. Rows are sorted unless the statement determines their order. */
export function formatAnswer(sql: string, { tag, result, error }: Answer): string {
  if (error) return `${error.sqlstate} ${error.message}`;
  if (!result) return tag ?? 'no answer';
  const rows = result.rows.map((row) => row.map((value) => value ?? 'NULL').join('|'));
  const isOrdered = /^FETCH|^SELECT.* ORDER BY /.test(sql);
  if (!isOrdered) rows.sort();
  return [tag, result.columns.map(({ name }) => name).join('|'), ...rows].join('; ');
}
