import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { lawSeed } from '../../scripts/shared/seeds.ts';
import { advance, FIRST_LSN, formatLsn } from '../../src/postgres/lsn.ts';
import { WAL_SEGMENT_BYTES } from '../helpers/wal-segment.ts';

/** One byte after the other: a header where a page begins, then data. */
function naiveAdvance(from: number, bytes: number): number {
  let at = from;
  for (let left = Math.ceil(bytes / 8) * 8; left > 0; left--) {
    if (at % 8192 === 0) at += at % (16 * 1024 * 1024) === 0 ? 40 : 24;
    at++;
  }
  return at;
}

/** Positions that occur: ends of records, so multiples of 8, never inside a page's header. */
function legal(lsn: number): number {
  const inPage = lsn % 8192;
  const header = lsn - inPage === Math.floor(lsn / WAL_SEGMENT_BYTES) * WAL_SEGMENT_BYTES ? 40 : 24;
  return inPage === 0 || inPage >= header ? lsn : lsn - inPage + header;
}

describe('WAL positions', () => {
  test('advance matches a byte-by-byte count from any start', async () => {
    const near = fc.oneof(
      fc.nat(2_000_000).map((n) => 8 * n),
      fc.tuple(fc.nat(400), fc.integer({ min: -30, max: 30 })).map(([s, d]) => {
        return Math.max(0, s * WAL_SEGMENT_BYTES + 8 * d);
      }),
      fc.tuple(fc.nat(4000), fc.integer({ min: -8, max: 8 })).map(([p, d]) => {
        return Math.max(0, p * 8192 + 8 * d);
      }),
    );
    await fc.assert(
      fc.property(near, fc.integer({ min: 1, max: 30_000 }), (start, bytes) => {
        const from = legal(start);
        expect(advance(from, bytes, WAL_SEGMENT_BYTES)).toBe(naiveAdvance(from, bytes));
      }),
      { numRuns: 2_000, seed: lawSeed(1) },
    );
  });

  test('a record that fills a page ends before the next page’s header', () => {
    const page = 5 * 8192;
    expect(advance(page, 8192 - 24, WAL_SEGMENT_BYTES)).toBe(page + 8192);
    expect(advance(page + 8192, 8, WAL_SEGMENT_BYTES)).toBe(page + 8192 + 24 + 8);
  });

  test('the first page of a segment has the long header of 40 bytes', () => {
    expect(advance(2 * WAL_SEGMENT_BYTES, 8, WAL_SEGMENT_BYTES)).toBe(2 * WAL_SEGMENT_BYTES + 48);
  });

  test('consecutive records add only 8-byte alignment', () => {
    let at = FIRST_LSN;
    for (let i = 0; i < 1000; i++) at = advance(at, 34, WAL_SEGMENT_BYTES);
    expect(at).toBe(advance(FIRST_LSN, 40 * 1000, WAL_SEGMENT_BYTES));
  });

  test.each([
    [0, '0/0'],
    [FIRST_LSN, '0/1500000'],
    [0xffffffff, '0/FFFFFFFF'],
    [0x1_00000000, '1/0'],
    [0x16_b374d848, '16/B374D848'],
  ])('%d is printed as %s', (lsn, text) => {
    expect(formatLsn(lsn)).toBe(text);
  });
});
