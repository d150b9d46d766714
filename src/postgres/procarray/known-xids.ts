/**
 * A standby's view of its primary's transactions (procarray.c: KnownAssignedXids). Every ID up to
 * the newest seen in WAL counts as running until its commit or abort record is replayed, or a
 * running-transactions record shows that it has ended.
 *
 * IDs are assigned in order, so the oldest running ID only moves forward. Subtransaction IDs count
 * as ended on assignment, since their parent's ID is older.
 *
 * Left out: the time to scan the array.
 */
import type { Xid } from './ordered-xids.ts';

const FIRST_CAPACITY = 1024;

export class KnownXids {
  /** All earlier IDs have ended in the replayed WAL. */
  oldest: Xid;
  /** The newest ID that has ended. */
  private newest: Xid;
  private ended = new Uint8Array(FIRST_CAPACITY);

  constructor(oldest: Xid) {
    this.oldest = oldest;
    this.newest = oldest - 1;
  }

  /** Marks `xid` as ended when its commit or abort record is replayed. */
  end(xid: Xid): void {
    if (xid < this.oldest) return;
    while (xid - this.oldest >= this.ended.length) this.grow();
    this.ended[xid & (this.ended.length - 1)] = 1;
    if (xid > this.newest) this.newest = xid;
    if (xid === this.oldest) this.proceed();
  }

  /** xl_running_xacts: marks all older IDs as ended, with or without a record. */
  endBefore(xid: Xid): void {
    while (this.oldest < xid) this.dropOldest();
    if (this.newest < this.oldest) this.newest = this.oldest - 1;
    this.proceed();
  }

  private proceed(): void {
    while (this.oldest <= this.newest && this.ended[this.oldest & (this.ended.length - 1)] === 1) {
      this.dropOldest();
    }
  }

  private dropOldest(): void {
    this.ended[this.oldest & (this.ended.length - 1)] = 0;
    this.oldest++;
  }

  private grow(): void {
    const before = this.ended;
    this.ended = new Uint8Array(2 * before.length);
    for (let xid = this.oldest; xid <= this.newest; xid++) {
      this.ended[xid & (this.ended.length - 1)] = before[xid & (before.length - 1)]!;
    }
  }
}
