/**
 * Checks the syntax of the plainest queries where no planner sees them: in PREPARE, in a cursor on
 * pgbench's tables, and on temporary tables. Each function takes tokens up to the `end` token, and
 * returns true only if Postgres is certain to accept them.
 */
import { isString, type Token } from '../../lexer.ts';
import { Refusal } from '../../problem.ts';
import { DdlTokens } from './parts.ts';

/** Whether `read` takes and checks all of the tokens. */
export function readsInFull(all: readonly Token[], read: (tokens: DdlTokens) => void): boolean {
  const tokens = new DdlTokens(all);
  try {
    read(tokens);
  } catch (thrown) {
    if (!(thrown instanceof Refusal)) throw thrown;
  }
  return tokens.isChecked && tokens.isAtEnd;
}

/** SELECT, INSERT, UPDATE or DELETE on one table, with arithmetic and comparisons. */
export function isPlainQuery(all: readonly Token[]): boolean {
  return readsInFull(all, query);
}

export function isPlainPrepare(all: readonly Token[]): boolean {
  return readsInFull(all, (tokens) => {
    tokens.expectWord('prepare');
    tokens.identifier();
    if (tokens.isSymbol('(')) tokens.parenthesized(() => tokens.list(() => tokens.type()));
    tokens.expectWord('as');
    query(tokens);
  });
}

export function isPlainExecute(all: readonly Token[]): boolean {
  return readsInFull(all, (tokens) => {
    tokens.expectWord('execute');
    tokens.identifier();
    if (!tokens.isAtEnd) values(tokens);
  });
}

function query(tokens: DdlTokens): void {
  if (tokens.skipWords('insert', 'into')) {
    tokens.relation();
    if (tokens.isSymbol('(')) tokens.columns();
    tokens.expectWord('values');
    tokens.list(() => values(tokens));
    return;
  }
  if (tokens.skipWords('update')) {
    tokens.relation();
    tokens.expectWord('set');
    tokens.list(() => {
      tokens.identifier();
      tokens.expectSymbol('=');
      arithmetic(tokens);
    });
  } else if (tokens.skipWords('delete', 'from')) tokens.relation();
  else {
    tokens.expectWord('select');
    tokens.list(() => output(tokens));
    if (tokens.skipWords('from')) tokens.relation();
  }
  if (!tokens.skipWords('where')) return;
  do {
    arithmetic(tokens);
    if (!tokens.isSymbol('<', '<=', '=', '<>', '>=', '>')) tokens.refuse('expected a comparison');
    tokens.take();
    arithmetic(tokens);
  } while (tokens.skipWords('and'));
}

function output(tokens: DdlTokens): void {
  if (tokens.following.text === '(' && tokens.skipWords('count')) {
    tokens.parenthesized(() => tokens.expectSymbol('*'));
  } else if (!tokens.skipSymbol('*')) arithmetic(tokens);
}

function values(tokens: DdlTokens): void {
  tokens.parenthesized(() => tokens.list(() => arithmetic(tokens)));
}

function arithmetic(tokens: DdlTokens): void {
  do operand(tokens);
  while (['+', '-', '*', '/'].some((symbol) => tokens.skipSymbol(symbol)));
}

function operand(tokens: DdlTokens): void {
  tokens.skipSymbol('-');
  const { next } = tokens;
  const isNumber = ['integer', 'double', 'variable'].includes(next.kind);
  if (isNumber || isString(next) || tokens.isWord('null', 'true', 'false')) tokens.take();
  else tokens.takeOperand('a value');
}
