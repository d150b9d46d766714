/**
 * A distribution in bounded memory. Each power of two is split into 128 buckets (a log-linear
 * histogram, as in HdrHistogram), so a quantile is off by at most 0.4 %. Count, sum, mean, minimum
 * and maximum are exact. Merging histograms in any order gives the same result as recording into
 * one.
 */
const SUB_BUCKETS = 128;
const MOST_BUCKETS = 54 * SUB_BUCKETS; // whole numbers up to 2^53
const MARGIN = 2 * SUB_BUCKETS;
const BIAS = 1023 * SUB_BUCKETS;

const double = new Float64Array(1);
const words = new Uint32Array(double.buffer);

/** The smallest value of each bucket. */
const LOWER_BOUNDS = Float64Array.from({ length: MOST_BUCKETS + 1 }, (_, bucket) => {
  words.set([0, (bucket + BIAS) << 13]);
  return double[0]! - 1;
});

const EMPTY = new Float64Array(0);
/** The number of observations buffered before they are added to buckets. */
const NOTED = 32;

/** The quantiles that every distribution and every gauge in a report has. */
export interface UsualQuantiles {
  p50: number | null;
  p90: number | null;
  p95: number | null;
  p99: number | null;
  p999: number | null;
}

/** The statistics reported for every distribution; null without observations. */
export interface DistributionSummary extends UsualQuantiles {
  mean: number | null;
  min: number | null;
  max: number | null;
  count: number;
}

/** The reported quantiles of a histogram, each converted by `shown`. */
export function usualQuantiles(
  histogram: Histogram,
  shown: (value: number | null) => number | null,
): UsualQuantiles {
  const values = histogram.quantiles([0.5, 0.9, 0.95, 0.99, 0.999]).map(shown);
  const [p50 = null, p90 = null, p95 = null, p99 = null, p999 = null] = values;
  return { p50, p90, p95, p99, p999 };
}

/**
 * A histogram of weighted integers from 0 to 2^53 - 1, usually nanoseconds with a weight of 1.
 *
 * A run has hundreds of histograms, and each has usually left the CPU cache by its next use.
 * Observations are therefore buffered and bucketed in batches.
 */
export class Histogram {
  /** Weight, sum and extremes, excluding `atZero`. */
  private weight = 0;
  private total = 0;
  private smallest = Number.POSITIVE_INFINITY;
  private largest = 0;
  /** The weight of the value 0, and the number of rises from it. Most gauges are usually at 0. */
  private atZero = 0;
  private risesFromZero = 0;
  /** The first allocated bucket. Only the range in use is allocated, and it is usually narrow. */
  private firstBucket = 0;
  private counts = EMPTY;
  /** Per bucket, rises that start minus rises that end. A rise covers the buckets between fully. */
  private rises = EMPTY;
  private notes = EMPTY;
  private noted = 0;

  /** Records one non-negative integer. */
  record(value: number): void {
    if (this.noted === this.notes.length) this.makeRoom();
    this.notes[this.noted++] = value;
  }

  /** The number of observations, or their total weight. */
  get count(): number {
    this.settle();
    return this.weight + this.atZero;
  }

  /** The sum of all observations times their weights; exact below 2^53. */
  get sum(): number {
    this.settle();
    return this.total;
  }

  /** Records a value with the given weight. */
  recordWeighted(value: number, weight: number): void {
    if (weight <= 0) return;
    if (value === 0) this.atZero += weight;
    else this.tally(value, weight);
  }

  /** Records every value from `from` to `to` with weight 1, as a rising age passes through them. */
  recordRise(from: number, to: number): void {
    if (from === 0) this.risesFromZero++;
    else this.markRise(from, 1);
    this.markRise(to, -1);
    this.weight += to - from;
    this.total += ((from + to) / 2) * (to - from);
    if (from < this.smallest) this.smallest = from;
    if (to > this.largest) this.largest = to;
  }

  get min(): number | null {
    if (this.count === 0) return null;
    return this.atZero > 0 ? 0 : this.smallest;
  }

  get max(): number | null {
    return this.count > 0 ? this.largest : null;
  }

  get mean(): number | null {
    return this.count > 0 ? this.sum / this.count : null;
  }

  /**
   * The smallest value that at least a share p of the observations does not exceed (nearest rank),
   * or the middle of its bucket; null without observations.
   */
  quantile(p: number): number | null {
    return this.quantiles([p])[0]!;
  }

