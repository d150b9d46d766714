import { KIB } from '../hardware/sizes.ts';
import { rounded, significant } from '../kernel/format.ts';
import { MICROSECOND, MILLISECOND, MINUTE, type Nanoseconds, SECOND } from '../kernel/time.ts';

/**
 * Parses the quantities of a scenario, other than tool settings: a number with a required unit.
 * Sizes use powers of 1024, as in Postgres; network bandwidths in bits use powers of 1000.
 */
export type Parsed<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly why: string; readonly nearest?: string | undefined };

const HOUR = 60 * MINUTE;
export const TIME_UNITS: Units = {
  ns: 1,
  us: MICROSECOND,
  µs: MICROSECOND,
  ms: MILLISECOND,
  s: SECOND,
  min: MINUTE,
  h: HOUR,
  d: 24 * HOUR,
};
export const SIZE_UNITS: Units = {
  B: 1,
  kB: KIB,
  KB: KIB,
  KiB: KIB,
  MB: KIB * KIB,
  MiB: KIB * KIB,
  GB: KIB * KIB * KIB,
  GiB: KIB * KIB * KIB,
  TB: KIB * KIB * KIB * KIB,
  TiB: KIB * KIB * KIB * KIB,
};
const BITS: Units = {
  bit: 1,
  kbit: 1e3,
  Kbit: 1e3,
  Mbit: 1e6,
  Gbit: 1e9,
  Tbit: 1e12,
  'bit/s': 1,
  'kbit/s': 1e3,
  'Mbit/s': 1e6,
  'Gbit/s': 1e9,
};
export const COUNT_UNITS: Units = { k: 1e3, K: 1e3, M: 1e6, B: 1e9 };

type Units = Readonly<Record<string, number>>;

