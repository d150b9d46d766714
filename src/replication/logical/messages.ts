import type { Nanoseconds } from '../../kernel/index.ts';
import type { Lsn } from '../../postgres/lsn.ts';
import type { Xid } from '../../postgres/procarray/ordered-xids.ts';
import type { Publication } from './publication.ts';
import type { RowChange } from './reorder-buffer.ts';

/** Messages between subscriber and publisher (protocol-replication, logicalrep). */
export type LogicalMessage =
  | { readonly type: 'start replication'; readonly options: StreamOptions }
  | CreateSlot
  /** COPY ... TO STDOUT of the table for which the slot was created. */
  | { readonly type: 'copy' }
  | { readonly type: 'drop slot'; readonly slot: string }
  | LogicalReply
  | { readonly type: 'greeting'; readonly inRecovery: boolean }
  /** Changes after `lsn` come through the slot; earlier ones are in its snapshot. */
  | { readonly type: 'slot created'; readonly lsn: Lsn }
  | { readonly type: 'slot dropped' }
  /** A batch of copied rows, as ranges of row numbers. */
  | { readonly type: 'rows'; readonly ranges: readonly RowRange[]; readonly isLast: boolean }
  | TransactionPart
  | StreamPart
  | { readonly type: 'keepalive'; readonly end: Lsn; readonly replyRequested: boolean }
  | { readonly type: 'error'; readonly message: string };

/** CREATE_REPLICATION_SLOT. The slot's snapshot can be used to copy one table. */
export interface CreateSlot {
  readonly type: 'create slot';
  readonly slot: string;
  readonly isFailover: boolean;
  /** The relation to copy, or null for none. */
  readonly copies: number | null;
}

/** An inclusive range of row numbers. */
export type RowRange = readonly [first: number, last: number];

/** START_REPLICATION SLOT ... LOGICAL ... (options). */
export interface StreamOptions {
  readonly slot: string;
  /** The subscriber already has every transaction committed up to this LSN. */
  readonly from: Lsn;
  readonly publication: Publication;
  readonly streaming: boolean;
  /** `none` sends only changes that originated on the publisher. */
  readonly origin: 'any' | 'none';
}

/** A committed transaction, or as much of it as fits into a message. */
export interface TransactionPart {
  readonly type: 'transaction';
  readonly xid: Xid;
  /** The transaction's end LSN on the publisher. */
  readonly end: Lsn;
  readonly committedAt: Nanoseconds;
  readonly changes: readonly RowChange[];
  readonly isFirst: boolean;
  readonly isLast: boolean;
}

/** More changes of an in-progress transaction, or its commit or rollback. */
export interface StreamPart {
  readonly type: 'stream';
  readonly xid: Xid;
  readonly changes: readonly RowChange[];
  /** After a full or partial rollback, the number of changes that remain; otherwise null. */
  readonly kept: number | null;
  readonly commit: { readonly end: Lsn; readonly committedAt: Nanoseconds } | null;
}

/** The subscriber's positions in the publisher's WAL. */
export interface LogicalReply {
  readonly type: 'reply';
  readonly write: Lsn;
  readonly flush: Lsn;
  readonly apply: Lsn;
  readonly replyRequested: boolean;
}

/** The size of a small message, including TCP and IP headers. */
export const COMMAND_BYTES = 150;
export const REPLY_BYTES = 34 + 60;
export const KEEPALIVE_BYTES = 18 + 60;
/** Protocol overhead: BEGIN and COMMIT per transaction, and the message header per row. */
export const TRANSACTION_BYTES = 60 + 2 * 31 + 21 + 26;
export const ROW_BYTES = 31 + 8;
/** The most bytes passed to the network in one send. */
export const MOST_BYTES = 128 * 1024;
