/** The rows that a node has buffered, as the values of the slots that nodes above need. */
import type { Slots } from './plan-work.ts';

export class Store {
  count = 0;
  private readonly rows: number[] = [];
  private readonly slots: Slots;
  private readonly named: readonly number[];

  constructor(slots: Slots, named: readonly number[]) {
    this.slots = slots;
    this.named = named;
  }

  /** Stores the current slot values `rows` times. */
  put(rows: number): void {
    this.count += rows;
    const { named, slots } = this;
    if (named.length === 0) return;
    for (let i = 0; i < rows; i++) for (const slot of named) this.rows.push(slots[slot]!);
  }

  /** Whether rows must be passed up one at a time. */
  get isNamed(): boolean {
    return this.named.length > 0;
  }

  /** Loads the stored row at index `place` into `slots`. */
  restore(place: number, slots = this.slots): void {
    const { named, rows } = this;
    const first = place * named.length;
    for (let i = 0; i < named.length; i++) slots[named[i]!] = rows[first + i]!;
  }
}
