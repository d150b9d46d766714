/** What one core's caches still hold of whom, by the laws of `switch-costs.ts`. */
import { MILLISECOND, type Nanoseconds } from '../../kernel/index.ts';
import { VISIT_KINDS } from './cores.ts';
import { privateRefillOf, refillOf, type SwitchCosts } from './switch-costs.ts';

/**
 * So much work of others leaves little in a core's own caches, and most in the one of all cores.
 */
const AS_MOVED = MILLISECOND;

/** What somebody has left in caches. Instants are amounts of work that others had done by then. */
export class Footprint {
  /** Its own work so far. */
  work: Nanoseconds = 0;
  /** Its last visit of each kind; NaN: there was none. */
  readonly visits = new Float64Array(VISIT_KINDS).fill(Number.NaN);
  /** Its last one as a backend, by the work of all backends. */
  asBackend = Number.NaN;
}

export class Caches {
  private readonly costs: SwitchCosts;
  /** Service so far, and what the core has lost by idling as so much of it. */
  private work: Nanoseconds = 0;
  /** It has been cooled, and no visit has begun since. */
  private isCold = false;
  /** What backends have in common. */
  private readonly backends = new Footprint();

  constructor(costs: SwitchCosts) {
    this.costs = costs;
  }

  /** A visit begins: what it loses. */
  refill(own: Footprint, isBackend: boolean, service: Nanoseconds, kind: number): Nanoseconds {
    const { costs, backends } = this;
    this.isCold = false;
    const { work, visits } = isBackend ? backends : own;
    const others = this.work - work - visits[kind]!;
    visits[kind] = this.work - work;
    const lost = others > 0 ? refillOf(costs, service, others) : 0;
    if (!isBackend) return lost;
    const ofBackends = backends.work - own.asBackend;
    own.asBackend = backends.work;
    return ofBackends > 0 ? lost + privateRefillOf(costs, service, ofBackends) : lost;
  }

  /** Somebody has run for so long. */
  use(own: Footprint, isBackend: boolean, time: Nanoseconds): void {
    this.work += time;
    own.work += time;
    if (!isBackend) return;
    this.backends.work += time;
    own.asBackend += time;
  }

  /**
   * The core has been its host's: it was idle, or has called a device. Measured of a flush, which
   * cost the server no less when another process kept the core from idling. Twice is as once.
   */
  cool(): void {
    if (!this.isCold) this.work += this.costs.idleWork;
    this.isCold = true;
  }

  /** Somebody goes on on another core. */
  move(own: Footprint, to: Caches): void {
    for (let kind = 0; kind < VISIT_KINDS; kind++) {
      own.visits[kind]! += to.work - this.work - AS_MOVED;
    }
    own.asBackend += to.backends.work - this.backends.work - AS_MOVED;
  }
}
