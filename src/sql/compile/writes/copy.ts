/**
 * COPY in scripts: `COPY orders (account, total) FROM STDIN ROWS 10000`. There is no data, so ROWS
 * gives the row count, as a number or a variable. COPY is not planned.
 */

import type { Token, Tokens } from '../../script/lexer.ts';
import {
  constantOf,
  type Expression,
  ExpressionParser,
  type Names,
} from '../../script/pgbench/expression.ts';
import { Refusal } from '../../script/problem.ts';
import { readTable } from '../../script/statements/table-commands.ts';
import { PLAIN, type Template } from '../../script/template.ts';
import { leavesOf } from '../partitions/hierarchy.ts';
import { routingOf } from '../partitions/routing.ts';
import { type CatalogTable, tableName } from '../tables/catalog.ts';
import type { PlannedWorld } from '../tables/planned-tables.ts';
import { checksOfCopy } from './foreign-keys.ts';

/** A parsed COPY statement. */
export interface CopyText {
  readonly table: Token;
  readonly count: Expression;
}

/** Parses a COPY statement, or returns null if none starts here. */
export function readCopy(tokens: Tokens, names: Names): CopyText | null {
  if (!tokens.skipWords('copy')) return null;
  const table = readTable(tokens);
  skipBrackets(tokens);
  if (!tokens.skipWords('from', 'stdin')) tokens.refuse('expected FROM STDIN');
  tokens.skipWords('with');
  skipBrackets(tokens);
  if (!tokens.skipWords('rows')) {
    tokens.refuse('expected ROWS and a row count, because a script has no COPY data');
  }
  const count = readCount(tokens, names);
  tokens.expectEnd('is not supported after the row count');
  return { table, count };
}

function readCount(tokens: Tokens, names: Names): Expression {
  const { kind, text } = tokens.next;
  if (kind === 'integer') {
    tokens.take();
    return constantOf(BigInt(text));
  }
  if (kind !== 'variable') tokens.refuse('expected an integer or a :variable');
  return new ExpressionParser(tokens, names, true).operand();
}

/** Skips a parenthesized list of columns or options. */
function skipBrackets(tokens: Tokens): void {
  if (!tokens.skipSymbol('(')) return;
  while (!tokens.isAtEnd && !tokens.skipSymbol(')')) tokens.take();
}

/** Compiles COPY. All rows go to one partition: the newest, the current, or a random one. */
export function copyTemplate({ table, count }: CopyText, world: PlannedWorld): Template {
  const found = world.catalog.tables.find((each) => tableName(each) === table.value);
  const names = world.catalog.tables.map(tableName);
  if (found === undefined) throw new Refusal(table, 'is not a table in the schema', names);
  const [leaf] = found.kind === 'p' ? leavesOf(world.catalog, found) : [found];
  const planned = world.tables.find(({ catalog }) => catalog === leaf);
  if (planned === undefined) throw new Refusal(table, 'has no partitions');
  const rows = { kind: 'copy', count, routing: routingTo(found, world) } as const;
  const checks = checksOfCopy(world, found);
  const own = checks.length > 0 ? { checks } : {};
  return { verb: 'insert', relation: planned.relation, rows, details: PLAIN, ...own };
}

function routingTo(table: CatalogTable, world: PlannedWorld) {
  return table.kind === 'p' ? routingOf(world, table, null, []) : null;
}
