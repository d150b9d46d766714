/** The syntax of load that varies over time: curves, job times and times of day. */
import { z } from 'zod';
import { type Nanoseconds, SECOND } from '../../kernel/time.ts';
import { DAY } from '../../workload/load-curve.ts';
import { type Parsed, parseDuration, parseRate } from '../units.ts';
import { count, duration, ofKind, oneOrMore, optional, rate, refuse, section } from './values.ts';

/** A time of day, counted from midnight, or a duration from the start of the run. */
export interface LoadTime {
  readonly at: Nanoseconds;
  readonly isTimeOfDay: boolean;
}

const CLOCK = /^(\d{1,2}):(\d{2})(?::(\d{2}(?:\.\d{1,9})?))?$/;
/** Other ways to write a time of day: `2pm`, `2:30 am`, `14.30` and a bare hour. */
const OTHER_CLOCK = /^(\d{1,2})(?:[:.]?(\d{2}))? ?(?:([ap])\.?m\.?)?$/i;

/** Parses `02:00` or `14:30:15`, up to `24:00`, into nanoseconds since midnight. */
export function parseTimeOfDay(raw: string | number): Parsed<Nanoseconds> {
  const match = CLOCK.exec(String(raw).trim());
  if (match === null)
    return { ok: false, why: 'is not a time of day such as 02:00', nearest: clockMeant(raw) };
  const [hours = 0, minutes = 0, seconds = 0] = match.slice(1).map((each) => Number(each ?? 0));
  const value = (hours * 3600 + minutes * 60) * SECOND + Math.round(seconds * SECOND);
  if (minutes < 60 && seconds < 60 && value <= DAY) return { ok: true, value };
  return { ok: false, why: 'is not a time of day between 00:00 and 24:00' };
}

function clockMeant(raw: string | number): string | undefined {
  // YAML reads 14.30 as the number 14.3
  const text = typeof raw === 'number' && !Number.isInteger(raw) ? raw.toFixed(2) : String(raw);
  const [, hour, minutes = '00', half] = OTHER_CLOCK.exec(text.trim()) ?? [];
  const hours = half ? (Number(hour) % 12) + (/p/i.test(half) ? 12 : 0) : Number(hour);
  if (!(hours < 24 && Number(minutes) < 60)) return undefined;
  return `${String(hours).padStart(2, '0')}:${minutes}`;
}

/** Parses a time of day, or a duration from the start of the run. */
export function parseLoadTime(raw: string | number): Parsed<LoadTime> {
  const isTimeOfDay = String(raw).includes(':');
  const parsed = isTimeOfDay ? parseTimeOfDay(raw) : parseDuration(raw);
  if (parsed.ok) return { ok: true, value: { at: parsed.value, isTimeOfDay } };
  const nearest = clockMeant(raw);
  if (isTimeOfDay || (nearest === undefined && /^[\d.-]+ ?[a-z]+$/i.test(String(raw))))
    return parsed;
  return {
    ok: false,
    why: 'is not a time of day such as 02:00 or a duration such as 30s',
    nearest,
  };
}

function parsedBy<T>(parse: (raw: string | number) => Parsed<T>, error: string) {
  return z.union([z.string(), z.number()], { error }).transform((raw, context): T => {
    const parsed = parse(raw);
    return parsed.ok ? parsed.value : refuse(context, raw, parsed.why, { nearest: parsed.nearest });
  });
}

export const timeOfDay = ofKind(
  'clock',
  parsedBy(parseTimeOfDay, 'is not a time of day such as 02:00'),
);

export const jobTimes = oneOrMore(
  ofKind('instant', parsedBy(parseLoadTime, 'is not a time such as 02:00, or a list of times')),
);

const MOST_RATE = 10e6;

/** Unlike a constant rate, a point of a curve may be 0. */
const pointRate = ofKind(
  'rate',
  parsedBy((raw): Parsed<number> => {
    const parsed = parseRate(raw);
    if (!parsed.ok || parsed.value <= MOST_RATE) return parsed;
    return { ok: false, why: 'a rate must be at most 10M/s' };
  }, 'is not a rate such as 1500/s'),
);

function curve(value: z.ZodType<number>, low: string, high: string) {
  const points = (example: string) =>
    z.record(z.string(), value, { error: `must be a map from times to values, as in ${example}` });
  const [ramp, steps] = [`{0s: ${low}, 5min: ${high}}`, `{0s: ${low}, 30s: ${high}}`];
  const daily = `{04:00: ${low}, 14:00: ${high}}`;
  return section('a load curve', {
    ramp: optional(
      points(ramp),
      `values by time since the start of the run, joined by straight lines: \`${ramp}\``,
    ),
    steps: optional(
      points(steps),
      `values by time since the start or by time of day, each held until the next: \`${steps}\``,
    ),
    daily: optional(
      points(daily),
      `values by time of day, joined by straight lines and repeated every day: \`${daily}\``,
    ),
    repeat: optional(duration, 'with `ramp` or `steps`: start again after this long'),
  });
}

export type CurveFile = z.output<ReturnType<typeof curve>>;

export const rateOrCurve = z.union([rate, curve(pointRate, '100/s', '900/s')], {
  error: 'is not a rate such as 1500/s, or a map with `ramp`, `steps` or `daily`',
});

const MOST_SESSIONS = 1_000_000;

export const countOrCurve = z.union(
  [count(1, MOST_SESSIONS), curve(count(0, MOST_SESSIONS), '10', '90')],
  { error: 'is not a number of sessions, or a map with `ramp`, `steps` or `daily`' },
);
