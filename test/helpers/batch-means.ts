/**
 * Estimates the mean of a correlated sequence and its standard error by batch means. After a 10%
 * warm-up, the sequence is cut into 30 long batches whose means are nearly independent.
 */
export class BatchMeans {
  private static readonly BATCHES = 30;
  count = 0;
  private readonly batchLength: number;
  private readonly sums = new Float64Array(BatchMeans.BATCHES);
  private batch = -1; // the warm-up precedes the first batch
  private left: number;

  constructor(expectedCount: number) {
    this.left = Math.floor(expectedCount / 10);
    this.batchLength = Math.floor((expectedCount - this.left) / BatchMeans.BATCHES);
  }

  add(x: number): void {
    this.count++;
    if (this.left === 0) {
      this.left = this.batchLength;
      this.batch++;
    }
    this.left--;
    if (this.batch >= 0 && this.batch < BatchMeans.BATCHES) this.sums[this.batch]! += x;
  }

  get mean(): number {
    return average(this.means);
  }

  get standardError(): number {
    const { means } = this;
    return Math.sqrt(products(means, means) / (means.length - 1) / means.length);
  }

  /**
   * Batch means with a control variate: regresses each batch on a quantity with a known mean
   * (Lavenberg and Welch, "A perspective on the use of control variables", 1981).
   */
  controlledBy(control: BatchMeans, exactly: number): Estimate {
    const { means } = this;
    const others = control.means;
    const spread = products(others, others);
    const slope = products(means, others) / spread;
    const off = control.mean - exactly;
    const left = products(means, means) - slope * products(means, others);
    const variance = left / (means.length - 2);
    return {
      mean: this.mean - slope * off,
      standardError: Math.sqrt(variance * (1 / means.length + (off * off) / spread)),
    };
  }

  private get means(): readonly number[] {
    return [...this.sums].map((sum) => sum / this.batchLength);
  }
}

export interface Estimate {
  readonly mean: number;
  readonly standardError: number;
}

/** The sum of the products of two sequences' distances from their means. */
function products(a: readonly number[], b: readonly number[]): number {
  const [middle, other] = [average(a), average(b)];
  return a.reduce((sum, value, i) => sum + (value - middle) * (b[i]! - other), 0);
}

function average(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
