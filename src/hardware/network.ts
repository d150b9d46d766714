/**
 * The network. Each ordered pair of hosts has a path with a one-way delay, loss rate and bandwidth,
 * which partitions and cuts can close. `tcp.ts` (streams) and `service.ts` (requests) send traffic
 * over it.
 *
 * Models delay distributions by zone and region, serialization at the sender's network card (with
 * burst credits) and at the path's bandwidth, loss, one-way closures that drop packets in flight,
 * and faults that add delay or loss. A paused host is as unreachable as one without power.
 *
 * Left out: routers, and links shared between zones.
 */
import { pow } from '../kernel/arithmetic.ts';
import {
  type Distribution,
  type Nanoseconds,
  type Random,
  SECOND,
  type Simulation,
} from '../kernel/index.ts';
import type { Host } from './host.ts';
import { jittered, withUsualJitter } from './jitter.ts';

/** Payload per packet: an Ethernet frame minus headers and TCP timestamps. */
export const SEGMENT_BYTES = 1448;

/** IP and TCP headers with timestamps. */
export const HEADER_BYTES = 52;

/** The probability that at least one of several things happens. */
function anyOf(times: number, probability: number): number {
  return times === 1 ? probability : 1 - pow(1 - probability, times);
}

/** The network conditions between two hosts, in one direction. */
export interface PathConditions {
  /** The time from the sender's network card to the receiver's. */
  readonly delay: Distribution;
  /** Set if `delay` is one number or a narrow range, under which sessions may keep step. */
  readonly isNarrow?: boolean;
  /** The probability that a packet is lost. */
  readonly loss: number;
  /** Infinite where only the network cards limit. */
  readonly bitsPerSecond: number;
}

/** A fault's effect on a path, in addition to its own conditions. Several accumulate. */
export interface Degradation {
  /** Added to the delay of each packet. */
  readonly delay: Distribution | null;
  /** The multiplier for the path's own delay. */
  readonly factor: number;
  /** An additional, independent loss probability. */
  readonly loss: number;
  /** An additional bandwidth limit; null for none. */
  readonly bitsPerSecond: number | null;
}

/** The difference between a degraded path and its own conditions, for observers. */
export interface Impairment extends Pick<Degradation, 'loss' | 'bitsPerSecond'> {
  /** The increase in the mean one-way delay. */
  readonly addedDelay: Nanoseconds;
}

/** Traffic that must be notified when its path closes. */
export interface Traffic {
  /** Whether it waits for the retransmission of a packet. */
  readonly stalled?: boolean;
  pathClosed(): void;
}

/**
 * Packet counts over all connections. Each sent packet is in flight or arrived (`delivered`), lost
 * for good (`dropped`), or waiting for retransmission.
 */
export class PacketAccount {
  sent = 0;
  delivered = 0;
  dropped = 0;
  /** Streams with unacknowledged data. */
  readonly stalled = new Set<{ readonly unsent: number }>();

  get waiting(): number {
    let sum = 0;
    for (const { unsent } of this.stalled) sum += unsent;
    return sum;
  }
}

const UNLIMITED = Number.POSITIVE_INFINITY;

/** Conditions within one machine (loopback or a Unix socket), also between its containers. */
function loopback(host: Host): PathConditions {
  const { delay, jitter } = host.loopback;
  const isNarrow = jitter === 0;
  return { delay: jittered(delay, jitter), isNarrow, loss: 0, bitsPerSecond: UNLIMITED };
}

/**
 * How long an instance with full credits can send at its burst rate: "typically from 5 to 60
 * minutes, depending on the instance size" (Amazon EC2 User Guide, "Instance network bandwidth").
 * The model uses the same time as for volumes.
 */
const BURST_TIME = 1800 * SECOND;

/** A serial transmitter: a network card or a bandwidth-limited path. */
class Line {
  readonly bitsPerSecond: number;
  readonly burstBitsPerSecond: number;
  /** Everything that has been queued so far. */
  sentBits = 0;
  /** Nanoseconds per byte at the burst rate, and at the baseline rate. */
  private readonly perByte: number;
  private readonly perByteAtLast: number;
  /** How far transmission may run ahead of the baseline rate. */
  private readonly credit: Nanoseconds;
  freeAt: Nanoseconds = 0;
  /** The time at which everything sent would have left at the baseline rate. */
  private paidAt: Nanoseconds = 0;
  /** When the bulk messages will have left, and the other messages that have overtaken them. */
  private bulkEndsAt: Nanoseconds = 0;
  private othersEndAt: Nanoseconds = 0;

