/**
 * TCP connections and the handshake. A connection is two streams that deliver messages in order,
 * however late, until one side gives up (Linux tcp_timer.c, tcp_output.c; tcp(7)).
 * - A lost packet delays all later ones by a retransmission timeout (smoothed round trip + 200 ms,
 *   doubling up to 120 s), or by about a round trip if a later packet arrives.
 * - A closed path stalls the stream until the first retransmission after it reopens.
 * - TCP_USER_TIMEOUT or 15 retransmissions end the connection; keepalives detect a silent peer.
 * - A crashed process's kernel closes its connections after delivering what was sent.
 * - A host that lost power sends nothing, and resets old connections after it boots.
 *
 * See also `stream.ts`, `congestion.ts` and `keepalive.ts`. Left out: delayed acknowledgements.
 */
import {
  type Mailbox,
  MILLISECOND,
  type Nanoseconds,
  NEVER,
  type ProcessGroup,
  SECOND,
} from '../kernel/index.ts';
import type { Host } from './host.ts';
import type { Network } from './network.ts';
import type { Relay } from './observation.ts';
import { Stream } from './stream.ts';

/** How a connection ended: closed by the peer, reset by its host, or given up by our own kernel. */
export type Ending = 'closed' | 'reset' | 'timed out';

/** An inbox item: a message for one endpoint, or notice that its connection ended. */
export interface Packet<M> {
  readonly endpoint: Endpoint<M>;
  readonly message: M | null;
  readonly ending: Ending | null;
  /** When it left the sender's network card. */
  readonly leaves: Nanoseconds;
  /** The size; absent for packets that never crossed the network. */
  readonly bytes?: number;
  /** The endpoint at which a splice forwarded it. `leaves` then refers to that host. */
  readonly via?: Endpoint<M> | null;
}

export interface SocketOptions {
  /** TCP_USER_TIMEOUT: how long sent data may stay unacknowledged. 0: 15 retransmissions. */
  readonly userTimeout: Nanoseconds;
  /** Keepalive: the idle time before the first probe, the probe interval and the probe count. */
  readonly keepaliveIdle: Nanoseconds;
  readonly keepaliveInterval: Nanoseconds;
  readonly keepaliveCount: number;
  /** Set on the client's end of a Unix socket, which joins two processes of one host. */
  readonly isUnix?: boolean;
  /** Set on the client's end if messages get jitter even on a path with a constant delay. */
  readonly needsJitter?: boolean;
}

/** Linux's defaults (tcp(7)): tcp_keepalive_time, _intvl, _probes. */
export const LINUX_SOCKET: SocketOptions = {
  userTimeout: 0,
  keepaliveIdle: 7200 * SECOND,
  keepaliveInterval: 75 * SECOND,
  keepaliveCount: 9,
};

export const UNIX_SOCKET: SocketOptions = { isUnix: true, ...LINUX_SOCKET };

const SYN_RETRIES = 6; // net.ipv4.tcp_syn_retries
const SYN_LINEAR_TIMEOUTS = 4; // net.ipv4.tcp_syn_linear_timeouts, since Linux 6.5
const FIN_BYTES = 40;
const SMALL_QUEUE = MILLISECOND;
/**
 * Bytes that a socket pair buffered when the receiver did not read (measured on Linux loopback).
 */
const SEND_BUFFER = 256 * 1024;

/** One end of a connection. Its owner reads messages from the inbox that it supplied. */
export class Endpoint<M> {
  readonly host: Host;
  inbox: Mailbox<Packet<M>>;
  readonly options: SocketOptions;
  /** True once this end neither sends nor receives any more. */
  closed = false;
  peer!: Endpoint<M>;
  stream!: Stream<M>;
  /** Set if arriving messages are forwarded without waking a process; see `splice`. */
  splice: Splice<M> | null = null;
  /** For observers: the proxy or pooler that serves this end; null for any other process. */
  relay: Relay<M> | null = null;
  /** The peer's address has moved to another host, which answers everything with a reset. */
  isMisled = false;
  /** The peer's host has given up the address, and drops the packets for it. */
  isUnrouted = false;
  /** The weight in bills of what this end sends, if that is a job's work; see `Stream.weigh`. */
  jobWeight: number | null = null;
  /** The connection was reset or timed out. The owner has been notified; the peer will not be. */
  private lost = false;

