/** Repeats a measurement of saturation until the host's noise cannot decide it. */
import { median } from '../statistics.ts';
import type { Saturation } from './records.ts';

/** This many runs in a row must lie within `FACTOR` of each other. */
export const AGREEMENT = { runs: 3, factor: 1.1 };
const MOST_RUNS = 8;

/** Returns the median throughput of the last runs, or null unless they agree. */
export function agreedCapacity(runs: readonly Saturation[]): number | null {
  const rates = runs.slice(-AGREEMENT.runs).map(({ requestsPerSecond }) => requestsPerSecond);
  const agrees = Math.max(...rates) <= AGREEMENT.factor * Math.min(...rates);
  return rates.length === AGREEMENT.runs && agrees ? median(rates) : null;
}

/** Returns all runs. Throws if they never agree, since such a figure could rank no method. */
export async function untilAgreed(saturate: () => Promise<Saturation>): Promise<Saturation[]> {
  const runs: Saturation[] = [];
  while (agreedCapacity(runs) === null) {
    if (runs.length === MOST_RUNS) {
      const rates = runs.map(({ requestsPerSecond }) => Math.round(requestsPerSecond));
      throw new Error(`the runs do not agree (${rates.join(', ')}); measure on an idle host`);
    }
    runs.push(await saturate());
  }
  return runs;
}
