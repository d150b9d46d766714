/**
 * One direction of a TCP connection. Without loss, a message is just one delivery to the receiver's
 * inbox. When a packet is lost, at random or on a closed path, it and all later ones wait for the
 * retransmission timer. The timer is a process that runs until everything is delivered or the
 * kernel gives up. A random loss is retransmitted sooner if a later packet arrives (RACK: RFC 8985,
 * tcp_recovery.c).
 *
 * Source: Linux net/ipv4/tcp_timer.c: tcp_retransmit_timer, tcp_write_timeout, tcp_keepalive_timer.
 */
import { type Nanoseconds, NEVER, type Process, SECOND, type Simulation } from '../kernel/index.ts';
import { CongestionWindow, RTO_MIN } from './congestion.ts';
import { type Probing, probe } from './keepalive.ts';
import {
  type Network,
  type PacketAccount,
  type Path,
  roundTripOf,
  SEGMENT_BYTES,
  type Traffic,
} from './network.ts';
import type { Ending, Endpoint, Packet } from './tcp.ts';

/** A longer message, such as a large result, does not hold up other connections. */
const BULK_BYTES = 1 << 20;

const RTO_MAX = 120 * SECOND;
const RETRIES = 15; // net.ipv4.tcp_retries2

/** A mutable packet. */
type Moving<M> = { -readonly [Field in keyof Packet<M>]: Packet<M>[Field] };

export class Stream<M> implements Traffic, Probing {
  readonly sim: Simulation;
  private readonly packets: PacketAccount;
  readonly path: Path;
  private readonly reverse: Path;
  readonly sender: Endpoint<M>;
  private readonly receiver: Endpoint<M>;
  /** Null within one machine, where packets are 64 KiB and never lost. */
  private readonly window: CongestionWindow | null;
  private readonly isUnix: boolean;
  private readonly needsJitter: boolean;
  /** The time at which everything sent so far has left the network card. */
  drainedAt: Nanoseconds = 0;
  private lastArrival: Nanoseconds;
  /** The arrival time of the last packet that a splice's process must relay itself. */
  private relayedAt: Nanoseconds = -1;
  /** Packets that wait for retransmission: the lost one and all after it. */
  private backlog: Packet<M>[] = [];
  /** The retransmission timer is running because sent data is unacknowledged. */
  stalled = false;
  /** The number of times the timer has been started. */
  private stalls = 0;
  /** The time of a random loss that the sender has not detected yet; otherwise null. */
  private lostAt: Nanoseconds | null = null;
  /** The first unacknowledged packet has arrived, but its acknowledgements are being lost. */
  private firstArrived = false;
  private probing = false;
  private over = false;

  constructor(network: Network, sender: Endpoint<M>, receiver: Endpoint<M>) {
    this.sim = network.sim;
    this.packets = network.packets;
    this.path = network.path(sender.host, receiver.host);
    this.reverse = network.path(receiver.host, sender.host);
    const isRemote = sender.host.machine !== receiver.host.machine;
    this.window = isRemote ? new CongestionWindow(this.path, this.reverse) : null;
    this.isUnix = sender.options.isUnix === true || receiver.options.isUnix === true;
    this.needsJitter = sender.options.needsJitter === true || receiver.options.needsJitter === true;
    this.sender = sender;
    this.receiver = receiver;
    this.lastArrival = network.sim.now;
    this.path.traffic.add(this);
    this.reverse.traffic.add(this);
  }

  /** The mean one-way delay of its path. */
  get meanDelay(): Nanoseconds {
    return this.path.meanDelay;
  }

  send(message: M | null, ending: Ending | null, bytes: number): void {
    const { path, packets, receiver: endpoint } = this;
    packets.sent++;
    const leaves = this.leave(bytes);
    this.weigh(message, bytes);
    const packet: Packet<M> = { endpoint, message, ending, leaves, bytes, via: null };
    if (this.sender.isMisled) this.refuse(leaves);
    else if (this.stalled) {
      this.backlog.push(packet);
      if (this.lostAt !== null) this.scheduleFastRetransmit(this.lostAt, leaves);
    } else if (!path.open || this.sender.isUnrouted) {
      this.backlog.push(packet);
      this.stall(leaves);
    } else if (path.loses(this.window?.lastFlight(bytes) ?? bytes)) {
      this.backlog.push(packet);
      this.stall(leaves);
      this.lostAt = leaves;
      this.window?.lost(leaves);
      if (bytes > SEGMENT_BYTES) this.scheduleFastRetransmit(leaves, leaves);
    } else if (this.receiver.gone) this.refuse(leaves);
    else {
      this.drainedAt = leaves;
      this.deliver(packet, leaves + this.drawDelay());
      if (!this.reverse.open) {
        this.stall(leaves);
        this.firstArrived = true;
      }
    }
  }

