/**
 * Cache invalidation by LISTEN and NOTIFY (async.c): a row trigger passes the key of each updated
 * or deleted row to pg_notify. A commit sends its notifications to the backends that listen at that
 * moment. Nothing is stored or replicated, so a listener that connects later never gets them.
 *
 * Left out: the notification queue and its limit, the trigger's CPU time, and the channels of
 * LISTEN and NOTIFY in scripts, whose sessions receive nothing.
 */
import type { RowId } from './locking/row-locks.ts';
import type { Backend } from './protocol/backend.ts';
import type { Server } from './server.ts';
import type { Transaction } from './xact/transaction.ts';

/** The size of one NotificationResponse with a short channel name and payload. */
const NOTIFICATION_BYTES = 50;

export class Notifications {
  hasTriggers = false;
  /** The number of notifications that transactions have committed. */
  committed = 0;
  /** The relation numbers of the tables that have the trigger. */
  private readonly triggered = new Set<number>();
  private readonly listeners = new Set<Backend>();
  private readonly server: Server;

  constructor(server: Server) {
    this.server = server;
  }

  addTrigger(relation: number): void {
    this.hasTriggers = true;
    this.triggered.add(relation);
  }

  listen(backend: Backend): void {
    this.listeners.add(backend);
  }

  unlisten(backend: Backend): void {
    this.listeners.delete(backend);
  }

  /** Runs a relation's trigger, if it has one, for updated or deleted rows. */
  fire(transaction: Transaction, relation: number, rows: readonly RowId[]): void {
    if (!this.triggered.has(relation)) return;
    transaction.notifies = true;
    transaction.notifiedRows ??= [];
    transaction.notifiedRows.push(...rows);
  }

  /** Delivers the notifications of a transaction that ends, if it has committed. */
  end(transaction: Transaction): void {
    const rows: readonly RowId[] = [...new Set(transaction.notifiedRows)];
    transaction.notifiedRows = null;
    if (!transaction.hasCommitted) return;
    this.committed += rows.length;
    for (const backend of this.listeners) {
      if (!this.server.backends.has(backend)) this.listeners.delete(backend);
      else backend.endpoint.send({ type: 'notification', rows }, rows.length * NOTIFICATION_BYTES);
    }
  }
}
