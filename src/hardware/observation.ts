/** What an observer can learn about the use of hardware. None of it changes a run. */
import type { Nanoseconds } from '../kernel/index.ts';
import type { DiskLimit, DiskRequest } from './disk.ts';
import type { Host } from './host.ts';
import type { Endpoint } from './tcp.ts';

/** The owner of a process: the name of its job, such as `the checkpointer`, or its object. */
export type ProcessOwner = string | object;

/** The names of the jobs that diagnoses tell apart. */
export const JOBS = {
  checkpoint: 'a checkpoint',
  preparedTransaction: 'a prepared transaction',
  replay: 'WAL replay',
  walReceiver: 'the walreceiver',
  walWriting: 'the writing of WAL',
} as const;

/** A request that a disk has scheduled, with the parts of its latency. */
export interface ScheduledRequest {
  readonly kind: DiskRequest;
  readonly bytes: number;
  /** The limit that delays the request most, for the time `throttled`; null if none does. */
  readonly limit: DiskLimit | null;
  readonly throttled: Nanoseconds;
  /** The wait for the device, behind other requests. */
  readonly queued: Nanoseconds;
  readonly service: Nanoseconds;
  /** The further wait for a volume's replica in another place. */
  readonly mirrored: Nanoseconds;
  readonly done: Nanoseconds;
}

/** What a proxy or a pooler is doing with a client's request. */
export type RelayState<M> = { readonly name: string; readonly isBacklogged?: boolean } & (
  | {
      readonly kind: 'forwarded';
      readonly onward: Endpoint<M> | null;
      /** The server's host, which shows where a relay without `onward` is connecting. */
      readonly to?: Host;
    }
  /** `holders` are the relay's ends of the server connections that are in use. */
  | {
      readonly kind: 'queued';
      readonly holders: readonly Endpoint<M>[];
      /** The setting that admits no further connection, with its value. */
      readonly limit?: string;
    }
  /** The relay holds the request until an operator resumes it, or until a server has started. */
  | { readonly kind: 'paused' | 'waking' }
);

/** A process that passes the messages of a connection on. */
export interface Relay<M> {
  relayState(endpoint: Endpoint<M>): RelayState<M>;
}
