/** Replaces constants with meaningless ones that Postgres accepts in the same places. */
import type { Literal } from './literal-roles.ts';
import { RoundedValues, type ValueUse } from './rounded-values.ts';

const UNIT =
  '(?:(?:micro|milli)?sec(?:ond)?|min(?:ute)?|hour|day|week|mon(?:th)?|year)s?|ms|[smhdwy]';
const TIME = '\\d\\d?:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?(?: ?(?:[+-]\\d\\d(?::?\\d\\d)?|z|utc))?';
const DATE = `\\d{4}-\\d\\d?-\\d\\d?(?:[ t]${TIME})?(?: bc)?`;
const SCALAR = `-?\\d{1,4}(?:\\.\\d{1,4})?|${DATE}|${TIME}|-?infinity`;

/**
 * Values of types other than text, which a constant may have without a cast and on which plans and
 * branches depend: times, intervals, ranges, booleans, and the TG_ variables.
 */
const TYPED_VALUE = new RegExp(
  `^(?:${[
    `${DATE}|${TIME}|-?infinity`,
    `[[(](?:${SCALAR})?, ?(?:${SCALAR})?[\\])]`,
    `(?: ?-?(?:\\d{1,6}(?:\\.\\d+)? ?| )(?:${UNIT}))+(?: ${TIME})?`,
    'true|false|yes|no|on|off|null|nan|now|today|epoch|empty|utc',
    'insert|update|delete|truncate|before|after|row|statement',
    '.?|[^\\p{L}\\p{N}]{1,4}',
  ].join('|')})$`,
  'isu',
);

/** A word such as `pending` or `IN_PROGRESS`. A name has a capital, a space or a digit. */
const PLAIN_LABEL = /^(?=.{1,40}$)(?:[a-z]+(?:[_-][a-z]+)*|[A-Z]+(?:[_-][A-Z]+)*)$/;
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;
/** Such bounds divide all UUIDs into equal ranges. */
const ROUND_UUID = /^[\da-f]{4}(?:[0-]{32}|[f-]{32})$/i;
const ARRAY = /^\{.*\}$/s;
const ELEMENT = /[^{},"\s][^{},"]*/g;
const JSON_PART = /"((?:[^"\\]|\\.)*)"|\d+(?:\.\d+)?/g;
const DIGITS = /^-?\d[\d_]*(?:\.\d+)?$/;
/** A month or a day; or a year, which may be followed by them. */
const CALENDAR_NUMBER = /^(?:\d\d?|(?:19|20)\d\d(?:[01]\d(?:[0-3]\d)?)?)$/;
/** A bit string of up to 16 bits, which holds about as much as a number that stays. */
const FEW_BITS = /^(?:b'.{0,16}|x'.{0,4})'$/i;
const RANGE = /^[[(][^,]*,[^,]*[\])]$/;
/** A date or a number within a range, a point or an amount of money. */
const TYPED_PART = /\d{4}-\d\d?-\d\d?(?:[ t][\d:.]+(?:[+-][\d:]+)?)?|\d+(?:\.\d+)?/gi;
/**
 * A pattern's escapes, classes, bounds and flags, or else (in the group) a word that it matches.
 */
const PATTERN_PART = new RegExp(
  [
    /\\[uU][\da-fA-F]+|\\.|\[\^?\]?(?:\[:\w+:\]|[^\]])*\]|\{\d{0,3}(?:,\d{0,3})?\}/u.source,
    /\(\?\w+\)|([\p{L}\p{N}]{2,})/u.source,
  ].join('|'),
  'gu',
);
const LONGEST = 8;
const RADIX = 33;
/** A limit keeps this many characters, so those of an alphabetical or hexadecimal split stay. */
const STEM = 2;

/**
 * Only equal constants get equal stand-ins, and each keeps its side of every limit, so conditions
 * keep their result. Add all constants of the schema, and call `settle`, before asking for one.
 */
export class StandIns {
  /** The plain labels, which stay wherever they occur. */
  readonly labels = new Set<string>();
  private readonly values = new RoundedValues();
  private readonly constrained = new Set<string>();
  private readonly defaults = new Set<string>();
  private readonly names = new Set<string>();
  /** The strings whose order matters. */
  private readonly limits = new Set<string>();
  private uuidLimits: readonly string[] = [];
  /**
   * The limits of plain text in order, each with the start of the stand-ins from it to the next.
   */
  private readonly sections: { readonly limit: string; readonly start: string }[] = [];
  private readonly given = new Map<string, string>();
  private readonly counts = new Map<number, number>();

  /** The number of different constants that were replaced. */
  get size(): number {
    return this.given.size + this.values.size;
  }

