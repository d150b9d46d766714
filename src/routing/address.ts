import type { Host } from '../hardware/host.ts';
import type { Endpoint, Listener } from '../hardware/tcp.ts';
import type { Nanoseconds } from '../kernel/index.ts';
import type { WireMessage } from '../postgres/protocol/statement.ts';

/** Something that clients can connect to. */
export interface Target {
  readonly host: Host;
  readonly listener: () => Listener<WireMessage> | undefined;
  /** Whether the connection uses the target's Unix socket instead of TCP. */
  readonly isUnix?: boolean;
}

/** A time in which a host went without an address that vip-manager had removed from it. */
export interface Withdrawal {
  readonly host: Host;
  readonly from: Nanoseconds;
  /** When any host acquired the address; `NEVER` until then. */
  until: Nanoseconds;
}

/** A name or address whose target can change. It is resolved for each connection. */
export interface Address {
  /** The current target for a connection from this host; null if no host has the address. */
  lookUp(from: Host): Target | null;
  /** Replaces `lookUp` for a connection that stands for one from before the run. */
  lookUpEarlier?(from: Host): Target | null;
  /** Records a connection through this address, before its login, which may take long. */
  connected(endpoint: Endpoint<WireMessage>): void;
  /** Since when connections to the primary have been routed to this host; null if they are not. */
  leadsSince(host: Host): Nanoseconds | null;
  /** In order of time. */
  readonly withdrawals?: readonly Withdrawal[];
  /** For observers: the virtual address that the processes of a proxy share. */
  readonly delegate?: Address | null;
}

export function isAddress(target: Target | Address): target is Address {
  return 'lookUp' in target;
}
