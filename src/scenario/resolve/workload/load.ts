/** Resolves how the load of a client group varies over time. */
import { type Nanoseconds, SECOND } from '../../../kernel/time.ts';
import { parseMoment } from '../../../workload/calendar.ts';
import { type Curve, type Cycle, DAY, type Job } from '../../../workload/load-curve.ts';
import type { Path } from '../../problem.ts';
import { type CurveFile, type LoadTime, parseLoadTime, parseTimeOfDay } from '../../schema/load.ts';
import type { ScenarioFile } from '../../schema/root.ts';
import type { ClientGroup } from '../../workload-model.ts';
import type { Context } from '../context.ts';

type ClientsFile = NonNullable<ScenarioFile['workload']['clients']>[string];
type Load = Pick<ClientGroup, 'count' | 'rate' | 'rateCurve' | 'countCurve' | 'job'>;

const SHAPES = ['ramp', 'steps', 'daily'] as const;
const MIXED = 'mixes times of day with durations; use one kind throughout';

/** Returns the time of day at which the run starts, in nanoseconds since midnight. */
export function startTimeOfDay({ time_of_day, now }: ScenarioFile['workload']): Nanoseconds {
  if (time_of_day !== undefined) return time_of_day % DAY;
  const parsed = parseMoment(now ?? '');
  return parsed.ok ? parsed.value.seconds * SECOND : 0;
}

export function loadOf(context: Context, path: Path, given: ClientsFile): Load {
  const { rate = null, count = 1 } = given;
  const curve = (key: string, value: CurveFile | number | null) =>
    typeof value === 'object' && value !== null ? curveOf(context, [...path, key], value) : null;
  const [rateCurve, countCurve] = [curve('rate', rate), curve('count', count)];
  if (countCurve && rate !== null) {
    const why = 'can vary only in a closed loop; give a fixed number and vary `rate` instead';
    context.findings.problem([...path, 'count'], why);
  }
  const job = jobOf(context, path, given);
  return {
    count: typeof count === 'number' ? count : Math.max(1, highest(countCurve)),
    rate: rate === null || typeof rate === 'number' ? rate : highest(rateCurve),
    ...(rateCurve && { rateCurve }),
    ...(countCurve && { countCurve }),
    ...(job && { job }),
  };
}

function highest(curve: Curve | null): number {
  return curve?.points.reduce((most, { value }) => Math.max(most, value), 0) ?? 0;
}

function dailyCycle({ file }: Context): Cycle {
  return { period: DAY, phase: startTimeOfDay(file.workload) };
}

interface WrittenPoint extends LoadTime {
  readonly key: string;
  readonly value: number;
}

/** Returns the curve, or null after reporting a problem. */
function curveOf(context: Context, path: Path, given: CurveFile): Curve | null {
  const { findings } = context;
  const [shape, other] = SHAPES.filter((each) => given[each] !== undefined);
  if (shape === undefined || other !== undefined) {
    findings.problem(path, 'needs exactly one of `ramp`, `steps` and `daily`');
    return null;
  }
  const written = pointsOf(context, [...path, shape], given[shape]!, shape === 'daily');
  if (written === null) return null;
  const { repeat } = given;
  const why = repeat === undefined ? null : repeatProblem(repeat, written.at(-1)!);
  if (why !== null) findings.problem([...path, 'repeat'], why);
  const repeated = repeat ? { period: repeat, phase: 0 } : null;
  const cycle = written[0]!.isTimeOfDay ? dailyCycle(context) : repeated;
  const points = written.map(({ at, value }) => ({ at, value }));
  return { points, isLinear: shape !== 'steps', cycle };
}

function repeatProblem(repeat: Nanoseconds, last: WrittenPoint): string | null {
  if (last.isTimeOfDay) return 'cannot be combined with times of day, which repeat every day';
  if (repeat < SECOND) return 'must be at least 1s';
  return repeat < last.at ? `must not be shorter than the curve, which ends at ${last.key}` : null;
}

/** Returns the points in ascending order, or null after reporting a problem. */
function pointsOf(
  { findings }: Context,
  path: Path,
  given: Readonly<Record<string, number>>,
  isDaily: boolean,
): WrittenPoint[] | null {
  const reject = (key: string, why: string, nearest?: string) => {
    findings.problem([...path, key], why, { atKey: true, nearest });
    return null;
  };
  const points: WrittenPoint[] = [];
  for (const [key, value] of Object.entries(given)) {
    const clock = parseTimeOfDay(key);
    if (isDaily && !clock.ok) return reject(key, clock.why, clock.nearest);
    const time = parseLoadTime(key);
    if (!time.ok) return reject(key, time.why, time.nearest);
    points.push({ ...time.value, key, value });
  }
  if (points.length === 0) findings.problem(path, 'needs at least one point');
  const wrong = misplacedPoint(points);
  if (wrong !== null) return reject(wrong.key, wrong.why);
  return points.length === 0 ? null : points.sort((a, b) => a.at - b.at);
}

/** Finds a point that is out of order. Times of day may begin at any hour and pass midnight. */
function misplacedPoint(points: readonly WrittenPoint[]): { key: string; why: string } | null {
  const [first] = points;
  const position = ({ at, isTimeOfDay }: LoadTime) =>
    isTimeOfDay && at < first!.at ? at + DAY : at;
  for (const [i, point] of points.entries()) {
    const [{ key }, before] = [point, points[i - 1]];
    if (point.isTimeOfDay !== first!.isTimeOfDay) return { key, why: MIXED };
    if (before && position(point) <= position(before))
      return { key, why: `is not later than ${before.key}; list the points in order of time` };
  }
  if (first === undefined || first.isTimeOfDay || first.at === 0) return null;
  return { key: first.key, why: 'is the first point; add one at 0s for the load until then' };
}

function jobOf(context: Context, path: Path, given: ClientsFile): Job | null {
  const problem = (key: string, why: string) => context.findings.problem([...path, key], why);
  const { at, for: lasts = null } = given;
  if (at === undefined) {
    if (lasts !== null) problem('for', 'needs `at`; to stop a group once, use `ends`');
    return null;
  }
  const { isTimeOfDay } = at[0]!;
  if (at.some((each) => each.isTimeOfDay !== isTimeOfDay)) problem('at', MIXED);
  const times = at.map((each) => (isTimeOfDay ? each.at % DAY : each.at)).sort((a, b) => a - b);
  if (new Set(times).size < times.length) problem('at', 'lists a time twice; remove one');
  if (lasts === 0) problem('for', 'must be greater than 0');
  for (const key of ['rate', 'think', 'every'] as const) {
    if (lasts === null && given[key] !== undefined)
      problem(key, 'with `at`, needs `for` to say how long the job lasts, as in `for: 30min`');
  }
  return { times, cycle: isTimeOfDay ? dailyCycle(context) : null, lasts };
}
