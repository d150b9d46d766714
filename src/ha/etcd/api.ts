import type { NodeId } from '../raft/index.ts';

/**
 * The requests and responses of etcd's v3 API that Patroni and its tools use (etcd: rpc.proto,
 * kv.proto). Keys and values are strings. Keys sort by code unit, which matches byte order within
 * the Basic Multilingual Plane.
 */

/** A lease ID; 0 means no lease. */
export type LeaseId = number;
export const NO_LEASE: LeaseId = 0;

export interface KeyValue {
  readonly key: string;
  readonly value: string;
  /** The store's revision when the key was created, and when it was last put. */
  readonly createRevision: number;
  readonly modRevision: number;
  /** The number of puts, including the one that created the key. */
  readonly version: number;
  readonly lease: LeaseId;
}

export interface Range {
  readonly type: 'range';
  readonly key: string;
  /** If true, matches all keys that start with `key`. */
  readonly prefix?: boolean;
  /** If true, served immediately from the member's local state, which may be stale. */
  readonly serializable?: boolean;
}

export interface Put {
  readonly type: 'put';
  readonly key: string;
  readonly value: string;
  readonly lease?: LeaseId;
}

export interface DeleteRange {
  readonly type: 'delete';
  readonly key: string;
  readonly prefix?: boolean;
}

/** A condition on one key. A missing key has revisions, version and lease 0, and no value. */
export interface Compare {
  readonly key: string;
  readonly target: 'create' | 'mod' | 'version' | 'lease' | 'value';
  readonly result: '=' | '!=' | '<' | '>';
  readonly operand: number | string;
}

export interface Txn {
  readonly type: 'txn';
  readonly compare: readonly Compare[];
  readonly success: readonly Operation[];
  readonly failure: readonly Operation[];
}

export type Operation = Range | Put | DeleteRange | Txn;

export interface LeaseGrant {
  readonly type: 'lease-grant';
  readonly ttlSeconds: number;
  /** Chosen by the member if not given. */
  readonly id?: LeaseId;
}

export interface LeaseRevoke {
  readonly type: 'lease-revoke';
  readonly id: LeaseId;
}

export interface LeaseKeepAlive {
  readonly type: 'lease-keepalive';
  readonly id: LeaseId;
}

/** Watches a key or prefix from `startRevision` (inclusive), or from now. */
export interface Watch {
  readonly type: 'watch';
  readonly key: string;
  readonly prefix?: boolean;
  readonly startRevision?: number;
}

export interface CancelWatch {
  readonly type: 'cancel-watch';
}

export type Request = Operation | LeaseGrant | LeaseRevoke | LeaseKeepAlive | Watch | CancelWatch;

/** A change to a key. For a deletion, only key and modRevision are meaningful. */
export interface WatchEvent {
  readonly type: 'put' | 'delete';
  readonly keyValue: KeyValue;
}

export type OperationResponse =
  | { readonly type: 'range'; readonly revision: number; readonly keyValues: readonly KeyValue[] }
  | { readonly type: 'put'; readonly revision: number }
  | { readonly type: 'delete'; readonly revision: number; readonly deleted: number }
  | {
      readonly type: 'txn';
      readonly revision: number;
      readonly succeeded: boolean;
      readonly responses: readonly OperationResponse[];
    };

/**
 * Why a request failed. A write may still take effect after `timeout` or `leader-changed`.
 * `not-primary`: the member could not confirm its leadership; another member may succeed.
 */
export type EtcdError =
  | 'timeout'
  | 'no-leader'
  | 'leader-changed'
  | 'not-primary'
  | 'lease-not-found'
  | 'lease-exists'
  | 'lease-ttl-too-large';

export type Response =
  | OperationResponse
  | { readonly type: 'lease-grant'; readonly id: LeaseId; readonly ttlSeconds: number }
  | { readonly type: 'lease-revoke'; readonly revision: number }
  /** An expired lease has a TTL of 0. */
  | { readonly type: 'lease-keepalive'; readonly id: LeaseId; readonly ttlSeconds: number }
  | { readonly type: 'watch-created'; readonly revision: number }
  | {
      readonly type: 'watch-events';
      readonly revision: number;
      readonly events: readonly WatchEvent[];
    }
  | { readonly type: 'error'; readonly error: EtcdError };

/** A request ID chosen by the caller, unique among a member's open requests. */
export type ClientRef = number;

/** An entry of the replicated log. */
export interface EtcdCommand {
  /** The proposing member, its incarnation and a sequence number identify the open request. */
  readonly member: NodeId;
  readonly incarnation: number;
  readonly sequence: number;
  readonly request: Operation | LeaseGrant | LeaseRevoke;
}

/** A lease renewal forwarded to the leader over etcd's peer port. */
export interface ForwardedRenewal {
  readonly type: 'renew';
  readonly from: NodeId;
  readonly to: NodeId;
  readonly number: number;
  readonly id: LeaseId;
}

export interface RenewalReply {
  readonly type: 'renew-reply';
  readonly from: NodeId;
  readonly to: NodeId;
  readonly number: number;
  readonly outcome: number | 'lease-not-found' | 'not-primary';
}

export type RenewalMessage = ForwardedRenewal | RenewalReply;
