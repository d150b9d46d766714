import { MISS } from '../buffers/buffer-pool.ts';
import type { TablePage } from '../heap/relation.ts';
import type { Lsn } from '../lsn.ts';
import type { Storage } from './storage.ts';

/** The page was in shared buffers; it has come there whole, from WAL; it has to be read first. */
export type Replayed = 'changed' | 'brought in' | 'absent';

/**
 * Replays a change of a page (xlogutils.c: XLogReadBufferForRedoExtended): it is in shared buffers
 * then, and dirty; `isWhole`: WAL has all of it, so that nothing is read. A page outside a sample
 * is drawn to be there or not, as for any reader.
 */
export function replayChange(
  storage: Storage,
  changed: TablePage,
  lsn: Lsn,
  isWhole: boolean,
): Replayed {
  const { pool, sampled } = storage;
  const page = storage.pageOf(changed);
  if (sampled?.isOutside(page)) {
    return isWhole || sampled.use(page, null) ? 'changed' : 'absent';
  }
  const buffer = pool.find(page);
  if (buffer === MISS) {
    if (!isWhole) return 'absent';
    storage.bringIn(page, lsn);
    return 'brought in';
  }
  if (!pool.look(buffer)) return 'absent';
  pool.accesses++;
  pool.markDirty(buffer, lsn);
  return 'changed';
}
