type Numbers = Float64Array | Int32Array | Int8Array | Uint8Array;

/** Returns a copy of a typed array extended to `length`, with new elements set to `filling`. */
export function lengthened<T extends Numbers>(from: T, length: number, filling = 0): T {
  const longer = new (from.constructor as new (length: number) => T)(length);
  longer.set(from);
  if (filling !== 0) longer.fill(filling, from.length);
  return longer;
}
