/**
 * Page allocation in an index file. Leaves that vacuum has emptied and unlinked are reused once no
 * scan can still reach them (nbtpage.c:BTPageIsRecyclable), so the index of a queue table keeps its
 * size. A later vacuum detects this. Since version 14 the same vacuum also checks at the end of its
 * pass (_bt_pendingfsm_finalize), which succeeds if other transactions have started and finished in
 * the meantime.
 */
export class IndexFile {
  pages: number;
  private free: number[] = [];
  /** Unlinked blocks, oldest first, and the next xid at the time each was unlinked. */
  private unlinked: number[] = [];
  private unlinkedAt: number[] = [];

  constructor(pages: number) {
    this.pages = pages;
  }

  /** Allocates a block, reusing a free one before extending the file. */
  take(): number {
    return this.free.pop() ?? this.pages++;
  }

  /** Records that vacuum unlinked `block` when the next xid was `nextXid`. */
  unlink(block: number, nextXid: number): void {
    this.unlinked.push(block);
    this.unlinkedAt.push(nextXid);
  }

  /** Reclaims an unlinked page for an insert. Returns its block, or a new one if it was reused. */
  revive(block: number): number {
    const unlinked = this.unlinked.indexOf(block);
    const free = this.free.indexOf(block);
    if (unlinked >= 0) {
      this.unlinked.splice(unlinked, 1);
      this.unlinkedAt.splice(unlinked, 1);
    } else if (free >= 0) this.free.splice(free, 1);
    else return this.take();
    return block;
  }

  /** Frees the unlinked pages that no transaction can reach, given the xmin `horizon`. */
  recycle(horizon: number): void {
    const kept = this.unlinkedAt.findIndex((nextXid) => nextXid >= horizon);
    const free = kept < 0 ? this.unlinked.length : kept;
    if (free === 0) return;
    this.unlinkedAt.splice(0, free);
    this.free = [...this.free, ...this.unlinked.splice(0, free)].sort((a, b) => b - a);
  }
}
