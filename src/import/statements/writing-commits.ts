/** Estimates how many commits of guessed transactions have a transaction ID, and so a WAL flush. */
import type { Counted, Group } from './grouping.ts';

const COUNTS_CHANGED_ROWS = ['insert', 'update', 'delete', 'merge'];

/** The share of a statement's calls that write. A call that finds no row to change does not. */
export function writingShareOf({ calls, writes, verb, rows, walRecords }: Counted): number {
  if (!writes) return 0;
  const changed = COUNTS_CHANGED_ROWS.includes(verb ?? '') ? (rows ?? calls) : calls;
  // The model logs the changes of unlogged tables too.
  return Math.min(calls, changed, walRecords || calls) / calls;
}

/** The commits that write, if each of `statements` commits by itself. */
export function writingCallsOf(statements: readonly Counted[]): number {
  return statements.reduce((sum, each) => sum + each.calls * writingShareOf(each), 0);
}

export function writingCommitsOf(groups: readonly Group<Counted>[]): number {
  return groups.reduce((total, { count, members, isExplicit }) => {
    const writes = members.map(({ statement, repeats }) => repeats * writingShareOf(statement));
    const commits = isExplicit
      ? 1 - writes.reduce((none, each) => none * Math.max(0, 1 - each), 1)
      : writes.reduce((sum, each) => sum + each, 0);
    return total + count * commits;
  }, 0);
}
