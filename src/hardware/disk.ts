import {
  type Distribution,
  type Nanoseconds,
  NEVER,
  type Random,
  SECOND,
  type Simulation,
  Station,
} from '../kernel/index.ts';
import { CacheFlushes } from './cache-flushes.ts';
import { TokenBucket } from './limits.ts';
import { Outstanding } from './outstanding.ts';
import { type DurationLaw, distributionOf } from './presets/laws.ts';

/*
 * A block device: a drive in the machine or a volume across the provider's network.
 *
 * A real device works on many requests at a time, each of which takes a time of its own; providers
 * admit requests at a rate that was paid for. Kept: the law of each kind of request (8 KiB, as
 * Postgres reads and writes), the time that longer requests stream, how many are worked on at a
 * time (first come first served), and limits on operations and bytes a second, of the volume and of
 * the instance it hangs on, with their burst credits. A request is contiguous, so one up to
 * `mergeBytes` counts as one operation (Amazon EBS User Guide, "I/O characteristics").
 * Flushes of a drive's cache go one at a time (`cache-flushes.ts`). All of it is arithmetic: a
 * request costs one wake-up.
 *
 * Left out: the elevator and native command queueing (a hard disk's requests do not get cheaper in
 * company), garbage collection inside SSDs beyond the tail of the laws, reads that disturb writes,
 * a flush that stops a consumer drive for all, and first-touch penalties of restored volumes.
 */

/** The three things that Postgres asks of a disk. */
export type DiskRequest = 'read' | 'write' | 'fsync';

/** A ceiling as a token bucket of operations or bytes. */
export interface DiskLimit {
  readonly name: string;
  readonly counts: 'operations' | 'bytes';
  readonly perSecond: number;
  /** How much may be taken at once after a rest: credits, where the kind has them. */
  readonly capacity: number;
}

/** Everything a disk is, as plain data; `presets/disks.ts` makes it from a kind and a size. */
export interface DiskSpec {
  readonly kind: string;
  readonly read: DurationLaw;
  readonly write: DurationLaw;
  readonly fsync: DurationLaw;
  /** What of an fsync is the flush of the drive's cache, of which one is under way at a time. */
  readonly flushShare?: number;
  /** Requests worked on at a time. */
  readonly queueDepth: number;
  /** How fast one request streams what it has beyond the first 8 KiB; a write, if that differs. */
  readonly streamBytesPerSecond: number;
  readonly writeStreamBytesPerSecond?: number | undefined;
  /** An operation of up to this size counts as one. */
  readonly mergeBytes: number;
  readonly sizeBytes: number;
  readonly limits: readonly DiskLimit[];
  /** Share of the burst credits at the start, 1 if not given; AWS's metric `BurstBalance`. */
  readonly burstBalance?: number;
}

/** What a disk has done up to an instant; two of them make a window. */
export interface DiskUsage {
  readonly at: Nanoseconds;
  readonly reads: number;
  readonly writes: number;
  readonly fsyncs: number;
  readonly bytesRead: number;
  readonly bytesWritten: number;
  /** Time in which at least one request was outstanding. */
  readonly busyTime: Nanoseconds;
  /** Service received from the device, summed over its parallel requests. */
  readonly served: Nanoseconds;
  /** Time that requests waited, for a limit or for the device, before being worked on. */
  readonly waitTime: Nanoseconds;
  /** Per limit, in the order of the specification. */
  readonly taken: readonly number[];
  readonly balances: readonly number[];
}

/** How a disk is worse for a while. */
export interface DiskDegradation {
  /** When it will be over; NEVER if nobody knows: requests that are on their way then hurry up. */
  readonly until: Nanoseconds;
  /** Every request takes so many times as long. */
  readonly factor: number;
  /** Laws instead of its own; null: its own. */
  readonly read: DurationLaw | null;
  readonly write: DurationLaw | null;
  readonly fsync: DurationLaw | null;
  readonly limits: readonly DiskLimit[];
}

interface Degraded {
  readonly until: Nanoseconds;
  readonly factor: number;
  readonly laws: { [request in DiskRequest]?: Distribution };
  readonly limits: readonly Ceiling[];
}

const PAGE_BYTES = 8192;

class Ceiling extends TokenBucket {
  readonly counts: 'operations' | 'bytes';
  /** From when on it lets everything through. */
  readonly until: Nanoseconds;
  taken = 0;

  constructor(limit: DiskLimit, at: Nanoseconds, share: number, until: Nanoseconds = NEVER) {
    super(limit.perSecond, limit.capacity, at, share);
    this.counts = limit.counts;
    this.until = until;
  }
}

