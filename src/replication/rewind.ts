/**
 * pg_rewind: a stopped server whose history has left that of a running one is brought back to where
 * they parted, and gets what has changed there since (pg_rewind.c, filemap.c).
 *
 * Kept: what it demands (checksums or wal_log_hints; full_page_writes on the source; its own WAL
 * from the last common checkpoint on, from the archive if there is restore_command); up to
 * version 15 a source that has not made its first checkpoint since its promotion seems to be on
 * the same timeline, and nothing is done. It reads its own WAL since that checkpoint, and copies
 * the pages that this has changed, **and all files that are not tables or indexes**: the
 * source's whole pg_wal, recycled segments included, maps of free space and visibility. Then the
 * server redoes the source's WAL from that checkpoint on.
 *
 * Left out: a page that changed in more than one checkpoint's time counts each time; ends of tables
 * that have grown on the source since; configuration and log files.
 */
import { PAGE_BYTES } from '../postgres/buffers/page.ts';
import { formatLsn, type Lsn, WAL_SEGMENT_BYTES } from '../postgres/lsn.ts';
import { isSince, named } from '../postgres/settings.ts';
import {
  type CheckpointRecord,
  changedSince,
  lastCheckpoint,
  lastCommon,
} from '../postgres/timeline.ts';
import { segmentOf } from '../postgres/wal/retention.ts';
import { transfer } from './file-transfer.ts';
import type { Instance } from './instance.ts';

/** Decoding a byte of WAL, in nanoseconds: 240 MB took 0.35 s, printing included (15.18). */
const DECODE_COST = 1.4;
/** Pages that one page of a free space map and of a visibility map stand for. */
const FREE_SPACE_PAGES = 4_000;
const VISIBILITY_PAGES = 32_672;

type Working<T> = Generator<undefined, T, undefined>;

/** Null: done, or nothing to be done; else why it failed, in the words of pg_rewind. */
export function* rewind(instance: Instance, source: Instance): Working<string | null> {
  const { server } = instance;
  const { wal, settings, host, context } = server;
  const began = context.sim.now;
  const from = source.server;
  if (server.isRunning) return 'target server must be shut down cleanly';
  if (!from.isRunning) return 'could not connect to server: Connection refused';
  if (!from.settings.full_page_writes) {
    return `${named(settings, 'full_page_writes')} must be enabled in the source server`;
  }
  if (server.state === 'crashed') yield* instance.data.recover();
  if (!settings.data_checksums && !settings.wal_log_hints) {
    return 'target server needs to use either data checksums or "wal_log_hints = on"';
  }
  const knowsLater = isSince(settings, 16);
  if (!instance.divergedFrom(source)) return nothing(instance);
  if (!source.checkpointedSincePromotion && !knowsLater) return nothing(instance);
  const common = lastCommon(wal.branch, wal.insertLsn, from.wal.branch, from.wal.insertLsn);
  const checkpoint = lastCheckpoint(wal.branch, common)!;
  const missing = yield* fetchMissing(instance, checkpoint);
  if (missing !== null) return missing;
  const ownBytes = wal.insertLsn - checkpoint.lsn;
  yield host.disk.read(ownBytes);
  yield host.cpu.serve(Math.round(ownBytes * DECODE_COST));
  const pages = from.storage.database.pages;
  const changed = Math.min(pages, changedSince(wal.branch, checkpoint));
  const maps = Math.ceil(pages / FREE_SPACE_PAGES) + Math.ceil(pages / VISIBILITY_PAGES);
  const bytes = (changed + maps) * PAGE_BYTES + from.wal.segments.bytes;
  const received = yield* transfer(source, instance, {
    bytes,
    uncachedBytes: 0, // the source has replayed these changes itself
    bytesPerSecond: Number.POSITIVE_INFINITY,
    more: () => 0,
  });
  if (received === null) return 'server closed the connection unexpectedly'; // and may be repeated
  const diverged = wal.insertLsn - common;
  instance.data.adopt(source, checkpoint.redoLsn, instance.data.bytes);
  context.events.rebuilt.emit(server.index, 1, received, context.sim.now - began);
  context.events.diverged.emit(server.index, diverged);
  const size = `discarding ${(diverged / 1e6).toFixed(1)} MB of diverged WAL`;
  const text = `rewound to ${formatLsn(common)}, ${size}`;
  context.sim.trace.note('replication', `${server.name}: ${text}`);
  return null;
}

function nothing(instance: Instance): null {
  instance.log('pg_rewind: no rewind required');
  return null;
}

/** Its own WAL must go back to the last common checkpoint (--restore-target-wal). */
function* fetchMissing(instance: Instance, { lsn }: CheckpointRecord): Working<string | null> {
  const { wal, archive, settings, context } = instance.server;
  for (let segment = wal.segments.first - 1; segment >= segmentOf(lsn); segment--) {
    const command = settings.restore_command !== '' ? archive : null;
    const end: Lsn = (segment + 1) * WAL_SEGMENT_BYTES;
    if (!command?.hasBefore(wal.branch, segment) || !command.isReachable(context.sim.now)) {
      return `could not find previous WAL record at ${formatLsn(end)}`;
    }
    yield context.sim.hold(command.duration(WAL_SEGMENT_BYTES));
  }
  return null;
}
