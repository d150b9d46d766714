/**
 * What backends do with their time, by Postgres's wait events (monitoring-stats, "Wait Events";
 * wait_event_names.txt). Each client backend is in exactly one state from its fork to its exit, so
 * the shares add up to one.
 */
import type { Nanoseconds } from '../kernel/index.ts';

/** As pg_wait_events of version 18 has them; before, some were spelled otherwise (metrics). */
export const WAIT_EVENTS = [
  'CPU',
  'Client.ClientRead',
  'IO.WalSync',
  'LWLock.WALWrite',
  'IPC.SyncRep',
  'Lock.transactionid',
  'IO.WalWrite',
  'LWLock.ProcArray',
  'IPC.ProcarrayGroupUpdate',
  'IO.DataFileRead',
  'IO.DataFileWrite',
  'IPC.BufferIo',
  'Lock.tuple',
  'Lock.relation',
  'Lock.extend',
  'IO.BuffileRead',
  'IO.BuffileWrite',
  'IPC.ExecuteGather',
  'Lock.virtualxid',
  'Timeout.VacuumDelay',
  'LWLock.SubtransSLRU',
  'LWLock.SubtransBuffer',
  'IO.SlruRead',
  'LWLock.ControlFile',
  'IO.ControlFileSyncUpdate',
  'Lock.advisory',
  'IO.AioIoCompletion',
  'IO.AioIoUringExecution',
  'Timeout.PgSleep',
  'Lock.object',
] as const;

export type WaitEvent = (typeof WAIT_EVENTS)[number];

export const CPU = 0;
export const CLIENT_READ = 1;
export const WAL_SYNC = 2;
export const WAL_WRITE_LOCK = 3;
export const SYNC_REP = 4;
export const WAL_WRITE = 6;
export const PROC_ARRAY = 7;
export const PROC_ARRAY_GROUP_UPDATE = 8;
export const DATA_FILE_READ = 9;
export const DATA_FILE_WRITE = 10;
export const BUFFER_IO = 11;
export const BUF_FILE_READ = 15;
export const BUF_FILE_WRITE = 16;
export const EXECUTE_GATHER = 17;
/** Waiting for the end of whatever another backend does, with an id or without. */
export const VIRTUAL_TRANSACTION = 18;
/** A VACUUM of a client naps (autovacuum's workers are no client backends). */
export const VACUUM_DELAY = 19;
/** Parents of subtransactions (`parents.ts`): the lock of their pages, another's read, a read. */
export const SUBTRANS_SLRU = 20;
export const SUBTRANS_BUFFER = 21;
export const SLRU_READ = 22;
/** A standby's pages move minRecoveryPoint (`storage/wal-before-pages.ts`). */
export const CONTROL_FILE = 23;
export const CONTROL_FILE_SYNC = 24;
/** Version 18: a read that a worker does (io_method = worker), or the kernel (io_uring). */
export const AIO_COMPLETION = 26;
export const AIO_URING_EXECUTION = 27;
export const PG_SLEEP = 28;

/** ClientRead within a transaction, kept apart: pg_stat_activity calls it idle in transaction. */
export const CLIENT_READ_IN_TRANSACTION = WAIT_EVENTS.length;

/** Heavyweight locks, by what they are on. */
export const LOCK_WAITS = {
  transactionid: 5,
  tuple: 12,
  relation: 13,
  extend: 14,
  advisory: 25,
  object: 29,
} as const;

/** The time that all backends of a server have spent in each state. */
export class WaitTimes {
  readonly total: Float64Array;
  private readonly clock: { readonly now: Nanoseconds };

  /** `events`: how many accounts there are. */
  constructor(clock: { readonly now: Nanoseconds }, events: number = WAIT_EVENTS.length + 1) {
    this.clock = clock;
    this.total = new Float64Array(events);
  }

  /** A backend starts, in the given state. */
  enter(event: number): WaitState {
    return new WaitState(this.clock, this.total, event);
  }

  /** Forgets what was before: the warm-up of a run is over. */
  reset(): void {
    this.total.fill(0);
  }
}

/** What one process has used of shared buffers so far (instrument.c: pgBufferUsage). */
export class BufferUsage {
  /** Pages that it has looked at, found or not. */
  accesses = 0;
  /** Those of them that it has read in. */
  reads = 0;
  /** It wanted a buffer, and all of them were pinned: its statement fails. */
  areExhausted = false;
}

/** What one backend does at the moment. */
export class WaitState {
  readonly buffers = new BufferUsage();
  private readonly clock: { readonly now: Nanoseconds };
  private readonly total: Float64Array;
  private event: number;
  private since: Nanoseconds;

  constructor(clock: { readonly now: Nanoseconds }, total: Float64Array, event: number) {
    this.clock = clock;
    this.total = total;
    this.event = event;
    this.since = clock.now;
  }

  /** As pg_stat_activity has it, its type before it. */
  get name(): WaitEvent {
    return WAIT_EVENTS[this.event] ?? 'Client.ClientRead';
  }

  is(event: number): boolean {
    return this.event === event;
  }

  /** It does something else from now on. Called with the same event, it settles the account. */
  now(event: number): void {
    this.total[this.event]! += this.clock.now - this.since;
    this.event = event;
    this.since = this.clock.now;
  }

  settle(from: Nanoseconds = this.since): void {
    this.since = Math.max(this.since, from);
    this.now(this.event);
  }
}
