/**
 * The disk space of one slot's spill files, in pg_replslot/ (reorderbuffer.c). A transaction's
 * files are removed once it has been sent or rolled back. A walsender that exits leaves its files,
 * until the slot is read again or dropped, or the server restarts.
 *
 * Left out: the disk I/O of the files, which are taken to stay in the OS page cache.
 */
import type { Disk } from '../../hardware/disk.ts';
import type { Xid } from '../../postgres/procarray/ordered-xids.ts';

export class SpillFiles {
  private readonly disk: Disk;
  private readonly sizes = new Map<Xid, number>();

  constructor(disk: Disk) {
    this.disk = disk;
  }

  /** Appends to a transaction's files. Returns false if the disk fills up first. */
  append(xid: Xid, bytes: number): boolean {
    const { disk, sizes } = this;
    const written = Math.min(bytes, disk.freeBytes);
    if (written > 0 && disk.allocate(written)) sizes.set(xid, (sizes.get(xid) ?? 0) + written);
    return written === bytes;
  }

  /** Frees `bytes` of a transaction's files, or by default all of them. */
  remove(xid: Xid, bytes = Number.POSITIVE_INFINITY): void {
    const size = this.sizes.get(xid) ?? 0;
    this.disk.release(Math.min(bytes, size));
    if (bytes < size) this.sizes.set(xid, size - bytes);
    else this.sizes.delete(xid);
  }

  /** Removes the files of all transactions (ReorderBufferCleanupSerializedTXNs). */
  clear(): void {
    for (const xid of this.sizes.keys()) this.remove(xid);
  }
}
