import { z } from 'zod';
import { parseSetting, type SettingFact, type SettingValue } from '../../postgres/settings.ts';
import type { DurationLaw } from '../law.ts';
import {
  type Parsed,
  parseBandwidth,
  parseCount,
  parseDuration,
  parseFraction,
  parseRate,
  parseSize,
  parseThroughput,
} from '../units.ts';

/** The words of the language: quantities, names and sections, from which the schema is built. */

/** What a custom issue tells beside its message; see `issues.ts`. */
export interface IssueHints {
  readonly nearest?: string | undefined;
  readonly candidates?: readonly string[] | undefined;
  /** Characters into the text of the value. */
  readonly offset?: number | undefined;
  readonly atKey?: boolean | undefined;
}

interface Refusing {
  readonly issues: unknown[];
}

/** Refuses a value while it is being transformed. */
export function refuse(
  context: Refusing,
  input: unknown,
  why: string,
  hints: IssueHints = {},
  path: readonly (string | number)[] = [],
): never {
  context.issues.push({ code: 'custom', input, message: why, params: hints, path: [...path] });
  return z.NEVER;
}

const UNUSED = z.unknown().optional();

const CANDIDATES = '\u0000';

/**
 * A message that carries the names that can be told one by one, and those among which a suggestion
 * is looked for, if they are more.
 */
export function withCandidates(why: string, told: readonly string[], all = told): string {
  return [why, told.length, ...told, ...all.filter((each) => !told.includes(each))].join(
    CANDIDATES,
  );
}

/** Takes such a message apart. */
export function splitCandidates(message: string) {
  const [why, told, ...candidates] = message.split(CANDIDATES);
  return { why: why!, told: candidates.slice(0, Number(told ?? 0)), candidates };
}

/** A map with fixed names; a name that is not among them is refused with the nearest one. */
export function section<Shape extends z.ZodRawShape>(what: string, shape: Shape) {
  const all = Object.keys(shape);
  const names = all.filter((each) => shape[each] !== UNUSED);
  return z.strictObject(shape, {
    error: (issue) =>
      issue.code === 'unrecognized_keys'
        ? withCandidates(`is not a setting of ${what}`, names, all)
        : issue.input === undefined
          ? 'is missing'
          : issue.input === null
            ? 'is empty; write {} for the defaults'
            : `${what} must be a map with keys such as ${someOf(names)}`,
  });
}

function someOf(names: readonly string[]): string {
  return names.length <= 6 ? names.join(', ') : `${names.slice(0, 6).join(', ')}, ...`;
}

/** The name of a component: it becomes part of metric names and paths, so it has no dot. */
export const name = z
  .string()
  .max(63, 'a name has at most 63 characters, as in Postgres')
  .regex(/^[A-Za-z0-9_][A-Za-z0-9_-]*$/, 'a name may contain only letters, digits, "_" and "-"');

/** A map from names chosen by the author. */
export function named<T extends z.ZodType>(value: T) {
  return z.record(name, value, {
    error: (issue) =>
      issue.input === undefined ? 'is missing' : 'must be a map from names to values',
  });
}

/** A value or a list of them; always a list afterwards. */
export function oneOrMore<T extends z.ZodType>(value: T) {
  return z.union([value, z.array(value).min(1)]).transform((given): z.output<T>[] => {
    return Array.isArray(given) ? given : [given as z.output<T>];
  });
}

const scalar = (why: string) => z.union([z.string(), z.number()], { error: why });

type Parser = (raw: string | number) => Parsed<number>;

/** The least and the most that a quantity may be, written as the quantity is. */
type Range = readonly [least: string, most: string];

/** A number with its unit, read by one of the parsers of `units.ts`. */
function quantity(parse: Parser, kind: string, example: string, range?: Range) {
  const [least = 0, most = Number.POSITIVE_INFINITY] = (range ?? []).map((bound) => {
    const parsed = parse(bound);
    return parsed.ok ? parsed.value : Number.NaN;
  });
  return scalar(`is not ${kind} such as ${example}`)
    .transform((raw, context): number => {
      const parsed = parse(raw);
      if (!parsed.ok) return refuse(context, raw, parsed.why, { nearest: parsed.nearest });
      const { value } = parsed;
      if (value >= least && value <= most) return value;
      return refuse(context, raw, `${kind} must be between ${range![0]} and ${range![1]}`);
    })
    .describe(`${kind}, such as ${example}`);
}

/** Whole nanoseconds. */
export const duration = quantity(parseDuration, 'a duration', '30s');
/** Bytes. */
export const size = quantity(parseSize, 'a size', '8GB');
/** Bits per second. What lets nothing through is a fault, `cut`, and no bandwidth. */
export const bandwidth = quantity(parseBandwidth, 'a bandwidth', '10Gbit', ['1bit', '1000Tbit']);
/** Bytes per second. */
export const throughput = quantity(parseThroughput, 'a throughput', '500MB/s', [
  '1B/s',
  '1000TB/s',
]);
/** Per second; once in the 104 days of the clock at least. */
export const rate = quantity(parseRate, 'a rate', '1500/s', ['0.01/d', '10M/s']);
/** How many times as long something takes. */
export const factor = quantity(parseCount, 'a factor', '10', ['0.001', '1M']);
/** A number that need not be whole, with k, M or B. */
export const amount = quantity(parseCount, 'a number', '1.5k');
/** Between 0 and 1. */
export const fraction = quantity(parseFraction, 'a share', '20%');

