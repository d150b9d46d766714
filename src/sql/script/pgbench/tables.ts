/** The columns of pgbench's tables, as statements name them. */

import type { Relation } from '../../../postgres/protocol/statement.ts';
import { ACCOUNTS, BRANCHES, HISTORY, TELLERS } from '../../../workload/pgbench.ts';
import type { Token } from '../lexer.ts';
import { Refusal } from '../problem.ts';

/** A column's byte range in a row, after the tuple header. `end` is exclusive. */
export interface Column {
  readonly name: string;
  readonly start: number;
  readonly end: number;
}

export interface SqlTable {
  readonly relation: Relation;
  /** The column of the primary key; null for a table without an index. */
  readonly key: string | null;
  readonly columns: readonly Column[];
}

/** Lays out the columns. A char(n) of up to 126 characters has a length byte and no padding. */
function table(
  relation: Relation,
  key: string | null,
  widths: readonly (readonly [name: string, bytes: number])[],
): SqlTable {
  let start = 0;
  const columns = widths.map(([name, bytes]) => {
    const column = { name, start, end: start + bytes };
    start += bytes;
    return column;
  });
  return { relation, key, columns };
}

export const TABLES: readonly SqlTable[] = [
  table(ACCOUNTS, 'aid', [
    ['aid', 4],
    ['bid', 4],
    ['abalance', 4],
    ['filler', 85],
  ]),
  table(BRANCHES, 'bid', [
    ['bid', 4],
    ['bbalance', 4],
    ['filler', 89],
  ]),
  table(TELLERS, 'tid', [
    ['tid', 4],
    ['bid', 4],
    ['tbalance', 4],
    ['filler', 85],
  ]),
  table(HISTORY, null, [
    ['tid', 4],
    ['bid', 4],
    ['aid', 4],
    ['delta', 4],
    ['mtime', 8],
    ['filler', 23],
  ]),
];

/** Looks up a pgbench table by name. Throws for any other name. */
export function tableOf(name: Token): SqlTable {
  const found = TABLES.find(({ relation }) => relation.name === name.value);
  if (found !== undefined) return found;
  const names = TABLES.map(({ relation }) => relation.name);
  throw new Refusal(name, `is not a table; expected one of ${names.join(', ')}`, names);
}

/** The columns by which pgbench's tables are usually sharded. */
export const PGBENCH_COLUMNS = {
  pgbench_accounts: 'aid',
  pgbench_history: 'aid',
  pgbench_branches: 'bid',
  pgbench_tellers: 'tid',
};
