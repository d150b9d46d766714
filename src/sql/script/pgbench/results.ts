/** The columns of pgbench's tables as `pgbench -i` fills them, for `\gset`. */
import type { ResultColumn, ResultSource } from '../results.ts';
import { returnedRow } from '../results.ts';
import type { Template } from '../template.ts';
import { TABLES } from './tables.ts';

/** Rows of each branch. */
const ROWS: Readonly<Record<string, number>> = {
  pgbench_accounts: 100_000,
  pgbench_tellers: 10,
  pgbench_branches: 1,
};

/** Balances stay at their initial 0. */
export function pgbenchSource({ relation, rows }: Template, scale: number): ResultSource {
  const table = TABLES.find((each) => each.relation === relation);
  const perBranch = ROWS[relation?.name ?? ''] ?? 0;
  const all = perBranch * scale;
  const column = (name: string): ResultColumn | undefined => {
    if (table === undefined || all === 0) return undefined;
    if (name.endsWith('balance')) return { value: () => 0n, distinct: 0 };
    if (name !== table.key && name !== 'bid') return undefined;
    const repeats = name === table.key ? 1 : perBranch;
    return {
      distinct: all / repeats,
      value: (at) => BigInt(1 + Math.floor(returnedRow(at, table.relation.index, all) / repeats)),
    };
  };
  return { column, rows: rows.kind === 'all' ? all : rows.kind === 'list' ? rows.keys.length : 1 };
}
