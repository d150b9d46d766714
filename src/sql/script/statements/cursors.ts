/** Parses DECLARE, FETCH and CLOSE. */
import type { CursorCommand } from '../../../postgres/commands/cursors.ts';
import type { Tokens } from '../lexer.ts';
import { Refusal } from '../problem.ts';
import { PLAIN, type Template } from '../template.ts';

const NO_COMMAND: CursorCommand = { name: null, rows: 0, isHeld: false, isForwardOnly: false };

function of(verb: 'fetch' | 'close', command: Partial<CursorCommand>): Template {
  const details = { ...PLAIN, cursor: { ...NO_COMMAND, ...command } };
  return { verb, relation: null, rows: { kind: 'none' }, details };
}

/** Parses FETCH or CLOSE, or returns null if neither starts here. */
export function cursorStatement(tokens: Tokens): Template | null {
  if (tokens.skipWords('fetch')) {
    const rows = readCount(tokens);
    if (!tokens.skipWords('from')) tokens.skipWords('in');
    const name = readName(tokens);
    tokens.expectEnd('is not supported after FETCH count FROM cursor');
    return of('fetch', { name, rows });
  }
  if (!tokens.skipWords('close')) return null;
  const name = tokens.skipWords('all') ? null : readName(tokens);
  tokens.expectEnd('is not supported after CLOSE cursor');
  return of('close', { name });
}

/** Parses a forward fetch count: NEXT, a number or ALL, with optional FORWARD. The default is 1. */
function readCount(tokens: Tokens): number {
  if (tokens.skipWords('next')) return 1;
  const back = ['prior', 'first', 'last', 'absolute', 'relative', 'backward'];
  if (tokens.isWord(...back)) tokens.refuse('is not supported; FETCH can only move forward');
  tokens.skipWords('forward');
  if (tokens.skipWords('all')) return Number.POSITIVE_INFINITY;
  const { kind, text } = tokens.next;
  if (kind !== 'integer') return 1;
  if (Number(text) === 0) tokens.refuse('is not supported; FETCH can only move forward');
  tokens.isChecked &&= Number(text) <= 0x7fff_ffff;
  tokens.take();
  return Number(text);
}

function readName(tokens: Tokens): string {
  return tokens.expectIdentifier('a cursor name').value;
}

/** Parses DECLARE up to its query, or returns null if none starts here. */
export function readDeclaration(tokens: Tokens): CursorCommand | null {
  if (!tokens.skipWords('declare')) return null;
  const name = readName(tokens);
  const isForwardOnly = tokens.skipWords('no', 'scroll');
  tokens.expectWord('cursor');
  const isHeld = tokens.skipWords('with', 'hold');
  if (!isHeld) tokens.skipWords('without', 'hold');
  tokens.expectWord('for');
  if (!tokens.isWord('select', 'with', 'values', 'table') && !tokens.isSymbol('(')) {
    tokens.refuse('expected a query: SELECT, WITH, VALUES or TABLE');
  }
  return { ...NO_COMMAND, name, isHeld, isForwardOnly };
}

/** Returns the template of a cursor over a planned query. */
export function declared(query: Template, cursor: CursorCommand): Template {
  return { ...query, verb: 'declare', details: { ...(query.details ?? PLAIN), cursor } };
}

/** A cursor on a pgbench table scans the whole table, because its query is not planned. */
export function declaredScan(tokens: Tokens, cursor: CursorCommand, query: Template): Template {
  const { relation, rows, details } = query;
  if (relation === null || rows.kind !== 'all' || details !== null) {
    const why = 'must read a whole table without ORDER BY; define a `schema` to use any query';
    throw new Refusal(tokens.next, `a cursor on pgbench's tables ${why}`);
  }
  const scan = { number: 0, relation, isPartition: false, slot: 0, tableSlot: -1, first: 0 };
  const root = {
    kind: 'sequential',
    ...scan,
    isNamed: false,
    isParallel: false,
    share: 1,
  } as const;
  const plan = { root, slots: 1, nodes: 1, locks: [] };
  return declared({ ...query, rows: { kind: 'plan', plan } }, cursor);
}