  add(text: string, { role, use, isLimit }: Literal): void {
    if (role === 'syntax' || role === 'bits') return;
    if (role === 'pattern') {
      for (const [, word] of text.matchAll(PATTERN_PART))
        if (word) this.addValues(word, use, false);
      return;
    }
    if (role === 'typed') this.addTyped(inDecimal(text), use);
    else if (this.addValues(text, use, isLimit)) return;
    if (role === 'default') this.defaults.add(text);
    if (role !== 'label' && role !== 'constraint') return;
    for (const each of ARRAY.test(text) ? (text.match(ELEMENT) ?? []) : [text]) {
      this.constrained.add(each);
      if (role === 'label' && PLAIN_LABEL.test(each)) this.labels.add(each);
    }
    const isText = text !== '' && (text.length <= STEM || !TYPED_VALUE.test(text));
    if (isLimit && isText) this.limits.add(text);
  }

  /**
   * Adds the numbers and dates that `of` will meet in a string, and returns whether it is one. Its
   * digits may be a password, unless it is a limit, which may be that of a numeric column.
   */
  private addValues(text: string, use: ValueUse, isLimit: boolean): boolean {
    const isOpaque = !isLimit && DIGITS.test(text) && !/^-?\d$/.test(text);
    if (this.values.add(text, useOf(text, use, isOpaque))) return true;
    if (RANGE.test(text) && isTyped(text)) this.addTyped(text, use);
    else if (isJson(text)) {
      for (const [part, content] of text.matchAll(JSON_PART)) {
        if (content === undefined) this.addTyped(part, use);
        else this.addValues(JSON.parse(part), use, false);
      }
    } else if (ARRAY.test(text))
      for (const each of text.match(ELEMENT) ?? []) this.addValues(each, use, false);
    return false;
  }

  private addTyped(text: string, use: ValueUse): void {
    const add = (part: string): boolean => this.values.add(part, useOf(part, use, false));
    if (!add(text)) for (const part of text.match(TYPED_PART) ?? []) add(part);
  }

  /** A constraint's string that names an object of the schema stays, as it does in code. */
  settle(isName: (text: string) => boolean): void {
    for (const text of this.constrained) if (isName(text)) this.names.add(text);
    const limits = [...this.limits].sort((a, b) => (sortKeyOf(a) < sortKeyOf(b) ? -1 : 1));
    this.uuidLimits = limits.filter((each) => UUID.test(each));
    const texts = limits.filter((each) => !UUID.test(each) && inFormOf(each, 0) === null);
    const stemOf = (text: string): string => [...text].slice(0, STEM).join('');
    for (const stem of new Set(texts.map(stemOf))) {
      const group = texts.filter((each) => each.startsWith(stem) && stemOf(each) === stem);
      const { length } = group.length.toString(RADIX);
      for (const [rank, limit] of group.entries()) {
        const start = stem.padEnd(STEM, '!') + rank.toString(RADIX).padStart(length, '0');
        this.sections.push({ limit, start: this.stays(limit) && limit !== stem ? limit : start });
      }
    }
    // Stand-ins that are numbered, such as addresses, then ascend as the limits do.
    for (const limit of limits) this.of(limit);
  }

  /** Returns the stand-in. JSON, arrays and the `%` of formats and patterns stay in form. */
  of(text: string): string {
    const value = this.values.of(text);
    if (value !== null) return value;
    if (RANGE.test(text) && isTyped(text)) return this.ofTyped(text);
    if (this.stays(text)) return text;
    if (isJson(text)) {
      return text.replace(JSON_PART, (whole, content?: string) =>
        content === undefined ? this.of(whole) : JSON.stringify(this.of(JSON.parse(whole))),
      );
    }
    if (ARRAY.test(text)) return text.replace(ELEMENT, (each) => this.of(each));
    return text
      .split(/(%(?:%|(?:\d\$)?[sIL])?)/)
      .map((part, at) => (at % 2 === 1 || part === '' ? part : this.atom(part)))
      .join('');
  }

  /** Returns the stand-in of a number, or of input for a numeric or time type. */
  ofTyped(text: string): string {
    const decimal = inDecimal(text);
    const standIn =
      this.values.of(decimal) ??
      decimal.replace(TYPED_PART, (part) => this.values.of(part) ?? part);
    return standIn === decimal ? text : standIn;
  }

  /** Returns a stand-in of the same length for a bit string with its prefix and quotes. */
  ofBits(text: string): string {
    if (FEW_BITS.test(text)) return text;
    const serial = (this.given.size + 1).toString(/^x/i.test(text) ? 16 : 2);
    const standIn = this.given.get(text) ?? `${text[0]}'${serial.padStart(text.length - 3, '0')}'`;
    this.given.set(text, standIn);
    return standIn;
  }