/** A whole number of things, with k, M or B. */
export function count(least = 0, most = Number.MAX_SAFE_INTEGER) {
  return amount.transform((value, context): number => {
    if (!Number.isInteger(value)) return refuse(context, value, 'must be a whole number');
    if (value < least) return refuse(context, value, `must be at least ${least}`);
    if (value > most) return refuse(context, value, `must be at most ${most}`);
    return value;
  });
}

const shapeOfLaw = z.strictObject(
  {
    median: duration.optional(),
    p99: duration.optional(),
    mean: duration.optional(),
    min: duration.optional(),
    max: duration.optional(),
    samples: z.array(duration).min(1).max(100_000).optional(),
  },
  {
    error: (issue) =>
      issue.code === 'unrecognized_keys'
        ? withCandidates('is not a parameter of a distribution', [
            ...['median', 'p99', 'mean', 'min', 'max', 'samples'],
          ])
        : 'is not a duration such as 1ms or a distribution such as {median: 1ms, p99: 2ms}',
  },
);

/** A duration, or a distribution of durations. */
export const law = z
  .union([duration, shapeOfLaw])
  .transform((given, context): DurationLaw => {
    if (typeof given === 'number') return { kind: 'constant', value: given };
    const found = lawOf(given);
    return typeof found === 'string' ? refuse(context, given, found) : found;
  })
  .describe('a duration, or a distribution: {median, p99}, {mean}, {min, max} or {samples}');

function lawOf(given: z.output<typeof shapeOfLaw>): DurationLaw | string {
  const { median, p99, mean, min, max, samples } = given;
  const parts = Object.values(given).filter((each) => each !== undefined).length;
  if (median !== undefined && p99 !== undefined && parts === 2) {
    if (p99 < median) return 'the p99 must not be below the median';
    if (median === 0) return 'the median of a log-normal distribution must be above 0';
    return { kind: 'log-normal', median, p99 };
  }
  if (mean !== undefined && parts === 1) return { kind: 'exponential', mean };
  if (min !== undefined && max !== undefined && parts === 2)
    return max < min ? 'the max must not be below the min' : { kind: 'uniform', min, max };
  if (samples !== undefined && parts === 1)
    return { kind: 'empirical', samples: [...samples].sort((a, b) => a - b) };
  return 'a distribution must be exactly one of {median, p99}, {mean}, {min, max} or {samples}';
}

/** One of a few words. */
export function word<const Words extends readonly [string, ...string[]]>(...words: Words) {
  return z.enum(words, {
    error: (issue) =>
      issue.input === undefined
        ? 'is missing'
        : withCandidates(`is not one of ${words.join(', ')}`, words),
  });
}

/** Text, in whatever form YAML read it. */
export const text = z.union([z.string(), z.number(), z.boolean()]).transform(String);

export const fileName = z.string().describe('the path of a file, relative to the scenario');

/** A text or `{file: PATH}`. `expand/` has replaced a well-formed file by its text by now. */
export const textOrFile = z.union(
  [
    z.string(),
    section('a file reference', { file: fileName }).transform((given, context): string =>
      refuse(context, given, 'names a file, which only loadScenario reads'),
    ),
  ],
  { error: 'must be a text or {file: PATH}' },
);

/** on or off; YAML 1.2 reads these words as text, and true and false as themselves. */
export const flag = z
  .union([z.boolean(), z.enum(['on', 'off', 'yes', 'no', 'true', 'false'])], {
    error: 'must be on or off',
  })
  .transform((given) => given === true || given === 'on' || given === 'yes' || given === 'true');

type Raw = string | number | boolean;

/** A setting of a tool, read by Postgres's rules once it is written as Postgres would. */
export function setting(fact: SettingFact, asPostgres = (raw: Raw): Raw => raw) {
  return z
    .union([z.string(), z.number(), z.boolean()], { error: 'must be a single value' })
    .transform((given, context): SettingValue => {
      const raw = asPostgres(given);
      const parsed = parseSetting(fact, raw);
      if (!parsed.ok) return refuse(context, raw, parsed.why, { candidates: parsed.candidates });
      if (isWhole(fact, raw, parsed.value)) return parsed.value;
      return refuse(context, raw, `takes a whole number${fact.unit && ` of ${fact.unit}`}`);
    })
    .describe(settingDescription(fact));
}

/** Postgres rounds what it takes as a whole number, the other tools do not. */
function isWhole(fact: SettingFact, raw: Raw, value: SettingValue): boolean {
  if (fact.type !== 'integer') return true;
  const exact = parseSetting({ ...fact, type: 'real' }, raw);
  return exact.ok && exact.value === value;
}

/** A setting in a line: type, words, unit, default. */
export function settingDescription(fact: SettingFact): string {
  const unit = fact.unit === '' ? '' : `, in ${fact.unit}`;
  const values = fact.values.length === 0 ? '' : `: ${fact.values.join(', ')}`;
  const byDefault = fact.default === '' ? '' : `; default ${fact.default}`;
  return `${fact.type}${values}${unit}${byDefault}`;
}

/** What a tool's file may say, and nothing here goes by. */
export const unused = (names: readonly string[]) =>
  Object.fromEntries(names.map((each) => [each, UNUSED]));

/** The shape of a section that consists of a tool's settings. */
export function settingsShape(
  facts: readonly SettingFact[],
  asPostgres?: (raw: Raw) => Raw,
): Record<string, z.ZodOptional<ReturnType<typeof setting>>> {
  return Object.fromEntries(facts.map((fact) => [fact.name, setting(fact, asPostgres).optional()]));
}
