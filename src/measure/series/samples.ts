import { type Nanoseconds, toSeconds } from '../../kernel/time.ts';
import type { Clock } from './gauge.ts';
import type { SeriesPoints } from './series.ts';

/** Several series that are sampled together. A sample's time is the start of its interval. */
export class Samples {
  private readonly clock: Clock;
  private readonly read: (elapsed: Nanoseconds) => ArrayLike<number>;
  private readonly instants: number[] = [];
  private readonly rows: ArrayLike<number>[] = [];
  private since: Nanoseconds;

  /** `read` returns a new array with one value per series, or NaN where a value is missing. */
  constructor(clock: Clock, read: (elapsed: Nanoseconds) => ArrayLike<number>) {
    this.clock = clock;
    this.read = read;
    this.since = clock.now;
  }

  /** Takes a sample, unless no time has passed since the previous one. */
  take(): void {
    const { now } = this.clock;
    if (now <= this.since) return;
    this.instants.push(toSeconds(this.since));
    this.rows.push(this.read(now - this.since));
    this.since = now;
  }

  /** Takes a last sample and returns the series by name, except those without a nonzero value. */
  points(names: readonly string[]): { [name: string]: SeriesPoints } {
    this.take();
    const { instants, rows } = this;
    const series: { [name: string]: SeriesPoints } = {};
    names.forEach((name, i) => {
      if (!rows.some((row) => row[i])) return;
      series[name] = { t: [...instants], v: rows.map((row) => rounded(row[i]!)) };
    });
    return series;
  }
}

/** Rounds to the four significant digits that a plot shows; NaN becomes null. */
export function rounded(value: number): number | null {
  if (Number.isNaN(value)) return null;
  return Number.isInteger(value) && value < 10_000 ? value : Number(value.toPrecision(4));
}
