/** Searches for the factor at which a figure that rises with it reaches a target. */
import { significant } from '../../kernel/format.ts';
import { exp, ln } from '../../kernel/index.ts';

export interface SearchRange {
  readonly least: number;
  readonly most: number;
  /** A figure within this ratio of the target is close enough. */
  readonly tolerance: number;
  /** The power of the factor that the figure is assumed to follow at first. */
  readonly elasticity: number;
  /** A figure that follows a lower power of the factor is no evidence for that factor. */
  readonly leastElasticity?: number;
}

/** The logarithms of a factor and of the figure's ratio to the target. */
interface Point {
  readonly factor: number;
  readonly x: number;
  readonly error: number;
  /** The size of the error beyond the slack. */
  readonly excess: number;
  readonly otherError: number;
}

/** Below this elasticity, the figure does not respond. */
const FLAT = 0.04;
const LONGEST_STEP = ln(50);
/** A factor other than 1 must reduce the error by this much, and by more if it is extreme. */
const LEAST_GAIN = 0.03;
const LEAST_ELASTICITY = 0.015;
/** A figure of zero counts as this share of the target. */
const LEAST_RATIO = 1e-3;

export class FactorSearch {
  /** The factor to try next, or the answer once the search is done. */
  factor = 1;
  isDone = false;
  private readonly range: SearchRange;
  private readonly points: Point[] = [];

  constructor(range: SearchRange) {
    this.range = range;
  }

  /**
   * Records the figure at `factor`, and moves on. The figure and its `slack`, a difference that the
   * factor should not make up for, are given as ratios to the target. `otherRatio` is that of a
   * second figure, which does not steer the search but counts in the choice of the best factor.
   */
  observe(ratio: number, slack = 0, otherRatio = 1): void {
    if (this.isDone) return;
    const { factor, points, range } = this;
    const error = ln(Math.max(LEAST_RATIO, ratio));
    const nearest = Math.min(ratio + slack, Math.max(ratio - slack, 1));
    const excess = Math.abs(ln(Math.max(LEAST_RATIO, nearest)));
    const otherError = Math.abs(ln(Math.max(LEAST_RATIO, otherRatio)));
    points.push({ factor, x: ln(factor), error, excess, otherError });
    const x = excess === 0 || Math.abs(error) <= ln(range.tolerance) ? null : this.next();
    const next = x === null ? factor : Math.min(range.most, Math.max(range.least, exp(x)));
    this.factor = significant(next, 3);
    if (points.some((each) => Math.abs(each.factor / this.factor - 1) < 0.02)) this.finish();
  }

  /** Settles on the best factor so far. */
  finish(): void {
    const { leastElasticity = LEAST_ELASTICITY } = this.range;
    const cost = ({ x, excess, otherError }: Point) =>
      excess + otherError + (x === 0 ? 0 : LEAST_GAIN + leastElasticity * Math.abs(x));
    this.factor = this.points.toSorted((a, b) => cost(a) - cost(b))[0]?.factor ?? 1;
    this.isDone = true;
  }

  /** Settles on the next factor, untried, if the figure has followed the factor so far. */
  finishAhead(): void {
    const [last, before] = [this.points.at(-1), this.points.at(-2)];
    const follows = last && before && (last.error - before.error) / (last.x - before.x) >= FLAT;
    if (!this.isDone && follows) this.isDone = true;
    else if (!this.isDone) this.finish();
  }

  private next(): number | null {
    const { points } = this;
    const below = points.findLast(({ error }) => error < 0);
    const above = points.findLast(({ error }) => error > 0);
    if (below && above) {
      const share = below.error / (below.error - above.error);
      return below.x + Math.min(0.85, Math.max(0.15, share)) * (above.x - below.x);
    }
    const [last, before] = [points.at(-1)!, points.at(-2)];
    const slope = before
      ? (last.error - before.error) / (last.x - before.x)
      : this.range.elasticity;
    if (slope < FLAT && Math.abs(last.x) >= LONGEST_STEP) return null;
    const step = slope < FLAT ? LONGEST_STEP : Math.min(LONGEST_STEP, Math.abs(last.error) / slope);
    return last.x - Math.sign(last.error) * step;
  }
}
