/** Chooses the rows that a picture shows, and finds the sessions that see their versions. */
import type { StoredTable } from '../../postgres/rows/contents.ts';
import { identifyRow } from '../../postgres/rows/locking.ts';
import { judgeVersion } from '../../postgres/rows/pruning.ts';
import { formatTid, type StoredVersion } from '../../postgres/rows/row-file.ts';
import { ServerRows } from '../../postgres/rows/server-rows.ts';
import { widenValues } from '../../postgres/rows/tuples.ts';
import { formatValue } from '../../postgres/rows/values.ts';
import { captureSnapshot, RowView } from '../../postgres/rows/view.ts';
import type { Server } from '../../postgres/server.ts';
import type { StepSession } from '../../run/steps/session.ts';
import type { ServerPicture, TablePicture, VersionPicture } from './picture-model.ts';

/** These rows always show their newest versions, and any older one that a session sees. */
const LEADING_ROWS = 3;
const NEWEST_VERSIONS = 3;
/** About this many versions of one table fill a large screen. */
const MOST_VERSIONS = 50;
const DEAD: readonly VersionPicture['status'][] = ['aborted', 'kept', 'removable', 'old'];

/** One table on one server. */
interface TableCopy {
  readonly server: Server;
  readonly table: StoredTable;
  readonly rows: ReadonlyMap<number, readonly StoredVersion[]>;
  readonly before: readonly VersionPicture[];
}

type UnrankedVersion = Omit<VersionPicture, 'rank'>;

interface Reader {
  readonly name: string;
  readonly view: RowView;
}

const COPIES = new WeakMap<Server, ServerRows>();

/** Returns a private copy of a server's tables, because reading its own makes them catch up. */
export function copyRows(server: Server): ServerRows {
  return COPIES.getOrInsertComputed(server, () => new ServerRows(server));
}

/** Returns the tables of each server. */
export function pictureTables(
  servers: readonly Server[],
  sessions: readonly StepSession[],
  previous: readonly ServerPicture[],
): TablePicture[][] {
  const copies = servers.map((server, index) => readTables(server, previous[index]));
  const chosen = new Map<string, number[]>();
  return servers.map((server, index) => {
    const readers = sessions.filter((each) => each.server === server).flatMap(openReader);
    return copies[index]!.map((copy) => {
      const { name } = copy.table.shape;
      if (!chosen.has(name))
        chosen.set(
          name,
          chooseRows(copies.flat().filter(({ table }) => table.shape.name === name)),
        );
      return pictureTable(copy, chosen.get(name)!, readers);
    });
  });
}

/** Reads the committed tables, and those that open transactions have created. */
function readTables(server: Server, previous: ServerPicture | undefined): TableCopy[] {
  const tables = [0, ...server.procArray.array.listRunning()]
    .flatMap((xid) => copyRows(server).listTables(xid))
    .filter(({ oid }, index, all) => all.findIndex((each) => each.oid === oid) === index);
  return tables
    .filter(({ shape }) => !shape.view)
    .map((table) => {
      const versions = table.file.pages.flatMap((page) => page.versions);
      const rows = Map.groupBy(versions, ({ row }) => row);
      const shown = previous?.tables.find(({ name }) => name === table.shape.name)?.versions ?? [];
      return { server, table, rows, before: shown.filter(({ status }) => status !== 'removed') };
    });
}

function openReader({ name, backend, server }: StepSession): Reader[] {
  if (backend === null || backend.transaction.isAborted) return [];
  const { hasTransactionSnapshot, executing } = backend.proc.entry;
  // A statement that waits for a table takes another snapshot afterwards.
  const isReading = executing && backend.owner.waitLock?.kind !== 'relation';
  const hasSnapshot = hasTransactionSnapshot || isReading;
  const snapshot = hasSnapshot ? backend.programs!.snapshot : captureSnapshot(server);
  const view = new RowView(backend, snapshot, Number.POSITIVE_INFINITY, copyRows(server));
  return [{ name, view }];
}

/** Prefers the rows that differ between servers, then those written last, then those shown. */
function chooseRows(copies: readonly TableCopy[]): number[] {
  const shown = new Set(copies.flatMap(({ before }) => before.map(({ row }) => row)));
  const all = new Set([...shown, ...copies.flatMap(({ rows }) => [...rows.keys()])]);
  const ranked = [...all].map((row) => {
    const chains = copies.map(({ rows }) => rows.get(row) ?? []);
    const [first = []] = chains;
    const differs = chains.some(
      (chain) =>
        chain.length !== first.length ||
        chain.some(
          ({ values, xmax }, at) => values !== first[at]!.values || xmax !== first[at]!.xmax,
        ),
    );
    let newest = 0;
    for (const chain of chains)
      for (const { xmin, deleter, lockers } of chain)
        newest = Math.max(newest, xmin, deleter, ...lockers);
    return { row, differs: Number(differs), newest };
  });
  return ranked
    .sort((a, b) => b.differs - a.differs || b.newest - a.newest)
    .slice(0, MOST_VERSIONS)
    .map(({ row }) => row);
}

