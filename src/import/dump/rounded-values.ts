/**
 * Gives stand-ins for the long numbers and the dates of a schema. Plans depend on their order and
 * their magnitude, so each is rounded down, and then raised just above the value before it.
 * The end of the last partition is rounded up, so that every key keeps a partition.
 */

/**
 * `from` and `to`: a bound of a range partition. `layout`: code computes partitions from it, so it
 * stays. `digits`: a string such as a PIN, of which only the length and the order stay. The last
 * two give way to any other use of the same value.
 */
export type ValueUse = 'from' | 'to' | 'data' | 'layout' | 'digits';

/** An ordered kind of value, whose amounts are whole numbers of a small unit. */
interface Scale {
  /** Returns null for a text of another kind. */
  parse(text: string): bigint | null;
  /** Writes an amount in the form of the text `like`. */
  format(amount: bigint, like: string): string;
  /** Drops the confidential part. `gap` is a bound's distance from the nearest other one. */
  round(amount: bigint, gap: bigint | null): bigint;
  /** Returns the round amount after the one that `round` gives, or the most that its type holds. */
  roundUp(amount: bigint, gap: bigint | null): bigint;
  /** The smallest difference that the amount's type is sure to hold. */
  stepOf(amount: bigint): bigint;
}

const DECIMALS = 30;
const ONE = 10n ** BigInt(DECIMALS);
const NUMBER = /^-?(\d[\d_]{0,1000})(?:\.(\d+))?$/;
/** A number with up to `round` significant digits stays. A longer one keeps the `leading` ones. */
const DIGITS = { round: 4, leading: 2 } as const;
/** Such a number may be input for a date, so its stand-in must be one too. */
const COMPACT_DATE = /^(?:19|20)\d\d(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\d|3[01])0{30}$/;
/** Bounds that are closer than this set a few keys apart, and do not size a partition. */
const WIDE_GAP = 1000n * ONE;

const floorTo = (amount: bigint, unit: bigint): bigint =>
  amount - (((amount % unit) + unit) % unit);
/** The place value of an amount's digit, counted from 1 at the left. */
const placeOf = (amount: bigint, digit: number): bigint =>
  10n ** BigInt(Math.max(0, String(amount).length - digit));
const least = (a: bigint, b: bigint): bigint => (a < b ? a : b);

/** The largest values of smallint, integer and bigint. */
const INTEGER_LIMITS = [15n, 31n, 63n].map((bits) => (2n ** bits - 1n) * ONE);

/** The model routes keys by the bounds, so a bound moves by at most a tenth of a partition. */
function unitOf(amount: bigint, gap: bigint | null): bigint {
  const unit = placeOf(amount, DIGITS.leading);
  return gap !== null && gap >= WIDE_GAP ? least(unit, placeOf(gap, 2)) : unit;
}

/** Signs are left as they are, which keeps the order of negative numbers too. */
const NUMBERS: Scale = {
  parse(text) {
    const [, whole, decimals = ''] = NUMBER.exec(text) ?? [];
    const fraction = decimals.slice(0, DECIMALS).padEnd(DECIMALS, '0');
    return whole ? BigInt(whole.replaceAll('_', '') + fraction) : null;
  },
  format(amount, like) {
    const { length } = like.split('.')[1] ?? '';
    const decimals = String(amount % ONE).padStart(DECIMALS, '0');
    const sign = like.startsWith('-') ? '-' : '';
    const whole = String(amount / ONE).padStart(/^-?(0\d*)/.exec(like)?.[1]?.length ?? 0, '0');
    return `${sign}${whole}${length > 0 ? `.${decimals.slice(0, length)}` : ''}`;
  },
  round(amount, gap) {
    // Keys that start at 1 have bounds such as 1000001, and would lose their last row's partition.
    const tail = amount % placeOf(amount, DIGITS.round);
    if (tail === 0n || (gap !== null && tail === ONE)) return amount;
    if (COMPACT_DATE.test(String(amount))) return floorTo(amount, 100n * ONE) + ONE;
    return floorTo(amount, unitOf(amount, gap));
  },
  roundUp(amount, gap) {
    const below = this.round(amount, gap);
    if (COMPACT_DATE.test(String(amount))) {
      const isDecember = (below / ONE) % 10_000n > 1200n;
      return isDecember ? floorTo(below, 10_000n * ONE) + 10_101n * ONE : below + 100n * ONE;
    }
    // One more digit may exceed the precision of a numeric.
    const limits = [...INTEGER_LIMITS, placeOf(amount, 0) - this.stepOf(amount)];
    return limits.filter((each) => each >= amount).reduce(least, below + unitOf(amount, gap));
  },
  stepOf(amount) {
    let step = ONE;
    while (amount % step !== 0n) step /= 10n;
    return step;
  },
};

/**
 * Returns the lowest number of an amount's length. If the digits are text, shorter bounds such as
 * '5' divide them by their first characters, so it begins as the last such bound before it does.
 */
function withoutDigits(amount: bigint, bounds: readonly bigint[]): bigint {
  const digits = String(amount);
  if (COMPACT_DATE.test(digits)) return NUMBERS.round(amount, null);
  return bounds
    .filter((bound) => bound < least(amount, 10n ** BigInt(DIGITS.round) * ONE))
    .map((bound) => BigInt(String(bound).padEnd(digits.length, '0')))
    .reduce((last, start) => (last < start && start <= amount ? start : last), placeOf(amount, 1));
}