/** Matches a leading number and its suffix. */
const QUANTITY = /^\s*([+-]?(?:\d[\d_]*\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)\s*(\S*)\s*$/;
/** A number with commas between its thousands. */
const GROUPED = /^\s*[1-9]\d{0,2}(?:,\d{3})+(?![\d,])/;

interface Quantity {
  readonly amount: number;
  readonly unit: string;
}

function split(raw: string | number): Quantity | undefined {
  if (typeof raw === 'number') return { amount: raw, unit: '' };
  if (raw.length > 64) return undefined;
  const match = QUANTITY.exec(raw.replace(GROUPED, (digits) => digits.replaceAll(',', '')));
  if (match === null) return undefined;
  return { amount: Number(match[1]!.replaceAll('_', '')), unit: match[2]! };
}

function parse(raw: string | number, units: Units, kind: string, example: string): Parsed<number> {
  const quantity = split(raw);
  if (quantity === undefined) return { ok: false, why: `is not ${kind} such as ${example}` };
  const { amount, unit } = quantity;
  if (!Number.isFinite(amount)) return { ok: false, why: `is not a finite number` };
  if (amount < 0) return { ok: false, why: `${kind} cannot be negative` };
  if (unit === '' && amount === 0) return { ok: true, value: 0 };
  if (unit === '') return { ok: false, why: `${kind} needs a unit, as in ${example}` };
  const known = Object.hasOwn(units, unit) ? unit : unitSpelled(unit, Object.keys(units));
  if (known !== undefined) return { ok: true, value: amount * units[known]! };
  if (unit.startsWith(',')) return decimalComma(raw);
  return {
    ok: false,
    why: ambiguity(unit, units) ?? `"${unit}" is not a valid unit for ${kind}`,
    nearest: foldedUnit(amount, unit, units),
  };
}

function decimalComma(raw: string | number): Parsed<never> {
  const why = 'a comma separates groups of three digits; write a fraction with a point';
  return { ok: false, why, nearest: String(raw).replace(',', '.') };
}

/** Why a unit that looks right is refused; undefined if it is simply unknown. */
function ambiguity(unit: string, units: Units): string | undefined {
  if (units === TIME_UNITS && /^m$/i.test(unit))
    return `"${unit}" is ambiguous: write min for minutes or ms for milliseconds`;
  if (units === SIZE_UNITS && /^[kmgt]$/i.test(unit))
    return `"${unit}" is ambiguous: a power of 1000 to Kubernetes, and of 1024 to Docker`;
  if (units === BITS && /^[kmgt]b?(?:\/s|ps)?$/i.test(unit))
    return `"${unit}" is ambiguous: write bits as in 10Gbit, or bytes as in 500MB/s`;
  return undefined;
}

/** The one of `names` that a unit such as `gb`, `Gi` or `minutes` can only mean. */
function unitSpelled(unit: string, names: readonly string[]): string | undefined {
  const folded = unit.toLowerCase();
  const size = /^([kmgt])(?:i|i?b|bytes?)$/.exec(folded)?.[1];
  // a small b after a capital letter, or in "bps", stands for bits
  const bits =
    /^([kKMGT])b(?:\/s|ps)$/.exec(unit) ?? /^([kmgt])(?:bps|bits?(?:\/s)?)$/.exec(folded);
  const isBytes = /Bps$/.test(unit);
  const meant = [
    folded,
    LONG_NAMES.get(folded),
    size && `${size}b`,
    bits && !isBytes && `${bits[1]!.toLowerCase()}bit`,
  ];
  return names.find((name) => meant.includes(name.toLowerCase()));
}

/** A quantity such as `8gb` with its unit as one of `names` spells it; undefined if none does. */
export function withUnitSpelled(text: string, names: readonly string[]): string | undefined {
  const quantity = split(text);
  const unit = quantity && unitSpelled(quantity.unit, names);
  return unit === undefined ? undefined : `${quantity!.amount}${unit}`;
}

function foldedUnit(amount: number, unit: string, units: Units): string | undefined {
  const near = unitMeant(unit, Object.keys(units));
  return near === undefined ? undefined : `${amount}${near}`;
}

/** Guesses the unit intended by `gb`, `G` or `minutes`. Returns undefined if none matches. */
export function unitMeant(unit: string, names: readonly string[]): string | undefined {
  const folded = unit.toLowerCase();
  const isMeant = (name: string) => [folded, `${folded}b`].includes(name.toLowerCase());
  return names.find(isMeant) ?? unitSpelled(folded === 'm' ? 'min' : unit, names);
}

const LONG_NAMES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    ns: ['nsec', 'nanosecond'],
    us: ['μs', 'usec', 'microsecond'],
    ms: ['msec', 'milli', 'millisecond'],
    s: ['sec', 'second'],
    min: ['min', 'minute'],
    h: ['hr', 'hour'],
    d: ['day'],
    b: ['byte'],
  }).flatMap(([unit, words]) =>
    words.flatMap((word) => [word, `${word}s`].map((each) => [each, unit] as const)),
  ),
);

/** The longest duration that is exact in whole nanoseconds: 104 days. */
const LONGEST = Number.MAX_SAFE_INTEGER;

/** Parses a duration (`200ms`, `3min`) into whole nanoseconds. */
export function parseDuration(raw: string | number): Parsed<number> {
  const parsed = parseCompound(raw) ?? parse(raw, TIME_UNITS, 'a duration', '30s');
  if (!parsed.ok) return parsed;
  if (parsed.value > LONGEST)
    return { ok: false, why: "exceeds the simulator's limit of 104 days" };
  return { ok: true, value: Math.round(parsed.value) };
}

/** `1h30m` or `2 min 30 s`: several units from large to small, among which `m` is minutes. */
function parseCompound(raw: string | number): Parsed<number> | undefined {
  if (typeof raw !== 'string' || raw.length > 64) return undefined;
  if (!/^(?:\d+ ?[a-z]+ ?){2,}$/.test(raw)) return undefined;
  let [value, previous] = [0, Number.POSITIVE_INFINITY];
  for (const [, amount, unit] of raw.matchAll(/(\d+) ?([a-z]+)/g)) {
    const size = TIME_UNITS[unitMeant(unit!, Object.keys(TIME_UNITS)) ?? ''];
    if (size === undefined || size >= previous) return undefined;
    value += Number(amount) * size;
    previous = size;
  }
  return { ok: true, value };
}