  /** Returns a regular expression or a LIKE pattern with stand-ins for its words. */
  ofPattern(text: string): string {
    return text.replace(PATTERN_PART, (whole, word?: string) => (word ? this.of(word) : whole));
  }

  private stays(text: string): boolean {
    const isKnown = this.labels.has(text) || this.names.has(text);
    const isStem = this.limits.has(text) && [...text].length <= STEM;
    return isKnown || isStem || TYPED_VALUE.test(text) || ROUND_UUID.test(text);
  }

  private atom(text: string): string {
    const known = this.given.get(text);
    if (known !== undefined) return known;
    // The original may have to fit a varchar(n).
    const width = Math.min(LONGEST, text.length);
    const count = (this.counts.get(width) ?? 0) + 1;
    this.counts.set(width, count);
    const standIn =
      this.uuidFor(text, count) ??
      inFormOf(text, count) ??
      this.inOrder(text, count.toString(RADIX), width) ??
      count.toString(RADIX).padStart(width, 'x');
    this.given.set(text, standIn);
    return standIn;
  }

  /** Begins as the last round limit before it does, and continues with the last limit's rank. */
  private uuidFor(text: string, count: number): string | null {
    if (!UUID.test(text)) return null;
    const below = this.uuidLimits.filter((each) => each <= text);
    const start = below.findLast((each) => ROUND_UUID.test(each))?.slice(0, 4) ?? '0000';
    const rank = below.length.toString(16).padStart(4, '0');
    return `${start}${rank}-0000-4000-8000-${String(count).padStart(12, '0')}`;
  }

  /**
   * Returns a stand-in between the same limits; null without limits, or if none is short enough.
   */
  private inOrder(text: string, serial: string, width: number): string | null {
    if (this.sections.length === 0) return null;
    const { limit, start = '!' } = this.sections.findLast((each) => each.limit <= text) ?? {};
    if (limit === text) return start;
    const standIn = start + serial.padStart(width - start.length, 'x');
    const mustFit = this.defaults.has(text) || this.constrained.has(text);
    return mustFit && standIn.length > text.length ? null : standIn;
  }
}

/** Code that creates partitions keeps only dates, their parts, and sizes such as 10 * 2 ** 20. */
function useOf(text: string, use: ValueUse, isOpaque: boolean): ValueUse {
  if (use === 'layout') {
    const isBinary = /^\d{5,}$/.test(text) && /^[01]{1,7}0*$/.test(BigInt(text).toString(2));
    if (!DIGITS.test(text) || CALENDAR_NUMBER.test(text) || isBinary) return use;
  }
  return isOpaque ? 'digits' : use === 'layout' ? 'data' : use;
}

/** Writes a number in another base, or an amount of money with commas, in plain decimal digits. */
function inDecimal(text: string): string {
  if (/^0(?:x(?:_?[\da-f])+|o(?:_?[0-7])+|b(?:_?[01])+)$/i.test(text))
    return String(BigInt(text.replaceAll('_', '')));
  return /^-?\p{Sc}?\d{1,3}(?:,\d{3})+(?:\.\d+)?$/u.test(text) ? text.replaceAll(',', '') : text;
}

/** Texts sort by their characters, as in the planner, and addresses by their numbers. */
function sortKeyOf(text: string): string {
  return IPV4.test(text) ? text.replace(/\d+/g, (each) => each.padStart(3, '0')) : text;
}

/** Whether a range's ends are dates or numbers. */
function isTyped(range: string): boolean {
  return /^(?:[\s[\]()",-]|infinity)*$/.test(range.replace(TYPED_PART, ''));
}

const IPV4 = /^\d+(?:\.\d+){3}(?:\/\d+)?$/;
const MAC = /^[\da-f]{2}(?:[:-][\da-f]{2}){5}$/i;
const IPV6 = /^(?=.*::|(?:.*:){7})[\da-f:]{3,39}(?:\/\d+)?$/i;

/** A stand-in for a string that may be input for a number, bytea or address; otherwise null. */
function inFormOf(text: string, count: number): string | null {
  const hex = count.toString(16).padStart(4, '0');
  if (/^-?\d+(?:\.\d+)?$/.test(text))
    return String(10 ** (Math.min(LONGEST, text.length) - 1) + count);
  if (text.startsWith('\\x')) return `\\x${String(count).padStart(8, '0')}`;
  if (IPV4.test(text)) return `10.0.${count >> 8}.${count & 255}`;
  if (MAC.test(text)) return `02:00:00:00:${hex.slice(-4, -2)}:${hex.slice(-2)}`;
  return IPV6.test(text) ? `fd00::${hex}` : null;
}

function isJson(text: string): boolean {
  if (!/^\s*[[{"]/.test(text)) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