  /** Computes several quantiles in one pass. `shares` must be in ascending order. */
  quantiles(shares: readonly number[]): (number | null)[] {
    const { count, min, largest, counts, rises, firstBucket, atZero, risesFromZero } = this;
    if (min === null) return shares.map(() => null);
    const within = (bucket: number) => Math.min(largest, Math.max(min, middle(bucket)));
    const below = atZero + risesFromZero * LOWER_BOUNDS[firstBucket]!;
    let seen = below;
    let rising = risesFromZero;
    let place = 0;
    const values: number[] = [];
    for (const p of shares) {
      const rank = p * count * (1 - 1e-12); // so that 0.07 of 100 is 7 and not 7.000000000000001
      for (; seen < rank && place < counts.length; place++) {
        if (rises !== EMPTY) rising += rises[place]!;
        seen += counts[place]! + rising * widthOf(firstBucket + place);
      }
      if (p >= 1 || seen < rank) values.push(largest);
      else if (rank <= atZero) values.push(min);
      else if (rank <= below) values.push(within(bucketOf((rank - atZero) / risesFromZero)));
      else values.push(within(firstBucket + place - 1));
    }
    return values;
  }

  /** Adds all observations of another histogram. */
  merge(other: Histogram): void {
    this.settle();
    other.settle();
    other.counts.forEach((count, i) => {
      const rises = other.rises === EMPTY ? 0 : other.rises[i]!;
      if (count !== 0 || rises !== 0) this.add(other.firstBucket + i, count, rises);
    });
    this.weight += other.weight;
    this.total += other.total;
    this.atZero += other.atZero;
    this.risesFromZero += other.risesFromZero;
    if (other.smallest < this.smallest) this.smallest = other.smallest;
    if (other.largest > this.largest) this.largest = other.largest;
  }

  /** Removes all observations, at the end of the warm-up. */
  clear(): void {
    this.counts.fill(0);
    this.rises.fill(0);
    this.weight = this.total = this.atZero = this.risesFromZero = this.largest = this.noted = 0;
    this.smallest = Number.POSITIVE_INFINITY;
  }

  /** The statistics multiplied by `unit`: `summary(1e-9)` converts nanoseconds to seconds. */
  summary(unit = 1): DistributionSummary {
    const scaled = (value: number | null) => (value === null ? null : value * unit);
    const { mean, min, max, count } = this;
    const quantiles = usualQuantiles(this, scaled);
    return { mean: scaled(mean), min: scaled(min), max: scaled(max), ...quantiles, count };
  }

  private tally(value: number, weight: number): void {
    const place = this.placeOf(bucketOf(value));
    this.counts[place]! += weight;
    this.weight += weight;
    this.total += value * weight;
    if (value < this.smallest) this.smallest = value;
    if (value > this.largest) this.largest = value;
  }

  private makeRoom(): void {
    if (this.notes === EMPTY) this.notes = new Float64Array(NOTED);
    else this.settle();
  }

  /** Adds the buffered observations to their buckets. */
  private settle(): void {
    const { notes, noted } = this;
    this.noted = 0;
    for (let i = 0; i < noted; i++) this.recordWeighted(notes[i]!, 1);
  }

  /** Marks the start (1) or end (-1) of a rise, which covers only part of that bucket. */
  private markRise(value: number, sign: 1 | -1): void {
    const bucket = bucketOf(value);
    const weight = sign * (LOWER_BOUNDS[bucket]! - value);
    const place = bucket - this.firstBucket;
    const hasRoom = place >>> 0 < this.rises.length; // usually true; saves a call
    if (hasRoom) {
      this.counts[place]! += weight;
      this.rises[place]! += sign;
    } else this.add(bucket, weight, sign);
  }

  private add(bucket: number, weight: number, rises: number): void {
    const place = this.placeOf(bucket);
    this.counts[place]! += weight;
    if (rises === 0) return;
    if (this.rises === EMPTY) this.rises = new Float64Array(this.counts.length);
    this.rises[place]! += rises;
  }

  private placeOf(bucket: number): number {
    if ((bucket - this.firstBucket) >>> 0 >= this.counts.length) this.widen(bucket);
    return bucket - this.firstBucket;
  }

  /** Allocates a bucket, with a margin from a quarter of its values to four times them. */
  private widen(bucket: number): void {
    const kept = this.counts === EMPTY ? bucket : this.firstBucket;
    const first = Math.max(0, Math.min(kept, bucket - MARGIN));
    const end = Math.min(MOST_BUCKETS, Math.max(kept + this.counts.length, bucket + MARGIN));
    const widened = (numbers: Float64Array) => {
      const wider = new Float64Array(end - first);
      wider.set(numbers, kept - first);
      return wider;
    };
    this.firstBucket = first;
    this.counts = widened(this.counts);
    if (this.rises !== EMPTY) this.rises = widened(this.rises);
  }
}

/** Exponent and seven bits of mantissa are read straight off the double. */
function bucketOf(value: number): number {
  double[0] = value + 1;
  return (words[1]! >>> 13) - BIAS;
}

function widthOf(bucket: number): number {
  return LOWER_BOUNDS[bucket + 1]! - LOWER_BOUNDS[bucket]!;
}

/** The middle of the whole numbers of a bucket. */
function middle(bucket: number): number {
  const low = Math.ceil(LOWER_BOUNDS[bucket]!);
  const high = Math.ceil(LOWER_BOUNDS[bucket + 1]!) - 1;
  return high > low ? low + Math.floor((high - low) / 2) : low;
}
