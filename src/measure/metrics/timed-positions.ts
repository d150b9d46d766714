import type { Nanoseconds } from '../../kernel/time.ts';
import type { Lsn } from '../../postgres/lsn.ts';

/** Positions of WAL with their instants, oldest first: a primary's flushes, or its commits. */
export class TimedPositions {
  /** By place; only who reads thousands in a row looks here himself. */
  lsns: Float64Array;
  instants: Float64Array;
  /** The numbers of the oldest kept and of the next one; a place is its number modulo the size. */
  first = 0;
  end = 0;
  /** The position before the oldest kept. */
  private firstLsn: Lsn = 0;

  /** With room for so many at first: a power of two. */
  constructor(room = 1024) {
    this.lsns = new Float64Array(room);
    this.instants = new Float64Array(room);
  }

  /** Another one would take more memory, unless some are forgotten. */
  get isFull(): boolean {
    return this.end - this.first === this.lsns.length;
  }

  push(lsn: Lsn, at: Nanoseconds): void {
    if (this.isFull) this.grow();
    const place = this.end++ & (this.lsns.length - 1);
    this.lsns[place] = lsn;
    this.instants[place] = at;
  }

  lsnOf(number: number): Lsn {
    return this.lsns[number & (this.lsns.length - 1)]!;
  }

  atOf(number: number): Nanoseconds {
    return this.instants[number & (this.instants.length - 1)]!;
  }

  get newestLsn(): Lsn {
    return this.end > this.first ? this.lsnOf(this.end - 1) : this.firstLsn;
  }

  /** Another history begins at this position. */
  begin(lsn: Lsn): void {
    this.first = this.end;
    this.firstLsn = lsn;
  }

  /** History went another way from this position on. */
  dropBeyond(lsn: Lsn): void {
    while (this.end > this.first && this.lsnOf(this.end - 1) > lsn) this.end--;
  }

  forgetBefore(number: number): void {
    if (number > this.first) this.firstLsn = this.lsnOf(number - 1);
    this.first = number;
  }

  private grow(): void {
    const { lsns, instants } = this;
    this.lsns = new Float64Array(2 * lsns.length);
    this.instants = new Float64Array(2 * instants.length);
    for (let n = this.first; n < this.end; n++) {
      this.lsns[n & (this.lsns.length - 1)] = lsns[n & (lsns.length - 1)]!;
      this.instants[n & (this.instants.length - 1)] = instants[n & (instants.length - 1)]!;
    }
  }
}
