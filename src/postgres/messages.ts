/** What clients and servers say to each other beside statements. */
import type { Batch } from './batch.ts';
import type { Lsn } from './lsn.ts';
import type { Statement, TransactionSettings } from './statement.ts';

export interface Startup {
  readonly type: 'startup';
  /** What `options` sets for the session (PGOPTIONS, `-c name=value`). */
  readonly settings?: TransactionSettings | null | undefined;
  /** Null: the one that has the tables. */
  readonly database?: string | null | undefined;
}

/** The client's password, or one of his two messages of SCRAM. */
export interface Authentication {
  readonly type: 'authentication';
  readonly last: boolean;
}

export interface Terminate {
  readonly type: 'terminate';
}

/** The server asks for the next authentication message. */
export interface AuthenticationRequest {
  readonly type: 'authentication request';
  /** The client has to hash for it; otherwise he sends what he has. */
  readonly isScram: boolean;
}

/** The connection can be used; the server has reported what libpq chooses by (version 14 on). */
export interface Ready {
  readonly type: 'ready';
  readonly inHotStandby: boolean;
  /** `default_transaction_read_only`. */
  readonly isReadOnly: boolean;
  /** What a cancel request has to name (BackendKeyData). */
  readonly key: BackendKey;
}

export interface BackendKey {
  /** A cancel request has reached the server. */
  requestCancel(): void;
}

export interface Complete {
  readonly type: 'complete';
  /** Up to where the server has replayed, if that was the question; a primary has all. */
  readonly replayed?: Lsn;
}

/** An error as Postgres reports it; after a fatal one the connection is closed. */
export interface ErrorResponse {
  readonly type: 'error';
  readonly sqlstate: string;
  readonly message: string;
  readonly fatal: boolean;
}

/** An error after which the session goes on. */
export function errorOf(sqlstate: string, message: string): ErrorResponse {
  return { type: 'error', sqlstate, message, fatal: false };
}

/** Everything that client and server say to each other. */
export type WireMessage =
  | Startup
  | Authentication
  | Statement
  | Batch
  | Terminate
  | AuthenticationRequest
  | Ready
  | Complete
  | ErrorResponse;

/** Typical sizes on the wire, headers of TCP and IP included. */
export const STATEMENT_BYTES = 180;
export const RESULT_BYTES = 140;
