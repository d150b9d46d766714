/**
 * pg_basebackup: the data directory of a stopped server is replaced by a copy of a running one's
 * (backup_manifest and basebackup.c: perform_base_backup, xlog.c: do_pg_backup_start).
 *
 * Kept: the old directory goes first, so that a copy that fails leaves none; a new segment and a
 * checkpoint before anything is read, spread over minutes unless `checkpoint` is fast; all files
 * but pg_wal through one connection; the WAL from the checkpoint's redo pointer on through another
 * one, with a slot that keeps it until the end; both count for max_wal_senders. The copy begins
 * with redo from that pointer. Left out: that each message goes with the WAL of its time, on the
 * first connection; several tablespaces, the manifest's own size, incremental backups (17).
 */
import { PAGE_BYTES } from '../postgres/buffers/page.ts';
import type { Lsn } from '../postgres/lsn.ts';
import type { SlotOwner } from '../postgres/slots.ts';
import { transfer } from './file-transfer.ts';
import type { Instance } from './instance.ts';

export interface BaseBackupOptions {
  /** `--checkpoint`: spread, the default, takes as long as any other checkpoint. */
  readonly checkpoint?: 'spread' | 'fast';
  /** `--max-rate`, in bytes a second; as fast as it goes if not given. */
  readonly maxRate?: number;
  /** `--slot`: one that is there, and goes on to keep WAL; a temporary one if not given. */
  readonly slot?: string | null;
}

/** Its two connections to the source: for files, and for the WAL meanwhile. */
const CONNECTIONS = 2;
/** Somebody else has made a copy meanwhile, or started the server. */
const IN_USE = 'directory exists but is not empty';
const BROKEN = 'could not read COPY data: server closed the connection unexpectedly';

type Working<T> = Generator<undefined, T, undefined>;

/** Null, or why it failed, in the words of pg_basebackup. */
export function* baseBackup(
  instance: Instance,
  source: Instance,
  options: BaseBackupOptions = {},
): Working<string | null> {
  if (instance.server.isRunning) return IN_USE;
  instance.data.remove();
  const { context, name } = instance.server;
  const began = context.sim.now;
  const error = source.refusal(CONNECTIONS);
  if (error !== null) return error;
  source.data.senders += CONNECTIONS;
  const wal = new WalMeanwhile(
    source,
    options.slot ?? null,
    `pg_basebackup_${context.sim.running}`,
  );
  const result = yield* copy(instance, source, options, wal);
  wal.end();
  source.data.senders -= CONNECTIONS;
  if (typeof result === 'string') {
    instance.log(`pg_basebackup from ${source.server.name}: ${result}`);
    return result;
  }
  context.events.rebuilt.emit(instance.server.index, 0, result, context.sim.now - began);
  context.sim.trace.note(
    'replication',
    `${name}: base backup from ${source.server.name} completed`,
  );
  return null;
}

function* copy(
  instance: Instance,
  source: Instance,
  { checkpoint = 'spread', maxRate = Number.POSITIVE_INFINITY }: BaseBackupOptions,
  wal: WalMeanwhile,
): Working<string | number> {
  const { server } = source;
  if (!server.isRunning) return 'could not connect to server: Connection refused';
  if (server.state === 'starting') return 'FATAL:  the database system is starting up';
  if (!server.inRecovery) server.wal.switchSegment();
  const kind = checkpoint === 'fast' ? 'immediate' : 'spread';
  yield* server.checkpointer.finished(server.checkpointer.request(kind));
  if (source.data.isEmpty) return 'could not initiate base backup: checkpoint request failed';
  const { redoLsn } = server.wal;
  const error = wal.begin(redoLsn);
  if (error !== null) return error;
  const bytes = server.storage.database.pages * PAGE_BYTES;
  const { capacity, oneOf } = server.storage.cache;
  const received = yield* transfer(source, instance, {
    bytes,
    uncachedBytes: Math.max(0, bytes - capacity * oneOf * PAGE_BYTES),
    bytesPerSecond: maxRate,
    more: () => wal.next(),
  });
  if (received === null) return BROKEN;
  if (wal.error !== null) return wal.error;
  if (!instance.data.isEmpty) return IN_USE;
  if (!instance.server.host.disk.allocate(bytes)) {
    return 'could not write to file: No space left on device';
  }
  instance.data.adopt(source, redoLsn, bytes);
  return received;
}

/** The connection that streams WAL while files are copied, with its slot. */
class WalMeanwhile implements SlotOwner {
  readonly pid: number;
  error: string | null = null;
  private readonly source: Instance;
  private readonly name: string;
  private readonly isTemporary: boolean;
  private streamed: Lsn = 0;

  constructor(source: Instance, slot: string | null, temporary: string) {
    this.source = source;
    this.name = slot ?? temporary;
    this.isTemporary = slot === null;
    this.pid = source.server.context.sim.running;
  }

  begin(redoLsn: Lsn): string | null {
    const { slots } = this.source;
    this.streamed = redoLsn;
    if (this.isTemporary) {
      const made = slots.create(this.name, 'physical', true);
      if (typeof made === 'string') return made;
    }
    const slot = slots.acquire(this.name, this);
    if (typeof slot === 'string') return slot;
    slots.confirm(slot, redoLsn);
    return null;
  }

  /** What has been flushed since the last time: it is received now. */
  next(): number {
    const { wal } = this.source.server;
    const bytes = wal.flushed.value - this.streamed;
    this.streamed = wal.flushed.value;
    const slot = this.source.slots.find(this.name);
    if (slot?.owner === this) this.source.slots.confirm(slot, this.streamed);
    return bytes;
  }

  terminate(): void {
    this.error = 'could not receive data from WAL stream: terminating connection';
    this.end();
  }

  end(): void {
    const slot = this.source.slots.find(this.name);
    if (slot?.owner === this) this.source.slots.release(slot);
  }
}