const DAY = 86_400n;
/** Partitions of up to a month form a calendar, by which `now() - interval` prunes them. */
const CALENDAR_GAP = 32n * DAY;
const MONTH = '(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*';
const DAY_FORMS = [
  '\\d{4}[-/]\\d\\d?[-/]\\d\\d?',
  '\\d\\d?/\\d\\d?/\\d{4}',
  `(?:${MONTH}[ -]\\d\\d?,?|\\d\\d?[ -]${MONTH})[ -]\\d{4}`,
];
/** The day, the time of day and the time zone, which is left as it is. */
const MOMENT = new RegExp(
  `^(${DAY_FORMS.join('|')})(?:[ t](\\d\\d?:\\d\\d(?::\\d\\d)?)(?:\\.\\d+)?)?` +
    '( ?(?:[+-]\\d\\d?(?::?\\d\\d)?|[a-z]{1,4}|[a-z]+/\\w+))?$',
  'i',
);

const isoOf = (seconds: bigint): string => new Date(Number(seconds) * 1000).toISOString();

const MOMENTS: Scale = {
  parse(text) {
    const [, day, time = '00:00'] = MOMENT.exec(text) ?? [];
    // Date.parse reads years below 100 as recent ones. Such a date only stands for "long ago".
    if (day === undefined || day.startsWith('00')) return null;
    const milliseconds = Date.parse(`${day.replaceAll('-', '/')} ${time} UTC`);
    return Number.isNaN(milliseconds) ? null : BigInt(milliseconds / 1000);
  },
  format(amount, like) {
    const [, , time, zone = ''] = MOMENT.exec(like) ?? [];
    const iso = isoOf(amount);
    return `${iso.slice(0, 10)}${time === undefined ? '' : ` ${iso.slice(11, 19)}`}${zone}`;
  },
  round(amount, gap) {
    if (gap !== null && gap <= CALENDAR_GAP) return amount;
    return BigInt(Date.parse(isoOf(amount).slice(0, 7)) / 1000);
  },
  roundUp(amount, gap) {
    const next = this.round(amount, gap) + CALENDAR_GAP;
    // The last month of 9999 only stands for "forever".
    return isoOf(next).startsWith('+') ? amount : this.round(next, null);
  },
  stepOf: (amount) => (amount % DAY === 0n ? DAY : 1n),
};

/** Add every value of the schema first, also those that stay, since the order includes them. */
export class RoundedValues {
  private readonly series = [new Series(NUMBERS), new Series(MOMENTS)];

  /** The number of different values that were replaced. */
  get size(): number {
    return this.series.reduce((sum, { replaced }) => sum + replaced.size, 0);
  }

  /** Records a use of a text. Returns false if it is neither a number nor a date. */
  add(text: string, use: ValueUse): boolean {
    return this.series.some((each) => each.add(text, use));
  }

  /** Returns the stand-in, which may be the text itself; null for a text that was not added. */
  of(text: string): string | null {
    return this.series.reduce<string | null>((found, each) => found ?? each.of(text), null);
  }
}

/** The values of one scale. */
class Series {
  readonly replaced = new Set<bigint>();
  private readonly scale: Scale;
  private readonly uses = new Map<bigint, Set<ValueUse>>();
  private standIns: Map<bigint, bigint> | null = null;

  constructor(scale: Scale) {
    this.scale = scale;
  }

  add(text: string, use: ValueUse): boolean {
    const amount = this.scale.parse(text);
    if (amount !== null) this.uses.set(amount, (this.uses.get(amount) ?? new Set()).add(use));
    return amount !== null;
  }

  of(text: string): string | null {
    this.standIns ??= this.assign();
    const amount = this.scale.parse(text);
    const standIn = amount === null ? undefined : this.standIns.get(amount);
    if (amount === null || standIn === undefined) return null;
    if (standIn === amount) return text;
    this.replaced.add(amount);
    return this.scale.format(standIn, text);
  }

  /** Returns the stand-in of each amount. They ascend as the amounts do. */
  private assign(): Map<bigint, bigint> {
    const all = [...this.uses].sort(([a], [b]) => (a < b ? -1 : 1));
    const bounds = all.flatMap(([amount, uses]) =>
      uses.has('from') || uses.has('to') ? [amount] : [],
    );
    const gaps = new Map<bigint, bigint>();
    for (const [at, high] of bounds.entries()) {
      const low = bounds[at - 1];
      if (low === undefined) continue;
      gaps.set(low, least(gaps.get(low) ?? high - low, high - low)).set(high, high - low);
    }
    const standIns = new Map<bigint, bigint>();
    let previous: bigint | null = null;
    for (const [amount, uses] of all) {
      const gap = gaps.get(amount) ?? null;
      let below = amount;
      if (uses.has('data') || uses.has('from') || uses.has('to'))
        below = this.scale.round(amount, gap);
      else if (!uses.has('layout')) below = least(amount, withoutDigits(amount, bounds));
      const isLastBound = uses.has('to') && !uses.has('from');
      const rounded = isLastBound && below < amount ? this.scale.roundUp(amount, gap) : below;
      const step = this.scale.stepOf(amount);
      previous = previous === null || rounded > previous ? rounded : floorTo(previous, step) + step;
      standIns.set(amount, previous);
    }
    return standIns;
  }
}
