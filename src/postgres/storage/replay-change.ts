import { MISS } from '../buffers/buffer-pool.ts';
import { IN_BUFFERS } from '../buffers/level-history.ts';
import type { Page } from '../buffers/page.ts';
import type { TablePage } from '../heap/relation.ts';
import type { Lsn } from '../lsn.ts';
import type { Storage } from './storage.ts';

/** The page was already in shared buffers, was restored whole from WAL, or must be read first. */
export type Replayed = 'changed' | 'brought in' | 'absent';

/**
 * Replays a change to a page, leaving it dirty in shared buffers
 * (xlogutils.c:XLogReadBufferForRedoExtended). `isWhole` means that WAL holds the whole page, so no
 * read is needed. For a page outside the sample, hit or miss is drawn as for any reader.
 */
export function replayChange(
  storage: Storage,
  changed: TablePage,
  lsn: Lsn,
  isWhole: boolean,
): Replayed {
  const { pool, sampled } = storage;
  const page = storage.pageOf(changed);
  if (storage.isSeparated) return replayIfCached(storage, page, lsn);
  if (storage.census !== null) {
    storage.census.count(changed);
    return 'changed';
  }
  if (isWhole) sampled?.changed(page);
  if (sampled?.isOutside(page)) return sampled.use(page, null) ? 'changed' : 'absent';
  const buffer = pool.find(page);
  if (buffer === MISS) {
    if (!isWhole) return 'absent';
    storage.bringIn(page, lsn);
    return 'brought in';
  }
  if (!pool.touchBuffer(buffer)) return 'absent';
  sampled?.found(page, IN_BUFFERS);
  pool.accesses++;
  pool.markDirty(buffer, lsn);
  return 'changed';
}

/** On a shared volume, a page that is not in shared buffers is left to the storage. */
function replayIfCached({ pool, sampled, reads }: Storage, page: Page, lsn: Lsn): Replayed {
  const isOutside = sampled?.isOutside(page);
  if (isOutside && sampled?.isRecent(page)) return sampled.isBeingRead(page) ? 'absent' : 'changed';
  const buffer = isOutside ? MISS : pool.find(page);
  if (buffer === MISS) reads.changed(page, lsn);
  else if (pool.ioInProgress(buffer)) return 'absent';
  else pool.markDirty(buffer, lsn);
  return 'changed';
}
