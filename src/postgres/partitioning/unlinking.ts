/**
 * Removes the files of a dropped or rewritten table at commit: one scan of the buffer pool
 * (bufmgr.c: DropRelationsAllBuffers), plus the kernel's time to free the pages.
 */
import { MICROSECOND, MILLISECOND, type Nanoseconds } from '../../kernel/index.ts';
import { relationsOf, tablePage } from '../heap/relation.ts';
import type { Server } from '../server.ts';
import { TRUNCATED } from '../wal/contents.ts';

/**
 * Nanoseconds to check one buffer tag: with 2 GB of shared buffers and fsync off, committing a DROP
 * took 0.8 ms longer than another commit.
 */
const BUFFER_LOOKED_AT = 3;
/**
 * Truncating and unlinking a file (md.c:mdunlink). On ext4 with blocks on disk, committing a DROP
 * took 3.7 ms longer with two indexes and a TOAST table than without, mostly in the file system;
 * 0.3 with fsync off. A 32 MB file took 10 ms.
 */
const FILE_UNLINKED = 1.2 * MILLISECOND;
const PAGE_UNLINKED = 2.5 * MICROSECOND;

/** Returns the CPU time due after the commit, and a function that evicts the table's pages. */
export function unlinkFiles(
  { storage, wal }: Server,
  index: number,
  hasToast = false,
): { readonly time: Nanoseconds; readonly remove: () => void } {
  const { pages, indexes } = storage.tables[index]!;
  const files = 1 + indexes.length + (hasToast ? 1 : 0);
  const ofFiles = files * FILE_UNLINKED + pages * PAGE_UNLINKED;
  const time = storage.buffers * BUFFER_LOOKED_AT + ofFiles;
  const remove = () => {
    const { definition } = storage.tables[index]!;
    for (const relation of relationsOf(definition)) {
      const file = storage.fileOf(relation);
      wal.note(TRUNCATED, tablePage(relation, 0));
      storage.pool.drop(file);
      storage.cache.pages.drop(file);
      storage.unsynced.delete(file);
    }
  };
  return { time, remove };
}
