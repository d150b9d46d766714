/**
 * A table's pg_class entry: the estimates that vacuum and analyze write, and relfrozenxid. It is
 * shared by the whole cluster, because WAL replicates it to standbys.
 */
import type { Table } from '../heap/relation.ts';

export interface CatalogEntry {
  /** Estimated rows, null before the first vacuum or analyze (up to version 13: 0; then -1). */
  reltuples: number | null;
  relpages: number;
  /** The number of all-frozen pages in the visibility map at the last vacuum. */
  relallfrozen: number;
  /** All xids in the table that are older than this are frozen. */
  relfrozenxid: number;
}

/** The entry after the initial load: `pgbench -i` vacuums, COPY alone does not. */
export function catalogEntry({ definition, heap }: Table): CatalogEntry {
  const { rows, isVacuumed = true, isFrozen = true, loadedXid = 3 } = definition;
  return {
    reltuples: isVacuumed ? rows : null,
    relpages: isVacuumed ? heap.pages : 0,
    relallfrozen: isVacuumed && isFrozen ? heap.pages : 0,
    relfrozenxid: loadedXid,
  };
}

/**
 * Estimates a table's rows from a partial scan (vacuum.c:vac_estimate_reltuples): scanned pages
 * count as found, the rest at the previous density. Since version 15, a vacuum that read one page,
 * or under 2 % of a table that has not grown, keeps the old estimate.
 */
export function estimatedRows(
  before: Pick<CatalogEntry, 'reltuples' | 'relpages'>,
  pages: number,
  scannedPages: number,
  scannedRows: number,
  version: number,
): number {
  const { reltuples, relpages } = before;
  if (scannedPages >= pages) return scannedRows;
  if (scannedPages === 0) return reltuples ?? 0;
  if (version >= 15 && reltuples !== null) {
    if (relpages === pages && scannedPages < pages * 0.02) return reltuples;
    if (scannedPages <= 1) return reltuples;
  }
  if (reltuples === null || relpages === 0) {
    return Math.floor((scannedRows / scannedPages) * pages + 0.5);
  }
  const density = reltuples / relpages;
  return Math.floor(density * (pages - scannedPages) + scannedRows + 0.5);
}
