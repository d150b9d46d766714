/**
 * pgbench's simple protocol also replaces variables within string literals (assignVariables). For
 * Postgres to plan such a statement once, the literal becomes a concatenation with parameters.
 */
import type { Token } from '../script/lexer.ts';

/** Types whose name can stand before a literal: `interval '5 days'`. */
const TYPES = ['interval', 'date', 'time', 'timestamp', 'timestamptz', 'uuid', 'inet'];

/** The SQL that replaces the script's text from `offset` to the end of the literal. */
export interface Replacement {
  readonly offset: number;
  readonly sql: string;
  /** The variables were replaced by a constant. */
  readonly isConstant?: true;
}

/**
 * Rewrites a literal with variables; null if it has none. `parameterOf` returns the `$n` of a
 * variable.
 */
export function quotedVariables(
  token: Token,
  before: Token | undefined,
  parameterOf: (name: string) => string,
  isVariable: (name: string) => boolean,
): Replacement | null {
  const variable = /(?<!:):([A-Za-z_]\w*)/g;
  if (token.kind !== 'text' || !token.text.startsWith("'")) return null;
  if (![...token.text.matchAll(variable)].some(([, name]) => isVariable(name!))) return null;
  // Text is not cast to JSON or to an array implicitly, so such a literal stays a constant.
  if (/^'\s*[{[]/.test(token.text)) {
    const sql = token.text.replace(variable, (whole, name) => (isVariable(name) ? '1' : whole));
    return { offset: token.offset, sql, isConstant: true };
  }
  const joined = token.text.replace(variable, (whole, name) =>
    isVariable(name) ? `' || ${parameterOf(name)} || '` : whole,
  );
  if (before?.kind !== 'name' || !TYPES.includes(before.value)) {
    return { offset: token.offset, sql: `(${joined})` };
  }
  return { offset: before.offset, sql: `(${joined})::${before.value}` };
}
