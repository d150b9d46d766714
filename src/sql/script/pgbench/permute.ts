/**
 * pgbench's `permute` from version 15 on (pgbench.c: permute). Its random numbers come from
 * xoroshiro128** seeded by SplitMix64 (pg_prng.c).
 */

const ROUNDS = 6;
const unsigned = (value: bigint) => BigInt.asUintN(64, value);
const rotate = (value: bigint, by: bigint) => unsigned(value << by) | (value >> (64n - by));
const highestBit = (value: bigint) => BigInt(value.toString(2).length - 1);

function generator(seed: bigint): () => bigint {
  const [first, second] = [1n, 2n].map((step) => {
    let value = unsigned(seed + step * 0x9e3779b97f4a7c15n);
    value = unsigned((value ^ (value >> 30n)) * 0xbf58476d1ce4e5b9n);
    value = unsigned((value ^ (value >> 27n)) * 0x94d049bb133111ebn);
    return value ^ (value >> 31n);
  });
  let [s0, s1] = [first!, second!];
  return () => {
    const result = unsigned(rotate(unsigned(s0 * 5n), 7n) * 9n);
    const mixed = s0 ^ s1;
    s0 = rotate(s0, 24n) ^ mixed ^ unsigned(mixed << 16n);
    s1 = rotate(mixed, 37n);
    return result;
  };
}

/** The position of `value` in a pseudorandom permutation of 0 to `size - 1`; `size` is positive. */
export function permute(value: bigint, size: bigint, seed: bigint): bigint {
  if (size < 2n) return 0n;
  const next = generator(seed);
  const bits = highestBit(size);
  const mask = (1n << bits) - 1n;
  const last = size - 1n;
  const unusedBits = 63n - highestBit(last);
  /** A bijection of 0 to `mask` that leaves larger numbers as they are. */
  const shuffle = (x: bigint) => {
    const [factor, flips] = [(next() & mask) | 1n, next() & mask];
    if (x > mask) return x;
    const mixed = ((x * factor) ^ flips) & mask;
    return ((mixed << 1n) & mask) | (mixed >> (bits - 1n));
  };
  let position = unsigned(value) % size;
  for (let round = 0; round < ROUNDS; round++) {
    position = last - shuffle(last - shuffle(position));
    let offset = next() >> unusedBits;
    while (offset > last) offset = next() >> unusedBits;
    position = (position + offset) % size;
  }
  return position;
}
