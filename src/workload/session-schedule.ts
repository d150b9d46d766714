/** Decides when a session of a closed loop works, under a curve of session counts or job times. */
import { type Nanoseconds, NEVER } from '../kernel/index.ts';
import { type Interval, jobStarts, levelAt, type Schedule, segmentsOf } from './load-curve.ts';

export class SessionSchedule {
  private readonly intervals: Iterator<Interval, undefined>;
  private readonly isSingle: boolean;
  private current: Interval | undefined;

  /** The session with `index` works while the level, rounded, is above `index`. */
  constructor(schedule: Schedule, index: number) {
    this.isSingle = schedule.job?.lasts === null;
    const intervals = this.isSingle ? singleRuns : activeIntervals;
    this.intervals = intervals(schedule, index + 0.5);
    this.current = this.intervals.next().value;
  }

  /** Returns the earliest time from `now` at which the session may start work, or NEVER. */
  nextStart(now: Nanoseconds): Nanoseconds {
    while (this.current && this.current.to <= now) this.current = this.intervals.next().value;
    return this.current ? Math.max(now, this.current.from) : NEVER;
  }

  /** Records that the session started a transaction. */
  started(): void {
    if (this.isSingle) this.current = this.intervals.next().value;
  }
}

/** Yields the intervals in which the level is at least `threshold`. */
function* activeIntervals(schedule: Schedule, threshold: number) {
  for (const { from, to, first, last } of segmentsOf(schedule, 0, NEVER)) {
    if (first < threshold && last < threshold) continue;
    const crossing = from + Math.round((to - from) * ((threshold - first) / (last - first)));
    yield { from: first < threshold ? crossing : from, to: last < threshold ? crossing : to };
  }
  return undefined;
}

/** Yields for each run of a job the interval in which it may start: until the next one is due. */
function* singleRuns(schedule: Schedule, threshold: number) {
  const { job, starts, ends } = schedule;
  let due: Nanoseconds | null = null;
  for (const at of jobStarts(job!, starts, ends)) {
    if (levelAt({ ...schedule, job: null }, at) < threshold) continue;
    if (due !== null) yield { from: due, to: at };
    due = at;
  }
  if (due !== null) yield { from: due, to: ends };
  return undefined;
}
