/**
 * Index entries of old versions. After an update that is not HOT every index has two entries for
 * the row's key; a scan visits the old version's page too, may prune it, and once nobody can see
 * that version any more marks the entry dead, so that no scan follows it again and an insert that
 * needs its room removes it (access/nbtree: kill_prior_tuple). While a snapshot holds the horizon
 * the visits repeat, and each walks along the versions that updates in place (HOT) have left there:
 * that is what makes reads and updates slow down under a long transaction.
 *
 * One list for each row that has such entries, 32 bytes an old version, in one pool of memory.
 */
const STRIDE = 4;

/** What an index scan of a row's key went past before it came to the row. */
export interface Passed {
  /** Other pages than the row's. */
  readonly pages: number;
  readonly entries: number;
  /** Those that the entries lead to, each by a chain within its page. */
  readonly versions: number;
}

export const NOTHING_PASSED: Passed = { pages: 0, entries: 0, versions: 0 };

export class StaleVersions {
  /** Entries in use. */
  entries = 0;
  // An entry is its place in the memory, of which each field is a view.
  private blocks!: Float64Array;
  private xids!: Float64Array;
  private next!: Float64Array;
  private chains!: Float64Array;
  /** Blocks that a scan has come to. */
  private readonly seen = new Set<number>();
  private used = 0;
  private free = -1;

  constructor() {
    this.lay(new Float64Array(64 * STRIDE));
  }

  /**
   * The chain of so many versions that transaction `xid` ended on this block; returns the new head
   * of the list.
   */
  add(head: number, block: number, xid: number, versions: number): number {
    let at = this.free;
    if (at >= 0) this.free = this.next[at]!;
    else {
      if (this.used === this.blocks.length) this.grow();
      at = this.used;
      this.used += STRIDE;
    }
    this.blocks[at] = block;
    this.xids[at] = xid;
    this.next[at] = head;
    this.chains[at] = versions;
    this.entries++;
    return at;
  }

  /** Drops the newest one, whose transaction aborted. */
  drop(head: number): number {
    const following = this.next[head]!;
    this.next[head] = this.free;
    this.free = head;
    this.entries--;
    return following;
  }

  /**
   * A scan of the key of a row on block `home`: other blocks that it visits go to `visited`, those
   * below `goneBelow` have lost their entries to vacuum, those below the horizon are marked.
   * Returns the new head, and what the scan went past.
   */
  scan(head: number, home: number, horizon: number, goneBelow: number, visited: number[]) {
    const { seen } = this;
    let first = head;
    let before = -1;
    let entries = 0;
    let versions = 0;
    if (seen.size > 0) seen.clear();
    for (let at = head; at >= 0; ) {
      const following = this.next[at]!;
      const xid = this.xids[at]!;
      const block = this.blocks[at]!;
      if (xid >= goneBelow) {
        entries++;
        versions += this.chains[at]!;
        if (block !== home && !seen.has(block)) {
          seen.add(block);
          visited.push(block);
        }
      }
      if (xid < horizon || xid < goneBelow) {
        this.drop(at);
        if (before >= 0) this.next[before] = following;
        else first = following;
      } else before = at;
      at = following;
    }
    const passed: Passed = { pages: visited.length, entries, versions };
    return { head: first, passed };
  }

  get bytes(): number {
    return this.blocks.byteLength;
  }

  private grow(): void {
    const former = this.blocks;
    this.lay(new Float64Array(2 * former.length));
    this.blocks.set(former);
  }

  private lay(memory: Float64Array): void {
    this.blocks = memory;
    this.xids = memory.subarray(1);
    this.next = memory.subarray(2);
    this.chains = memory.subarray(3);
  }
}
