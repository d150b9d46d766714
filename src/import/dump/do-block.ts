/** Reduces a DO block to the part that defines the schema. */
import { type SqlToken, scanSql } from '../../sql/parse/parser.ts';
import { clausesOf, contentOf, isString, quotedLike, wordsOf } from './tokens.ts';

/** Commands on rows, and on the objects that are left out of a schema. */
const LEFT_OUT = new RegExp(
  [
    '^(?:insert|update|delete|merge|copy|truncate|grant|revoke|comment|reassign|refresh)\\s(?!:?=)',
    '^with\\s.*\\b(?:insert into|delete from|update \\S+ set)\\b',
    '^(?:create|alter|drop)\\s+(?:role|user|group|policy|server|foreign|publication|subscription' +
      '|database|system|default|event)\\b',
    '^alter\\s.*\\sowner to\\s',
    '^perform (?:pg_catalog \\. )?setval\\b',
  ].join('|'),
  'is',
);

/** Returns the DO statement with `NULL` in place of each command on rows, roles or privileges. */
export function withoutData(sql: string): string {
  const token = bodyOf(sql);
  if (token === undefined) return sql;
  const body = contentOf(token);
  const inner = scanSql(body);
  const edited = clausesOf(inner.ok ? inner.value : []).reduceRight((text, clause) => {
    const words = wordsOf(clause);
    const isDynamic = /^execute (?:format \( )?'/.test(words);
    const command = isDynamic ? contentOf(clause.find(isString)!).trim() : words;
    if (!LEFT_OUT.test(command) || !words.endsWith(';')) return text;
    return `${text.slice(0, clause[0]!.start)}NULL;${text.slice(clause.at(-1)!.end)}`;
  }, body);
  return sql.slice(0, token.start) + quotedLike(token, edited) + sql.slice(token.end);
}

/** The CREATE and ALTER commands in a DO block, whatever the conditions around them. */
export function definitionsIn(sql: string): string[] {
  const token = bodyOf(sql);
  const body = token === undefined ? '' : contentOf(token);
  const scanned = scanSql(body);
  return clausesOf(scanned.ok ? scanned.value : [])
    .filter(([first]) => /^(?:create|alter)$/i.test(first!.text))
    .map((clause) => body.slice(clause[0]!.start, clause.at(-1)!.end));
}

function bodyOf(sql: string): SqlToken | undefined {
  const scanned = scanSql(sql);
  return (scanned.ok ? scanned.value : []).find(
    (each, at, all) => isString(each) && !/^language$/i.test(all[at - 1]!.text),
  );
}