export class Disk {
  readonly spec: DiskSpec;
  /** Requests fail (EIO); whoever depends on one looks here when it is over. */
  isDetached = false;
  reads = 0;
  writes = 0;
  fsyncs = 0;
  bytesRead = 0;
  bytesWritten = 0;
  waitTime: Nanoseconds = 0;
  /** When a write that begins now is durable on the disk's copies too; null: it has none. */
  elsewhere: ((request: DiskRequest, bytes: number) => Nanoseconds) | null = null;
  /** Bytes in use by files; whoever keeps files counts them by `allocate` and `release`. */
  usedBytes = 0;
  private fillers = 0;
  private readonly sim: Simulation;
  private readonly random: Random;
  private readonly laws: Record<DiskRequest, Distribution>;
  private readonly ceilings: readonly Ceiling[];
  private device: Station;
  private readonly flushes = new CacheFlushes();
  private readonly promises = new Outstanding();
  private promised: Nanoseconds = 0; // service, that in the future included
  private degradations: Degraded[] = [];
  private ceilingsNow: readonly Ceiling[]; // its own, and those of what degrades it
  private outstandingUntil: Nanoseconds = 0;
  private outstandingTime: Nanoseconds = 0;

  /** Draws its latencies from the given stream, `servers/pg1/disk` say, and from nothing else. */
  constructor(sim: Simulation, random: Random, spec: DiskSpec) {
    this.sim = sim;
    this.random = random;
    this.spec = spec;
    this.laws = {
      read: distributionOf(spec.read),
      write: distributionOf(spec.write),
      fsync: distributionOf(spec.fsync),
    };
    const share = spec.burstBalance ?? 1;
    this.ceilings = spec.limits.map((limit) => new Ceiling(limit, sim.now, share));
    this.ceilingsNow = this.ceilings;
    this.device = new Station(sim, spec.queueDepth);
    this.outstandingUntil = sim.now;
  }

  /** `yield disk.read(8192)`: the running process goes on when it has the bytes. */
  read(bytes: number): undefined {
    this.sim.holdUntil(this.submit('read', bytes));
  }

  /** `yield disk.write(8192)`: a direct write, or the write-back of the system's cache. */
  write(bytes: number): undefined {
    this.sim.holdUntil(this.submit('write', bytes));
  }

  /** `yield disk.fsync(bytes)`: makes durable what was written to the system's cache before. */
  fsync(bytes: number = PAGE_BYTES): undefined {
    this.sim.holdUntil(this.submit('fsync', bytes));
  }

  /** A request that nobody need wait for; returns the instant at which it will be done. */
  submit(request: DiskRequest, bytes: number): Nanoseconds {
    const now = this.sim.now;
    this.count(request, bytes);
    const admitted = this.admit(bytes, now);
    const { streamBytesPerSecond: reading, writeStreamBytesPerSecond: writing } = this.spec;
    const rate = request === 'read' ? reading : (writing ?? reading);
    const streamed = bytes > PAGE_BYTES ? (bytes - PAGE_BYTES) * (SECOND / rate) : 0;
    const service = Math.round(
      this.degradations.length === 0
        ? this.laws[request].draw(this.random) + streamed
        : this.degradedService(Math.max(admitted, this.device.firstFree), request, streamed),
    );
    const { flushShare = 0 } = this.spec;
    let done = this.device.occupy(service, admitted);
    if (request === 'fsync' && flushShare > 0) {
      const flush = Math.round(service * flushShare);
      done = this.flushes.after(done - flush, flush);
    }
    this.waitTime += done - service - now;
    this.promised += service;
    this.promises.push(now, done, service);
    const from = Math.max(this.outstandingUntil, now);
    if (done > from) {
      this.outstandingTime += done - from;
      this.outstandingUntil = done;
    }
    if (this.elsewhere === null || request === 'read') return done;
    return Math.max(done, this.elsewhere(request, bytes));
  }

  /**
   * The disk is worse from now on, until the function returned is called. Factors of several
   * degradations multiply, of their laws the last one holds, limits come on top of its own.
   */
  degrade(how: DiskDegradation): () => void {
    if (!(how.factor > 0)) throw new Error('a disk is slowed by a factor that is positive');
    const { until, factor } = how;
    const limits = how.limits.map((limit) => new Ceiling(limit, this.sim.now, 1, until));
    const degraded: Degraded = { until, factor, laws: {}, limits };
    for (const request of ['read', 'write', 'fsync'] as const) {
      const law = how[request];
      if (law) degraded.laws[request] = distributionOf(law);
    }
    this.setDegradations([...this.degradations, degraded]);
    return () => this.setDegradations(this.degradations.filter((each) => each !== degraded));
  }

  private setDegradations(degradations: Degraded[]): void {
    this.degradations = degradations;
    this.ceilingsNow = [...this.ceilings, ...degradations.flatMap(({ limits }) => limits)];
  }

  /**
   * How long a request takes on a disk that is worse when it begins it. What is left of it when a
   * degradation ends takes as long as it does without.
   */
  private degradedService(start: Nanoseconds, request: DiskRequest, streamed: Nanoseconds): number {
    let { degradations } = this;
    let passed = 0;
    let left = 1;
    for (;;) {
      let law = this.laws[request];
      let slowness = 1;
      let end = NEVER;
      for (const { laws, factor, until } of degradations) {
        law = laws[request] ?? law;
        slowness *= factor;
        end = Math.min(end, until);
      }
      const latency = left * (law.draw(this.random) + streamed) * slowness;
      const span = Math.max(0, end - start - passed);
      if (latency <= span) return passed + latency;
      passed += span;
      left *= 1 - span / latency;
      degradations = degradations.filter(({ until }) => until > end);
    }
  }

