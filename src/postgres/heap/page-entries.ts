/**
 * What is stored of the changed pages of one table: for each an entry of 56 bytes and two bits a
 * row, found by its block over an open-addressing index. An entry is its place in memory, counted
 * in numbers of 16 bits; all its fields lie together, each as narrow as Postgres has it or as it
 * can be. Ids are wider than Postgres's, since they do not wrap around here.
 */

import type { Lsn } from '../lsn.ts';

/** Fields of 16 bits, */
const FLAGS = 0;
const POINTERS = 1;
const UNUSED = 2;
const REDIRECTS = 3;
const STUBS = 4;
const LIVE = 5;
const DEAD = 6;
const UNFROZEN = 7;
/** behind them those of 32, counted in their own width, */
const DEAD_HEAD = 4;
const BLOCK = 5;
/** those of 64, */
const PRUNE_XID = 3;
const NEWEST_XID = 4;
const OLDEST_XID = 5;
const LSN = 6;
/** and the bits of the rows, in words of 16. */
const ROW_BITS = 28;
const ROWS_IN_WORD = 8;

/** Of a row that was loaded on a page: it is not there any more; its version is heap-only. */
export const GONE = 1;
export const IS_HEAP_ONLY = 2;

const FIRST_BITS = 6;

export class PageEntries {
  /** How many there are. */
  count = 0;
  /** Three views of the same memory. */
  private narrow = new Int16Array(0);
  private middle = new Int32Array(0);
  private wide = new Float64Array(0);
  /** From one entry to the next. */
  private readonly stride: number;
  /** Entries by the upper bits of their blocks' hashes, -1 where there is none; half are free. */
  private index = new Int32Array(1 << FIRST_BITS).fill(-1);
  private shift = 32 - FIRST_BITS;
  /** The one that was found last: one change asks for its page many times. */
  private lastBlock = -1;
  private lastEntry = -1;

  constructor(rowsPerPage: number) {
    this.stride = (ROW_BITS + Math.ceil(rowsPerPage / ROWS_IN_WORD) + 3) & ~3;
  }

  /** The entry of a changed page; -1 if it is as loaded (or as new). */
  find(block: number): number {
    return block === this.lastBlock ? this.lastEntry : this.lookUp(block);
  }

  /** The entry of the page that was the first, the second, ... to be changed; from 0 on. */
  entryAt(number: number): number {
    return number * this.stride;
  }

  /** Memory of this structure in bytes. */
  get bytes(): number {
    return this.narrow.byteLength + this.index.byteLength;
  }

  block(entry: number): number {
    return this.middle[(entry >> 1) + BLOCK]! >>> 0;
  }

  flags(entry: number): number {
    return this.narrow[entry + FLAGS]!;
  }

  /** Sets some flags, and clears others. */
  flag(entry: number, set: number, cleared = 0): void {
    this.narrow[entry + FLAGS] = (this.narrow[entry + FLAGS]! & ~cleared) | set;
  }

  /** Line pointers: all, */
  pointers(entry: number): number {
    return this.narrow[entry + POINTERS]!;
  }

  /** those that are free, */
  unused(entry: number): number {
    return this.narrow[entry + UNUSED]!;
  }

  /** those that lead to another, */
  redirects(entry: number): number {
    return this.narrow[entry + REDIRECTS]!;
  }

  /** and dead ones, which wait for vacuum. */
  stubs(entry: number): number {
    return this.narrow[entry + STUBS]!;
  }

  /** There are so many more of each, or fewer. */
  addPointers(entry: number, all: number, unused: number, redirects: number, stubs: number): void {
    const { narrow } = this;
    narrow[entry + POINTERS]! += all;
    narrow[entry + UNUSED]! += unused;
    narrow[entry + REDIRECTS]! += redirects;
    narrow[entry + STUBS]! += stubs;
  }

  /** Versions of rows: live ones, */
  live(entry: number): number {
    return this.narrow[entry + LIVE]!;
  }

  /** dead ones that are not removed yet, */
  dead(entry: number): number {
    return this.narrow[entry + DEAD]!;
  }

  /** and live ones that came after loading or the last freezing. */
  unfrozen(entry: number): number {
    return this.narrow[entry + UNFROZEN]!;
  }

