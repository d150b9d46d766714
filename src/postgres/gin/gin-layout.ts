/**
 * How much space the keys of a GIN index take (access/ginblock.h, ginpostinglist.c). Keys that are
 * about equally frequent form a class. A key's row pointers are compressed into a list in its entry
 * or, beyond a third of a page, into a posting tree of its own.
 */
import { pow } from '../../kernel/index.ts';
import { align } from '../heap/page-layout.ts';

/** Keys that are about equally frequent. */
export interface KeyClass {
  /** Keys of this class in one row. */
  readonly perRow: number;
  /** Distinct keys; null if every row brings new ones. */
  readonly distinct: number | null;
  /** One key with its length word, and the column number of an index on several columns. */
  readonly keyBytes: number;
}

/** The space that a class takes in an index with a given number of rows. */
export interface ClassSize {
  readonly keys: number;
  /** Row pointers of one key, and the bytes of one of them. */
  readonly pointers: number;
  readonly pointerBytes: number;
  /** One entry, with its list if it has one. */
  readonly entryBytes: number;
  /** Leaves of each key's posting tree; 0 if the list is in the entry. */
  readonly leaves: number;
}

/** A page without its header and special space (GinListPageSize). */
export const PAGE_SPACE = 8160;
export const LINE_POINTER = 4;
/** GinMaxItemSize. */
const LONGEST_ENTRY = 2712;
const TUPLE_HEADER = 8;
/** A list begins with one uncompressed pointer and its length. */
const LIST_HEADER = 8;
/** Lists in posting trees are cut into segments of about this length, each with a header. */
const SEGMENT = 256;
/** A pointer is its block times this, plus its offset (MaxHeapTuplesPerPageBits). */
const OFFSETS = 2048;
/** Children of an inner page of a posting tree (PostingItem). */
export const POSTING_FANOUT = 815;

/** A key and a row pointer, as the pending list has them. */
export function pendingBytes(keyBytes: number): number {
  return align(TUPLE_HEADER + keyBytes);
}

export function classSize(keyClass: KeyClass, rows: number, rowsPerPage: number): ClassSize {
  const { perRow, distinct, keyBytes } = keyClass;
  const keys = Math.min(distinct ?? Number.POSITIVE_INFINITY, perRow * rows);
  const pointers = keys > 0 ? (perRow * rows) / keys : 1;
  const pointerBytes = deltaBytes(pointers / Math.max(1, rows), rowsPerPage);
  const list = LIST_HEADER + (pointers - 1) * pointerBytes;
  const entryBytes = align(Math.ceil(TUPLE_HEADER + keyBytes + list));
  if (entryBytes <= LONGEST_ENTRY) return { keys, pointers, pointerBytes, entryBytes, leaves: 0 };
  const leaves = Math.ceil((list * (1 + LIST_HEADER / SEGMENT)) / (PAGE_SPACE - SEGMENT / 2));
  return { keys, pointers, pointerBytes, entryBytes: pendingBytes(keyBytes), leaves };
}

/** The mean bytes of the difference between two pointers of a key, at seven bits a byte. */
function deltaBytes(frequency: number, rowsPerPage: number): number {
  const share = Math.min(1, frequency);
  const pagesWithKey = 1 - pow(1 - share, rowsPerPage);
  const longer = (delta: number) => pow(1 - pagesWithKey, delta / OFFSETS);
  const toNextPage = 2 + longer(1 << 14) + longer(1 << 21) + longer(1 << 28);
  const firstOnPage = Math.min(1, pagesWithKey / (share * rowsPerPage));
  return 1 + firstOnPage * (toNextPage - 1);
}

/** Returns the number of internal pages on each level above `leaves` leaves, lowest first. */
export function innerLevels(leaves: number, fanout: number): number[] {
  const levels: number[] = [];
  for (let pages = leaves; pages > 1; levels.push(pages)) pages = Math.ceil(pages / fanout);
  return levels;
}
