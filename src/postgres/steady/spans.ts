/**
 * Divides a file into spans of blocks that a load reaches about equally often, given the blocks
 * that a short observation saw. It splits at the most likely change of density for as long as that
 * is significant (binary segmentation with a likelihood-ratio test).
 */
import { ln } from '../../kernel/index.ts';

/** The log-likelihood ratio that a split needs. Evenly spread blocks rarely reach it. */
const SIGNIFICANT = 9;

/** The blocks from `from` until before `to`. */
export interface Span {
  readonly from: number;
  readonly to: number;
  /** The blocks that were seen, in ascending order. */
  readonly seen: Float64Array;
}

/**
 * Returns spans that cover a file of `blocks` blocks, in order. `seen` is sorted and has no
 * duplicates. `together` is the mean number of adjacent blocks that one access saw.
 */
export function spansOf(seen: Float64Array, blocks: number, together = 1): Span[] {
  const spans: Span[] = [];
  const pending: Span[] = [{ from: 0, to: blocks, seen }];
  for (let span = pending.pop(); span; span = pending.pop()) {
    const halves = split(span, SIGNIFICANT * together);
    if (halves) pending.push(halves[1], halves[0]);
    else spans.push(span);
  }
  return spans;
}

function split({ from, to, seen }: Span, threshold: number): [Span, Span] | null {
  const { length } = seen;
  let best = { fit: logLikelihood(length, to - from) + threshold, at: -1, left: 0 };
  const consider = (at: number, left: number) => {
    if (at <= from || at >= to) return;
    const both = logLikelihood(left, at - from) + logLikelihood(length - left, to - at);
    if (both > best.fit) best = { fit: both, at, left };
  };
  // A few hundred candidates are enough, because the halves are examined again.
  const step = Math.ceil(length / 256);
  for (let i = 0; i < length; i += step) {
    consider(seen[i]!, i);
    consider(seen[length - 1 - i]! + 1, length - i);
  }
  const { at, left } = best;
  if (at < 0) return null;
  return [
    { from, to: at, seen: seen.subarray(0, left) },
    { from: at, to, seen: seen.subarray(left) },
  ];
}

/** Returns the log-likelihood of `seen` among `blocks` at their own density, less a linear term. */
function logLikelihood(seen: number, blocks: number): number {
  return seen > 0 ? seen * ln(seen / blocks) : 0;
}
