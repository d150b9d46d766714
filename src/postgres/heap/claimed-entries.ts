/**
 * The progress of job queues that claim rows with SKIP LOCKED and then UPDATE a column of the index
 * they scanned. Each update leaves a dead entry at the start of the scanned range, and the next
 * claim continues after it. Rows have no status, so claims start again when they reach the end.
 *
 * Left out: a claim that is rolled back counts too, and dead entries stay until vacuum even if an
 * insert on their leaf would remove them.
 */
import type { BTree } from '../btree/btree.ts';
import { DeadRun } from './dead-front.ts';

/** One range of an index from which jobs are claimed. */
export class ClaimedRange {
  /** The offset in the range at which the next claim starts. */
  next = 0;
  private readonly marked = new DeadRun();
  private readonly vacuumed = new DeadRun();

  /** Records that the row at `offset` has left the range. */
  leave(offset: number): void {
    this.next = Math.max(this.next, offset + 1);
    this.vacuumed.end = ++this.marked.end;
  }

  /**
   * Passes the dead entries as a scan does. Returns how many are on the leaves, and for how many of
   * those the heap is visited. Vacuum has removed the entries of transactions before `cleanBelow`.
   */
  pass(horizon: number, cleanBelow: number, nextXid: number) {
    const { marked, vacuumed } = this;
    vacuumed.kill(cleanBelow, nextXid);
    const entries = marked.end - vacuumed.killed;
    const visited = Math.min(entries, marked.end - marked.killed);
    marked.kill(horizon, nextXid);
    return { entries, visited };
  }
}

/** Where a claim found a row: `offset` entries into the range that starts at `from`. */
interface Claim {
  readonly tree: BTree;
  readonly from: number;
  readonly offset: number;
}

export class ClaimedEntries {
  private readonly ranges = new WeakMap<BTree, Map<number, ClaimedRange>>();
  /** The rows that claims have found and that have not left their range yet. */
  private readonly found = new Map<number, Claim>();

  /** Returns the range that starts at `from`; undefined until a claimed row has left it. */
  rangeAt(tree: BTree, from: number): ClaimedRange | undefined {
    return this.ranges.get(tree)?.get(from);
  }

  noteFound(row: number, claim: Claim): void {
    this.found.set(row, claim);
  }

  /** Records that an UPDATE has set a column that `tree` uses. */
  noteUpdated(row: number, tree: BTree): void {
    const claim = this.found.get(row);
    if (claim?.tree !== tree) return;
    this.found.delete(row);
    const ranges = this.ranges.get(tree) ?? new Map<number, ClaimedRange>();
    const range = ranges.get(claim.from) ?? new ClaimedRange();
    this.ranges.set(tree, ranges.set(claim.from, range));
    range.leave(claim.offset);
  }

  noteDeleted(row: number): void {
    this.found.delete(row);
  }
}