/** Parses a size (`8GB`) into bytes. */
export function parseSize(raw: string | number): Parsed<number> {
  const parsed = parse(raw, SIZE_UNITS, 'a size', '8GB');
  if (!parsed.ok) return parsed;
  if (parsed.value > LONGEST) return { ok: false, why: 'is larger than 8 petabytes' };
  return { ok: true, value: Math.round(parsed.value) };
}

/** Writes a duration so that `parseDuration` returns it exactly: `250ms`, `1.5s`. */
export function writeDuration(time: Nanoseconds): string {
  const [unit, name] = time > 0 && time < SECOND ? [MILLISECOND, 'ms'] : [SECOND, 's'];
  return Math.round((time / unit) * unit) === time ? `${time / unit}${name}` : `${time}ns`;
}

/** Writes a fraction as a percentage with four significant digits. */
export function writeShare(fraction: number, digits = 4): string {
  return `${significant(100 * fraction, digits)}%`;
}

/** Writes a measured time, given in seconds, with four significant digits: `12.5us`, `1.204ms`. */
export function writeRoughDuration(seconds: number): string {
  const [scale, unit] = seconds < 1e-3 ? [1e6, 'us'] : seconds < 1 ? [1e3, 'ms'] : [1, 's'];
  return `${rounded(significant(seconds * scale, 4), 3)}${unit}`;
}

/**
 * Writes a size in the largest unit that keeps it exact, for `parseSize` or postgresql.conf: `8GB`,
 * `1536MB`. It is first rounded down to a multiple of `step` bytes.
 */
export function writeSize(bytes: number, step = 1): string {
  const size = bytes - (bytes % step);
  const unit = ['GB', 'MB', 'kB'].find((each) => size % SIZE_UNITS[each]! === 0) ?? 'B';
  return `${size / SIZE_UNITS[unit]!}${unit}`;
}

/** Parses a bandwidth (`10Gbit`, `500MB/s`) into bits per second. */
export function parseBandwidth(raw: string | number): Parsed<number> {
  if (typeof raw === 'string' && /B(?:\/s|\/sec|ps)\s*$/.test(raw)) {
    const bytes = parseThroughput(raw);
    return bytes.ok ? { ok: true, value: bytes.value * 8 } : bytes;
  }
  return parse(raw, BITS, 'a bandwidth', '10Gbit');
}

/** Parses a throughput (`500MB/s`) into bytes per second. */
export function parseThroughput(raw: string | number): Parsed<number> {
  const text = String(raw)
    .trim()
    .replace(/(?:\/sec(?:ond)?|(?<=B)ps)$/, '/s');
  if (/[kmgt]b\/s$/i.test(text) && text.endsWith('b/s'))
    return { ok: false, why: '"b" is ambiguous, bits or bytes; write bytes as in 500MB/s' };
  if (!text.endsWith('/s') && text !== '0')
    return {
      ok: false,
      why: 'a throughput must be in bytes per second, as in 500MB/s',
      ...perSecond(text),
    };
  return parse(text.slice(0, -2), SIZE_UNITS, 'a throughput', '500MB/s');
}

function perSecond(text: string): { nearest?: string } {
  return /[kKMGT]?i?B$/.test(text) ? { nearest: `${text}/s` } : {};
}

const PER: Readonly<Record<string, number>> = { s: 1, min: 60, h: 3600, d: 86400 };