  constructor(host: Host, inbox: Mailbox<Packet<M>>, options: SocketOptions) {
    this.host = host;
    this.inbox = inbox;
    this.options = options;
  }

  /** Whether packets that arrive now are answered with a reset. */
  get gone(): boolean {
    return this.closed || this.lost;
  }

  /** Whether the peer has lost the connection without this end having noticed. */
  get isHalfOpen(): boolean {
    return !this.gone && this.peer.lost;
  }

  /** Hands the connection to the reader of another inbox, with the packets that are under way. */
  moveTo(inbox: Mailbox<Packet<M>>): void {
    const before = this.inbox;
    this.inbox = inbox;
    const packets: Packet<M>[] = [];
    for (let packet = before.take(); packet; packet = before.take()) packets.push(packet);
    packets.push(...before.withdraw(() => true));
    for (const packet of packets.filter(({ endpoint }) => endpoint === this)) {
      inbox.send(packet, Math.max(packet.leaves, this.stream.sim.now));
    }
  }

  /** Sends a message of `bytes` bytes to the peer. Does nothing on an ended connection. */
  send(message: M, bytes: number): void {
    if (!this.gone) this.stream.send(message, null, bytes);
  }

  /** Gives bytes that have just been sent a job's weight in bills: 0 for one-time work. */
  countAsJob(bytes: number, weight: number): void {
    if (!this.gone) this.stream.path.countAsJob(bytes, weight);
  }

  /**
   * The time from which at most 1 ms of this connection's data is queued. Bulk senders wait for it,
   * since Linux queues no more at the network card, so that other connections are not held up
   * (tcp_output.c:tcp_small_queue_check).
   */
  get roomAt(): Nanoseconds {
    return this.isFull ? NEVER : this.stream.drainedAt - SMALL_QUEUE;
  }

  /** Whether unacknowledged data has filled the send buffer, which blocks writers. */
  get isFull(): boolean {
    return this.stream.unacknowledgedBytes >= SEND_BUFFER;
  }

  /** Closes gracefully: the peer receives all sent data, then the FIN. */
  close(): void {
    if (this.closed) return;
    if (!this.peer.closed && !this.lost) this.stream.send(null, 'closed', FIN_BYTES);
    this.closed = true;
    if (this.peer.closed || this.lost) this.stream.stopWatching();
  }

  /**
   * Ends the connection on power loss without notifying the peer. An owner that does not run on the
   * host, and so survives, sees a reset.
   */
  abandon(): void {
    this.end('reset', this.stream.sim.now);
    this.closed = true;
    this.stream.drop();
  }

  /** Notifies the owner, at time `at`, that the connection has ended. */
  end(ending: Ending, at: Nanoseconds): void {
    if (this.gone) return;
    this.lost = true;
    const packet = { endpoint: this, message: null, ending, leaves: at, bytes: 0, via: null };
    this.inbox.send(packet, at);
  }

  /** Keeps the connection alive because the reset that would have ended it was lost. */
  resetLost(): void {
    this.lost = false;
  }
}

/** A process's two connections, joined in its kernel. */
export interface Splice<M> {
  readonly to: Endpoint<M>;
  readonly process: ProcessGroup;
}

/**
 * Joins two endpoints like splice(2): a message that reaches one is forwarded by the other at once,
 * without waking or charging the process. The process still receives connection endings and any
 * message that cannot be forwarded at once, because the next path is closed, slow or lossy, its
 * stream awaits a retransmission, or the process is stopped. A message already on the first leg
 * when the process dies is still forwarded, at most one delay later.
 */
export function splice<M>(a: Endpoint<M>, b: Endpoint<M>, process: ProcessGroup): void {
  a.splice = { to: b, process };
  b.splice = { to: a, process };
}