  constructor(bitsPerSecond: number, burstBitsPerSecond = bitsPerSecond) {
    this.bitsPerSecond = bitsPerSecond;
    this.burstBitsPerSecond = burstBitsPerSecond;
    this.perByte = (8 * SECOND) / burstBitsPerSecond;
    this.perByteAtLast = (8 * SECOND) / bitsPerSecond;
    const times = burstBitsPerSecond > bitsPerSecond ? burstBitsPerSecond / bitsPerSecond : 1;
    this.credit = Math.round(BURST_TIME * (times - 1));
  }

  /** Spends all burst credits. Call before the first message. */
  emptyCredits(): void {
    this.paidAt = this.credit;
  }

  /** The bits that can still be sent beyond the baseline rate. */
  creditBits(now: Nanoseconds): number {
    if (this.credit === 0) return 0;
    return (8 * Math.max(0, this.credit - Math.max(0, this.paidAt - now))) / this.perByteAtLast;
  }

  /**
   * Queues a message at `instant`. Returns the time at which its last byte has left. Other messages
   * overtake a bulk message, of which TCP queues only a little at a time.
   */
  transmit(bytes: number, instant: Nanoseconds, isBulk = false): Nanoseconds {
    this.sentBits += 8 * bytes;
    const start = this.freeAt > instant ? this.freeAt : instant;
    this.freeAt = start + Math.round(bytes * this.perByte);
    if (this.credit > 0) {
      const from = this.paidAt > instant ? this.paidAt : instant;
      this.paidAt = from + Math.round(bytes * this.perByteAtLast);
      if (this.paidAt - this.credit > this.freeAt) this.freeAt = this.paidAt - this.credit;
    }
    if (!isBulk && instant >= this.bulkEndsAt) return this.freeAt;
    this.bulkEndsAt = this.freeAt;
    if (isBulk) return this.freeAt;
    this.othersEndAt = Math.max(this.othersEndAt, instant) + this.freeAt - start;
    return this.othersEndAt;
  }
}

/** One direction between two hosts. */
export class Path {
  readonly from: Host;
  readonly to: Host;
  readonly random: Random;
  readonly traffic = new Set<Traffic>();
  /** Whether a packet sent now can arrive. */
  open = true;
  /** Whether the path has no queueing or loss, so that the send time does not matter. */
  isFree = false;
  /** The mean of `draw`. */
  meanDelay: Nanoseconds = 0;
  /** The bytes sent while the path was open, with packet headers. */
  wireBytes = 0;
  /** The part of `wireBytes` of copies and jobs, and by which they exceed their long-term mean. */
  jobBytes = 0;
  excessBytes = 0;
  /** The time that sending has taken at the path's lowest bandwidth limit, if it has one. */
  busyTime: Nanoseconds = 0;
  private bitsPerSecond = UNLIMITED;
  isLossless = true;
  private degradations: { readonly how: Degradation; readonly line: Line | null }[] = [];
  private readonly conditions: PathConditions;
  private readonly sim: Simulation;
  private readonly card: Line;
  private readonly line: Line | null;
  private jitteredDelay: Distribution | null = null;
  private barriers = 0;
  private closedAt: Nanoseconds = -1;

  constructor(sim: Simulation, from: Host, to: Host, card: Line, conditions: PathConditions) {
    this.sim = sim;
    this.from = from;
    this.to = to;
    this.card = card;
    this.conditions = conditions;
    this.line = Number.isFinite(conditions.bitsPerSecond)
      ? new Line(conditions.bitsPerSecond)
      : null;
    this.random = sim.random(`network/${from.name}>${to.name}`);
    this.refresh();
  }

