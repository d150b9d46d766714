/** What a router rejects among statements without a plan: DDL, and those on pgbench's tables. */

import type { Token } from '../../script/lexer.ts';
import type { Parsed } from '../../script/parse.ts';
import { Refusal } from '../../script/problem.ts';
import type { Template } from '../../script/template.ts';
import { lexStatement } from '../lex.ts';
import type { DataLayout } from './layout.ts';
import { uniqueKeyError } from './schema-rules.ts';
import {
  CURSOR,
  changedValueError,
  MULTI_SHARD_LOCK,
  missingValueError,
} from './statement-rules.ts';
import { type Distribution, REFERENCE } from './tables.ts';

/** commands/index.c: ErrorIfUnsupportedIndexStmt. */
const UNIQUE_INDEX =
  'ERROR:  creating unique indexes on non-partition columns is currently unsupported';

/** Returns the script, or the problems of its statements on distributed tables. */
export function checkUnplanned(
  parsed: Parsed,
  text: string,
  distribution: Distribution,
  rules: DataLayout['rules'],
): Parsed {
  if (!parsed.ok) return parsed;
  let offset = 0;
  const problems = parsed.program.commands.flatMap((command) => {
    if (command.kind !== 'statement' || command.template.route !== undefined) return [];
    const { template, origin } = command;
    const column = distribution.get(template.relation?.name ?? '') ?? REFERENCE;
    const found = text.indexOf(origin.sql, offset);
    if (column === REFERENCE || found < 0) return [];
    offset = found;
    return problemOf(template, lexStatement(text, found).tokens, column, rules) ?? [];
  });
  return problems.length > 0 ? { ok: false, problems } : parsed;
}

function problemOf(
  { verb, relation, rows, details, inserted }: Template,
  tokens: readonly Token[],
  column: string,
  rules: DataLayout['rules'],
): Refusal | null {
  const find = (...words: string[]) =>
    tokens.find(({ kind, value }) => kind === 'name' && words.includes(value));
  const start = tokens[0]!;
  const named = find(column);
  if (verb === 'declare') return new Refusal(start, CURSOR);
  if (verb === 'update' && details?.changedColumns?.includes(column)) {
    return new Refusal(named ?? start, changedValueError(rules));
  }
  const listsColumns = inserted !== undefined && tokens[3]?.text === '(';
  if (listsColumns && !named) return new Refusal(tokens[2]!, missingValueError(rules, column));
  if (rules !== 'citus') return null;
  if (verb === 'select' && (details?.rowLock ?? null) !== null && rows.kind !== 'one') {
    return new Refusal(find('for') ?? start, MULTI_SHARD_LOCK);
  }
  const unique = verb === 'alter' ? find('unique', 'primary') : undefined;
  if (unique === undefined || named !== undefined) return null;
  if (start.value === 'create') return new Refusal(unique, UNIQUE_INDEX);
  return find('using') ? null : new Refusal(unique, uniqueKeyError(relation!.name));
}
