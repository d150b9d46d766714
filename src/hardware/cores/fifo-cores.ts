/**
 * Cores with one queue for all, first come first served; long visits in slices, so that short ones
 * pass between them. What a visit loses (`switch-costs.ts`) is added to it when it comes, and its
 * end follows by arithmetic: it costs one wake-up. A process that goes straight on keeps its core
 * awake.
 *
 * Left out, and kept in `eevdf-cores.ts`: which core a process runs on (what others do counts as if
 * it were spread evenly, and of n cores the waker's is another in n - 1 of n cases), that a core
 * may stay idle while somebody waits for another, who preempts whom, the switches between the
 * slices of one long visit (2 us in 0.75 to 3 ms), that backends keep their code warm for one
 * another and that a flush cools it; a process which takes over the number of one that has ended
 * finds its caches.
 */
import {
  lengthened,
  type Nanoseconds,
  type ProcessGroup,
  type ProcessId,
  Processor,
  type Random,
  type Simulation,
} from '../../kernel/index.ts';
import type { Cores } from './cores.ts';
import { Interruptions, refillOf, type SwitchCosts } from './switch-costs.ts';

/** Of each process: what others had done at its last visit of each kind (-1: there was none), */
const FIELDS = 9;
/** the service that it has had itself, */
const OWN = 7;
/** and when its last visit ends. */
const END = 8;

export class FifoCores extends Processor implements Cores {
  switchTime: Nanoseconds = 0;
  switches = 0;
  readonly isOwnTaken = false;
  /** What idle cores have lost, as service of others. */
  private idled: Nanoseconds = 0;
  /** How long the core that was found idle idles still before it goes on with the visit. */
  private startsLater: Nanoseconds = 0;
  private offeredBefore: Nanoseconds = 0;
  private resizedAt: Nanoseconds;
  private readonly costs: SwitchCosts;
  private last = new Float64Array(64 * FIELDS).fill(-1);
  private readonly interruptions: Interruptions;

  constructor(
    sim: Simulation,
    cores: number,
    slice: Nanoseconds,
    costs: SwitchCosts,
    random: Random | null = null,
  ) {
    super(sim, cores, slice);
    this.costs = costs;
    this.resizedAt = sim.now;
    this.interruptions = new Interruptions(costs, random);
  }

  override resize(cores: number): void {
    this.offeredBefore = this.offered;
    this.resizedAt = this.sim.now;
    super.resize(cores);
  }

  get offered(): Nanoseconds {
    return this.offeredBefore + this.servers * (this.sim.now - this.resizedAt);
  }

  override serve(
    duration: Nanoseconds,
    group: ProcessGroup | null = null,
    kind: number = 0,
  ): undefined {
    if (duration <= this.slice) this.sim.holdUntil(this.visit(duration, kind));
    else {
      const lost = this.lost(this.sim.running, duration, kind);
      super.serve(this.interruptions.lengthen(duration + lost) + this.startsLater, group);
    }
  }

  serveWhole(duration: Nanoseconds, notBefore: Nanoseconds = 0): undefined {
    this.sim.holdUntil(Math.max(notBefore, this.visit(duration, 0)));
  }

  occupyAny(duration: Nanoseconds): void {
    this.occupy(duration);
  }

  /** Here it is idling that cools caches. */
  callDevice(): void {}

  /** A visit of the running process in one piece: when it will be over. */
  private visit(duration: Nanoseconds, kind: number): Nanoseconds {
    const { running, now } = this.sim;
    const service = duration + this.lost(running, duration, kind);
    const whole = this.interruptions.lengthen(service);
    const end = this.occupy(whole, now + this.startsLater);
    this.last[FIELDS * running + OWN]! += whole - service;
    this.last[FIELDS * running + END] = end;
    return end;
  }

  /** What the visit of a process that comes now costs beyond its service. */
  private lost(process: ProcessId, duration: Nanoseconds, kind: number): Nanoseconds {
    const at = FIELDS * process;
    if (at >= this.last.length) this.grow(at);
    const { last, costs } = this;
    let lost = this.woken(last[at + END] === this.sim.now);
    const elsewhere = this.busyTime + this.idled - last[at + OWN]!;
    const before = last[at + kind]!;
    if (before >= 0 && elsewhere > before) {
      lost += refillOf(costs, duration, (elsewhere - before) / this.servers);
    }
    last[at + kind] = elsewhere;
    last[at + OWN]! += duration + lost;
    this.switchTime += lost;
    return lost;
  }

  /**
   * What it costs that a process gets a core; one that goes straight on has one. Who was woken is
   * as likely on any core as on another, and so is who woke it.
   */
  private woken(goesOn: boolean): Nanoseconds {
    const { costs, firstFree, servers } = this;
    const { now } = this.sim;
    this.startsLater = 0;
    if (firstFree < now) {
      if (goesOn) return 0;
      this.idled += costs.idleWork;
      this.startsLater = costs.wakeup - costs.wakeupWork;
      return costs.wakeupWork;
    }
    const crossing = goesOn ? 0 : Math.round((costs.crossing * (servers - 1)) / servers);
    if (firstFree === now) return crossing;
    this.switches++;
    return costs.direct + crossing;
  }

  private grow(at: number): void {
    this.last = lengthened(this.last, Math.max(at + FIELDS, 2 * this.last.length), -1);
  }
}
