/** Parses PREPARE TRANSACTION, COMMIT PREPARED and ROLLBACK PREPARED, with a quoted name. */

import { isString, type Token, type Tokens } from '../lexer.ts';
import type { Expression, Names } from '../pgbench/expression.ts';
import type { Environment } from '../pgbench/functions.ts';
import { Refusal } from '../problem.ts';
import { PLAIN, type Template } from '../template.ts';

/** Names must be shorter than this (twophase.c: GIDSIZE). */
const MOST_CHARACTERS = 200;

/** Parses one of these statements, or returns null if none starts here. */
export function preparedStatement(tokens: Tokens, names: Names): Template | null {
  const verb = verbOf(tokens);
  if (verb === null) return null;
  if (tokens.next.kind !== 'text') tokens.refuse('must be a quoted name');
  const token = tokens.takeOperand('a name', isString);
  if (token.value.length >= MOST_CHARACTERS) throw new Refusal(token, 'is too long for a name');
  tokens.expectEnd('is not supported after the name of a prepared transaction');
  const gid = withVariables(token, names);
  return { verb, relation: null, rows: { kind: 'none' }, details: PLAIN, gid };
}

function verbOf(tokens: Tokens) {
  if (tokens.skipWords('prepare', 'transaction')) return 'prepare transaction';
  if (tokens.skipWords('commit', 'prepared')) return 'commit prepared';
  return tokens.skipWords('rollback', 'prepared') ? 'rollback prepared' : null;
}

/** pgbench substitutes variables inside quotes too (assignVariables), leaving unknown names. */
function withVariables(token: Token, names: Names): (environment: Environment) => string {
  const parts = token.value.split(/(:\w+)/).map((part) => variableIn(part, token, names) ?? part);
  return (environment) =>
    parts.map((part) => (typeof part === 'string' ? part : part.value(environment))).join('');
}

function variableIn(text: string, token: Token, names: Names): Expression | null {
  if (!text.startsWith(':')) return null;
  try {
    return names.variable({ ...token, kind: 'variable', text, value: text.slice(1) });
  } catch (thrown) {
    if (!(thrown instanceof Refusal)) throw thrown;
    return null;
  }
}