  /** Recomputes the derived fields after the path or its receiver has changed. */
  refresh(): void {
    const { degradations } = this;
    this.open = this.barriers === 0 && this.to.state === 'up';
    this.isLossless = this.conditions.loss <= 0 && degradations.every(({ how }) => how.loss <= 0);
    const unlimited = !this.line && this.from.nicBitsPerSecond === UNLIMITED;
    this.isFree = this.open && this.isLossless && unlimited && degradations.length === 0;
    this.meanDelay = this.conditions.delay.mean;
    this.bitsPerSecond = this.conditions.bitsPerSecond;
    for (const { how } of degradations) {
      this.bitsPerSecond = Math.min(this.bitsPerSecond, how.bitsPerSecond ?? UNLIMITED);
      this.meanDelay = this.meanDelay * how.factor + (how.delay?.mean ?? 0);
    }
  }

  /** The mean delay without any fault. */
  get usualDelay(): Nanoseconds {
    return this.conditions.delay.mean;
  }

  /** Whether a partition or cut closes the path, regardless of the receiver's state. */
  get isCut(): boolean {
    return this.barriers > 0;
  }

  /** The combined effect of the faults that degrade the path; null if there is none. */
  get impairment(): Impairment | null {
    const { degradations, conditions, bitsPerSecond } = this;
    if (degradations.length === 0) return null;
    return {
      addedDelay: this.meanDelay - conditions.delay.mean,
      loss: 1 - degradations.reduce((kept, { how }) => kept * (1 - how.loss), 1),
      bitsPerSecond: bitsPerSecond < conditions.bitsPerSecond ? bitsPerSecond : null,
    };
  }

  /** Whether the path has stayed open since `instant`, so a packet sent then was not dropped. */
  openSince(instant: Nanoseconds): boolean {
    return this.open && this.closedAt < instant;
  }

  /** Draws a packet's delay from leaving the network card to arrival. */
  draw(needsJitter = false): Nanoseconds {
    const delay = (needsJitter ? this.varyingDelay() : this.conditions.delay).draw(this.random);
    return this.degradations.length === 0 ? delay : this.degraded(delay);
  }

  /** Returns the path's own delay, with at least the usual jitter if it is narrow. */
  private varyingDelay(): Distribution {
    const { delay, isNarrow } = this.conditions;
    if (!isNarrow) return delay;
    this.jitteredDelay ??= withUsualJitter(delay);
    return this.jitteredDelay;
  }

  /** Draws whether any packet of a message is lost. A lossless path uses no random number. */
  loses(bytes = 0): boolean {
    if (this.isLossless) return false;
    const packets = Math.max(1, Math.ceil(bytes / SEGMENT_BYTES));
    if (this.random.chance(anyOf(packets, this.conditions.loss))) return true;
    for (const { how } of this.degradations)
      if (this.random.chance(anyOf(packets, how.loss))) return true;
    return false;
  }

  /** Adds a message to `wireBytes`. */
  count(bytes: number): void {
    this.wireBytes += withHeaders(bytes);
  }

  /** Gives a message that has just been sent, or a part of it, a job's weight in bills. */
  countAsJob(bytes: number, weight: number): void {
    if (!this.open) return;
    this.jobBytes += withHeaders(bytes);
    this.excessBytes += withHeaders(bytes) * (1 - weight);
  }

  /** Queues a message after earlier ones. Returns the time at which it has left. */
  leave(bytes: number, isBulk = false): Nanoseconds {
    if (this.open) this.count(bytes);
    const stays = this.from.machine === this.to.machine;
    let leaves = stays ? this.sim.now : this.card.transmit(bytes, this.sim.now, isBulk);
    if (this.bitsPerSecond < UNLIMITED) this.busyTime += (8 * SECOND * bytes) / this.bitsPerSecond;
    if (this.line) leaves = this.line.transmit(bytes, leaves, isBulk);
    for (const { line } of this.degradations)
      if (line) leaves = line.transmit(bytes, leaves, isBulk);
    if (this.from.onSend !== null) this.from.onSend(bytes, leaves);
    return leaves;
  }

  /** Whether the path loses packets, and a connection on it waits for a retransmission. */
  get isRetransmitting(): boolean {
    return !this.isLossless && [...this.traffic].some(({ stalled }) => stalled);
  }

  /** How long a message sent now would wait for the network card, and for the path's bandwidth. */
  get backlog(): { readonly card: Nanoseconds; readonly link: Nanoseconds } {
    const wait = (line: Line | null) => Math.max(0, (line?.freeAt ?? 0) - this.sim.now);
    const link = Math.max(wait(this.line), ...this.degradations.map(({ line }) => wait(line)));
    return { card: this.from.machine === this.to.machine ? 0 : wait(this.card), link };
  }

