/** Changes of the catalog, and sequences. */

import { ACCESS_EXCLUSIVE, SHARE } from '../locking/lock-modes.ts';
import { LOGGED_SEQUENCE_VALUES } from '../wal/record-sizes.ts';
import { checkExistingRows } from './constraints.ts';
import { FIRST_OID, type StoredTable } from './contents.ts';
import { awaitTransaction, lockRelation } from './locking.ts';
import { SqlError, Unsupported } from './messages.ts';
import { missingParent } from './references.ts';
import type { Waits } from './row-session.ts';
import { refuseDropInUse } from './sequence-locks.ts';
import { noteRewrite } from './serializable.ts';
import { hasSequence, type TableShape } from './table-shape.ts';
import { hintForPresent } from './traces/hint-bits.ts';
import { countScans, loseScanCounts } from './traces/scan-counts.ts';
import { encodeKey, widenValues } from './tuples.ts';
import type { RowView } from './view.ts';

/** Row IDs are exact for this number of tables, dropped ones included. */
const MAX_TABLES = 500;
/** One record of about a row of pg_class stands for all catalog rows of a command. */
const CATALOG_BYTES = 160;
/** A sequence skips these values after a crash. */
const LOGGED_AHEAD = BigInt(LOGGED_SEQUENCE_VALUES);

/**
 * Logs a table's new definition, or with a null shape its end. The default is a new, empty file.
 */
export function defineTable(
  view: RowView,
  oid: number,
  shape: TableShape | null,
  file = view.rows.contents.files.length,
  frozenXid = view.backend.server.procArray.array.oldestRunningXid,
): void {
  const { rows } = view;
  const isContested = rows.contents.catalog
    .get(oid)
    ?.some(({ xid }) => !view.isOwn(xid) && rows.statusOf(xid) === 'running');
  if (isContested) throw new Unsupported('two uncommitted changes to the definition of one table');
  refuseDropInUse(view, oid, shape);
  // Changes of a table scan it to build indexes and to check constraints.
  if (rows.contents.catalog.has(oid)) loseScanCounts(view.backend, oid);
  const header = { kind: 'Heap/INSERT', dataBytes: CATALOG_BYTES, writer: view.assignWriter() };
  rows.log(header, [{ kind: 'define', oid, shape, file, frozenXid }]);
}

export function* createStoredTable(view: RowView, shape: TableShape): Waits<void> {
  const { backend, rows } = view;
  yield* claimName(view, shape);
  const { size } = rows.contents.catalog;
  if (size >= MAX_TABLES) throw new Unsupported(`more than ${MAX_TABLES} tables`);
  defineTable(view, FIRST_OID + size, shape);
  yield* lockRelation(backend, FIRST_OID + size, ACCESS_EXCLUSIVE);
  if (shape.indexes.length > 0) yield* lockRelation(backend, FIRST_OID + size, SHARE);
  countScans(backend, FIRST_OID + size).sequential = shape.indexes.length;
  backend.server.autovacuum.ensureLauncher();
}

/** Waits for any transaction that is creating a table of the same name, and fails if it commits. */
function* claimName(view: RowView, { name, isSequence }: TableShape): Waits<void> {
  const { backend, rows } = view;
  const { top } = view.assignWriter();
  const findRival = () => rows.listTables(top).find(({ shape }) => shape.name === name);
  if (findRival()) throw new SqlError('42P07', `relation "${name}" already exists`);
  for (const [oid, definitions] of rows.contents.catalog) {
    for (const { xid, table } of [...definitions]) {
      if (table?.shape.name !== name || view.isOwn(xid)) continue;
      while (rows.statusOf(xid) === 'running') {
        yield* awaitTransaction(backend, backend.server.locks.holdersOf(oid)[0]!);
      }
    }
  }
  const rival = findRival();
  if (!rival) return;
  // A sequence has no row type.
  const [catalog, prefix] =
    isSequence || rival.shape.isSequence ? ['class', 'rel'] : ['type', 'typ'];
  throw new SqlError(
    '23505',
    `duplicate key value violates unique constraint "pg_${catalog}_${prefix}name_nsp_index"`,
    {
      detail: `Key (${prefix}name, ${prefix}namespace)=(${name}, 2200) already exists.`,
    },
  );
}

