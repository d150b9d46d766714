/**
 * The overheads of sharing cores: context switches when more processes are runnable than there are
 * cores, and refilling caches that other processes have used. Waking an idle core also takes time,
 * and an idle virtual CPU loses its caches to the hypervisor. Part of the wake-up is CPU work for
 * the waker and the woken process, and some of that also applies to a busy core other than the
 * waker's. Clock ticks, devices and the hypervisor interrupt the running process.
 *
 * A CPU burst touches the same memory as the process's last burst of that kind (for a backend, the
 * same statement in the previous transaction) and must refetch whatever was evicted since. This
 * costs a fraction of the burst's own time: half of `refill` after others have run for `halfWork`,
 * approaching all of it, and never more than filling the whole cache.
 *
 * Backends share code and shared memory and keep those warm for each other. They gradually evict
 * each other's private memory (plans, catalog caches, stack, page tables) from each cache level:
 * see `privateRefillOf`. `eevdf` tracks the two separately; `fifo` charges the larger.
 *
 * Cache lines that move between cores are charged in `pace.ts` and `postgres/contention/`.
 */
import { MICROSECOND, MILLISECOND, type Nanoseconds, type Random } from '../../kernel/index.ts';

/** The costs of switching processes, in nanoseconds except for ratios. */
export interface SwitchCosts {
  /** A context switch, charged to a process that waited for a busy core. */
  readonly direct: Nanoseconds;
  /** The extra cost of preempting a runnable process. */
  readonly preemption: Nanoseconds;
  /** With cold caches, a burst takes longer by this fraction. */
  readonly refill: number;
  /** Work by others on a core that evicts half of a burst's footprint. */
  readonly halfWork: Nanoseconds;
  /** Multiplier for the measured cost of backends evicting each other's private memory. */
  readonly privateRefill: number;
  /** Work by other backends on a core that evicts half of that memory from the last-level cache. */
  readonly lastLevelWork: Nanoseconds;
  /** Whether `fifo` charges a backend `privateRefillOf` where that exceeds `refillOf`. */
  readonly crowding?: boolean;
  /** The time to fill the whole cache, which caps a burst's refill cost. */
  readonly mostRefill: Nanoseconds;
  /** The latency of waking an idle core. */
  readonly wakeup: Nanoseconds;
  /** The part of `wakeup` that is CPU work; the core is idle for the rest. */
  readonly wakeupWork: Nanoseconds;
  /** CPU time of waking a process on another, busy core. */
  readonly crossing: Nanoseconds;
  /** The cache loss of an idle period, expressed as work by others. */
  readonly idleWork: Nanoseconds;
  /** The further CPU time that a long idle period costs (`idle-loss.ts`). */
  readonly idleRefill: Nanoseconds;
  /** The mean CPU time between interrupts, and (`interruption`) their mean duration. */
  readonly interruptedEvery: Nanoseconds;
  readonly interruption: Nanoseconds;
}

/** No overheads at all. */
export const FREE_SWITCHING: SwitchCosts = {
  direct: 0,
  preemption: 0,
  refill: 0,
  halfWork: 1,
  privateRefill: 0,
  lastLevelWork: 1,
  mostRefill: 0,
  wakeup: 0,
  wakeupWork: 0,
  crossing: 0,
  idleWork: 0,
  idleRefill: 0,
  interruptedEvery: 0,
  interruption: 0,
};

/** A second-level cache of 1 MiB (AMD Zen 4; Intel has 2): 16,384 lines, 10 ns for each. */
const CACHE_FILL = 164 * MICROSECOND;

/**
 * Hosts differ in what crowding costs. The small virtual machines on which `privateRefillOf` was
 * measured keep 0.4 of their throughput at 200 sessions for each core, and published servers keep
 * about two thirds (validation/fidelity/crowding/README.md).
 */
const USUAL_PRIVATE_REFILL = 0.5;

/** Fitted to 25, 100 and 400 sessions on a host whose neighbours use the last-level cache too. */
const USUAL_LAST_LEVEL_WORK = MILLISECOND;

/** The host of `privateRefillOf`'s table, in moments when its neighbours were quiet. */
export const REFERENCE_CROWDING = { privateRefill: 1, lastLevelWork: 2.8 * MILLISECOND } as const;

/**
 * A switch directly costs 1 to 3 us (registers, the scheduler, the TLB). Half of an L2 cache is
 * 8,192 lines or 82 us of fetching, which takes other processes 250 us if they fetch a third of the
 * time. On the reference host, Postgres took 1.55 to 1.9 times its user time when each message
 * found an idle, partly cold core, so the default is twice when fully cold. Waking an idle core
 * took about 15 us there and cooled its caches; neither is charged unless calibrated.
 */
