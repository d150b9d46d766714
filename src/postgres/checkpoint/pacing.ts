/**
 * Checkpoint pacing (checkpointer.c:CheckpointWriteDelay, IsCheckpointOnSchedule). After each page,
 * the checkpointer scales its progress by checkpoint_completion_target and compares it with the
 * elapsed fraction of checkpoint_timeout and of the WAL allowed until the next checkpoint. If it is
 * ahead of both, it sleeps for 100 ms.
 *
 * The start time is rounded down to whole seconds, as in Postgres, so a checkpoint can finish up to
 * a second early. The pages between two sleeps are computed in one step, so they do not cost an
 * event each.
 */
import { MILLISECOND, type Nanoseconds, SECOND } from '../../kernel/index.ts';
import type { PostgresSettings } from '../guc/settings.ts';
import type { Lsn } from '../lsn.ts';
import { checkpointSegments } from '../wal/retention.ts';

/** How long a checkpoint that is ahead of its schedule sleeps, unless a request wakes it. */
export const NAP: Nanoseconds = 100 * MILLISECOND;

export type PacingSettings = Pick<
  PostgresSettings,
  'checkpoint_timeout' | 'checkpoint_completion_target' | 'max_wal_size' | 'wal_segment_size'
>;

export class CheckpointSchedule {
  private readonly target: number;
  private readonly timeout: Nanoseconds;
  private readonly walBytes: number;
  private readonly startAt: Nanoseconds;
  private readonly startLsn: Lsn;
  /**
   * The elapsed fraction of the schedule, by time or WAL, whichever is more (ckpt_cached_elapsed).
   */
  private elapsed = 0;

  /** The schedule of a checkpoint that starts now. For a restartpoint, `lsn` is the replay LSN. */
  constructor(settings: PacingSettings, now: Nanoseconds, lsn: Lsn) {
    this.target = settings.checkpoint_completion_target;
    this.timeout = settings.checkpoint_timeout;
    this.walBytes = checkpointSegments(settings) * settings.wal_segment_size;
    this.startAt = now - (now % SECOND);
    this.startLsn = lsn;
  }

  /** Whether a checkpoint that has written `done` of `total` pages may sleep. */
  isAhead(done: number, total: number, now: Nanoseconds, lsn: Lsn): boolean {
    this.observe(now, lsn);
    return this.isOnSchedule(done, total);
  }

  /** The pages to write until the checkpoint is ahead of schedule or finished; at least one. */
  pagesUntilAhead(done: number, total: number, now: Nanoseconds, lsn: Lsn): number {
    this.observe(now, lsn);
    if (this.target === 0) return this.elapsed > 0 ? total - done : 1;
    let upTo = Math.floor((this.elapsed * total) / this.target) - 1; // the rest is exact
    if (upTo <= done) upTo = done + 1;
    while (upTo < total && !this.isOnSchedule(upTo, total)) upTo++;
    return Math.min(upTo, total) - done;
  }

  private isOnSchedule(done: number, total: number): boolean {
    return (done / total) * this.target >= this.elapsed;
  }

  private observe(now: Nanoseconds, lsn: Lsn): void {
    const byWal = (lsn - this.startLsn) / this.walBytes;
    const byTime = (now - this.startAt) / this.timeout;
    this.elapsed = Math.max(this.elapsed, byWal, byTime);
  }
}
