/**
 * Computes the compressed size of one column of a batch, with TimescaleDB's algorithms and header
 * layouts (tsl/src/compression/algorithms): delta-of-delta for integers and timestamps, XOR with
 * the previous value for floating point (Pelkonen et al., Gorilla, 2015), and for other types a
 * dictionary or, if shorter, a plain array. Not modelled: nulls, and pglz compression of arrays and
 * dictionary items.
 */
import { simple8bBytes } from './simple8b.ts';

/** The header of non-dictionary codecs: varlena, algorithm, flags, last value, one more field. */
const HEAD = 24;
const DICTIONARY_HEAD = 16;
const ARRAY_HEAD = 16;

/** Returns the size of integers, or timestamps in microseconds, under delta-of-delta encoding. */
export function deltaDeltaBytes(values: readonly number[]): number {
  let last = 0;
  let lastDelta = 0;
  const encoded = values.map((value) => {
    const delta = value - last;
    const change = delta - lastDelta;
    last = value;
    lastDelta = delta;
    return change >= 0 ? 2 * change : -2 * change - 1; // zig-zag
  });
  return HEAD + simple8bBytes(encoded);
}

/** Gorilla opens a new window when the current one would waste more bits than this. */
const MOST_WASTED = 12;
const LEADING_BITS = 6;
const WORD_BITS = 64;

/** Returns the size of 8-byte floating-point values under Gorilla encoding. */
export function gorillaBytes(values: readonly number[]): number {
  const [changed, opened, widths]: [number[], number[], number[]] = [[], [], []];
  let bits = 0;
  let before: Bits = [0, 0];
  let window = { leading: -1, trailing: 0 };
  for (const value of values) {
    const now = bitsOf(value);
    const xor: Bits = [(now[0] ^ before[0]) >>> 0, (now[1] ^ before[1]) >>> 0];
    before = now;
    const isZero = xor[0] === 0 && xor[1] === 0;
    changed.push(isZero && window.leading >= 0 ? 0 : 1);
    if (isZero && window.leading >= 0) continue;
    const own = isZero ? { leading: 63, trailing: 1 } : windowOf(xor);
    const wasted = own.leading - window.leading + own.trailing - window.trailing;
    const fits =
      window.leading >= 0 &&
      own.leading >= window.leading &&
      own.trailing >= window.trailing &&
      wasted <= MOST_WASTED;
    opened.push(fits ? 0 : 1);
    if (!fits) {
      window = own;
      widths.push(WORD_BITS - own.leading - own.trailing);
    }
    bits += WORD_BITS - window.leading - window.trailing;
  }
  const lists = [changed, opened, widths].reduce((sum, each) => sum + simple8bBytes(each), 0);
  return HEAD + lists + bucketBytes(LEADING_BITS * widths.length) + bucketBytes(bits);
}

/** Returns the size of values that index a dictionary of `width`-byte items. */
export function dictionaryBytes(values: readonly number[], width: number): number {
  const items = new Set(values).size;
  const dictionary = DICTIONARY_HEAD + simple8bBytes(values) + arrayBytes(items, width);
  return Math.min(dictionary, arrayBytes(values.length, width));
}

/** Returns the size of a plain array of equal-width values, including their lengths. */
function arrayBytes(count: number, width: number): number {
  return ARRAY_HEAD + simple8bBytes(new Array<number>(count).fill(width)) + count * width;
}

/** Returns the bytes needed to store `bits` in 64-bit words. */
function bucketBytes(bits: number): number {
  return 8 * Math.ceil(bits / WORD_BITS);
}

/** The high and low halves of a 64-bit number. */
type Bits = readonly [high: number, low: number];

const VIEW = new DataView(new ArrayBuffer(8));

function bitsOf(value: number): Bits {
  VIEW.setFloat64(0, value);
  return [VIEW.getUint32(0), VIEW.getUint32(4)];
}

/** Counts the leading and trailing zero bits. */
function windowOf([high, low]: Bits): { leading: number; trailing: number } {
  const leading = high !== 0 ? Math.clz32(high) : 32 + Math.clz32(low);
  const trailing = low !== 0 ? trailingZeros(low) : 32 + trailingZeros(high);
  return { leading, trailing };
}

function trailingZeros(half: number): number {
  return 31 - Math.clz32(half & -half);
}
