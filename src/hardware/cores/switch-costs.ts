/**
 * What cores lose when they go from one process to another: directly, when there are more runnable
 * processes than cores, and by caches that others have filled since. Waking an idle core takes time
 * as well, and the idle core of a virtual machine does not keep its caches: the hypervisor has it
 * meanwhile. A part of that time is work, of who wakes and of who is woken; some of it is done for
 * a busy core too if it is another than the waker's. Ticks of the clock, devices and the hypervisor
 * interrupt whoever runs.
 *
 * Caches: what a visit touches was last touched by the process's last visit of the same kind (of
 * a backend, the same statement of the transaction before); what others have evicted of it since
 * has to be fetched again. That takes a share of the visit's own service: half of `refill`
 * after others have run for `halfWork` on a core, nearly all of it after much more, and never more
 * than filling the whole cache takes.
 *
 * Backends run the same code on the same shared memory, and so keep that warm for one another. What
 * each has of its own (plans, catalog caches, stack, page tables) they evict, little by little from
 * one cache after the other: `privateRefillOf`. Only a scheduler that knows who runs where tells
 * the two apart.
 *
 * Left out: lines that cores take from one another.
 */
import { MICROSECOND, MILLISECOND, type Nanoseconds, type Random } from '../../kernel/index.ts';

/** What a change of processes costs. In nanoseconds, shares apart. */
export interface SwitchCosts {
  /** Saving one process and taking up another, paid by who had to wait for a busy core. */
  readonly direct: Nanoseconds;
  /** What more it costs who takes the core of one that would have gone on. */
  readonly preemption: Nanoseconds;
  /** With cold caches a visit takes longer by this share of its service. */
  readonly refill: number;
  /** Service of others on a core after which half of what a visit left in it is gone. */
  readonly halfWork: Nanoseconds;
  /** What backends lose by one another, as a multiple of what was measured. */
  readonly privateRefill: number;
  /** Filling the whole cache: no visit loses more by it. */
  readonly mostRefill: Nanoseconds;
  /** An idle core has to be woken first: how long that takes, */
  readonly wakeup: Nanoseconds;
  /** and how much of it is service, of who wakes and who is woken; the core idles in the rest. */
  readonly wakeupWork: Nanoseconds;
  /** Service of waking a process on another core that is busy. */
  readonly crossing: Nanoseconds;
  /** A core that was idle has lost as much of its caches as by so much service of others. */
  readonly idleWork: Nanoseconds;
  /** Service is interrupted once in so much of it, for so long; both in the mean. */
  readonly interruptedEvery: Nanoseconds;
  readonly interruption: Nanoseconds;
}

/** Cores that lose nothing. */
export const FREE_SWITCHING: SwitchCosts = {
  direct: 0,
  preemption: 0,
  refill: 0,
  halfWork: 1,
  privateRefill: 0,
  mostRefill: 0,
  wakeup: 0,
  wakeupWork: 0,
  crossing: 0,
  idleWork: 0,
  interruptedEvery: 0,
  interruption: 0,
};

/** A second-level cache of 1 MiB (AMD Zen 4; Intel has 2): 16,384 lines, 10 ns for each. */
const CACHE_FILL = 164 * MICROSECOND;

/**
 * A switch costs 1 to 3 us directly (saving and loading of registers, the scheduler, the TLB). What
 * is in a core's caches goes as others run there: half of a second-level cache is 8,192 lines or
 * 82 us of fetching, which others who fetch a third of their time need 250 us for. Postgres took
 * 1.55 to 1.9 times its user time when each message found an idle core (reports/fidelity.md), where
 * not all was cold; the usual value is twice with nothing left. Waking an idle core took some 15 us
 * on that virtual machine and cooled its caches; neither is charged until it is calibrated.
 */
export const LINUX_SWITCHING: SwitchCosts = {
  ...FREE_SWITCHING,
  direct: 2 * MICROSECOND,
  preemption: 1.3 * MICROSECOND, // what a backend took more where it always preempted pgbench
  refill: 1,
  halfWork: 250 * MICROSECOND,
  privateRefill: 1,
  mostRefill: CACHE_FILL,
};

/** What a visit of so much service loses after others have done so much on its core. */
export function refillOf(costs: SwitchCosts, service: Nanoseconds, others: number): Nanoseconds {
  const refill = (service * costs.refill * others) / (others + costs.halfWork);
  return Math.round(Math.min(refill, costs.mostRefill));
}

/**
 * The same of a backend's own memory, after other backends have done so much since its last visit.
 * PostgreSQL 15.18 on one core of an EPYC (Zen 4), a client that asks n backends in turn, CPU time
 * of the server, the second least of 21 rounds:
 *
 *     n                               1     2     4     8    16    32    64   128
 *     select by key, us            11.8  14.3  16.3  17.8  19.5  20.3  23.8  42.2
 *     asynchronous simple-update     67    77    84    92   102   137   190   213
 *
 * By the work of the others between two statements both grow alike: soon by 5 us, as `SELECT 1`
 * does (the first cache, the TLB), then slowly by a share of the service (the second, the third).
 */
export function privateRefillOf(costs: SwitchCosts, service: Nanoseconds, others: number): number {
  const near = (5 * MICROSECOND * others) / (others + 22 * MICROSECOND);
  const far = (3 * service * others) / (others + 3 * MILLISECOND);
  return Math.round(Math.min(costs.privateRefill * (near + far), costs.mostRefill));
}

/** The interruptions of one machine, which come by chance in the course of service. */
export class Interruptions {
  private readonly costs: SwitchCosts;
  private readonly random: Random | null;
  /** Service until the next one. */
  private undisturbed: Nanoseconds = Number.POSITIVE_INFINITY;

  /** Without a stream of random numbers there are none. */
  constructor(costs: SwitchCosts, random: Random | null) {
    this.costs = costs;
    this.random = random;
    if (random && costs.interruption > 0) {
      this.undisturbed = random.exponential(costs.interruptedEvery);
    }
  }

  /**
   * How long it takes with them. Service times are means of what was measured, and so have the mean
   * interruption in them: without any they are shorter.
   */
  lengthen(service: Nanoseconds): Nanoseconds {
    const { random, costs } = this;
    if (this.undisturbed === Number.POSITIVE_INFINITY) return service;
    const { interruption, interruptedEvery } = costs;
    let whole = (service * interruptedEvery) / (interruptedEvery + interruption);
    this.undisturbed -= whole;
    while (this.undisturbed < 0) {
      whole += random!.exponential(interruption);
      this.undisturbed += random!.exponential(interruptedEvery);
    }
    return Math.round(whole);
  }
}