  /**
   * Counts a message in bills with the weight of the connection's latest request. Requests carry
   * their weights, so the rule also holds behind a proxy or a pooler.
   */
  private weigh(message: unknown, bytes: number): void {
    const { sender } = this;
    const own = (message as { readonly jobWeight?: number | null } | null)?.jobWeight;
    if (own !== undefined) sender.jobWeight = own;
    this.receiver.jobWeight = sender.jobWeight;
    if (sender.jobWeight !== null) this.path.countAsJob(bytes, sender.jobWeight);
  }

  /** Draws the one-way delay of a packet that is sent now. */
  private drawDelay(): Nanoseconds {
    const { from, to } = this.path;
    const delay = this.path.draw(this.needsJitter);
    if (this.isUnix) return Math.round(from.loopback.unixShare * delay);
    const idleDelay = from.cpu === to.cpu ? from.loopback.idleDelay : 0;
    return idleDelay > 0 && to.cpu.isMostlyIdle ? delay + idleDelay : delay;
  }

  /** The time at which the last of `bytes` sent now has left. */
  private leave(bytes: number): Nanoseconds {
    const { path, window, sim } = this;
    const left = path.leave(bytes, bytes > BULK_BYTES);
    if (window === null || !path.open) return left;
    return Math.max(left, window.admit(bytes, sim.now));
  }

  /** The number of bytes that wait for retransmission. */
  get unacknowledgedBytes(): number {
    if (!this.stalled) return 0;
    return this.backlog.reduce((sum, { bytes = 0 }) => sum + bytes, 0);
  }

  /** How many packets wait for a retransmission. */
  get unsent(): number {
    return this.backlog.length;
  }

  /** The messages that wait for a retransmission, oldest first. */
  get unsentMessages(): M[] {
    return this.backlog.flatMap(({ message }) => (message === null ? [] : [message]));
  }

  /** Drops the packets and acknowledgements in flight on a path that has closed. */
  pathClosed(): void {
    if (this.sender.host.state === 'off') this.senderLost();
    else if (!this.path.open || !this.reverse.open) {
      if (!this.path.open) this.withdraw();
      if (!this.reverse.open && this.lastArrival + this.reverse.meanDelay > this.sim.now) {
        this.stall(this.drainedAt);
      }
      if (!this.probing && !this.sender.closed) this.sim.spawn(this.keepalive());
    }
  }

  /** Abandons the stream and discards its backlog. */
  drop(): void {
    this.over = true;
    this.dropBacklog();
    this.unregister();
  }

  private dropBacklog(): void {
    this.packets.dropped += this.backlog.length;
    this.backlog = [];
    this.packets.stalled.delete(this);
  }

  /** Stops watching the paths; also for the reverse stream if the peer has closed. */
  stopWatching(): void {
    this.unregister();
    if (this.receiver.closed) this.receiver.stream.unregister();
  }

  private unregister(): void {
    this.path.traffic.delete(this);
    this.reverse.traffic.delete(this);
  }

  private get roundTrip(): Nanoseconds {
    return roundTripOf(this.path, this.reverse);
  }

  /** Streams deliver in order: nothing overtakes what was sent before. */
  private deliver(packet: Packet<M>, at: Nanoseconds): void {
    if (at > this.lastArrival) this.lastArrival = at;
    const { splice } = this.receiver;
    if (splice !== null && packet.ending === null && !splice.process.frozen) {
      const overtakes = this.sim.now <= this.relayedAt;
      if (!overtakes && splice.to.stream.passOn(packet, this.lastArrival)) return;
    }
    if (splice !== null) this.relayedAt = this.lastArrival;
    this.packets.delivered++;
    this.receiver.inbox.send(packet, this.lastArrival);
  }

