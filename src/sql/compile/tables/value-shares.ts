/** How a column's rows are divided among its values, which are numbered from 1. */
import type { ColumnFacts } from './facts.ts';

/** The first values have the given frequencies, and the others share the remaining rows evenly. */
export class ValueShares {
  readonly distinct: number;
  /** The shares of all rows that the values 1, 2 ... have. Empty if all values are alike. */
  readonly frequent: readonly number[];
  /** The share of all rows that each other value has. */
  readonly other: number;
  /** The share of rows that are not null. */
  readonly total: number;
  /** The share of rows before each frequent value, and before the first other one. */
  private readonly starts: number[] = [0];

  constructor(
    distinct: number,
    facts?: Partial<Pick<ColumnFacts, 'frequencies' | 'nullFraction'>>,
  ) {
    this.distinct = Math.max(1, Math.floor(distinct));
    this.total = 1 - (facts?.nullFraction ?? 0);
    const given = (facts?.frequencies ?? []).slice(0, this.distinct);
    const sum = given.reduce((a, b) => a + b, 0);
    const others = this.distinct - given.length;
    // Rounded frequencies do not add up exactly.
    const scale = sum > 0 && (others === 0 || sum > this.total) ? this.total / sum : 1;
    this.frequent = given.map((share) => share * scale);
    for (const share of this.frequent) this.starts.push(this.starts.at(-1)! + share);
    this.other = others === 0 ? 0 : Math.max(0, this.total - sum) / others;
  }

  get isSkewed(): boolean {
    return this.frequent.length > 0;
  }

  /** Returns the share of all rows that have a value. */
  shareOf(value: number): number {
    return this.frequent[value - 1] ?? this.other;
  }

  /** Returns the share of all rows that have a lower value. */
  startOf(value: number): number {
    const listed = Math.min(value - 1, this.frequent.length);
    return this.starts[listed]! + (value - 1 - listed) * this.other;
  }

  /** Returns the value at a position from 0 up to 1 among the rows that are not null. */
  valueAt(position: number): number {
    const { starts, other, distinct } = this;
    const at = position * this.total;
    const listed = starts.length - 1;
    if (at < starts[listed]!) return starts.findIndex((start) => start > at);
    const beyond = other > 0 ? Math.floor((at - starts[listed]!) / other) : 0;
    return Math.min(distinct, listed + 1 + beyond);
  }

  /**
   * Returns the mean share of rows that a drawn value has. `chances` are the probabilities of the
   * values 1, 2 ..., the others being equally likely. Each share is multiplied by `widening`.
   */
  meanShare(chances: readonly number[] = [], widening = 1): number {
    const widened = (share: number) => Math.min(1, share * widening);
    const listed = Math.min(chances.length, this.distinct);
    const others = this.distinct - listed;
    let mean = 0;
    let left = 1;
    for (let i = 0; i < listed; i++) {
      mean += chances[i]! * widened(this.shareOf(i + 1));
      left -= chances[i]!;
    }
    if (others === 0) return mean;
    return mean + Math.max(0, left) * widened((this.total - this.startOf(listed + 1)) / others);
  }
}
