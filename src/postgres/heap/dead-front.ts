/**
 * The runs of dead entries at the two ends of an index in row order, as in a queue table consumed
 * from the front. A scan visits a deleted row's heap page until no snapshot can see the row; it
 * then marks the entry dead and later scans skip the heap (nbtutils.c: _bt_killitems). The leaves
 * are still read until vacuum unlinks them. A long transaction therefore makes every consumer visit
 * all rows consumed since it began.
 *
 * Left out: the marking of deleted rows between live ones.
 */
import type { BTree } from '../btree/btree.ts';
import type { Heap } from './heap.ts';

/** A run of deleted rows, from `start` up to but excluding `end`. */
export class DeadRun {
  start = 0;
  end = 0;
  /** The number of the run's entries that scans have marked dead. */
  killed = 0;
  /** Pairs of the run's length and the next xid when a scan saw that length, oldest first. */
  private sightings: number[] = [];
  private oldest = 0;
  private readonly leaves = new Map<number, LinkedLeaves>();

  /** Marks the entries that no snapshot needs any more, as a scan over the run does. */
  kill(horizon: number, nextXid: number): void {
    const { sightings } = this;
    const length = this.end - this.start;
    if (length > (sightings.at(-2) ?? this.killed)) sightings.push(length, nextXid);
    while (this.oldest < sightings.length && sightings[this.oldest + 1]! <= horizon) {
      this.killed = Math.min(length, sightings[this.oldest]!);
      this.oldest += 2;
    }
    if (this.oldest === 0 || this.oldest < sightings.length / 2) return;
    this.sightings = sightings.slice(this.oldest);
    this.oldest = 0;
  }

  /** The leaves of index `number` that hold nothing but entries of the run. */
  leavesOf(number: number, tree: BTree, heap: Heap): LinkedLeaves {
    let found = this.leaves.get(number);
    if (!found?.isCurrent(tree, heap, this)) {
      found = new LinkedLeaves(tree, heap, this.start);
      this.leaves.set(number, found);
    }
    found.extendTo(this.end);
    return found;
  }

  /** Forgets what scans have seen of more than the run's first `length` entries. */
  protected shorten(length: number): void {
    const { sightings } = this;
    this.killed = Math.min(this.killed, length);
    while (sightings.length > this.oldest && sightings.at(-2)! > length) sightings.length -= 2;
  }
}

/** The deleted rows before the first live one. */
export class DeadFront extends DeadRun {
  /** Extends the run over the rows deleted since the last call. */
  follow(heap: Heap): void {
    // Keys that were never used look like deleted rows, and may be too many to walk.
    const most = Math.min(heap.nextRow, heap.dead + heap.removed);
    while (this.end < most && heap.rows.blockOf(this.end) < 0) this.end++;
  }

  /** Records that `row` is live: it was inserted, possibly reusing a key, or its DELETE aborted. */
  enter(row: number): void {
    if (row >= this.end) return;
    this.end = row;
    this.shorten(row);
  }
}

/** The deleted rows after the last live one. */
export class DeadTail extends DeadRun {
  /** Finds the run as it is now. Rows before `first` are known to be deleted. */
  follow(heap: Heap, first: number): void {
    const least = Math.max(first, heap.nextRow - heap.dead - heap.removed);
    let row = heap.nextRow;
    while (row > least && row > this.end && heap.rows.blockOf(row - 1) < 0) row--;
    if (row === this.end) row = this.start;
    else this.shorten(0);
    while (row > least && heap.rows.blockOf(row - 1) < 0) row--;
    this.start = row;
    this.end = heap.nextRow;
  }

  /** Records that `row` is live again. */
  enter(row: number): void {
    if (row < this.start || row >= this.end) return;
    this.start = row + 1;
    this.shorten(this.end - this.start);
  }
}

/** Counts the leaves in a range of positions that vacuum has not unlinked, and their entries. */
class LinkedLeaves {
  pages = 0;
  entries = 0;
  private readonly tree: BTree;
  private readonly cleanBelow: number;
  private readonly start: number;
  private reached: number;

  constructor(tree: BTree, heap: Heap, start: number) {
    this.tree = tree;
    this.cleanBelow = heap.indexesCleanBelow;
    this.start = this.reached = start;
  }

  /** Whether the counts still hold: no vacuum or rebuild has happened, and the run only grew. */
  isCurrent(tree: BTree, heap: Heap, { start, end }: DeadRun): boolean {
    const isSame = tree === this.tree && heap.indexesCleanBelow === this.cleanBelow;
    return isSame && start === this.start && end >= this.reached;
  }

  extendTo(end: number): void {
    const { leaves } = this.tree;
    if (!leaves) return;
    for (;;) {
      const leaf = leaves.find(this.reached);
      if (leaf < 0) return;
      const upper = leaves.upper[leaf]!;
      if (upper > end || upper <= this.reached) return;
      if (leaves.unlinked[leaf] === 0) {
        this.pages++;
        this.entries += leaves.items[leaf]!;
      }
      this.reached = upper;
    }
  }
}