/** Parses a rate (`1500/s`, `2k/s`, `30/min`) into events per second. */
export function parseRate(raw: string | number): Parsed<number> {
  if (raw === 0 || raw === '0') return { ok: true, value: 0 };
  const text = String(raw)
    .replace(/ per /, '/')
    .replace(/[tqr]ps$/i, '/s');
  const slash = text.lastIndexOf('/');
  const unit = text.slice(slash + 1).trim();
  const per = PER[unitSpelled(unit === 'm' ? 'min' : unit, Object.keys(PER)) ?? ''];
  if (slash < 0 || per === undefined)
    return { ok: false, why: 'a rate needs a time unit, as in 1500/s', ...rateHint(raw) };
  const count = parseCount(text.slice(0, slash));
  return count.ok ? { ok: true, value: count.value / per } : count;
}

/** Returns the number of a rate such as `1.000/s`, whose point may group thousands; else null. */
export function doubtfulPoint(rate: string): string | null {
  return /^\s*([1-9]\d{0,2}\.\d{3})(?![\d.eE]| ?[kKMB])/.exec(rate)?.[1] ?? null;
}

/** Writes a rate for `parseRate`. Three decimals get a fourth, so that they are not thousands. */
export function writeRate(amount: number, unit = 's'): string {
  return `${amount}${doubtfulPoint(String(amount)) === null ? '' : '0'}/${unit}`;
}

function rateHint(raw: string | number): { nearest?: string } {
  return typeof raw === 'number' && raw > 0 ? { nearest: `${raw}/s` } : {};
}

/** Parses a non-negative count (`200M`, `1.5k`, 32). */
export function parseCount(raw: string | number): Parsed<number> {
  const quantity = split(raw);
  if (quantity === undefined) return { ok: false, why: 'is not a number such as 100, 20k or 3M' };
  const { amount, unit } = quantity;
  if (amount < 0) return { ok: false, why: 'a count cannot be negative' };
  if (unit.startsWith(',')) return decimalComma(raw);
  if (unit !== '' && !Object.hasOwn(COUNT_UNITS, unit))
    return { ok: false, why: `"${unit}" is not a valid suffix for a count; use k, M or B` };
  const value = unit === '' ? amount : Math.round(amount * COUNT_UNITS[unit]! * 1e3) / 1e3;
  if (value > LONGEST) return { ok: false, why: 'is too large to represent exactly' };
  return { ok: true, value };
}

/** Parses a fraction (`50%`, 0.5). */
export function parseFraction(raw: string | number): Parsed<number> {
  const quantity = split(raw);
  if (quantity === undefined || (quantity.unit !== '' && quantity.unit !== '%'))
    return { ok: false, why: 'is not a fraction such as 20% or 0.2' };
  const value = quantity.unit === '%' ? quantity.amount / 100 : quantity.amount;
  if (value >= 0 && value <= 1) return { ok: true, value };
  const percent = value > 1 && value <= 100 ? { nearest: `${value}%` } : {};
  return { ok: false, why: 'a fraction must be between 0 and 1, or 0% and 100%', ...percent };
}

const LITERALS: Units = {
  ...inSeconds(TIME_UNITS),
  ...SIZE_UNITS,
  ...COUNT_UNITS,
  '%': 0.01,
  '': 1,
};
/** Units that may be separated from their number by a space: `20 ms`. */
export const LITERAL_UNITS: readonly string[] = Object.keys(LITERALS).filter((unit) => unit !== '');
const LITERAL_RATE = /^([A-Za-z%µ]*)\/(s|min|h)$/;

function inSeconds(units: Units): Units {
  return Object.fromEntries(Object.entries(units).map(([name, size]) => [name, size / SECOND]));
}

/**
 * Returns the size of a unit in an expectation, in SI base units (seconds, bytes, counts,
 * fractions), or undefined if it is unknown. As in all counts, `B` means billions.
 */
export function literalUnit(unit: string): number | undefined {
  if (Object.hasOwn(LITERALS, unit)) return LITERALS[unit];
  const rate = LITERAL_RATE.exec(unit);
  if (rate === null || !Object.hasOwn(LITERALS, rate[1]!)) return undefined;
  return LITERALS[rate[1]!]! / PER[rate[2]!]!;
}
