/** The growth of an application's data and load, as a user states it. */

import { pow } from '../../kernel/arithmetic.ts';
import { counted, significant } from '../../kernel/format.ts';
import type { Period } from '../review/period.ts';

export const YEAR_DAYS = 365;
export const PERIOD_DAYS: Readonly<Record<string, number>> = {
  year: YEAR_DAYS,
  quarter: YEAR_DAYS / 4,
  month: YEAR_DAYS / 12,
  week: 7,
  day: 1,
};

export interface Growth {
  /** The load multiplies by `factor` every `days`, and so does the data unless `added` is set. */
  readonly compound?: { readonly factor: number; readonly days: number };
  /** The data gains `bytes` every `days`. */
  readonly added?: { readonly bytes: number; readonly days: number };
}

/** Returns the factor by which the load has grown after `days`. */
export function loadFactor({ compound }: Growth, days: number): number {
  return compound ? significant(pow(compound.factor, days / compound.days), 6) : 1;
}

/** Returns the size of data of `bytes` after `days`. */
export function grownBytes(growth: Growth, days: number, bytes: number): number {
  const { added } = growth;
  const grown = added
    ? bytes + (added.bytes * days) / added.days
    : bytes * loadFactor(growth, days);
  return Math.round(grown);
}

/** `endBytes` is the data at the end; null for today's data, which grows by its own inserts. */
export function periodOfGrowth(growth: Growth, days: number, endBytes: number | null): Period {
  return {
    days,
    scaleOn(day) {
      const load = loadFactor(growth, day) / loadFactor(growth, days);
      if (endBytes === null) return { load, data: 1 };
      if (!growth.added) return { load, data: load };
      return { load, data: 1 + ((day - days) * growth.added.bytes) / growth.added.days / endBytes };
    },
  };
}

/** Writes a period in years, months or days, whichever is first to be whole. */
export function periodText(days: number): string {
  const countOf = (unit: string) => significant(days / PERIOD_DAYS[unit]!, 6);
  const unit = ['year', 'month'].find((each) => Number.isInteger(countOf(each))) ?? 'day';
  return counted(countOf(unit), unit);
}

/** Writes a computed time roughly, in days, months or years. */
export function formatDays(days: number): string {
  const month = YEAR_DAYS / 12;
  if (days < 2 * month) return counted(days, 'day');
  if (days < 2 * YEAR_DAYS) return counted(Math.floor(days / month), 'month');
  return `${significant(days / YEAR_DAYS, 2)} years`;
}
