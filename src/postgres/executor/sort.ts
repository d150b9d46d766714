/**
 * The memory and CPU time of a sort (tuplesort.c).
 *
 * A row in memory is a minimal tuple (a 16-byte header plus the sorted columns) in a power-of-two
 * chunk with a 16-byte header (up to version 15), plus 24 bytes in an array that doubles as it
 * fills. PostgreSQL 15.18 reports 17,135 kB for 100,000 rows of pgbench_accounts, 1,791 kB for
 * 10,000, and 7,760 kB for two of its columns. A sort that exceeds work_mem spills and keeps
 * work_mem.
 *
 * Left out: the cost of writing and merging temporary files, and parallel workers.
 */
import { ln, type Nanoseconds } from '../../kernel/index.ts';
import type { BackendMemory } from '../memory.ts';
import type { Statement } from '../protocol/statement.ts';
import type { Server } from '../server.ts';
import type { WaitState } from '../waits.ts';

const TUPLE_HEADER_BYTES = 16;
const CHUNK_HEADER_BYTES = 16;
/** sizeof(SortTuple) */
const SORT_TUPLE_BYTES = 24;
/** Entries that the array of a sort begins with (tuplesort.c: INITIAL_MEMTUPSIZE). */
const FIRST_ENTRIES = 1024;
/** CPU time per comparison, of n log2 n: about 90 ms for 100,000 accounts on the reference host. */
const COMPARISON: Nanoseconds = 55;

/** The memory needed to sort `rows` rows without spilling. */
export function sortBytes(rows: number, dataBytes: number): number {
  const chunk = powerOfTwo(TUPLE_HEADER_BYTES + dataBytes) + CHUNK_HEADER_BYTES;
  let entries = FIRST_ENTRIES;
  while (entries < rows) entries *= 2;
  return rows * chunk + entries * SORT_TUPLE_BYTES;
}

/** CPU time of the comparisons. */
export function sortTime(rows: number): Nanoseconds {
  return rows < 2 ? 0 : Math.round((COMPARISON * rows * ln(rows)) / Math.LN2);
}

/** The number of rows that a statement sorts, on a table of `tableRows` rows. */
export function sortedRows({ details }: Statement, tableRows: number): number {
  const rows = details?.rows ?? null;
  if (rows === 'all') return tableRows;
  if (rows === 'entries') return details!.access!.entries;
  if (rows === 'parts') {
    return details!.parts.reduce((sum, part) => sum + sortedRows(part, tableRows), 0);
  }
  if (rows === null || rows === 'plan') return 1;
  if (rows.kind === 'copy') return 0;
  if (rows.kind === 'list') return rows.list.length;
  return Math.max(0, Math.min(rows.last, tableRows) - Math.max(rows.first, 1) + 1);
}

function powerOfTwo(bytes: number): number {
  let size = 8;
  while (size < bytes) size *= 2;
  return size;
}

/** The sort of the statement that a backend executes, if it has one. */
export class StatementSort {
  private time: Nanoseconds = 0;
  private readonly server: Server;
  private readonly memory: BackendMemory;

  constructor(server: Server, memory: BackendMemory) {
    this.server = server;
    this.memory = memory;
  }

  get isPending(): boolean {
    return this.time > 0;
  }

  /** Allocates the sort's memory up front. Returns false if the allocation is refused. */
  begin(statement: Statement, workMemory: number): boolean {
    const { sortedBytes = 0 } = statement.details ?? {};
    if (sortedBytes <= 0) return true;
    const { storage } = this.server;
    const rows = sortedRows(statement, storage.tables[statement.relation!.index]!.heap.live);
    if (rows < 2) return true;
    this.time = sortTime(rows);
    const bytes = Math.min(sortBytes(rows, sortedBytes), workMemory);
    return this.memory.takeWorkMemory(bytes) !== 'refused';
  }

  /** Charges the sort's CPU time, then frees its memory. */
  *finish(wait: WaitState): Generator<undefined, void, undefined> {
    const { host, group } = this.server;
    const { time } = this;
    this.time = 0;
    yield host.cpu.serve(wait.charged(time), group);
    this.memory.freeWorkMemory();
  }
}
