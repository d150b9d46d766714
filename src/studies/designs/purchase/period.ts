/** The period for which hardware is bought, and the load and the data on each of its days. */

import type { Period } from '../../review/period.ts';
import type { Context } from '../choice/entries.ts';
import { loadFactor, YEAR_DAYS } from '../growth.ts';

/** Without growth, the period matters only for the cost, and is a usual term of depreciation. */
const USUAL_DAYS = 3 * YEAR_DAYS;

export function periodOf({ wishes, basis }: Pick<Context, 'wishes' | 'basis'>): Period {
  const { growth, application, period } = wishes;
  const insertDays = basis.current.bytesPerDay > 0 ? basis.growthDays : 0;
  const days = period ?? application?.grownDays ?? (growth ? YEAR_DAYS : insertDays || USUAL_DAYS);
  return {
    days,
    scaleOn(day) {
      const load = loadFactor(growth ?? {}, day) / loadFactor(growth ?? {}, days);
      // The data of a scenario is today's, and grows by `Current.bytesPerDay`.
      if (!application) return { load, data: 1 };
      if (!growth?.added) return { load, data: load };
      const addedBytes = ((day - days) * growth.added.bytes) / growth.added.days;
      return { load, data: 1 + addedBytes / basis.current.dataBytes };
    },
  };
}
