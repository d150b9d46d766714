/** Reads SQL that was written before one of its names became a reserved word. */
import { parseSql, scanSql } from '../../sql/parse/parser.ts';
import type { ScriptStatement } from '../../sql/parse/psql-script.ts';

/** The first version in which `system_user` is reserved. Older ones do not quote it. */
export const SYSTEM_USER_VERSION = 16;

/** Returns the statement with `system_user` as a name; null if it has none or cannot be parsed. */
export function withQuotedSystemUser(item: ScriptStatement): ScriptStatement | null {
  const tokens = /system_user/i.test(item.text) ? scanSql(item.text) : null;
  if (!tokens?.ok) return null;
  const text = tokens.value
    .filter((token) => token.text.toLowerCase() === 'system_user')
    .reduceRight(
      (sql, { start, end }) => `${sql.slice(0, start)}"system_user"${sql.slice(end)}`,
      item.text,
    );
  const parsed = parseSql(text);
  return parsed.ok ? { ...item, text, node: parsed.value[0]!.node, error: null } : null;
}
