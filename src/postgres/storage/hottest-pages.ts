/**
 * Ranks pages without knowing the load, for data that fits in memory. With uniformly distributed
 * keys, a page's use is proportional to the number of rows reached through it, so upper index
 * levels come first, then leaves, then heap pages. A table without an index is assumed to be
 * append-only, so only its last page counts.
 */
import { type Page, pageOf } from '../buffers/page.ts';
import type { Table } from '../heap/relation.ts';

interface Stretch {
  readonly rowsPerPage: number;
  readonly file: number;
  /** An explicit list of blocks. */
  readonly blocks?: readonly number[];
  /** Alternatively, all blocks below `end` apart from those in the sorted list `except`. */
  readonly end?: number;
  readonly except?: readonly number[];
}

/** Returns at most `limit` pages, hottest first. With sampling, only pages in the sample. */
export function hottestPages(
  tables: readonly Table[],
  limit: number,
  fileOf: (relation: number) => number,
  isFollowed: ((page: Page) => boolean) | null = null,
): Float64Array {
  const stretches = tables.flatMap((table) => stretchesOf(table, fileOf));
  stretches.sort((a, b) => b.rowsPerPage - a.rowsPerPage || a.file - b.file);
  const all = stretches.reduce((sum, { blocks = [], end = 0 }) => sum + blocks.length + end, 0);
  const hottest = new Float64Array(Math.min(limit, all));
  let count = 0;
  for (const { file, blocks = [], end = 0, except = [] } of stretches) {
    const first = pageOf(file, 0);
    for (const block of blocks) {
      if (count < limit && isFollowed?.(first + block) !== false) hottest[count++] = first + block;
    }
    for (let block = 0, excepted = 0; block < end && count < limit; block++) {
      if (block === except[excepted]) excepted++;
      else if (isFollowed === null || isFollowed(first + block)) hottest[count++] = first + block;
    }
  }
  return hottest.subarray(0, count);
}

function stretchesOf(table: Table, fileOf: (relation: number) => number): Stretch[] {
  const { heap, indexes, definition } = table;
  const { heat = 1 } = definition;
  const perPage = (pages: number) => (pages > 0 ? (heat * heap.live) / pages : 0);
  const found: Stretch[] = [];
  for (const index of indexes) {
    const file = fileOf(index.definition.relation);
    const inner = index.innerBlocks();
    const leaves = perPage(index.pages - inner.length);
    found.push({ rowsPerPage: perPage(inner.length), file, blocks: inner });
    found.push({
      rowsPerPage: leaves,
      file,
      end: index.pages,
      except: [...inner].sort((a, b) => a - b),
    });
  }
  for (const { definition: gin, pages } of table.gins) {
    found.push({ rowsPerPage: perPage(pages), file: fileOf(gin.relation), end: pages });
  }
  const file = fileOf(definition.relation);
  if (indexes.length + table.gins.length > 0) {
    found.push({ rowsPerPage: perPage(heap.pages), file, end: heap.pages });
  } else if (heap.pages > 0) {
    found.push({ rowsPerPage: perPage(1), file, blocks: [heap.pages - 1] });
  }
  return found;
}
