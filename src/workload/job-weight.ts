/**
 * A bill extrapolates a run's usage to a month, but a run rarely has its due share of a job's
 * executions. A job's _weight_ is the factor that corrects this: the executions that are due in the
 * measured time at the job's own frequency, divided by those that take place. It is 0 for one-time
 * work, and 1/1440 for a nightly job in a run of a minute. It never changes a run.
 */
import { type Nanoseconds, NEVER, SECOND } from '../kernel/time.ts';
import { type Interval, isOneTime, type Job, jobStarts, meanLevel } from './load-curve.ts';

/** Sessions paced by `every` are a job if their transactions are further apart on average. */
const LONGEST_PACE: Nanoseconds = 10 * SECOND;
/** With this many executions due, a run shows a job's mean usage. */
const ENOUGH_EXECUTIONS = 10;

/** When a client group works. */
export interface JobTiming {
  readonly job?: Job | null;
  readonly every: Nanoseconds | null;
  readonly count: number;
  readonly starts: Nanoseconds;
}

/** Whether a group runs single transactions at times that are far apart. */
export function isJob({ job, every, count }: JobTiming): boolean {
  return job?.lasts === null || (every !== null && every / count > LONGEST_PACE);
}

/**
 * Returns a group's weight, or null if it is part of the steady load. With `every`, `firstTicks`
 * has the time at which each session first runs: many that start together work as rarely as one.
 */
export function jobWeight(
  timing: JobTiming,
  measured: Interval,
  firstTicks: readonly Nanoseconds[] | null = null,
): number | null {
  const { job, every } = timing;
  if (job) return scheduledWeight(job, measured);
  const firsts = new Set(firstTicks ?? [timing.starts]);
  if (every === null || !isJob(firstTicks ? { ...timing, count: firsts.size } : timing))
    return null;
  const ticksBefore = (time: Nanoseconds) =>
    firsts.values().reduce((sum, first) => sum + Math.max(0, Math.ceil((time - first) / every)), 0);
  const { from, to } = measured;
  return weightOf((firsts.size * (to - from)) / every, ticksBefore(to) - ticksBefore(from));
}

function scheduledWeight(job: Job, measured: Interval): number | null {
  if (isOneTime(job)) return 0;
  const { cycle } = job;
  const length = measured.to - measured.from;
  const executions = executionsIn(job, measured);
  if (cycle !== null) {
    const perCycle = executionsIn(job, { from: 0, to: cycle.period });
    return weightOf((perCycle * length) / cycle.period, executions);
  }
  // A list goes on at its mean interval, unless the run shows that it pauses.
  return weightOf(Math.min(length / meanInterval(job), executions || 1), executions);
}

/** Returns the mean time between the starts of a job that recurs. */
export function meanInterval({ times, cycle }: Job): Nanoseconds {
  const mean = cycle
    ? cycle.period / times.length
    : (times.at(-1)! - times[0]!) / (times.length - 1);
  return Math.floor(mean);
}

/** Counts a job with a stated length by the time that it works, so a part of it is a fraction. */
function executionsIn(job: Job, { from, to }: Interval): number {
  if (job.lasts === null) return [...jobStarts(job, from, to)].length;
  return (meanLevel({ level: 1, job, starts: 0, ends: NEVER }, from, to) * (to - from)) / job.lasts;
}

/** An execution that began in the warm-up may still be running, so there is at least one. */
function weightOf(due: number, executions: number): number | null {
  return due < ENOUGH_EXECUTIONS ? due / (executions || 1) : null;
}

/** Whether a run has over twice a job's share of executions. One-time jobs are rare too. */
export function isRare(weight: number | null | undefined): weight is number {
  return (weight ?? 1) < 0.5;
}
