/**
 * Replication slots of one server, physical and logical (slot.c): each keeps WAL from its
 * restart_lsn on, and rows as its xmin says, also while nobody streams through it.
 *
 * Kept: the registry with Postgres's refusals; the position on disk, which checkpoints bring up to
 * date and a crash goes back to; WAL is removed by what stood on disk at the checkpoint's start;
 * at its end slots are invalidated that need WAL beyond max_slot_wal_keep_size, or that nobody has
 * used for idle_replication_slot_timeout (18): whoever streams through one is terminated first, and
 * the checkpoint waits until he is gone, however long that takes. Left out: the fields that logical
 * decoding adds (`../replication/logical/`).
 */
import { type Nanoseconds, SECOND, Signal } from '../kernel/index.ts';
import { formatLsn, type Lsn, WAL_SEGMENT_BYTES } from './lsn.ts';
import { HeldXid, NO_XID } from './procarray/ordered-xids.ts';
import type { Server } from './server.ts';
import { isSince } from './settings.ts';
import { firstKept, safeWalBytes, segmentOf, type WalStatus, walStatus } from './wal/retention.ts';

/** pg_replication_slots.invalidation_reason (17 and later; the same causes before). */
export const INVALIDATION_CAUSES = [
  'wal_removed',
  'rows_removed',
  'wal_level_insufficient',
  'idle_timeout',
] as const;

export type InvalidationCause = (typeof INVALIDATION_CAUSES)[number];

export type SlotKind = 'physical' | 'logical';

/** Who streams through a slot. */
export interface SlotOwner {
  readonly pid: number;
  /** SIGTERM: he ends as soon as he can, and releases the slot. */
  terminate(): void;
}

/** SaveSlotToPath: the new file, its new name, its directory, and the one above. */
const FSYNCS_PER_SAVE = 4;

export class ReplicationSlot {
  readonly name: string;
  readonly kind: SlotKind;
  /** Goes with the session that made it. */
  readonly isTemporary: boolean;
  /** Its place among all that this server has ever had, for events. */
  readonly index: number;
  /** WAL from here on is kept; 0: none, it has not reserved any yet. */
  restartLsn: Lsn = 0;
  /** What of that is on disk. */
  savedLsn: Lsn = 0;
  invalidation: InvalidationCause | null = null;
  owner: SlotOwner | null = null;
  /** Since when nobody streams through it. */
  inactiveSince: Nanoseconds;
  /** Rows that its standby's queries may still see. */
  readonly xmin: HeldXid;
  /** Rows of catalogs that decoding may still look at. */
  readonly catalogXmin: HeldXid;

  constructor(name: string, kind: SlotKind, isTemporary: boolean, index: number, at: Nanoseconds) {
    this.name = name;
    this.kind = kind;
    this.isTemporary = isTemporary;
    this.index = index;
    this.inactiveSince = at;
    this.xmin = new HeldXid('slot', name);
    this.catalogXmin = new HeldXid('slot', name);
  }
}

/** Names are those of directories: lower case letters, digits, underscores. */
export function slotNameError(name: string): string | null {
  if (name === '') return `replication slot name "${name}" is too short`;
  if (name.length >= 64) return `replication slot name "${name}" is too long`;
  if (/^[a-z0-9_]+$/.test(name)) return null;
  return `replication slot name "${name}" contains invalid character`;
}

export class ReplicationSlots implements Iterable<ReplicationSlot> {
  /** Every one that there has been since the run began, by index. */
  readonly all: ReplicationSlot[] = [];
  private readonly slots = new Map<string, ReplicationSlot>();
  private released: Signal;
  private readonly server: Server;

  constructor(server: Server) {
    this.server = server;
    this.released = new Signal(server.context.sim);
  }

  /** In the order of their creation. */
  [Symbol.iterator](): Iterator<ReplicationSlot> {
    return this.slots.values();
  }

  find(name: string): ReplicationSlot | undefined {
    return this.slots.get(name);
  }

  /** pg_create_physical_replication_slot() and its like; a string: Postgres's error. */
  create(name: string, kind: SlotKind = 'physical', isTemporary = false): ReplicationSlot | string {
    const { max_replication_slots: most } = this.server.settings;
    const error = slotNameError(name);
    if (error !== null) return error;
    if (this.slots.has(name)) return `replication slot "${name}" already exists`;
    if (this.slots.size >= most) return 'all replication slots are in use';
    const { now } = this.server.context.sim;
    const slot = new ReplicationSlot(name, kind, isTemporary, this.all.length, now);
    this.all.push(slot);
    this.slots.set(name, slot);
    this.announce(slot);
    return slot;
  }

