/** Replaces string constants with meaningless ones that Postgres accepts in the same places. */

const UNIT =
  '(?:(?:micro|milli)?sec(?:ond)?|min(?:ute)?|hour|day|week|mon(?:th)?|year)s?|ms|[smhdwy]';
const TIME = '\\d\\d?:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?(?: ?(?:[+-]\\d\\d(?::?\\d\\d)?|z|utc))?';
const DATE = `\\d{4}-\\d\\d?-\\d\\d?(?:[ t]${TIME})?(?: bc)?`;
const SCALAR = `-?\\d{1,4}(?:\\.\\d{1,4})?|${DATE}|${TIME}|-?infinity`;

/**
 * Values of types other than text, which a constant may have without a cast and on which plans and
 * branches depend: small numbers, times, intervals, ranges, booleans, and the TG_ variables.
 */
const TYPED_VALUE = new RegExp(
  `^(?:${[
    SCALAR,
    `[[(](?:${SCALAR})?, ?(?:${SCALAR})?[\\])]`,
    `(?: ?-?(?:\\d{1,6}(?:\\.\\d+)? ?| )(?:${UNIT}))+(?: ${TIME})?`,
    'true|false|yes|no|on|off|null|nan|now|today|epoch|empty|utc',
    'insert|update|delete|truncate|before|after|row|statement',
    '.?|[^\\p{L}\\p{N}]{1,4}',
  ].join('|')})$`,
  'isu',
);

const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;
const LONGEST = 8;

/** Only equal strings get equal stand-ins, so tests for equality keep their result. */
export class StandIns {
  /** Strings that the schema has to contain anyway, such as enum labels. */
  readonly kept = new Set<string>();
  private readonly given = new Map<string, string>();
  private readonly counts = new Map<number, number>();

  /** The number of different strings that were replaced. */
  get size(): number {
    return this.given.size;
  }

  /** Returns the stand-in. JSON, arrays and the `%` of formats and patterns stay in form. */
  of(text: string): string {
    if (this.kept.has(text) || TYPED_VALUE.test(text)) return text;
    if (isJson(text)) {
      return text.replace(/"((?:[^"\\]|\\.)*)"|\d{5,}/g, (whole, content?: string) =>
        content === undefined ? this.atom(whole) : JSON.stringify(this.of(JSON.parse(whole))),
      );
    }
    if (/^\{.*\}$/s.test(text)) return text.replace(/[^{},"\s][^{},"]*/g, (each) => this.of(each));
    return text
      .split(/(%(?:%|(?:\d\$)?[sIL])?)/)
      .map((part, at) => (at % 2 === 1 || part === '' ? part : this.atom(part)))
      .join('');
  }

  private atom(text: string): string {
    const known = this.given.get(text);
    if (known !== undefined) return known;
    // A stand-in is no longer than the original, which may have to fit a varchar(n).
    const width = Math.min(LONGEST, text.length);
    const count = (this.counts.get(width) ?? 0) + 1;
    this.counts.set(width, count);
    const standIn = inFormOf(text, count) ?? count.toString(33).padStart(width, 'x');
    this.given.set(text, standIn);
    return standIn;
  }
}

/** A stand-in for a string that may be input for a uuid, number, bytea or inet; otherwise null. */
function inFormOf(text: string, count: number): string | null {
  if (UUID.test(text)) return `00000000-0000-4000-8000-${String(count).padStart(12, '0')}`;
  if (/^-?\d+(?:\.\d+)?$/.test(text))
    return String(10 ** (Math.min(LONGEST, text.length) - 1) + count);
  if (text.startsWith('\\x')) return `\\x${String(count).padStart(8, '0')}`;
  if (/^\d+(?:\.\d+){3}(?:\/\d+)?$/.test(text)) return `10.0.${count >> 8}.${count & 255}`;
  return null;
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