  /** There are so many more of each, or fewer. */
  addVersions(entry: number, live: number, dead: number, unfrozen: number): void {
    const { narrow } = this;
    narrow[entry + LIVE]! += live;
    narrow[entry + DEAD]! += dead;
    narrow[entry + UNFROZEN]! += unfrozen;
  }

  /** The list of the dead ones (`dead-versions.ts`). */
  deadHead(entry: number): number {
    return this.middle[(entry >> 1) + DEAD_HEAD]!;
  }

  setDeadHead(entry: number, head: number): void {
    this.middle[(entry >> 1) + DEAD_HEAD] = head;
  }

  /** pd_prune_xid: the oldest transaction that may have left something; 0 for none. */
  pruneXid(entry: number): number {
    return this.wide[(entry >> 2) + PRUNE_XID]!;
  }

  setPruneXid(entry: number, xid: number): void {
    this.wide[(entry >> 2) + PRUNE_XID] = xid;
  }

  /** The newest transaction that made or ended a version. */
  newestXid(entry: number): number {
    return this.wide[(entry >> 2) + NEWEST_XID]!;
  }

  setNewestXid(entry: number, xid: number): void {
    this.wide[(entry >> 2) + NEWEST_XID] = xid;
  }

  /** The oldest that made a version which is not frozen; 0 for none. */
  oldestXid(entry: number): number {
    return this.wide[(entry >> 2) + OLDEST_XID]!;
  }

  setOldestXid(entry: number, xid: number): void {
    this.wide[(entry >> 2) + OLDEST_XID] = xid;
  }

  lsn(entry: number): Lsn {
    return this.wide[(entry >> 2) + LSN]!;
  }

  setLsn(entry: number, lsn: Lsn): void {
    this.wide[(entry >> 2) + LSN] = lsn;
  }

  /** `GONE` and `IS_HEAP_ONLY` of a row, by its place among those that were loaded on the page. */
  row(entry: number, slot: number): number {
    return (this.narrow[entry + ROW_BITS + (slot >> 3)]! >> (2 * (slot & 7))) & 3;
  }

  setRow(entry: number, slot: number, bits: number): void {
    const at = entry + ROW_BITS + (slot >> 3);
    const shift = 2 * (slot & 7);
    this.narrow[at] = (this.narrow[at]! & ~(3 << shift)) | (bits << shift);
  }

  /** An entry for a block that has none; all else in it is 0. */
  protected add(block: number): number {
    const entry = this.entryAt(this.count++);
    if (entry === this.narrow.length) this.makeRoom();
    this.middle[(entry >> 1) + BLOCK] = block;
    if (2 * this.count <= this.index.length) this.enter(entry);
    else {
      this.index = new Int32Array(2 * this.index.length).fill(-1);
      this.shift--;
      for (let i = 0; i < this.count; i++) this.enter(this.entryAt(i));
    }
    return entry;
  }

  /** No flags, no line pointers and no versions. */
  protected empty(entry: number): void {
    for (let field = FLAGS; field <= UNFROZEN; field++) this.narrow[entry + field] = 0;
  }

  private lookUp(block: number): number {
    const { index, middle } = this;
    for (let at = this.homeOf(block); ; at = (at + 1) & (index.length - 1)) {
      const entry = index[at]!;
      if (entry < 0) return -1;
      if (middle[(entry >> 1) + BLOCK] !== (block | 0)) continue;
      this.lastBlock = block;
      this.lastEntry = entry;
      return entry;
    }
  }

  private enter(entry: number): void {
    const { index } = this;
    let at = this.homeOf(this.block(entry));
    while (index[at]! >= 0) at = (at + 1) & (index.length - 1);
    index[at] = entry;
  }

  /** Fibonacci hashing: neighbouring blocks land far apart. */
  private homeOf(block: number): number {
    return Math.imul(block, 0x9e3779b1) >>> this.shift;
  }

  /** For a quarter more. */
  private makeRoom(): void {
    const narrow = new Int16Array(this.entryAt(this.count + (this.count >> 2) + 16));
    narrow.set(this.narrow);
    this.narrow = narrow;
    this.middle = new Int32Array(narrow.buffer);
    this.wide = new Float64Array(narrow.buffer);
  }
}
