/**
 * The run of dead entries at the start of an index in row order, as in a queue table consumed from
 * the front. Scans visit a deleted row's heap page until no snapshot can see the row; a scan then
 * marks the entry dead and later scans skip it (nbtutils.c:_bt_killitems). A long transaction
 * therefore makes every consumer walk past all rows consumed since it began.
 *
 * Left out: the small cost of marked entries until vacuum removes them; the usage counts of the
 * pages passed; and the marking of deleted rows elsewhere, which are visited every time.
 */
export class DeadFront {
  /** Scans no longer visit rows before this one. */
  below = 0;
  /** All rows before this one are deleted. */
  end = 0;
  /** Rows before `seen` were found deleted when the next xid was `seenAt`. */
  private seen = 0;
  private seenAt = 0;

  /** Records that a scan from the front found no live row before `row`. */
  pass(row: number, horizon: number, nextXid: number): void {
    this.end = Math.max(this.end, row);
    if (this.seen > this.below && this.seenAt <= horizon) this.below = this.seen;
    if (this.seen > this.below || row <= this.below) return;
    this.seen = row;
    this.seenAt = nextXid;
  }

  /** Records that `row` is live: it was inserted, possibly reusing a key, or its DELETE aborted. */
  enter(row: number): void {
    this.end = Math.min(this.end, row);
    this.below = Math.min(this.below, row);
    this.seen = Math.min(this.seen, row);
  }
}
