/**
 * TimescaleDB's compress_chunk on all chunks older than a given age, in one transaction
 * (tsl/src/compression/api.c, compression.c, recompress.c).
 *
 * Under an EXCLUSIVE lock, which allows reads, the chunk is scanned, sorted by segment and order,
 * compressed and inserted as batches. Under ACCESS EXCLUSIVE it then gets an empty file, and the
 * old one is removed at commit. If a compressed chunk has new rows, each batch whose range includes
 * one is read, decompressed, deleted and rewritten.
 *
 * Left out: sorts that exceed maintenance_work_mem, batches that overflow, and the policy job's
 * separate transaction per chunk.
 */
import type { Nanoseconds } from '../../kernel/time.ts';
import type { Account } from '../executor/access.ts';
import { sortTime } from '../executor/sort.ts';
import { scanTable } from '../executor/table-scan.ts';
import { Table } from '../heap/relation.ts';
import { ACCESS_EXCLUSIVE, ACCESS_SHARE, EXCLUSIVE, type LockMode } from '../locking/lock-modes.ts';
import type { PartsExecutor } from '../partitioning/append.ts';
import type { PartitionCommand } from '../partitioning/command.ts';
import { lockError } from '../partitioning/opening.ts';
import { unlinkFiles } from '../partitioning/unlinking.ts';
import type { ErrorResponse } from '../protocol/statement.ts';
import { deleteBatch, writeBatch } from './batch-changes.ts';
import { batchCount, type CompressedChunk, compressedChunk, rowsOfBatch } from './chunk.ts';
import { compressedOf, readBatches } from './reading.ts';

/** A chunk, by the number of its table. */
export interface CompressibleChunk {
  readonly index: number;
  readonly isPart: boolean;
  readonly to: Nanoseconds;
  /** The command that creates its table of batches. */
  readonly create: PartitionCommand;
}

/** `SELECT compress_chunk(c) FROM show_chunks('T', older_than => INTERVAL '...') c`. */
export interface CompressionJob {
  readonly kind: 'compression';
  /** The hypertable's lock ID. */
  readonly hypertable: number;
  readonly chunks: readonly CompressibleChunk[];
  /** Only chunks that ended at least this long ago are compressed. */
  readonly olderThan: Nanoseconds;
}

type Compressing = Generator<undefined, ErrorResponse | null, undefined>;

export function* compressChunks(executor: PartsExecutor, job: CompressionJob): Compressing {
  const { server, transaction } = executor;
  const before = server.context.sim.now - job.olderThan;
  const { tables, database } = server.storage;
  for (const chunk of job.chunks) {
    const { index, to, isPart } = chunk;
    const isThere = database.partitions.isAttached(index, isPart, transaction.xid);
    if (!isThere || to > before || tables[index]!.heap.live === 0) continue;
    const error = yield* compressOne(executor, job, chunk);
    if (error !== null) return error;
  }
  return null;
}

function* compressOne(
  executor: PartsExecutor,
  { hypertable }: CompressionJob,
  { index, create }: CompressibleChunk,
): Compressing {
  const { server, transaction } = executor;
  const shared = yield* lock(executor, hypertable, ACCESS_SHARE);
  if (shared !== null) return shared;
  const exclusive = yield* lock(executor, index, EXCLUSIVE);
  if (exclusive !== null) return exclusive;
  const table = server.storage.tables[index]!;
  const former = compressedOf(server, index);
  const fresh = table.heap.live;
  yield* scanTable(executor, table);
  if (transaction.cancellation !== null) return transaction.cancellation;
  transaction.assignXid();
  yield server.host.cpu.serve(sortTime(fresh), server.group);
  const error =
    former === null
      ? yield* compressAll(executor, index, create)
      : yield* recompress(executor, index, former, fresh);
  if (error !== null) return error;
  const last = yield* lock(executor, index, ACCESS_EXCLUSIVE);
  if (last !== null) return last;
  const files = unlinkFiles(server, index);
  executor.changes.define(() => {
    const { definition } = server.storage.tables[index]!;
    files.remove();
    server.storage.database.replace(index, new Table({ ...definition, rows: 0 }));
    server.storage.files.follow(index);
  }, files.time);
  return null;
}

function* lock(executor: PartsExecutor, relation: number, mode: LockMode): Compressing {
  const { server, owner, transaction } = executor;
  const request = server.locks.lockRelation(owner, relation, mode);
  const outcome = yield* server.locks.finish(owner, request);
  return outcome === 'granted' ? null : lockError(outcome, server, transaction);
}

/** Compresses a chunk for the first time. */
function* compressAll(
  executor: PartsExecutor,
  index: number,
  create: PartitionCommand,
): Compressing {
  const { server, changes } = executor;
  const { storage, costs, host, group } = server;
  const { columnar } = storage.tables[index]!.definition;
  const { live } = storage.tables[index]!.heap;
  const { chunk, tupleBytes } = compressedChunk(columnar!, live);
  const { definition } = storage.tables[columnar!.batches]!;
  const table = new Table({ ...definition, tupleBytes, rows: 0 });
  storage.database.tables[columnar!.batches] = table;
  storage.database.catalogPages.log(server.wal, create, index);
  const ofBatch = rowsOfBatch(chunk) * columnar!.columns * costs.furtherRow('compressed');
  for (let i = 0; i < batchCount(chunk); i++) {
    yield host.cpu.serve(Math.round(ofBatch), group);
    const error = yield* writeBatch(executor, columnar!.batches, chunk);
    if (error !== null) return error;
  }
  changes.define(() => storage.database.compressed.set(index, chunk));
  return null;
}

/** Merges rows inserted since compression into the batches that cover them. */
function* recompress(
  executor: PartsExecutor,
  index: number,
  former: CompressedChunk,
  fresh: number,
): Compressing {
  const { server, changes } = executor;
  const { storage, costs, host, group } = server;
  const { columnar } = storage.tables[index]!.definition;
  const all = batchCount(former);
  const touched = touchedBatches(all, fresh);
  const chunk = { ...former, rows: former.rows + fresh };
  const account: Account = { due: 0 };
  const ofBatch = rowsOfBatch(chunk) * columnar!.columns * costs.furtherRow('compressed');
  for (let i = 0; i < touched; i++) {
    const first = Math.floor((i * all) / touched);
    yield* readBatches(executor, index, { first, count: 1 }, account, taken);
    const gone = yield* deleteBatch(executor, columnar!.batches, former, first);
    if (gone !== null) return gone;
    yield host.cpu.serve(Math.round(ofBatch + account.due), group);
    account.due = 0;
    const error = yield* writeBatch(executor, columnar!.batches, former);
    if (error !== null) return error;
  }
  changes.define(() => storage.database.compressed.set(index, chunk));
  return null;
}

function* taken(): Generator<undefined, boolean> {
  return true;
}

/** The expected number of batches hit by `rows` uniformly distributed rows. */
export function touchedBatches(batches: number, rows: number): number {
  let untouched = 1;
  for (let i = 0; i < rows && untouched * batches > 0.5; i++) untouched *= 1 - 1 / batches;
  return Math.max(1, Math.round(batches * (1 - untouched)));
}
