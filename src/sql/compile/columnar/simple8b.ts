/**
 * Computes the size of integers under Simple-8b with run-length encoding (Anh and Moffat, Index
 * compression using 64-bit words, 2010; TimescaleDB's simple8b_rle.h). Each 64-bit word holds as
 * many numbers as their width allows, or a run of one number. The 4-bit selectors are packed 16 to
 * a word, and the header takes 8 bytes.
 *
 * Words are filled greedily, using the narrowest width that fits the next values. Numbers of more
 * than 53 bits are not supported.
 */

/** The numbers per word and bits per number for each selector, starting at selector 1. */
const COUNTS = [64, 32, 21, 16, 12, 10, 9, 8, 6, 5, 4, 3, 2, 1];
const WIDTHS = [1, 2, 3, 4, 5, 6, 7, 8, 10, 12, 16, 21, 32, 64];
/** The smallest number that does not fit each width. */
const LIMITS = WIDTHS.map((width) => Number(1n << BigInt(width)));
/** The limit on values that can be run-length encoded. */
const RUN_VALUE = 0x10_0000_0000;
const WORD = 8;
const HEAD = 8;
const SELECTORS_IN_WORD = 16;

/** Returns the encoded size of non-negative integers, in bytes. */
export function simple8bBytes(values: readonly number[]): number {
  let words = 0;
  for (let at = 0; at < values.length; words++) at += wordAt(values, at);
  return HEAD + WORD * (words + Math.ceil(words / SELECTORS_IN_WORD));
}

/** Returns how many numbers fit in the next word. */
function wordAt(values: readonly number[], at: number): number {
  const first = values[at]!;
  let run = 1;
  while (at + run < values.length && values[at + run] === first) run++;
  if (run > 1 && first < RUN_VALUE && run >= Math.floor(64 / bitsOf(first))) return run;
  for (let selector = 0; selector < COUNTS.length - 1; selector++) {
    const count = Math.min(COUNTS[selector]!, values.length - at);
    const limit = LIMITS[selector]!;
    let fitting = 0;
    while (fitting < count && values[at + fitting]! < limit) fitting++;
    if (fitting === count) return count;
  }
  return 1;
}

function bitsOf(value: number): number {
  let bits = 1;
  for (let rest = Math.floor(value / 2); rest >= 1; rest = Math.floor(rest / 2)) bits++;
  return bits;
}
