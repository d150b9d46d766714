import { blockOf, fileOf, hashOf, type Page } from './page.ts';

/**
 * A hash table from pages to small integers, for files of which few pages are cached. It uses
 * linear probing with backward-shift deletion, and doubles above a load of one half. Eight adjacent
 * blocks share a slot, which holds their key and values together. If no pages are adjacent, it
 * takes 80 bytes per page.
 */
const FIRST_BITS = 6;
/** Blocks that share a slot; a power of 2. */
const NEIGHBOURS = 8;
const WITHIN = NEIGHBOURS - 1;
const BITS_WITHIN = 3;
/** A slot: the file plus 1, or 0; the first block over NEIGHBOURS; each block's number plus 1. */
const NUMBERS = 2;
const SLOT = NUMBERS + NEIGHBOURS;
const EMPTY = 0;

export class ScatteredPages {
  private slots!: Int32Array;
  private mask = 0;
  private shift = 0; // the upper bits of a hash are the home slot
  private used = 0;
  /** The slot of the last insert or removal, since adjacent pages are likely to follow. */
  private last = 0;

  constructor() {
    this.makeRoom(FIRST_BITS);
  }

  get bytes(): number {
    return this.slots.byteLength;
  }

  clear(): void {
    this.slots.fill(EMPTY);
    this.used = 0;
  }

  /** The value stored for a page, or -1. */
  find(page: Page): number {
    const { slots, mask } = this;
    const file = fileOf(page);
    const block = blockOf(page);
    const group = block >>> BITS_WITHIN;
    let slot = hashOf(file, group) >>> this.shift;
    for (;;) {
      const at = SLOT * slot;
      const held = slots[at]!;
      if (held === file + 1 && slots[at + 1] === group) {
        return slots[at + NUMBERS + (block & WITHIN)]! - 1;
      }
      if (held === EMPTY) return -1;
      slot = (slot + 1) & mask;
    }
  }

  /** Inserts a page, which must be absent. */
  insert(page: Page, number: number): void {
    const file = fileOf(page);
    const group = blockOf(page) >>> BITS_WITHIN;
    let at = this.placeOf(file, group);
    if (this.slots[at] === EMPTY) {
      if (2 * ++this.used > this.mask + 1) {
        this.grow();
        at = this.placeOf(file, group);
      }
      this.slots[at] = file + 1;
      this.slots[at + 1] = group;
    }
    this.slots[at + NUMBERS + (blockOf(page) & WITHIN)] = number + 1;
  }

  /** Removes a page, which must be present. */
  remove(page: Page): void {
    const { slots } = this;
    const at = this.placeOf(fileOf(page), blockOf(page) >>> BITS_WITHIN);
    slots[at + NUMBERS + (blockOf(page) & WITHIN)] = 0;
    for (let i = at + NUMBERS; i < at + SLOT; i++) if (slots[i] !== 0) return;
    this.used--;
    this.close(at / SLOT);
  }

  /** The number of pages of each file that has any. */
  pagesByFile(): Map<number, number> {
    const { slots } = this;
    const files = new Map<number, number>();
    for (let at = 0; at < slots.length; at += SLOT) {
      if (slots[at] === EMPTY) continue;
      let pages = files.get(slots[at]! - 1) ?? 0;
      for (let i = at + NUMBERS; i < at + SLOT; i++) if (slots[i] !== 0) pages++;
      files.set(slots[at]! - 1, pages);
    }
    return files;
  }

  /** The offset of a key's slot, or of the empty slot where it would be inserted. */
  private placeOf(file: number, group: number): number {
    const { slots, mask, last } = this;
    if (slots[last] === file + 1 && slots[last + 1] === group) return last;
    let slot = hashOf(file, group) >>> this.shift;
    for (;;) {
      const at = SLOT * slot;
      const held = slots[at]!;
      if (held === EMPTY || (held === file + 1 && slots[at + 1] === group)) {
        this.last = at;
        return at;
      }
      slot = (slot + 1) & mask;
    }
  }

  /** Closes the gap at an emptied slot by shifting displaced entries back. */
  private close(empty: number): void {
    const { slots, mask } = this;
    let hole = empty;
    for (let slot = (hole + 1) & mask; slots[SLOT * slot] !== EMPTY; slot = (slot + 1) & mask) {
      const home = hashOf(slots[SLOT * slot]! - 1, slots[SLOT * slot + 1]!) >>> this.shift;
      if (((slot - home) & mask) < ((slot - hole) & mask)) continue; // its home is after the hole
      for (let i = 0; i < SLOT; i++) slots[SLOT * hole + i] = slots[SLOT * slot + i]!;
      hole = slot;
    }
    for (let i = 0; i < SLOT; i++) slots[SLOT * hole + i] = EMPTY;
  }

  private makeRoom(bits: number): void {
    this.slots = new Int32Array(SLOT << bits);
    this.mask = (1 << bits) - 1;
    this.shift = 32 - bits;
  }

  private grow(): void {
    const { slots, mask } = this;
    this.makeRoom(33 - this.shift);
    for (let from = 0; from <= SLOT * mask; from += SLOT) {
      if (slots[from] === EMPTY) continue;
      const to = this.placeOf(slots[from]! - 1, slots[from + 1]!);
      for (let i = 0; i < SLOT; i++) this.slots[to + i] = slots[from + i]!;
    }
  }
}
