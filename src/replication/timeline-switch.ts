/**
 * The startup process's work between the last replayed record and the first write on a promoted
 * server (xlog.c: StartupXLOG). The new timeline gets its own WAL files, so the current segment is
 * copied and flushed, all 16 MiB however little is used (XLogFileCopy). The history file, an
 * end-of-recovery record and the control file follow, each with its fsyncs. The duration therefore
 * depends on the disk: 16 MiB take 40 ms at 430 MB/s and 0.13 s at 125 MB/s.
 *
 * The number and order of fsyncs follow the system calls of PostgreSQL 15.18. CPU time was measured
 * on an idle host: 24 ms in total with the files in memory, 68 ms with a 430 MB/s disk. Left out:
 * the disk space used by the copy.
 */
import { MICROSECOND, MILLISECOND } from '../kernel/index.ts';
import { WAL_PAGE_BYTES } from '../postgres/lsn.ts';
import type { Server } from '../postgres/server.ts';

/** Kernel CPU time to add a page to the page cache, excluding the read and the write. */
const NEW_PAGE = 4 * MICROSECOND;
/** Kernel CPU time to write a page back. */
const PAGE_WRITTEN_BACK = 2 * MICROSECOND;
/** CPU time to stop the walreceiver, scan for unlogged tables and signal the postmaster. */
const STATE_CHANGES = 10 * MILLISECOND;

/** Fsyncs of template0, template1 and postgres, after unlogged tables are reset. */
const DATABASE_DIRECTORIES = 3;
const CONTROL_FILE = 1;
/** Fsyncs in durable_rename (fd.c): the old name, the new name and the directory. */
const DURABLE_RENAME = 3;
const DURABLE_UNLINK = 1;
const HISTORY_FILE = 1;
const END_OF_RECOVERY_RECORD = 1;

const BEFORE_COPY = DATABASE_DIRECTORIES + CONTROL_FILE;
const AFTER_COPY =
  DURABLE_RENAME +
  DURABLE_UNLINK + // standby.signal
  HISTORY_FILE +
  DURABLE_RENAME +
  END_OF_RECOVERY_RECORD +
  2 * CONTROL_FILE; // for that record, and on entering production

/** Runs the timeline switch. Returns when the server can accept writes. */
export function* switchTimeline({ host, group, settings, costs, storage }: Server) {
  yield host.cpu.serve(STATE_CHANGES, group);
  if (storage.isSeparated) return; // there is no segment to copy
  const pages = settings.wal_segment_size / WAL_PAGE_BYTES;
  if (settings.fsync) for (let i = 0; i < BEFORE_COPY; i++) yield host.disk.fsync();
  yield host.cpu.serve(pages * (costs.pageRead + costs.pageWrite + NEW_PAGE), group);
  if (!settings.fsync) return;
  yield host.cpu.serve(pages * PAGE_WRITTEN_BACK, group);
  yield host.disk.fsync(settings.wal_segment_size);
  for (let i = 0; i < AFTER_COPY; i++) yield host.disk.fsync();
}

/**
 * Forks the history when a primary has lost WAL that it reported as flushed (fsync = off) and
 * rewrites that range on the same timeline. Standbys that received the original cannot follow, and
 * are not notified.
 */
export function forkAfterLostWal({ wal, context, name }: Server): void {
  if (wal.lostUpTo <= wal.insertLsn) return;
  wal.lostUpTo = 0;
  const { branch, insertLsn } = wal;
  wal.cutTo(insertLsn, context.history.fork(branch, insertLsn, name, branch.timeline));
}
