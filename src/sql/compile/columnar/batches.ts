/**
 * Computes the size of a batch in a compressed chunk. A batch is one row with the segment-by
 * values, the row count, the minimum and maximum of the order-by column, and every other column
 * compressed. Columns move to TOAST, longest first, until the row fits `toast_tuple_target`, which
 * TimescaleDB sets to 128 (tsl/src/compression/create.c).
 *
 * Column sizes come from running the codecs on a batch generated from the statistics. A column has
 * `distinct` equally frequent values. Floating-point values are multiples of 0.1, and ascending
 * values rise in irregular steps. Timestamps are regular if there are no more distinct ones than
 * rows in a segment; otherwise they form a Poisson process. Not modelled: values that correlate
 * with their predecessors, which compress better.
 */
import { Random } from '../../../kernel/index.ts';
import { deltaDeltaBytes, dictionaryBytes, gorillaBytes } from './codecs.ts';

/** The statistics of a column. */
export interface BatchColumn {
  readonly name: string;
  readonly kind: 'whole' | 'floating' | 'other';
  /** The uncompressed size of a value, in bytes. */
  readonly width: number;
  /** Distinct values in a chunk; null if every row differs. */
  readonly distinct: number | null;
  readonly ascends: boolean;
}

/** Describes how a chunk's rows are grouped into batches. */
export interface BatchLayout {
  /** Bytes of the segment-by values. */
  readonly segmentBytes: number;
  readonly columns: readonly BatchColumn[];
  /** The column by which the rows are ordered. */
  readonly orderBy: string;
  /** The time range of a chunk, in microseconds. */
  readonly span: number;
}

/** The number of tuples in a batch, including TOAST tuples, and their mean size. */
export interface BatchSize {
  readonly tuples: number;
  readonly tupleBytes: number;
}

const TUPLE_HEAD = 24;
const COUNT_AND_EDGES = 4 + 8 + 8;
const TOAST_TARGET = 128;
const TOAST_POINTER = 18;
/** heaptoast.h: TOAST_MAX_CHUNK_SIZE. A chunk's header holds its id, number and length. */
const TOAST_CHUNK = 1_996;
const TOAST_CHUNK_HEAD = 24 + 4 + 4 + 4;

/** Returns a batch's size. `segmentRows` is the number of rows per segment in the chunk. */
export function batchSize(layout: BatchLayout, rows: number, segmentRows: number): BatchSize {
  const random = new Random('columnar/batch');
  const sizes = layout.columns.map((column) =>
    columnBytes(column, layout, { rows, segmentRows, random }),
  );
  sizes.sort((a, b) => b - a);
  const fixed = TUPLE_HEAD + layout.segmentBytes + COUNT_AND_EDGES;
  let own = fixed + sizes.reduce((sum, each) => sum + each, 0);
  let [toasted, tuples] = [0, 1];
  for (const size of sizes) {
    if (own <= TOAST_TARGET || size <= TOAST_POINTER) break;
    const chunks = Math.ceil(size / TOAST_CHUNK);
    own += TOAST_POINTER - size;
    toasted += size + chunks * TOAST_CHUNK_HEAD;
    tuples += chunks;
  }
  return { tuples, tupleBytes: Math.ceil((own + toasted) / tuples) };
}

interface Batch {
  readonly rows: number;
  readonly segmentRows: number;
  readonly random: Random;
}

/** Returns the compressed size of one column of a batch. */
export function columnBytes(column: BatchColumn, layout: BatchLayout, batch: Batch): number {
  const values = valuesOf(column, layout, batch);
  switch (column.kind) {
    case 'whole':
      return deltaDeltaBytes(values);
    case 'floating':
      return gorillaBytes(values);
    case 'other':
      return dictionaryBytes(values, column.width);
  }
}

function valuesOf(
  { name, kind, distinct, ascends }: BatchColumn,
  { orderBy, span }: BatchLayout,
  { rows, segmentRows, random }: Batch,
): number[] {
  if (name === orderBy) return timesOf(rows, span / segmentRows, distinct, segmentRows, random);
  if (ascends) return steps(rows, () => Math.max(1, Math.round(random.exponential(SOME))));
  const draw = () => (distinct === null ? random.uniform() * MANY : random.integer(1, distinct));
  return Array.from({ length: rows }, () => {
    if (kind === 'floating') return distinct === null ? random.uniform() : draw() / 10;
    return Math.floor(draw());
  });
}

/** Assumed values: the rows between two of one segment, and an unknown column's cardinality. */
const SOME = 100;
const MANY = 1e9;

/** Generates timestamps in microseconds, with a mean spacing of `gap`. */
function timesOf(
  rows: number,
  gap: number,
  distinct: number | null,
  segmentRows: number,
  random: Random,
): number[] {
  const isRegular = distinct !== null && distinct <= segmentRows;
  return steps(rows, () => Math.round(isRegular ? gap : random.exponential(gap)));
}

function steps(count: number, step: () => number): number[] {
  let at = 0;
  return Array.from({ length: count }, () => {
    at += step();
    return at;
  });
}
