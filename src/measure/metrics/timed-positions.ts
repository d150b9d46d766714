import type { Nanoseconds } from '../../kernel/time.ts';
import type { Lsn } from '../../postgres/lsn.ts';

/** Positions of WAL with their instants, oldest first: a primary's flushes, or its commits. */
export class TimedPositions {
  private lsn: Float64Array;
  private at: Float64Array;
  /** The numbers of the oldest kept and of the next one; a place is its number modulo the size. */
  first = 0;
  end = 0;
  /** The position before the oldest kept. */
  private firstLsn: Lsn = 0;

  /** With room for so many at first: a power of two. */
  constructor(room = 1024) {
    this.lsn = new Float64Array(room);
    this.at = new Float64Array(room);
  }

  /** Another one would take more memory, unless some are forgotten. */
  get isFull(): boolean {
    return this.end - this.first === this.lsn.length;
  }

  push(lsn: Lsn, at: Nanoseconds): void {
    if (this.isFull) this.grow();
    const place = this.end++ & (this.lsn.length - 1);
    this.lsn[place] = lsn;
    this.at[place] = at;
  }

  lsnOf(number: number): Lsn {
    return this.lsn[number & (this.lsn.length - 1)]!;
  }

  atOf(number: number): Nanoseconds {
    return this.at[number & (this.at.length - 1)]!;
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
    const { lsn, at } = this;
    this.lsn = new Float64Array(2 * lsn.length);
    this.at = new Float64Array(2 * at.length);
    for (let n = this.first; n < this.end; n++) {
      this.lsn[n & (this.lsn.length - 1)] = lsn[n & (lsn.length - 1)]!;
      this.at[n & (this.at.length - 1)] = at[n & (at.length - 1)]!;
    }
  }
}
