/**
 * Statements on a partly compressed chunk. A query reads the matching batches as well as the
 * uncompressed rows. An UPDATE or DELETE first decompresses those batches into the chunk's own
 * table; more than 100,000 rows in one statement fail with 53400 (guc.c:
 * max_tuples_decompressed_per_dml_transaction, which counts a whole transaction). An INSERT goes to
 * the chunk's own table.
 *
 * Left out: an INSERT's uniqueness check against batches, and batch pruning by segment or order
 * beyond what the plan's index provides.
 */
import { type Access, type Account, entriesIn } from '../executor/access.ts';
import type { PartsExecutor } from '../partitioning/append.ts';
import { ERRORS, type ErrorResponse, type Statement } from '../protocol/statement.ts';
import { deleteBatch, insertRows } from './batch-changes.ts';
import { type CompressedChunk, rowsOfBatch } from './chunk.ts';
import { batchesFor, compressedOf, readBatches } from './reading.ts';

type Doing = Generator<undefined, ErrorResponse | Statement | null, undefined>;

/** guc.c: the default of max_tuples_decompressed_per_dml_transaction. */
const MOST_DECOMPRESSED = 100_000;

/** Whether a statement must read compressed batches. */
export function isAboutBatches(
  executor: PartsExecutor,
  { verb, relation, details }: Statement,
): boolean {
  const { compressed } = executor.server.storage.database;
  if (details?.rows === 'plan') return false; // plan scans read batches themselves
  return compressed.size > 0 && verb !== 'insert' && compressed.has(relation!.index);
}

/** Whether a statement is an index lookup that must read compressed batches. */
export function isLookUpInBatches(executor: PartsExecutor, statement: Statement): boolean {
  return isAboutBatches(executor, statement) && (statement.details?.access?.index ?? -1) >= 0;
}

/** Reads or decompresses the batches. Returns the statement for the remaining rows, or an error. */
export function* useBatches(executor: PartsExecutor, statement: Statement): Doing {
  const { server, transaction } = executor;
  const { index } = statement.relation!;
  const chunk = compressedOf(server, index)!;
  const access = accessOf(statement);
  const wanted = batchesFor(server, index, chunk, access);
  const account: Account = { due: 0 };
  const changes = statement.verb === 'update' || statement.verb === 'delete';
  if (changes && wanted.count * rowsOfBatch(chunk) > MOST_DECOMPRESSED) {
    return ERRORS.decompressionLimit;
  }
  yield* readBatches(executor, index, wanted, account, everything);
  yield server.host.cpu.serve(Math.round(account.due), server.group);
  if (transaction.cancellation !== null) return transaction.cancellation;
  if (!changes) return withoutIndex(statement);
  return yield* decompress(executor, statement, chunk, wanted);
}

function* everything(): Generator<undefined, boolean> {
  return true;
}

/** The statement's access path; a lookup by key covers one index entry. */
function accessOf({ details }: Statement): Access | null {
  if (details === null || details.rows === 'all') return null;
  const { access } = details;
  return details.rows === null && access !== null ? { ...access, entries: 1 } : access;
}

/** Drops the index from a lookup by key, so it is not repeated on the uncompressed rows. */
function withoutIndex(statement: Statement): Statement {
  const { details } = statement;
  if (details === null || details.rows !== null) return statement;
  return { ...statement, details: { ...details, access: FOUND } };
}

const FOUND = { index: -1, scan: 'index', from: 0, entries: 0 } as const;

/** Decompresses batches into rows. Returns a statement that changes the matching number of them. */
function* decompress(
  executor: PartsExecutor,
  statement: Statement,
  chunk: CompressedChunk,
  { first, count }: { readonly first: number; readonly count: number },
): Doing {
  const { server, changes } = executor;
  const { index } = statement.relation!;
  const { tables, database } = server.storage;
  const { columnar } = tables[index]!.definition;
  const rows = Math.round(count * rowsOfBatch(chunk));
  const before = tables[index]!.heap.nextRow;
  executor.transaction.assignXid();
  for (let i = 0; i < count; i++) {
    const error = yield* deleteBatch(executor, columnar!.batches, chunk, first + i);
    if (error !== null) return error;
  }
  const error = yield* insertRows(executor, index, rows);
  if (error !== null) return error;
  const left = { ...chunk, rows: chunk.rows - rows };
  changes.define(() => database.compressed.set(index, left));
  const { details } = statement;
  const { rows: which = null, access = null } = details ?? {};
  const isScan = which === 'all' || which === 'entries';
  const found = isScan && access !== null ? entriesIn(access) : which === 'all' ? rows : 1;
  const list = Array.from({ length: Math.min(rows, Math.round(found)) }, (_, i) => before + i + 1);
  return { ...statement, details: { ...details!, rows: { kind: 'list', list }, access: FOUND } };
}
