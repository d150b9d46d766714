/**
 * Where a full b-tree page splits (nbtsplitloc.c), as arithmetic on counts.
 */

import { normalQuantile } from '../../kernel/arithmetic.ts';
import { USABLE_BYTES } from './btree-layout.ts';

const GOLDEN_RATIO = 0.6180339887498949;
/** nbtree.h: BTREE_SINGLEVAL_FILLFACTOR, used when a leaf holds a single key value. */
export const SINGLE_VALUE_FILLFACTOR = 96;

/**
 * Whether a new entry sorts after all others with its key. Entries with equal keys are in heap
 * order, and rows added after the load fall in the last unit of the key's range.
 */
export function endsKey(rowsPerKey: number, position: number): boolean {
  return rowsPerKey > 1 && position % rowsPerKey >= rowsPerKey - 1;
}

/**
 * The number of the `total` entries that stay on the left page. Any page but the rightmost of its
 * level is halved. The rightmost is split so that the ratio of left to right free space is (100 -
 * percent) : percent; with ascending keys the left page stays that full.
 */
export function keptEntries(
  isRightmost: boolean,
  percent: number,
  total: number,
  bytes: number,
  highKeyBytes: number,
): number {
  if (!isRightmost) return Math.floor(total / 2);
  const share = percent / 100;
  const keptBytes = share * (USABLE_BYTES - highKeyBytes) - (1 - share) * (USABLE_BYTES - bytes);
  const kept = Math.round((keptBytes / bytes) * total);
  return Math.min(total - 1, Math.max(1, kept));
}

/**
 * The distance between the median of `entries` random keys and the middle of their range, as a
 * fraction of the range. It is normal with standard deviation 1 / (2 sqrt(entries)), sampled from a
 * low-discrepancy sequence indexed by `split`. Without it, all pages would keep splitting at the
 * same time.
 */
export function medianDeviation(entries: number, split: number): number {
  const u = Math.max((split * GOLDEN_RATIO) % 1, 1e-6);
  return normalQuantile(u) / (2 * Math.sqrt(entries));
}