  /** Forwards a packet that reaches the middle host at `at`. Returns false if it cannot. */
  private passOn(packet: Moving<M>, at: Nanoseconds): boolean {
    const { path, receiver } = this;
    if (this.stalled || !path.isFree || !this.reverse.open || receiver.gone) return false;
    if (this.window?.takes(packet.bytes ?? 0, at) === false) return false;
    path.count(packet.bytes ?? 0);
    this.weigh(packet.message, packet.bytes ?? 0);
    packet.via = packet.endpoint;
    packet.endpoint = receiver;
    packet.leaves = at;
    this.drainedAt = at;
    this.deliver(packet, at + path.draw(this.needsJitter)); // counted as a single packet
    return true;
  }

  /** Takes back, in order, lost packets that a splice forwarded before they arrived here. */
  private recall(isLost: (packet: Packet<M>) => boolean): Packet<M>[] {
    const { splice } = this.receiver;
    if (splice === null) return [];
    const { now } = this.sim;
    const next = splice.to.stream;
    const firstLeg = Math.round(this.path.meanDelay);
    const before = (packet: Packet<M>): Packet<M> => ({
      ...packet,
      endpoint: this.receiver,
      leaves: packet.leaves - firstLeg,
      via: null,
    });
    const handed = next.receiver.inbox.withdraw(
      (packet) => packet.via === this.receiver && packet.leaves > now && isLost(before(packet)),
    );
    if (handed.length > 0) next.neverSent();
    return handed.map(before);
  }

  /** Resets the send and arrival times after packets scheduled for later were taken back. */
  private neverSent(): void {
    this.drainedAt = Math.min(this.drainedAt, this.sim.now);
    this.lastArrival = Math.min(this.lastArrival, this.sim.now);
  }

  /** Drops a packet for a connection that the peer does not know, and answers with a reset. */
  private refuse(leaves: Nanoseconds): void {
    this.packets.dropped++;
    this.reset(leaves);
  }

  /** The reset takes the path of the peer's last packets, so it cannot overtake them. */
  private reset(at: Nanoseconds): void {
    if (this.reverse.open || this.sender.isMisled) {
      const arrives = at + this.path.draw() + this.reverse.draw();
      this.sender.end('reset', Math.max(arrives, this.receiver.stream.lastArrival));
    } else this.stall(at);
  }

  /** Handles the sender's power loss: packets that have left arrive, buffered ones do not. */
  private senderLost(): void {
    const { now } = this.sim;
    const arrives = this.path.open;
    this.sender.abandon();
    const isLost = (packet: Packet<M>) => packet.leaves > now || !arrives;
    this.packets.dropped += this.takeBack(isLost).filter(isData).length;
  }

  /** Removes and returns, in order, the in-flight packets (including resets) that `isLost`. */
  private takeBack(isLost: (packet: Packet<M>) => boolean): Packet<M>[] {
    const { receiver, packets } = this;
    const taken = [
      ...this.recall(isLost),
      ...receiver.inbox.withdraw((packet) => packet.endpoint === receiver && isLost(packet)),
    ];
    packets.delivered -= taken.filter(isData).length;
    return taken;
  }

  private withdraw(): void {
    const lost = this.takeBack(() => true);
    if (lost.length === 0) return;
    const data = lost.filter(isData);
    if (data.length < lost.length) {
      this.receiver.resetLost();
      this.receiver.stream.stall(this.sim.now);
    }
    if (data.length === 0) return;
    this.backlog.unshift(...data);
    this.firstArrived = false;
    this.stall(data[0]!.leaves);
  }

  private stall(since: Nanoseconds): void {
    if (this.over) this.dropBacklog();
    if (this.stalled || this.over) return;
    this.stalled = true;
    this.stalls++;
    this.lostAt = null;
    this.packets.stalled.add(this);
    this.sim.spawn(this.retransmissions(since));
  }

  /** A later packet's acknowledgement triggers a fast retransmit, at least RTT/4 after the loss. */
  private scheduleFastRetransmit(lostAt: Nanoseconds, leaves: Nanoseconds): void {
    const { path, reverse, roundTrip, sim } = this;
    if (!path.open || !reverse.open || path.loses()) return;
    const at = roundTrip + Math.max(leaves, lostAt + Math.round(roundTrip / 4));
    this.lostAt = null;
    sim.spawn(this.recovery(at, this.stalls));
  }

