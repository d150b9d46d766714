/** One cache process: a single thread, its keyspace and its write-behind queue, all volatile. */
import type { Host } from '../hardware/host.ts';
import { type Nanoseconds, type ProcessGroup, type Simulation, Station } from '../kernel/index.ts';
import type { RowId } from '../postgres/locking/row-locks.ts';
import type { CommitRecord, Statement } from '../postgres/protocol/statement.ts';
import { Keyspace, type Value } from './keyspace.ts';
import type { CacheSettings } from './settings.ts';

/** A write that the cache accepted on behalf of Postgres. */
export interface DeferredWrite {
  readonly session: number;
  readonly statement: Statement;
  readonly value: Value;
  /** Null until the client has the reply, and for good if the reply is lost. */
  acknowledgedAt: Nanoseconds | null;
  /** The commit that wrote it to Postgres, and when that was sent. */
  commit: CommitRecord | null;
  flushedAt: Nanoseconds;
  /** Whether the flusher has Postgres's answer, and so will not send it again. */
  isDequeued: boolean;
  /** Why it will never reach Postgres; null while it still can. */
  lostBecause: string | null;
}

/** A change of a primary's state, as it is sent to the replica. */
export type Change =
  | { readonly kind: 'set'; readonly value: Value; readonly at: Nanoseconds }
  | { readonly kind: 'fill'; readonly bytes: number }
  | { readonly kind: 'delete'; readonly row: RowId }
  | { readonly kind: 'enqueue'; readonly write: DeferredWrite }
  | { readonly kind: 'dequeue'; readonly writes: readonly DeferredWrite[] };

export class CacheNode {
  readonly host: Host;
  readonly group: ProcessGroup;
  readonly keys: Keyspace;
  readonly thread: Station;
  /** The results that it holds under a stated hit ratio. They have no keys. */
  statedResults = 0;
  queue = new Set<DeferredWrite>();
  /** Bytes of changes applied, like master_repl_offset. */
  offset = 0;
  isRunning = true;
  /** Incremented whenever the process ends. */
  incarnation = 0;
  /** Called after the process has ended, with a verb for messages. */
  onEnded: (how: string) => void = () => {};

  constructor(sim: Simulation, name: string, host: Host, settings: CacheSettings) {
    this.host = host;
    this.group = host.newGroup();
    this.keys = new Keyspace(settings, sim, sim.random(`${name}/eviction`));
    this.thread = new Station(sim, 1);
    host.onPowerOff(() => this.end('lost power'));
    host.onPowerOn(() => this.start());
  }

  get isResponsive(): boolean {
    return this.isRunning && !this.group.frozen;
  }

  crash(): void {
    this.end('crashed');
  }

  /** Starts the process with no data. */
  start(): void {
    this.isRunning = true;
  }

  apply(change: Change): void {
    this.offset += bytesOf(change);
    if (change.kind === 'set') this.keys.put(change.value, change.at);
    else if (change.kind === 'fill') this.statedResults++;
    else if (change.kind === 'delete') this.keys.delete(change.row);
    else if (change.kind === 'enqueue') this.queue.add(change.write);
    else for (const write of change.writes) this.queue.delete(write);
  }

  /** A full resynchronization, which discards this node's own data. */
  copy(primary: CacheNode): void {
    this.keys.copy(primary.keys);
    this.statedResults = primary.statedResults;
    this.queue = new Set(primary.queue);
    this.offset = primary.offset;
  }

  private end(how: string): void {
    if (!this.isRunning) return;
    this.isRunning = false;
    this.incarnation++;
    this.keys.clear();
    this.statedResults = 0;
    this.queue = new Set();
    this.offset = 0;
    this.thread.resize(1);
    this.onEnded(how);
  }
}

/** A command without a value, with its TCP and IP headers. */
export const COMMAND_BYTES = 100;

export function bytesOf(change: Change): number {
  if (change.kind === 'fill') return COMMAND_BYTES + change.bytes;
  return COMMAND_BYTES + (change.kind === 'set' ? change.value.bytes : 0);
}
