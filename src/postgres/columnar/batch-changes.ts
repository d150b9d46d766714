/** Inserts and deletes compressed batches tuple by tuple, each with its index entry. */
import type { PartsExecutor } from '../partitioning/append.ts';
import type { ErrorResponse, Statement, Verb } from '../protocol/statement.ts';
import type { CompressedChunk } from './chunk.ts';

type Changing = Generator<undefined, ErrorResponse | null, undefined>;

/** Inserts the tuples of one batch. */
export function* writeBatch(
  executor: PartsExecutor,
  table: number,
  { tuplesOfBatch }: CompressedChunk,
): Changing {
  for (let i = 0; i < tuplesOfBatch; i++) {
    const error = yield* executor.changeRow(aboutTuple(executor, 'insert', table, 0));
    if (error !== null) return error;
  }
  return yield* paid(executor, 'insert', tuplesOfBatch);
}

/** Deletes the batch with this number. A rewritten batch is stored at a new location. */
export function* deleteBatch(
  executor: PartsExecutor,
  table: number,
  { tuplesOfBatch }: CompressedChunk,
  number: number,
): Changing {
  for (let i = 0; i < tuplesOfBatch; i++) {
    const key = number * tuplesOfBatch + i + 1;
    const error = yield* executor.changeRow(aboutTuple(executor, 'delete', table, key));
    if (error !== null) return error;
  }
  return yield* paid(executor, 'delete', tuplesOfBatch);
}

/** Inserts `rows` uncompressed rows into the chunk's own table. */
export function* insertRows(executor: PartsExecutor, table: number, rows: number): Changing {
  for (let i = 0; i < rows; i++) {
    const error = yield* executor.changeRow(aboutTuple(executor, 'insert', table, 0));
    if (error !== null) return error;
    if ((i + 1) % SLICE_ROWS === 0) yield* paid(executor, 'insert', SLICE_ROWS);
  }
  return yield* paid(executor, 'insert', rows % SLICE_ROWS);
}

const SLICE_ROWS = 20;

function* paid(
  { server, transaction }: PartsExecutor,
  kind: 'insert' | 'delete',
  rows: number,
): Changing {
  const { host, group, costs } = server;
  yield host.cpu.serve(Math.round(rows * costs.furtherRow(kind)), group);
  return transaction.cancellation;
}

function aboutTuple({ server }: PartsExecutor, verb: Verb, index: number, key: number): Statement {
  const { name } = server.storage.tables[index]!.definition;
  const relation = { index, name, changedBytes: 0 };
  const type = 'statement' as const;
  return {
    type,
    verb,
    relation,
    key,
    prepared: true,
    commit: null,
    details: null,
    usage: null,
    session: -1,
  };
}
