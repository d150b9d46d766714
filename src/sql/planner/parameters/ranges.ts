/** Parameters that bound a range, as values of the column or as intervals before now. */
import { counted } from '../../../kernel/format.ts';
import type { Age } from './ages.ts';
import {
  type Contents,
  clockOf,
  countOf,
  isSame,
  nameOf,
  nowOf,
  rowsAfterEqualities,
} from './columns.ts';
import { anyValue, between, type Guess } from './guess.ts';
import type { Met, ParameterRole, Use, Uses } from './uses.ts';
import type { SqlType } from './values.ts';

/** A range is made wide enough for about this many rows. */
const RANGE_ROWS = 100;
const DAY = 86_400;
/** The planner puts no bound nearer to a histogram's end than this (ineq_histogram_selectivity). */
const END_MARGIN = 0.0001;

/** The share of a column's values in a range of the usual size, which is at least `least`. */
function usualShare(met: Met, least: number, found: Uses, contents: Contents): number {
  const rows = rowsAfterEqualities(met.source, found, contents);
  return Math.min(1, Math.max(least, RANGE_ROWS / Math.max(1, rows)));
}

function opposite(role: ParameterRole): ParameterRole {
  return role === 'lower' ? 'upper' : 'lower';
}

function hasOtherBound(role: ParameterRole, met: Met, { comparisons }: Uses): boolean {
  return comparisons.some((each) => each.role === opposite(role) && isSame(each, met));
}

function partnerOf(use: Use, met: Met, { uses }: Uses): Use | undefined {
  return uses.find(
    (each) =>
      each.role === opposite(use.role) && isSame(each.met, met) && each.number !== use.number,
  );
}

/** Whether a bound is drawn from all of the column's values, so that it keeps half of them. */
function isAnywhere(use: Use, met: Met, found: Uses): boolean {
  if (partnerOf(use, met, found) !== undefined) return false;
  return use.isPaged === true || hasOtherBound(use.role, met, found);
}

/** Returns the lowest and highest factors by which a bound can change the rows in its range. */
export function rangeLimits(use: Use, found: Uses, contents: Contents): [number, number] {
  const met = use.age?.met ?? use.met!;
  const least = use.age ? leastShare(use.age, contents) : 1 / countOf(contents, met);
  const isHalf = use.age === undefined && isAnywhere(use, met, found);
  const usual = isHalf ? 0.5 : usualShare(met, least, found, contents);
  return [Math.min(1, least / usual), 1 / usual];
}

/** Decides how one end of a range is drawn, for `factor` times the usual rows. */
export function bound(use: Use, met: Met, found: Uses, contents: Contents, factor: number): Guess {
  const count = countOf(contents, met);
  const isLower = use.role === 'lower';
  if (!isLower && found.uses.some(({ age }) => age?.role === 'lower' && isSame(age.met, met))) {
    return { source: between(count, count), note: `the highest value of ${nameOf(met)}` };
  }
  if (isAnywhere(use, met, found)) {
    const values = Math.max(1, Math.round(count * Math.min(factor, 2 - factor)));
    const isHigh = isLower === factor < 1;
    const source = isHigh ? between(count - values + 1, count) : between(1, values);
    return { ...anyValue(met, contents), source };
  }
  const share = usualShare(met, 1 / count, found, contents) * factor;
  const width = Math.min(count, Math.max(1, Math.round(count * share)));
  const size = sizeOf(met, width / count, found, contents);
  const other = partnerOf(use, met, found);
  if (other !== undefined) {
    const note = `a range of ${nameOf(met)} with ${size}`;
    if (isLower) return { source: between(1, count - width + 1), note };
    return { source: { kind: 'after', parameter: other.number, by: Math.max(1, width - 1) }, note };
  }
  const value = isLower ? count - width : width + 1;
  const end = `the ${isLower ? 'highest' : 'lowest'} values of ${nameOf(met)}, ${size}`;
  const note = `a bound that keeps ${width < count ? end : `any ${nameOf(met)}`}`;
  return { source: between(value, value), note };
}

function sizeOf({ source }: Met, share: number, found: Uses, contents: Contents): string {
  const rows = rowsAfterEqualities(source, found, contents) * share;
  return `about ${counted(Math.max(1, Math.round(rows)), 'row')}`;
}

/** The seconds from a time column's first value to its last one that is not in the future. */
function spanOf(met: Met, contents: Contents): { span: number; sinceLast: number } {
  const { first, step } = clockOf(contents, met);
  const now = nowOf(contents);
  const last = Math.min(now, first + step * countOf(contents, met));
  return { span: Math.max(1, last - first), sinceLast: now - last };
}

/** The share of a time column that the shortest interval covers. */
function leastShare({ met, unit, isWhole }: Age, contents: Contents): number {
  const seconds = Math.max(isWhole ? unit : 0.001, met.column.type === 'date' ? DAY : 0);
  return seconds / spanOf(met, contents).span;
}

/** Whether an interval decides how many rows are read; that of a page's upper bound does not. */
export function isSizing({ role, met, isPaged }: Age, found: Uses): boolean {
  return role === 'lower' || !isPaged || hasOtherBound(role, met, found);
}

/** Returns the value of a parameter that is subtracted from now, for `factor` times the rows. */
export function ageValue(
  age: Age,
  type: SqlType,
  found: Uses,
  contents: Contents,
  factor: number,
): { readonly value: string; readonly note: string } {
  const { met, role, unit } = age;
  const { span, sinceLast } = spanOf(met, contents);
  const share = Math.min(1, usualShare(met, leastShare(age, contents), found, contents) * factor);
  const isLast = role === 'upper' && hasOtherBound(role, met, found);
  const ages = found.uses.filter((use) => isSame(use.age?.met, met));
  const margin = new Set(ages.map((use) => use.age!.role)).size > 1 ? END_MARGIN : 0;
  const seconds = sinceLast + span * (margin + (role === 'lower' ? share : isLast ? 0 : 1 - share));
  const isWhole = age.isWhole || /int(eger)?$/.test(type.name);
  const least = role === 'lower' ? 1 : 0;
  const amount = isWhole
    ? String(Math.max(least, Math.round(seconds / unit)))
    : (seconds / unit).toFixed(unit === 1 ? 3 : 9);
  const end = role === 'lower' || isLast ? 'newest' : 'oldest';
  return {
    value: age.isInterval ? `${amount} seconds` : amount,
    note: `a range of the ${end} values of ${nameOf(met)}, ${sizeOf(met, share, found, contents)}`,
  };
}