export const LINUX_SWITCHING: SwitchCosts = {
  ...FREE_SWITCHING,
  direct: 2 * MICROSECOND,
  preemption: 1.3 * MICROSECOND, // a backend's extra time when it always preempted pgbench
  refill: 1,
  halfWork: 250 * MICROSECOND,
  privateRefill: USUAL_PRIVATE_REFILL,
  lastLevelWork: USUAL_LAST_LEVEL_WORK,
  mostRefill: CACHE_FILL,
};

/** The `idleWork` of that virtual machine, from Postgres's user time on one core and on two. */
export const VIRTUAL_IDLE_WORK = 300 * MICROSECOND;

/** The refill cost of a burst of `service` after `others` of other work on its core. */
export function refillOf(costs: SwitchCosts, service: Nanoseconds, others: number): Nanoseconds {
  const refill = (service * costs.refill * others) / (others + costs.halfWork);
  return Math.round(Math.min(refill, costs.mostRefill));
}

/**
 * The refill cost of a backend's private memory after `others` of work by other backends. Measured
 * on PostgreSQL 15.18, one EPYC (Zen 4) core, one client querying n backends in turn; server CPU
 * time, second lowest of 21 rounds:
 *
 *     n                               1     2     4     8    16    32    64   128
 *     select by key, us            11.8  14.3  16.3  17.8  19.5  20.3  23.8  42.2
 *     asynchronous simple-update     67    77    84    92   102   137   190   213
 *
 * Against the other work between two statements, both grow alike: quickly by 5 us, as `SELECT 1`
 * does (L1 and the TLB), then by a small fraction of the service time (L2). The last-level cache
 * holds the memory of a few dozen backends per core and then loses it within a narrow range, which
 * costs 2.5 times the service time. Beyond that nothing is left to lose: on a host that other
 * work kept busy, a select took the same time with 128, 250, 500 and 1,000 backends on one core.
 */
export function privateRefillOf(costs: SwitchCosts, service: Nanoseconds, others: number): number {
  const near = (5 * MICROSECOND * others) / (others + 22 * MICROSECOND);
  const second = (0.3 * others) / (others + 250 * MICROSECOND);
  const fill = others / costs.lastLevelWork;
  const last = (2.5 * fill * fill) / (1 + fill * fill);
  const refill = near + service * (second + last);
  return Math.round(Math.min(costs.privateRefill * refill, costs.mostRefill));
}

/**
 * The interruptions of a host that has not measured its own. They stand for all that disturbs a
 * short burst: ticks, interrupts, page faults and the hypervisor. They are chosen so that the 99th
 * percentile of a lone local client's select is 20 to 30 us above its median, as on t2d instances
 * (github.com/SpareCores/sc-db-benchmark-tmp, RESULTS.md, run 6).
 */
export const USUAL_INTERRUPTIONS = { every: 250 * MICROSECOND, lasting: 8 * MICROSECOND } as const;

/** A burst that expects more interrupts than this takes its mean time, which saves the draws. */
const MOST_INTERRUPTS = 8;

/** The interrupts of one host, which arrive at random during CPU service. */
export class Interruptions {
  private readonly costs: SwitchCosts;
  private readonly random: Random | null;
  /** CPU time until the next interrupt. */
  private undisturbed: Nanoseconds = Number.POSITIVE_INFINITY;

  /** There are no interrupts if `random` is null. */
  constructor(costs: SwitchCosts, random: Random | null) {
    this.costs = costs;
    this.random = random;
    if (random && costs.interruption > 0) {
      this.undisturbed = random.exponential(costs.interruptedEvery);
    }
  }

  /**
   * The duration of `service` with random interrupts. Measured service times already include the
   * mean interrupt time, so an uninterrupted burst is shorter than `service`.
   */
  lengthen(service: Nanoseconds): Nanoseconds {
    const { random, costs } = this;
    if (this.undisturbed === Number.POSITIVE_INFINITY) return service;
    const { interruption, interruptedEvery } = costs;
    if (service > MOST_INTERRUPTS * interruptedEvery) return service;
    let whole = (service * interruptedEvery) / (interruptedEvery + interruption);
    this.undisturbed -= whole;
    while (this.undisturbed < 0) {
      whole += random!.exponential(interruption);
      this.undisturbed += random!.exponential(interruptedEvery);
    }
    return Math.round(whole);
  }
}
