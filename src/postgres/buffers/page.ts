/**
 * Pages. Postgres names a page by tablespace, database, relation file, fork and block; here each
 * fork of each relation file has one number, and a page is one number below 2^53.
 */

/** RELSEG_SIZE: blocks in one file of the file system, 1 GB. */
export const SEGMENT_BLOCKS = 131_072;

const BLOCKS = 0x1_0000_0000;
/** A power of two: to multiply by it is exact, and faster than to divide. */
const IN_FILES = 1 / BLOCKS;

/** Relation file number times 2^32, plus the block. File numbers are below 2^21. */
export type Page = number;

/** The page of an empty buffer. */
export const NO_PAGE: Page = -1;

export function pageOf(file: number, block: number): Page {
  return file * BLOCKS + block;
}

export function fileOf(page: Page): number {
  return Math.floor(page * IN_FILES);
}

/** ToUint32 is the remainder by 2^32, and exact below 2^53. */
export function blockOf(page: Page): number {
  return page >>> 0;
}

/** A 32-bit hash of file and block (three rounds of xorshift and multiply). */
export function hashOf(file: number, block: number): number {
  let h = Math.imul(block, 0x9e3779b1) ^ Math.imul(file + 0x7f4a7c15, 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 15), 0x2c1b3c6d);
  h = Math.imul(h ^ (h >>> 12), 0x297a2d39);
  return h ^ (h >>> 15);
}
