/**
 * Deduplication (version 13 and later, nbtdedup.c). When a leaf is full, entries with equal keys
 * are merged into posting lists, which store the key once. This frees a lot if keys have many rows,
 * and little for two versions of one row: with an 8-byte key, 40 bytes become 36.
 *
 * The number of entries per key is not tracked. Extra entries are assumed to fall on keys at
 * random, so their number per key is Poisson distributed.
 */

import { exp } from '../../kernel/arithmetic.ts';
import { deduplicatedBytes } from './btree-layout.ts';

export interface Deduplicated {
  readonly bytes: number;
  readonly postingLists: number;
}

/** The bytes and posting lists that `items` entries over `keys` keys have after deduplication. */
export function deduplicated(keys: number, items: number, keyBytes: number): Deduplicated {
  const mean = (items - keys) / keys;
  if (mean <= 0) return { bytes: keys * deduplicatedBytes(keyBytes, 1), postingLists: 0 };
  if (mean > 30) {
    const bytes = Math.round(keys * deduplicatedBytes(keyBytes, Math.round(items / keys)));
    return { bytes, postingLists: keys };
  }
  let probability = exp(-mean);
  let bytes = 0;
  for (let extra = 0; extra <= 100; extra++) {
    bytes += probability * deduplicatedBytes(keyBytes, 1 + extra);
    probability *= mean / (extra + 1);
  }
  const postingLists = Math.round(keys * (1 - exp(-mean)));
  return { bytes: Math.round(keys * bytes), postingLists };
}
