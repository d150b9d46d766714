/** One core under `eevdf-cores.ts`, and a process as that sees it. */
import { type Nanoseconds, type ProcessId, Signal, type Simulation } from '../../kernel/index.ts';
import { Caches, Footprint } from './caches.ts';
import { DecayingMean } from './decaying-mean.ts';
import { Entity, type QueueRules, RunQueue } from './run-queue.ts';
import type { SwitchCosts } from './switch-costs.ts';

/** No visit, and nobody. */
export const NOTHING = -1;

export class Task extends Entity {
  /** Where it is or was last, and where before that. */
  core: Core | null = null;
  recent: Core | null = null;
  /** The visit that it has asked for and not begun, */
  asked: Nanoseconds = NOTHING;
  kind = 0;
  /** and what is left of those that it has, with what they lose. */
  left: Nanoseconds = 0;
  /** Who waits for the end. */
  process: ProcessId = NOTHING;
  ticket = 0;
  notBefore: Nanoseconds = 0;
  readonly footprint = new Footprint();
  /** What it was taken to use of a core before it had used any. */
  readonly presumed = new DecayingMean();
  /** Whether its process is over. */
  hasEnded: () => boolean = () => false;

  get hasWork(): boolean {
    return this.left > 0 || this.asked !== NOTHING;
  }
}

export class Core extends RunQueue<Task> {
  /** Its process has to look again. */
  readonly changed: Signal;
  /** The kernel's thread for what is nobody's. */
  readonly worker = new Task();
  /** Up to when its time is accounted for. */
  since: Nanoseconds;
  readonly caches: Caches;
  /** It has nothing to do, or is about to wake up. */
  isHalted = true;
  /** The machine has other cores by now. */
  isGone = false;
  /** Ticks in a row at which it was idle and could take nobody of those who wait elsewhere. */
  failedBalances = 0;

  constructor(sim: Simulation, rules: QueueRules, costs: SwitchCosts) {
    super(sim, rules);
    this.caches = new Caches(costs);
    this.changed = new Signal(sim);
    this.since = sim.now;
    this.worker.core = this;
    this.worker.isWorker = true;
  }
}