export function* alterStoredTable(
  view: RowView,
  table: StoredTable,
  shape: TableShape,
): Waits<void> {
  if (shape.name !== table.shape.name) yield* claimName(view, shape);
  const live = table.file.versions
    .filter((version) => view.isLive(version))
    .map(({ values }) => widenValues(shape, values));
  const buildsIndex = shape.indexes.length > table.shape.indexes.length;
  // A key's index is built under the lock of CREATE INDEX (indexcmds.c: DefineIndex).
  if (buildsIndex && shape.indexes.at(-1)?.isConstraint)
    yield* lockRelation(view.backend, table.oid, SHARE);
  if (buildsIndex)
    for (const each of table.file.versions) hintForPresent(view.backend.server, each);
  else if (live.length > 0 && countConstraints(shape) > countConstraints(table.shape))
    table.file.hintsLostBy = 'a new constraint';
  checkExistingRows(shape, live);
  if (shape.indexes.length < table.shape.indexes.length) noteRewrite(view, table);
  defineTable(view, table.oid, shape, table.file.number);
  if (buildsIndex && live.length > 0) view.rows.logSize(table.file.number);
  const tables = view.rows.listTables(view.backend.transaction.xid);
  for (const foreignKey of shape.foreignKeys) {
    if (table.shape.foreignKeys.some(({ name }) => name === foreignKey.name)) continue;
    const parent = tables.find((each) => each.shape.name === foreignKey.parent)!;
    if (live.length > 0) {
      loseScanCounts(view.backend, parent.oid);
      parent.file.hintsLostBy = 'a new constraint';
    }
    for (const values of live) {
      const key = encodeKey(shape, foreignKey.columns, values);
      if (key === null) continue;
      const found = parent.file.findByKey(parent.shape, foreignKey.parentColumns, key);
      if (!found.some((version) => view.isLive(version)))
        throw missingParent(shape, foreignKey, values);
    }
  }
}

function countConstraints({ checks, foreignKeys, columns }: TableShape): number {
  return checks.length + foreignKeys.length + columns.filter(({ isNotNull }) => isNotNull).length;
}

/** A former primary's own value counts only until it replays another server's record. */
export function readStoredSequence(
  rows: RowView['rows'],
  name: string,
): { value: bigint; logged: bigint; lsn: number } {
  const logged = rows.contents.sequences.get(name) ?? 0n;
  const own = rows.sequences.get(name);
  return own?.logged === logged ? own : { logged, value: logged, lsn: 0 };
}

/** Returns a sequence's next value (sequence.c: nextval_internal). No rollback takes it back. */
export function advanceSequence({ backend, rows }: RowView, sequence: string): bigint {
  const {
    server: { wal },
    transaction,
  } = backend;
  const owner = rows.listTables(transaction.xid).find(({ shape }) => hasSequence(shape, sequence));
  if (owner === undefined) throw new SqlError('42P01', `relation "${sequence}" does not exist`);
  const name = `${owner.oid}/${sequence}`;
  const last = readStoredSequence(rows, name);
  const value = last.value + 1n;
  const mustLog = value > last.logged || last.lsn <= wal.redoLsn;
  if (mustLog) {
    transaction.assignXid();
    const writer = { xid: transaction.xid, top: transaction.xid };
    rows.log({ kind: 'Sequence/LOG', dataBytes: 53, writer }, [
      { kind: 'sequence', name, value: value + LOGGED_AHEAD },
    ]);
  }
  rows.sequences.set(
    name,
    mustLog
      ? { value, logged: value + LOGGED_AHEAD, lsn: wal.insertLsn, earlier: last }
      : { ...last, value },
  );
  return value;
}
