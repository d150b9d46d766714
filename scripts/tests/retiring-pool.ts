/** A vitest pool whose processes run several test files each, and are then replaced. */
import { ForksPoolWorker, type PoolRunnerInitializer } from 'vitest/node';

/**
 * A replay once took seven times as long in a process that had run hundreds of files; the cause is
 * unknown. After five minutes of searches and plans, one still took as long as in a new process.
 * A new process spends about 8 s of CPU time on loading and compiling the simulator.
 */
const LIFETIME_MILLISECONDS = 300_000;

class RetiringWorker extends ForksPoolWorker {
  override readonly name = 'retiring';
  private readonly startedAt = performance.now();

  canReuse(): boolean {
    return performance.now() - this.startedAt < LIFETIME_MILLISECONDS;
  }
}

export const retiringPool: PoolRunnerInitializer = {
  name: 'retiring',
  createPoolWorker: (options) => new RetiringWorker(options),
};