  /** Keeps WAL from the last redo pointer on, where a base backup begins (immediately_reserve). */
  reserve(slot: ReplicationSlot): void {
    slot.restartLsn = slot.savedLsn = this.server.wal.redoLsn;
    this.computeRequired();
  }

  /** pg_drop_replication_slot(); a string: Postgres's error. */
  drop(name: string): string | null {
    const slot = this.acquirable(name);
    if (typeof slot === 'string') return slot;
    this.forget(slot);
    return null;
  }

  /** START_REPLICATION SLOT: from now on the slot is its owner's; a string: Postgres's error. */
  acquire(name: string, owner: SlotOwner): ReplicationSlot | string {
    const slot = this.acquirable(name);
    if (typeof slot === 'string') return slot;
    const { settings } = this.server;
    const looksAtPhysical = isSince(settings, 18);
    if (slot.invalidation !== null && (looksAtPhysical || slot.kind === 'logical')) {
      if (looksAtPhysical) return `can no longer access replication slot "${name}"`;
      const isNew = isSince(settings, 16);
      const what = isNew ? 'can no longer get changes from' : 'cannot read from logical';
      return `${what} replication slot "${name}"`;
    }
    slot.owner = owner;
    this.announce(slot);
    return slot;
  }

  /** The owner is gone. */
  release(slot: ReplicationSlot): void {
    slot.owner = null;
    slot.inactiveSince = this.server.context.sim.now;
    if (slot.isTemporary) this.forget(slot);
    else this.announce(slot);
    this.released.fire();
  }

  /** Whoever streams through the slot needs WAL from here on (PhysicalConfirmReceivedLocation). */
  confirm(slot: ReplicationSlot, lsn: Lsn): void {
    if (slot.restartLsn === lsn) return;
    slot.restartLsn = lsn;
    if (!isSince(this.server.settings, 16)) slot.invalidation = null;
    this.computeRequired();
  }

  /**
   * pg_replication_slot_advance(): forward only, and no further than what is flushed, or replayed.
   * Returns the position that was reached; a string: Postgres's error.
   */
  advance(name: string, to: Lsn, end = this.server.wal.flushed.value): Lsn | string {
    const slot = this.acquirable(name);
    if (typeof slot === 'string') return slot;
    if (slot.restartLsn === 0) return `replication slot "${name}" cannot be advanced`;
    const lsn = Math.min(to, end);
    if (lsn < slot.restartLsn) {
      const [wanted, least] = [formatLsn(lsn), formatLsn(slot.restartLsn)];
      return `cannot advance replication slot to ${wanted}, minimum is ${least}`;
    }
    this.confirm(slot, lsn);
    return lsn;
  }

  /** CheckPointReplicationSlots: positions that have changed go to the disk. */
  *save(): Generator<undefined, void, undefined> {
    const { host, settings } = this.server;
    for (const slot of [...this.slots.values()]) {
      if (slot.restartLsn === slot.savedLsn || slot.isTemporary) continue;
      slot.savedLsn = slot.restartLsn;
      if (settings.fsync) for (let i = 0; i < FSYNCS_PER_SAVE; i++) yield host.disk.fsync();
    }
  }

  /**
   * The end of a checkpoint (InvalidateObsoleteReplicationSlots): slots that need WAL from before
   * the first segment that is left are lost, and those that nobody has used for too long.
   *
   * @param required the least restart_lsn at the checkpoint's start; returned as it is now.
   */
  *invalidate(redo: Lsn, required: Lsn): Generator<undefined, Lsn, undefined> {
    const { wal, settings } = this.server;
    const first = firstKept(redo, wal.written, required, settings);
    let changed = false;
    for (const slot of [...this.slots.values()]) {
      while (this.slots.get(slot.name) === slot) {
        const cause = this.causeAgainst(slot, first);
        if (cause === null) break;
        if (slot.owner === null) {
          this.lose(slot, cause, first);
          changed = true;
        } else {
          this.tellOfOwner(slot, slot.owner.pid);
          slot.owner.terminate();
          if (slot.owner !== null) yield this.released.wait();
        }
      }
    }
    if (!changed) return required;
    yield* this.save();
    return wal.slotsLsn;
  }

  /** Shared memory is gone: what was saved last counts. */
  crash(): void {
    for (const slot of [...this.slots.values()]) {
      if (slot.isTemporary) this.slots.delete(slot.name);
      if (slot.owner !== null) slot.inactiveSince = this.server.context.sim.now;
      slot.owner = null;
      slot.restartLsn = slot.savedLsn;
    }
    this.released = new Signal(this.server.context.sim);
    this.computeRequired();
  }