function pictureTable(
  copy: TableCopy,
  chosen: readonly number[],
  readers: readonly Reader[],
): TablePicture {
  const { shape, file } = copy.table;
  const all = chosen.flatMap((row, place) => rankVersions(pictureRow(copy, row, readers), place));
  const best = new Set(all.toSorted((a, b) => a.rank - b.rank).slice(0, MOST_VERSIONS));
  const versions = all
    .filter((version) => version.rank === 0 || best.has(version))
    .sort((a, b) => a.row - b.row);

  return {
    name: shape.name,
    columns: shape.columns.filter(({ isDropped }) => !isDropped).map(({ name }) => name),
    versions,
    omitted: file.versionCount - versions.filter(({ status }) => status !== 'removed').length,
    pages: file.pages.length,
    ...countVersions(copy),
  };
}

/** Neighbours mostly have the same writers, so it judges only the first of each such series. */
function countVersions({ server, table }: TableCopy): Pick<TablePicture, 'live' | 'dead'> {
  const counts = { live: 0, dead: 0 };
  let last: StoredVersion | undefined;
  let status: VersionPicture['status'] = 'current';
  for (const page of table.file.pages)
    for (const version of page.versions) {
      const hasSameWriters = version.xmin === last?.xmin && version.deleter === last.deleter;
      if (!hasSameWriters) status = readStatus(server, version);
      last = version;
      if (status === 'current') counts.live++;
      else if (DEAD.includes(status)) counts.dead++;
    }
  return counts;
}

function pictureRow(copy: TableCopy, row: number, readers: readonly Reader[]): UnrankedVersion[] {
  const { server, table, rows, before } = copy;
  const { shape, oid, file } = table;
  // A transaction that has truncated or dropped the table reads another file, or none.
  const users = readers.filter(
    ({ view }) => view.rows.findTable(oid, view.backend.transaction.xid)?.file === file,
  );
  const chain = rows.get(row) ?? [];
  const writers = new Map(chain.map((version) => [formatTid(version), version.xmin]));
  const stored = chain.map((version): UnrankedVersion => {
    const next = version.next && formatTid(version.next);
    const status = readStatus(server, version);
    const id = identifyRow(table, version);
    const holdsLock = ({ view }: Reader): boolean =>
      status === 'current' && view.backend.owner.rows.some((lock) => lock.row === id);
    return {
      row,
      values: widenValues(shape, version.values)
        .filter((_, position) => shape.columns[position] && !shape.columns[position].isDropped)
        .map((value) => (value === null ? null : formatValue(value))),
      ctid: formatTid(version),
      xmin: version.xmin,
      xmax: version.xmax,
      isLockOnly: version.xmax !== 0 && version.deleter === 0,
      // After pruning, an unrelated version may have taken the successor's place.
      next: next !== null && writers.get(next) === version.deleter ? next : null,
      status,
      seenBy: users.filter(({ view }) => view.sees(version)).map(({ name }) => name),
      lockedBy: users.filter(holdsLock).map(({ name }) => name),
    };
  });
  const removed = before
    .filter((old) => old.row === row && !stored.some(({ xmin }) => xmin === old.xmin))
    .map(
      (old): VersionPicture => ({
        ...old,
        status: 'removed',
        next: null,
        seenBy: [],
        lockedBy: [],
      }),
    );
  return [...removed, ...stored].sort((a, b) => a.xmin - b.xmin);
}

/** The leading rows' histories come before the other rows. `place` is from `chooseRows`. */
function rankVersions(chain: readonly UnrankedVersion[], place: number): VersionPicture[] {
  return chain.map((version, index) => {
    const isInUse = version.seenBy.length > 0 || version.status === 'current';
    const age = isInUse ? 0 : Math.max(0, chain.length - NEWEST_VERSIONS - index);
    return { ...version, rank: age + (place < LEADING_ROWS ? 0 : place * MOST_VERSIONS) };
  });
}

function readStatus(server: Server, version: StoredVersion): VersionPicture['status'] {
  const rows = copyRows(server);
  const fate = judgeVersion({ rows, procArray: server.procArray }, version);
  if (fate === 'live' || fate === 'being deleted') return 'current';
  if (fate === 'being inserted') {
    const { commitLsn } = rows.contents.writers.get(version.xmin)!;
    return Number.isFinite(commitLsn) ? 'unconfirmed' : 'uncommitted';
  }
  if (rows.statusOf(version.xmin) === 'aborted') return 'aborted';
  if (server.state !== 'primary') return 'old';
  return fate === 'dead' ? 'removable' : 'kept';
}
