import { Latch, type ProcessId, type Simulation } from '../../kernel/index.ts';

/**
 * The reentrant FIFO lock shared by an agent's threads (AsyncExecutor's threading.RLock). The HA
 * loop holds it for a whole cycle; other threads take it briefly between cycles.
 */
export class ExecutorLock {
  private readonly sim: Simulation;
  private readonly latch: Latch;
  private holder: ProcessId = -1;
  private depth = 0;

  constructor(sim: Simulation) {
    this.sim = sim;
    this.latch = new Latch(sim);
  }

  /** `yield* lock.acquire(); ...; lock.release();` */
  *acquire(): Generator<undefined, void, undefined> {
    const { running } = this.sim;
    if (this.holder !== running) {
      if (this.latch.taken()) yield;
      this.holder = running;
    }
    this.depth++;
  }

  release(): void {
    if (--this.depth > 0) return;
    this.holder = -1;
    this.latch.release();
  }
}
