import type { ProcessGroup } from './group.ts';
import type { Process, Simulation } from './simulation.ts';
import type { Nanoseconds } from './time.ts';

/**
 * n identical servers with one queue, first come first served. The end of a service follows by
 * arithmetic from the instants at which the servers fall free, so a visit costs one wake-up and
 * there is no queue to keep.
 */
export class Station {
  /** Service handed out so far, and the time the servers stood idle before it. */
  busyTime: Nanoseconds = 0;
  idleTime: Nanoseconds = 0;
  /** Time that visitors waited before their service, and how many visitors there were. */
  waitTime: Nanoseconds = 0;
  visits = 0;
  servers: number;
  protected readonly sim: Simulation;
  /** When each server falls free: a ring in the order of that, from `first` on. */
  private freeAt: Float64Array;
  private first = 0;

  constructor(sim: Simulation, servers: number) {
    this.sim = sim;
    this.servers = servers;
    this.freeAt = new Float64Array(servers).fill(sim.now);
  }

  /** `yield station.serve(d)`: the running process goes on when it has been served for d. */
  serve(duration: Nanoseconds): undefined {
    this.sim.holdUntil(this.occupy(duration));
  }

  /** A visit that nobody waits for; returns the instant at which it will be over. */
  occupy(duration: Nanoseconds, notBefore: Nanoseconds = this.sim.now): Nanoseconds {
    const now = notBefore;
    const free = this.firstFree;
    const start = Math.max(free, now);
    if (free < now) this.idleTime += now - free;
    else this.waitTime += free - now;
    this.busyTime += duration;
    this.visits++;
    this.rotate(start + duration);
    return start + duration;
  }

  /** Another number of servers from now on; nobody is being served or waits. */
  resize(servers: number): void {
    this.idleTime = this.idle;
    this.servers = servers;
    this.first = 0;
    this.freeAt = new Float64Array(servers).fill(this.sim.now);
  }

  /** The instant at which a visitor who comes now would be served. */
  get nextFree(): Nanoseconds {
    return Math.max(this.sim.now, this.firstFree);
  }

  /** Since when the first of the servers has been free, or from when on it will be. */
  get firstFree(): Nanoseconds {
    return this.freeAt[this.first]!;
  }

  /** Service received up to now: what was handed out less what lies in the future. */
  get served(): Nanoseconds {
    let future = 0;
    for (const free of this.freeAt) future += Math.max(0, free - this.sim.now);
    return this.busyTime - future;
  }

  /** Time that servers have been idle up to now, those included that are idle at the moment. */
  get idle(): Nanoseconds {
    let current = 0;
    for (const free of this.freeAt) current += Math.max(0, this.sim.now - free);
    return this.idleTime + current;
  }

  /** The first server's place becomes the last; those that fall free later than it move back. */
  private rotate(free: Nanoseconds): void {
    const { freeAt, first } = this;
    const last = freeAt.length - 1;
    const second = first === last ? 0 : first + 1;
    let place = first;
    while (place !== second) {
      const before = place === 0 ? last : place - 1;
      if (freeAt[before]! <= free) break;
      freeAt[place] = freeAt[before]!;
      place = before;
    }
    freeAt[place] = free;
    this.first = second;
  }
}

/**
 * A station that serves long visits in slices, so that short ones pass between them: the cores of
 * a computer under a time-slicing scheduler.
 */
export class Processor extends Station {
  /** How long a visit lasts before it lets others pass. */
  readonly slice: Nanoseconds;

  constructor(sim: Simulation, servers: number, slice: Nanoseconds) {
    super(sim, servers);
    this.slice = slice;
  }

  override serve(duration: Nanoseconds, group: ProcessGroup | null = null): undefined {
    if (duration <= this.slice) super.serve(duration);
    else this.sim.spawn(this.inSlices(duration, this.sim.running, this.sim.park()), group);
  }

  private *inSlices(duration: Nanoseconds, visitor: number, ticket: number): Process {
    for (let left = duration; left > 0; left -= this.slice) {
      if (!this.sim.isWaiting(visitor, ticket)) return; // cancelled
      yield super.serve(Math.min(left, this.slice));
    }
    this.sim.wake(visitor, ticket);
  }
}
