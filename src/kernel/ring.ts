import { lengthened } from './lengthened.ts';

/** A first-in-first-out queue of small integers that grows by doubling. */
export class Ring {
  private items = new Int32Array(16); // V8 keeps up to 64 bytes inline on its heap
  private head = 0;
  private tail = 0;

  get length(): number {
    return this.tail - this.head;
  }

  push(item: number): void {
    if (this.length === this.items.length) this.grow();
    this.items[this.tail++ & (this.items.length - 1)] = item;
  }

  /** Removes and returns the oldest item. The queue must not be empty. */
  shift(): number {
    const item = this.items[this.head++ & (this.items.length - 1)]!;
    if (this.head === this.tail) this.head = this.tail = 0; // keeps the counters small
    return item;
  }

  includes(item: number): boolean {
    for (let i = this.head; i < this.tail; i++) {
      if (this.items[i & (this.items.length - 1)] === item) return true;
    }
    return false;
  }

  replace(item: number, by: number): void {
    for (let i = this.head; i < this.tail; i++) {
      const at = i & (this.items.length - 1);
      if (this.items[at] === item) this.items[at] = by;
    }
  }

  private grow(): void {
    const count = this.items.length;
    const start = this.head & (count - 1);
    this.items = lengthened(this.items, 2 * count).copyWithin(count, 0, start);
    this.head = start;
    this.tail = start + count;
  }
}
