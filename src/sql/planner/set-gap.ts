/** Tells which gap is left by a SET that the schema or a routine has, and that is skipped. */
import type { VariableSetStmt } from 'libpg-query';
import { effectOfSet } from '../script/ignored-settings.ts';
import type { SqlGap } from '../script/problem.ts';

/** A RESET leaves none, since the SET that it undoes is skipped too. */
export function gapOfSet({ kind, name = '', args = [] }: VariableSetStmt): SqlGap {
  // These are the modes of a transaction.
  if (kind === 'VAR_SET_MULTI') return 'errors';
  if (kind !== 'VAR_SET_VALUE') return 'none';
  const texts = args.map((each) => {
    const { sval, fval, ival } = 'A_Const' in each ? each.A_Const : {};
    return sval?.sval ?? fval?.fval ?? ival?.ival ?? 0;
  });
  return effectOfSet(name, texts.join(',')).gap;
}
