/** Limits for the interval of periodic work, which otherwise keeps a run from finishing. */
import type { Nanoseconds } from '../../kernel/time.ts';
import type { Path } from '../problem.ts';
import type { Context } from './context.ts';

/** Beyond this many repetitions a run takes hours or more. */
const MOST_REPETITIONS = 1e9;
/** Beyond this many, the repetitions dominate the run time. */
const MANY_REPETITIONS = 1e7;

/** Rejects an interval that repeats too often within `duration`, and warns of a very short one. */
export function checkInterval(
  { findings }: Context,
  path: Path,
  interval: Nanoseconds | undefined,
  duration: Nanoseconds,
): void {
  if (interval === undefined || duration / interval <= MANY_REPETITIONS) return;
  const advice = `use at least ${Math.ceil(duration / MANY_REPETITIONS / 1000)}us`;
  if (interval <= 0) findings.problem(path, 'must be greater than 0');
  else if (duration / interval > MOST_REPETITIONS) {
    findings.problem(path, `repeats more than the limit of a billion times in one run; ${advice}`);
  } else {
    findings.warning(
      'likely-mistake',
      path,
      `repeats more than 10 million times, so the run is slow; ${advice}`,
    );
  }
}

export function checkIntervals(context: Context, duration: Nanoseconds): void {
  const { alerts = {} } = context.file;
  for (const [name, { every }] of Object.entries(alerts))
    checkInterval(context, ['alerts', name, 'every'], every, duration);
}
