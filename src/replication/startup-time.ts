/**
 * Accounts for the startup process's time: its wait events as shown in pg_stat_activity
 * (monitoring-stats, "Wait Events"), and its run queue delay (the second field of
 * /proc/PID/schedstat). This separates the causes of replay lag: CPU contention shows as run queue
 * delay, blocking queries as recovery conflicts, and too much WAL for one process as CPU time and
 * reads.
 */
import type { Nanoseconds, Simulation } from '../kernel/index.ts';
import {
  BUFFER_IO,
  CLIENT_READ_IN_TRANSACTION,
  CONTROL_FILE,
  CONTROL_FILE_SYNC,
  CPU,
  DATA_FILE_READ,
  DATA_FILE_WRITE,
  LOCK_WAITS,
  type WaitState,
  WaitTimes,
} from '../postgres/waits.ts';

const FIRST = CLIENT_READ_IN_TRANSACTION + 1;
export const RECOVERY_WAL_STREAM = FIRST;
export const RECOVERY_CONFLICT_SNAPSHOT = FIRST + 1;
export const BUFFER_PIN = FIRST + 2;
export const RECOVERY_APPLY_DELAY = FIRST + 3;
export const RECOVERY_RETRIEVE_RETRY_INTERVAL = FIRST + 4;
export const RESTORE_COMMAND = FIRST + 5;
export const RECOVERY_PAUSE = FIRST + 6;
/** The startup process is not running. */
const ENDED = FIRST + 7;

/** The startup process's wait events, mapped to their indexes in `total`. */
export const STARTUP_WAITS = {
  CPU,
  'Activity.RecoveryWalStream': RECOVERY_WAL_STREAM,
  'IPC.RecoveryConflictSnapshot': RECOVERY_CONFLICT_SNAPSHOT,
  'Lock.relation': LOCK_WAITS.relation,
  'BufferPin.BufferPin': BUFFER_PIN,
  'Timeout.RecoveryApplyDelay': RECOVERY_APPLY_DELAY,
  'Timeout.RecoveryRetrieveRetryInterval': RECOVERY_RETRIEVE_RETRY_INTERVAL,
  'IPC.RestoreCommand': RESTORE_COMMAND,
  'IPC.RecoveryPause': RECOVERY_PAUSE,
  'IO.DataFileRead': DATA_FILE_READ,
  'IO.DataFileWrite': DATA_FILE_WRITE,
  'IPC.BufferIo': BUFFER_IO,
  'LWLock.ControlFile': CONTROL_FILE,
  'IO.ControlFileSyncUpdate': CONTROL_FILE_SYNC,
} as const;

export class StartupTime {
  readonly wait: WaitState;
  private delayBefore: Nanoseconds = 0;
  /** The CPU time of the pending request; `askedAt` is -1 when there is none. */
  private work: Nanoseconds = 0;
  private askedAt: Nanoseconds = -1;
  private readonly sim: Simulation;
  private readonly times: WaitTimes;

  constructor(sim: Simulation) {
    this.sim = sim;
    this.times = new WaitTimes(sim, ENDED + 1);
    this.wait = this.times.enter(ENDED);
  }

  /** Time per wait event, indexed by the values of `STARTUP_WAITS`. */
  get total(): ArrayLike<Nanoseconds> {
    return this.times.total;
  }

  /** Total time spent runnable but waiting for a core. */
  get coreDelay(): Nanoseconds {
    if (this.askedAt < 0) return this.delayBefore;
    return this.delayBefore + Math.max(0, this.sim.now - this.askedAt - this.work);
  }

  /** Records the start of a request for `work` nanoseconds of CPU time. */
  requestCpu(work: Nanoseconds): void {
    this.work = work;
    this.askedAt = this.sim.now;
  }

  /** Records that the pending CPU request has completed. */
  served(): void {
    this.delayBefore = this.coreDelay;
    this.askedAt = -1;
  }

  /** Records that the process has exited. */
  end(): void {
    this.served();
    this.wait.now(ENDED);
  }
}
