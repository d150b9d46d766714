/** Refuses tables that are too large to plan, before any time is spent on their files. */
import { PAGE_BYTES } from '../../../hardware/sizes.ts';
import { Table, type TableDefinition } from '../../../postgres/heap/relation.ts';
import type { PlanError } from '../request.ts';

const TERABYTE = 0x100_0000_0000;
/** pg_class.relpages is a 32-bit integer. */
const MOST_PAGES = 0x7fff_ffff;
/** The planner's files are created segment by segment, one for each gigabyte. */
const MOST_TERABYTES = 1024;

/** One error for the first table that is over a limit, alone or with those before it. */
export function sizeErrors(definitions: readonly TableDefinition[]): PlanError[] {
  const terabytes = (pages: number) => Math.ceil((pages * PAGE_BYTES) / TERABYTE);
  let total = 0;
  for (const definition of definitions) {
    const { heap, indexes, pages } = new Table(definition);
    const largest = Math.max(heap.pages, ...indexes.map((index) => index.pages));
    total += pages;
    const isTooLarge = largest > MOST_PAGES;
    if (!isTooLarge && terabytes(total) <= MOST_TERABYTES) continue;
    const message = isTooLarge
      ? `${definition.rows} rows of ${definition.name} take ${terabytes(largest)} TB; ` +
        `the limit is ${terabytes(MOST_PAGES)} TB for one table, partition or index`
      : `with ${definition.name} the tables are over the limit of ${MOST_TERABYTES} TB in total`;
    const hint = isTooLarge ? 'Use fewer rows or more partitions.' : 'Use fewer rows.';
    const at = {
      kind: 'statistics',
      table: definition.parent ?? definition.name,
      column: null,
    } as const;
    return [{ at, offset: -1, message, detail: null, hint }];
  }
  return [];
}
