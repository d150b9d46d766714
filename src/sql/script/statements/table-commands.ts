/** Table names and lock modes, as utility statements write them. */
import {
  ACCESS_EXCLUSIVE,
  LOCK_MODE_NAMES,
  type LockMode,
} from '../../../postgres/locking/lock-modes.ts';
import type { Token, Tokens } from '../lexer.ts';

/** The SQL name of each lock mode: ACCESS SHARE, ROW SHARE ... */
const MODES = LOCK_MODE_NAMES.map((name) =>
  name
    .replace(/Lock$/, '')
    .replace(/(?<=[a-z])(?=[A-Z])/g, ' ')
    .toUpperCase(),
);

/** Reads the end of LOCK TABLE: `[IN mode MODE] [NOWAIT]`. */
export function readLockMode(tokens: Tokens): { mode: LockMode; nowait: boolean } {
  let mode: LockMode = ACCESS_EXCLUSIVE;
  if (tokens.skipWords('in')) {
    const found = MODES.findIndex(
      (words) => words !== '' && tokens.skipWords(...words.toLowerCase().split(' '), 'mode'),
    );
    if (found < 0)
      tokens.refuse(
        `is not a lock mode; expected one of ${MODES.slice(1).join(', ')}, followed by MODE`,
      );
    mode = found as LockMode;
  }
  const nowait = tokens.skipWords('nowait');
  tokens.expectEnd(
    'is not supported here; supported syntax: LOCK TABLE name [, ...] [IN mode MODE] [NOWAIT]',
  );
  return { mode, nowait };
}

/** Reads a name that may have a schema. The schema `public` is left off. */
export function readTable(tokens: Tokens, what = 'a table name'): Token {
  const first = tokens.expectName(what);
  if (!tokens.skipSymbol('.')) return first;
  const second = tokens.expectName(what);
  const value = first.value === 'public' ? second.value : `${first.value}.${second.value}`;
  return { ...second, value };
}