  /** The volume is taken away from its machine: whatever is asked of it from now on fails. */
  detach(): void {
    this.isDetached = true;
  }

  hasRoom(bytes: number): boolean {
    return this.fillers === 0 && this.usedBytes + bytes <= this.spec.sizeBytes;
  }

  /** Files grow by so many bytes; false, and nothing happens, if there is no room (ENOSPC). */
  allocate(bytes: number): boolean {
    if (!this.hasRoom(bytes)) return false;
    this.usedBytes += bytes;
    return true;
  }

  /**
   * Something else takes all the room that there is, and what becomes free, until the function
   * returned is called.
   */
  fill(): () => void {
    this.fillers++;
    return () => {
      this.fillers--;
    };
  }

  /** Bytes that are not free: of files, and of whatever fills the disk. */
  get occupiedBytes(): number {
    return this.fillers > 0 ? this.spec.sizeBytes : this.usedBytes;
  }

  release(bytes: number): void {
    this.usedBytes = Math.max(0, this.usedBytes - bytes);
  }

  /** Nobody waits any more: the queue is empty, but credits that were spent stay spent. */
  powerOff(): void {
    this.promised -= this.promises.future(this.sim.now);
    this.promises.clear();
    this.device = new Station(this.sim, this.spec.queueDepth);
    this.flushes.powerOff();
    this.outstandingTime -= Math.max(0, this.outstandingUntil - this.sim.now);
    this.outstandingUntil = this.sim.now;
    for (const ceiling of this.ceilings) ceiling.forgive(this.sim.now);
  }

  /** Credits left of a limit, as a share of its capacity, by the limit's name. */
  burstBalance(name: string): number {
    const at = this.spec.limits.findIndex((limit) => limit.name === name);
    if (at < 0) throw new Error(`the disk has no limit named ${name}`);
    const bucket = this.ceilings[at]!;
    return Math.max(0, bucket.balance(this.sim.now) / bucket.capacity);
  }

  /** Requests that are waiting or being worked on: iostat's `aqu-sz` at this instant. */
  get outstanding(): number {
    return this.promises.count(this.sim.now);
  }

  private get served(): Nanoseconds {
    return this.promised - this.promises.future(this.sim.now);
  }

  usage(): DiskUsage {
    const now = this.sim.now;
    return {
      at: now,
      reads: this.reads,
      writes: this.writes,
      fsyncs: this.fsyncs,
      bytesRead: this.bytesRead,
      bytesWritten: this.bytesWritten,
      busyTime: this.outstandingTime - Math.max(0, this.outstandingUntil - now),
      served: this.served,
      waitTime: this.waitTime,
      taken: this.ceilings.map((ceiling) => ceiling.taken),
      balances: this.ceilings.map((ceiling) => ceiling.balance(now)),
    };
  }

  /** Share of the time since an earlier usage with a request outstanding: iostat's `%util`. */
  busyShare(since: DiskUsage): number {
    const window = this.sim.now - since.at;
    return window > 0 ? (this.usage().busyTime - since.busyTime) / window : 0;
  }

  /**
   * Share that was used since then of what could have been used: of the tightest of the device's
   * parallel requests and all limits, credits included. At 1 the disk is the bottleneck.
   */
  utilization(since: DiskUsage): number {
    const window = this.sim.now - since.at;
    if (window <= 0) return 0;
    const served = this.served - since.served;
    let highest = served / (window * this.spec.queueDepth);
    for (let i = 0; i < this.ceilings.length; i++) {
      const ceiling = this.ceilings[i]!;
      const balance = since.balances[i]!;
      const wanted = ceiling.taken - since.taken[i]! + Math.max(0, -balance); // old debt first
      const available = Math.max(0, balance) + (window / SECOND) * ceiling.perSecond;
      highest = Math.max(highest, wanted / available);
    }
    return Math.min(1, highest);
  }

  private count(request: DiskRequest, bytes: number): void {
    if (request === 'read') {
      this.reads++;
      this.bytesRead += bytes;
    } else {
      if (request === 'write') this.writes++;
      else this.fsyncs++;
      this.bytesWritten += bytes;
    }
  }

  /** The instant at which all limits let a request through; it takes its tokens there. */
  private admit(bytes: number, now: Nanoseconds): Nanoseconds {
    const { mergeBytes } = this.spec;
    const operations = bytes > mergeBytes ? Math.ceil(bytes / mergeBytes) : 1;
    let at = now;
    for (const ceiling of this.ceilingsNow) {
      const allowed = ceiling.earliest(ceiling.counts === 'bytes' ? bytes : operations, at);
      at = Math.max(at, Math.min(allowed, ceiling.until));
    }
    for (const ceiling of this.ceilingsNow) {
      if (at >= ceiling.until) continue;
      const tokens = ceiling.counts === 'bytes' ? bytes : operations;
      ceiling.take(tokens, at);
      ceiling.taken += tokens;
    }
    return at;
  }
}