/** Connects two endpoints immediately, without a handshake. */
export function join<M>(network: Network, client: Endpoint<M>, server: Endpoint<M>): void {
  client.peer = server;
  server.peer = client;
  client.stream = new Stream(network, client, server);
  server.stream = new Stream(network, server, client);
}

/** A listening port with its accept queue. */
export interface Listener<M> {
  readonly options: SocketOptions;
  /** The accept queue is full, so Linux ignores SYNs and the client retries. */
  readonly isFull?: boolean;
  /** Makes the server's end of a connection. */
  accept(host: Host): Endpoint<M>;
  /** Hands the server an endpoint whose handshake completes at `at`. */
  established(endpoint: Endpoint<M>, at: Nanoseconds): void;
}

export type Handshake = 'connected' | 'refused' | 'timed out';

/**
 * The client's side of the handshake. Returns 'connected' or 'refused' after one round trip, or
 * 'timed out' at the deadline or after 131 s. SYNs are sent at 0, 1, 2, 3, 4, 5, 7, 11, 19, 35 and
 * 67 s (Documentation/networking/ip-sysctl.rst). A full accept queue drops the SYN.
 */
export function* handshake(
  network: Network,
  from: Host,
  to: Host,
  listening: () => boolean | 'full',
  deadline: Nanoseconds = NEVER,
): Generator<undefined, Handshake, undefined> {
  const { sim } = network;
  const there = network.path(from, to);
  const back = network.path(to, from);
  let next = sim.now;
  let wait = SECOND;
  for (let attempt = 0; attempt <= SYN_RETRIES + SYN_LINEAR_TIMEOUTS; attempt++) {
    const sent = sim.now;
    if (there.open && !there.loses()) {
      yield sim.holdUntil(Math.min(deadline, sent + there.draw()));
      if (sim.now >= deadline) return 'timed out';
      const answered = sim.now;
      const accepted = listening();
      if (there.openSince(sent) && accepted !== 'full' && back.open && !back.loses()) {
        yield sim.holdUntil(Math.min(deadline, answered + back.draw()));
        if (sim.now >= deadline) return 'timed out';
        if (back.openSince(answered)) return accepted && listening() ? 'connected' : 'refused';
      }
    }
    next += wait;
    if (attempt >= SYN_LINEAR_TIMEOUTS) wait *= 2;
    yield sim.holdUntil(Math.min(deadline, next));
    if (sim.now >= deadline) return 'timed out';
  }
  return 'timed out';
}

export type ConnectResult<M> = Endpoint<M> | 'refused' | 'timed out';

/**
 * The connect deadline from TCP_USER_TIMEOUT, which Linux first checks when the SYN is due for
 * retransmission, after one second. Measured on Linux 6.18 with no reply: 300 ms to 1 s ended after
 * 1.02 s, 1.5 s after 1.53 s, and 5 s after 5.02 s.
 */
function connectDeadline({ userTimeout }: SocketOptions, now: Nanoseconds): Nanoseconds {
  return userTimeout > 0 ? now + Math.max(userTimeout, SECOND) : NEVER;
}

/**
 * Connects the running process's client endpoint to a host. Timing follows `handshake`, further
 * limited by the endpoint's TCP_USER_TIMEOUT.
 */
export function* connect<M>(
  network: Network,
  client: Endpoint<M>,
  to: Host,
  listenerOf: () => Listener<M> | undefined,
  deadline: Nanoseconds = NEVER,
): Generator<undefined, ConnectResult<M>, undefined> {
  const listening = () => {
    const listener = listenerOf();
    return listener?.isFull ? 'full' : listener !== undefined;
  };
  const until = Math.min(deadline, connectDeadline(client.options, network.sim.now));
  const result = yield* handshake(network, client.host, to, listening, until);
  if (result !== 'connected') return result;
  const listener = listenerOf()!;
  join(network, client, listener.accept(to));
  const acknowledged = network.sim.now + network.path(client.host, to).draw();
  listener.established(client.peer, acknowledged);
  return client;
}
