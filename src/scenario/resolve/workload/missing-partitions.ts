/** Warns of partitioned tables that have no partition to hold their rows. */
import { factsFor, partitionsOf } from '../../../sql/compile/partitions/hierarchy.ts';
import type { PlanAnswer } from '../../../sql/compile/request.ts';
import { tableName } from '../../../sql/compile/tables/catalog.ts';
import type { Context } from '../context.ts';
import { writtenKey } from './statistics.ts';

/** Reports such a table if it is given rows, or if a script names it and none creates a part. */
export function warnOfMissingPartitions(
  context: Context,
  { catalog, facts }: PlanAnswer,
  scripts: readonly { readonly text: string }[],
): void {
  const words = new Set(scripts.flatMap(({ text }) => text.toLowerCase().match(/\w+/g) ?? []));
  for (const table of catalog.tables.filter(({ kind }) => kind === 'p')) {
    const parts = partitionsOf(catalog, table);
    if (parts.some((each) => facts[tableName(each)]?.isAbsent !== true)) continue;
    const hasRows = (factsFor(catalog, facts, table)?.rows ?? 0) > 0;
    if (!hasRows && (parts.length > 0 || !words.has(table.name.toLowerCase()))) continue;
    const key = writtenKey(context, context.file.workload.statistics, tableName(table));
    const path = ['workload', ...(key === undefined ? ['schema'] : ['statistics', key])];
    const why =
      'is partitioned but has no partition, so it holds no rows and statements find none; ' +
      'add partitions to the schema or in workload.partitions';
    const object = { kind: 'table', name: tableName(table) } as const;
    context.findings.warning('likely-mistake', path, why, { object, atKey: true });
  }
}
