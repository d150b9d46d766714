/** Small tools for editing SQL token by token. */
import { findNodes, parseSql, type SqlToken } from '../../sql/parse/parser.ts';

export function isString({ text }: SqlToken): boolean {
  return /^(?:(?:e|u&)?'|\$(?!\d)[^$]*\$)/i.test(text);
}

/** Whether a token is a bit string, such as B'101' or X'1F'. */
export function isBits({ text }: SqlToken): boolean {
  return /^[bx]'/i.test(text);
}

/** The value of a string constant. */
export function contentOf({ text }: SqlToken): string {
  const tag = /^\$[^$]*\$/.exec(text)?.[0];
  if (tag !== undefined) return text.slice(tag.length, -tag.length);
  if (/^'[^']*'$/.test(text)) return text.slice(1, -1);
  const parsed = parseSql(`SELECT ${text}`);
  return (parsed.ok && findNodes(parsed.value, 'A_Const')[0]?.sval?.sval) || '';
}

/** Writes a string constant, with the dollar quotes of `like` if it has them. */
export function quotedLike(like: SqlToken, content: string): string {
  const tag = /^\$[^$]*\$/.exec(like.text)?.[0];
  return tag === undefined ? `'${content.replaceAll("'", "''")}'` : tag + content + tag;
}

/** Splits SQL or PL/pgSQL into statements, and the conditions and keywords between them. */
export function clausesOf(tokens: readonly SqlToken[]): SqlToken[][] {
  const clauses: SqlToken[][] = [[]];
  let cases = 0;
  for (const token of tokens) {
    const clause = clauses.at(-1)!;
    const word = token.text.toLowerCase();
    // A CASE that starts a clause is a PL/pgSQL statement, and its branches are clauses.
    if (word === 'case' && clause.length > 0 && !/^end$/i.test(clause.at(-1)!.text)) cases++;
    if (word === 'end' && cases > 0) cases--;
    clause.push(token);
    const isInSql = cases > 0 || /^merge$/i.test(clause[0]!.text);
    if (word !== ';' && (isInSql || !/^(?:begin|then|else|loop)$/.test(word))) continue;
    clauses.push([]);
    cases = 0;
  }
  return clauses.filter(({ length }) => length > 0);
}

/** The lower-case tokens of a clause with spaces between them, and `'` for each string. */
export function wordsOf(clause: readonly SqlToken[]): string {
  return clause.map((token) => (isString(token) ? "'" : token.text.toLowerCase())).join(' ');
}

/** The start of a command that creates, changes or drops an object that the model knows. */
export const DEFINING = new RegExp(
  '(?:create|alter|drop)\\s+(?:(?:or|replace|unique|unlogged|materialized' +
    '|constraint)\\s+)*(?:table|index|schema|type|domain|view|sequence|function|procedure' +
    '|trigger|rule|extension|aggregate|collation|cast|operator|text\\s+search)\\b',
  'i',
);