  /** Degrades the path until the returned function is called. */
  degrade(how: Degradation): () => void {
    const line = how.bitsPerSecond === null ? null : new Line(how.bitsPerSecond);
    const degradation = { how, line };
    this.degradations.push(degradation);
    this.refresh();
    return () => {
      this.degradations = this.degradations.filter((each) => each !== degradation);
      this.refresh();
    };
  }

  private degraded(delay: Nanoseconds): Nanoseconds {
    let total = delay;
    for (const { how } of this.degradations) {
      total = total * how.factor + (how.delay?.draw(this.random) ?? 0);
    }
    return Math.round(total);
  }

  /** Adds a partition or cut to the path. */
  close(): void {
    this.barriers++;
    this.refresh();
    if (this.barriers === 1) this.receiverLost();
  }

  /** Removes a partition or cut. */
  reopen(): void {
    this.barriers--;
    this.refresh();
  }

  /** Notifies the path's traffic that it has closed or its receiver is unreachable. */
  receiverLost(): void {
    this.closedAt = this.sim.now;
    for (const traffic of [...this.traffic]) traffic.pathClosed();
  }
}

/** The mean round-trip time. */
export function roundTripOf(there: Path, back: Path): Nanoseconds {
  return Math.round(there.meanDelay + back.meanDelay);
}

/** All hosts and the paths between them. */
export class Network {
  readonly sim: Simulation;
  readonly hosts: readonly Host[];
  readonly packets = new PacketAccount();
  private readonly conditions: (from: Host, to: Host) => PathConditions;
  private readonly cards: readonly Line[];
  private readonly paths: (Path | undefined)[] = [];

  /** `conditions` gives the path conditions between two different hosts. */
  constructor(
    sim: Simulation,
    hosts: readonly Host[],
    conditions: (from: Host, to: Host) => PathConditions,
  ) {
    this.sim = sim;
    this.hosts = hosts;
    this.conditions = conditions;
    const cards = new Map(
      hosts.map(({ machine }) => [
        machine,
        new Line(machine.nicBitsPerSecond, machine.nicBurstBitsPerSecond),
      ]),
    );
    this.cards = hosts.map(({ machine }) => cards.get(machine)!);
    for (const host of hosts) {
      host.onReachabilityChange((reachable) => this.hostChanged(host, reachable));
    }
  }

  /** Returns the network card of a host's machine. */
  cardOf(host: Host): Line {
    return this.cards[host.index]!;
  }

  path(from: Host, to: Host): Path {
    const key = from.index * this.hosts.length + to.index;
    let path = this.paths[key];
    if (!path) {
      const isNear = from.machine === to.machine && from.zone === to.zone;
      const conditions = isNear ? loopback(from) : this.conditions(from, to);
      path = new Path(this.sim, from, to, this.cards[from.index]!, conditions);
      this.paths[key] = path;
    }
    return path;
  }

  /** Like `path`, but undefined if nothing has asked for the path yet. */
  knownPath(from: Host, to: Host): Path | undefined {
    return this.paths[from.index * this.hosts.length + to.index];
  }

  /** Returns what faults add to the mean delay from one host to another. */
  addedDelay(from: Host, to: Host): Nanoseconds {
    return this.knownPath(from, to)?.impairment?.addedDelay ?? 0;
  }

  /** Returns the paths that have been asked for so far. */
  usedPaths(): Path[] {
    return this.paths.filter((path) => path !== undefined);
  }

  /** All paths from any of `senders` to any of `receivers`. */
  pathsBetween(senders: readonly Host[], receivers: readonly Host[]): Path[] {
    return senders.flatMap((from) =>
      receivers.filter((to) => to !== from).map((to) => this.path(from, to)),
    );
  }

  private hostChanged(host: Host, reachable: boolean): void {
    const paths = this.hosts.map(({ index }) => this.paths[index * this.hosts.length + host.index]);
    for (const path of paths) path?.refresh();
    if (!reachable) for (const path of paths) path?.receiverLost();
  }
}

function withHeaders(bytes: number): number {
  const packets = bytes > SEGMENT_BYTES ? Math.ceil(bytes / SEGMENT_BYTES) : 1;
  return bytes + packets * HEADER_BYTES;
}
