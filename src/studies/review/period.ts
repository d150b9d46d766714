/** The period of a stated growth. A review is of the load and the data at its end. */

export interface Period {
  readonly days: number;
  /** Returns the load and the data on a day from today, as multiples of those at the end. */
  scaleOn(day: number): { readonly load: number; readonly data: number };
}

export const NO_GROWTH: Period = { days: 0, scaleOn: () => ({ load: 1, data: 1 }) };

/** Returns the first day up to `lastDay` from which a condition holds for good; null if none. */
export function findFirstDay(holdsOn: (day: number) => boolean, lastDay: number): number | null {
  if (!holdsOn(lastDay)) return null;
  let [before, from] = [-1, Math.ceil(lastDay)];
  while (from - before > 1) {
    const middle = Math.floor((before + from) / 2);
    if (holdsOn(middle)) from = middle;
    else before = middle;
  }
  return from;
}