  private *recovery(at: Nanoseconds, stall: number): Process {
    yield this.sim.holdUntil(at);
    if (this.isWaiting(stall) && this.sender.host.state === 'up') this.retransmit(false);
  }

  /** Whether the stall with this number is still unresolved. */
  private isWaiting(stall: number): boolean {
    return this.stalled && this.stalls === stall && !this.over;
  }

  /** The retransmission timer, which doubles until all is acknowledged or the kernel gives up. */
  private *retransmissions(since: Nanoseconds): Process {
    const { sim, sender, stalls } = this;
    const { userTimeout } = sender.options;
    const limit = userTimeout > 0 ? since + userTimeout : NEVER;
    let at = since;
    let rto = RTO_MIN + this.roundTrip;
    for (let retry = 0; retry <= RETRIES; retry++) {
      at += rto;
      rto = Math.min(2 * rto, RTO_MAX);
      yield sim.holdUntil(Math.min(at, limit));
      while (sender.host.state === 'paused') yield sender.host.changed.wait();
      if (!this.isWaiting(stalls)) return;
      this.lostAt = null;
      if (sim.now >= limit) break;
      if (retry < RETRIES && this.retransmit(true)) return;
    }
    sender.end('timed out', sim.now);
    this.drop();
  }

  /**
   * Retransmits the first packet of the backlog. Returns false if the timer must continue.
   * `timedOut` means that none of the later packets arrived either.
   */
  private retransmit(timedOut: boolean): boolean {
    const { path, backlog, sender, sim } = this;
    if (sender.isMisled) {
      this.reset(sim.now);
      this.drop();
      return true;
    }
    if (!path.open || sender.isUnrouted || path.loses()) return false;
    if (this.receiver.gone && this.reverse.open) {
      this.dropBacklog();
      this.stalled = false;
      this.reset(sim.now);
      return true;
    }
    const delay = path.draw();
    if (!this.reverse.open) {
      if (!this.firstArrived && backlog.length > 0) {
        this.deliverAgain(backlog.shift()!, sim.now, delay);
      }
      this.firstArrived = true;
      return false;
    }
    this.stalled = false;
    this.firstArrived = false;
    if (timedOut) this.window?.timedOut(sim.now);
    this.sendBacklog(timedOut, delay);
    return true;
  }

  /** Delivers the backlog. Packets after the lost one arrive with it, unless also lost. */
  private sendBacklog(again: boolean, delay: Nanoseconds): void {
    const { path, backlog, sim, window } = this;
    const last = backlog.length - 1;
    for (let sent = 0; sent <= last; sent++) {
      const packet = backlog[sent]!;
      const bytes = packet.bytes ?? 0;
      const leaves = again ? this.leave(bytes) : Math.max(packet.leaves, sim.now);
      let later = 0;
      if (sent > 0 && path.loses(window?.lastFlight(bytes) ?? bytes)) {
        window?.lost(leaves);
        if (sent === last) {
          this.backlog = [packet];
          this.stall(leaves);
          this.lostAt = leaves;
          return;
        }
        later = this.roundTrip; // fast retransmit
      }
      this.deliverAgain(packet, leaves, delay + later);
    }
    this.backlog = [];
    this.packets.stalled.delete(this);
  }

  private deliverAgain(packet: Packet<M>, leaves: Nanoseconds, delay: Nanoseconds): void {
    this.drainedAt = leaves;
    this.deliver({ ...packet, leaves }, leaves + delay);
  }

  /** Runs keepalive probes after a path has closed. */
  private *keepalive(): Process {
    this.probing = true;
    const isDead = yield* probe(this);
    this.probing = false;
    if (!isDead) return;
    this.sender.end('timed out', this.sim.now);
    this.drop();
  }

  get dataAt(): Nanoseconds {
    return this.receiver.stream.lastArrival;
  }

  get acknowledgedAt(): Nanoseconds {
    return this.lastArrival + Math.round(this.reverse.meanDelay);
  }

  /** Whether both paths are open. A peer that no longer knows the connection answers by reset. */
  answersProbe(): boolean {
    if (!this.path.open || !this.reverse.open) return false;
    if (this.receiver.gone) this.reset(this.sim.now);
    return true;
  }
}

/** Whether a packet belongs to the stream. A reset is a response and does not. */
function isData({ ending }: Packet<unknown>): boolean {
  return ending !== 'reset';
}
