/**
 * Spreads the waits of backends around the wait in one shared queue (`fifo-cores.ts`).
 *
 * Linux has a run queue per core. The queues differ in length, a backend stays on its core for
 * several wake-ups, and a core picks its next task by deadline, not by arrival. A backend's wait is
 * therefore the shared queue's times two factors with a mean of 1: the relative length of its
 * core's queue, and its position in that queue. The cores do the same work at the same times.
 *
 * The widths are chosen so that the 99th percentile of a long wait is three times its mean. With
 * the round trip and the service time subtracted, saturated select-only runs on 2 to 32 vCPUs had
 * 2.7 to 4.7 (github.com/SpareCores/sc-inspector-data). The migration rate is an estimate.
 */
import {
  lengthened,
  ln,
  type Nanoseconds,
  type ProcessId,
  type Random,
} from '../../kernel/index.ts';

/** A queue's relative length has an Erlang distribution with this many stages. */
const STAGES = 6;
/** The probability per wait that the backend has migrated, or that its queue has changed. */
const MIGRATION = 1 / 8;
/** The position in a queue is uniform within this distance of 1. */
const REORDERING = 0.75;

export class WaitSpread {
  private readonly random: Random;
  /** The relative length of each process's queue; 0 before its first wait. */
  private lengths = new Float64Array(64);

  constructor(random: Random) {
    this.random = random;
  }

  /**
   * Returns the time to add to the shared queue's `wait` for a burst of `service`; its mean is 0.
   * The first `service` of a wait is fixed: a queue that short has no order to change, and holding
   * a backend back would leave a core idle.
   */
  deviation(
    process: ProcessId,
    wait: Nanoseconds,
    service: Nanoseconds,
    cores: number,
  ): Nanoseconds {
    if (wait <= service) return 0;
    const position = 1 + REORDERING * (2 * this.random.uniform() - 1);
    const length = cores === 1 ? 1 : this.queueLengthOf(process);
    return Math.round((wait - service) * (length * position - 1));
  }

  private queueLengthOf(process: ProcessId): number {
    const { random } = this;
    if (process >= this.lengths.length) this.lengths = lengthened(this.lengths, 2 * process, 0);
    if (this.lengths[process] === 0 || random.chance(MIGRATION)) {
      let product = 1;
      for (let stage = 0; stage < STAGES; stage++) product *= random.uniform();
      this.lengths[process] = -ln(product) / STAGES;
    }
    return this.lengths[process]!;
  }
}