  /** pg_replication_slots.wal_status; null: the slot has not reserved any WAL. */
  statusOf(slot: ReplicationSlot): WalStatus | null {
    const { wal, settings } = this.server;
    const { invalidation, restartLsn, owner } = slot;
    if (invalidation !== null && (restartLsn === 0 || owner === null)) return 'lost';
    if (restartLsn === 0) return null;
    const { written, slotsLsn, segments } = wal;
    const status = walStatus(restartLsn, written, slotsLsn, segments.first, settings);
    const isLost = invalidation !== null || status === 'lost';
    return isLost && owner !== null ? 'unreserved' : status;
  }

  /** pg_replication_slots.safe_wal_size; null where it is null. */
  safeBytesOf(slot: ReplicationSlot): number | null {
    const { wal, settings } = this.server;
    if (this.statusOf(slot) === 'lost') return null;
    const bytes = safeWalBytes(slot.restartLsn, wal.written, settings);
    return Number.isFinite(bytes) ? bytes : null;
  }

  /** The slot, unless it is not there or somebody else's. */
  private acquirable(name: string): ReplicationSlot | string {
    const slot = this.slots.get(name);
    if (slot === undefined) return `replication slot "${name}" does not exist`;
    if (slot.owner === null) return slot;
    return `replication slot "${name}" is active for PID ${slot.owner.pid}`;
  }

  private causeAgainst(slot: ReplicationSlot, first: number): InvalidationCause | null {
    const { restartLsn, invalidation, owner, inactiveSince } = slot;
    if (restartLsn === 0 || invalidation !== null) return null;
    if (segmentOf(restartLsn) < first) return 'wal_removed';
    const { idle_replication_slot_timeout: timeout } = this.server.settings;
    const isIdle = owner === null && this.server.context.sim.now - inactiveSince > timeout;
    return timeout > 0 && isIdle ? 'idle_timeout' : null;
  }

  /** A walsender whose standby takes nothing hangs with its last words, and the checkpoint too. */
  private tellOfOwner(slot: ReplicationSlot, pid: number): void {
    const { context, name } = this.server;
    const what = `terminating process ${pid} to release replication slot "${slot.name}"`;
    context.sim.trace.note('slots', `${name}: ${what}; the checkpoint waits for it to exit`);
  }

  private lose(slot: ReplicationSlot, cause: InvalidationCause, first: number): void {
    const { context, index, name } = this.server;
    context.sim.trace.note('slots', `${name}: ${this.reportOf(slot, cause, first)}`);
    slot.invalidation = cause;
    if (cause === 'wal_removed') slot.restartLsn = slot.savedLsn = 0;
    this.holdNothing(slot);
    this.computeRequired();
    context.events.slotInvalidated.emit(index, slot.index, INVALIDATION_CAUSES.indexOf(cause));
    this.announce(slot);
  }

  /** What the log says (ReportSlotInvalidation; until 15 one sentence). */
  private reportOf(slot: ReplicationSlot, cause: InvalidationCause, first: number): string {
    const { settings, context } = this.server;
    const position = `restart_lsn ${formatLsn(slot.restartLsn)}`;
    if (!isSince(settings, 16)) {
      const why = `because its ${position} exceeds max_slot_wal_keep_size`;
      return `invalidating slot "${slot.name}" ${why}`;
    }
    const idle = Math.floor((context.sim.now - slot.inactiveSince) / SECOND);
    const limit = settings.idle_replication_slot_timeout / SECOND;
    const detail =
      cause === 'idle_timeout'
        ? `idle time of ${idle}s exceeds the configured "idle_replication_slot_timeout" duration ` +
          `of ${limit}s`
        : `${position} exceeds the limit by ${first * WAL_SEGMENT_BYTES - slot.restartLsn} bytes`;
    return `invalidating obsolete replication slot "${slot.name}": the slot's ${detail}`;
  }

  private forget(slot: ReplicationSlot): void {
    this.slots.delete(slot.name);
    this.holdNothing(slot);
    this.computeRequired();
    this.announce(slot);
  }

  private holdNothing({ xmin, catalogXmin }: ReplicationSlot): void {
    const { array } = this.server.procArray;
    array.hold(xmin, NO_XID);
    array.hold(catalogXmin, NO_XID, true);
  }

  /** ReplicationSlotsComputeRequiredLSN. */
  private computeRequired(): void {
    let least = 0;
    for (const { restartLsn: lsn, invalidation } of this.slots.values()) {
      if (lsn > 0 && invalidation === null && (least === 0 || lsn < least)) least = lsn;
    }
    this.server.wal.slotsLsn = least;
  }

  private announce(slot: ReplicationSlot): void {
    const { context, index } = this.server;
    context.events.slot.emit(index, slot.index, slot.owner === null ? 0 : 1);
  }
}
