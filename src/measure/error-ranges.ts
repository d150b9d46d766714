/**
 * Measured errors of CPU-bound throughput, by kind of prediction. `npm run fidelity` produces the
 * figures, and `test/bench/fidelity-cloud.test.ts` checks that these copies match them.
 */
import { significant } from '../kernel/format.ts';

/** Hosts with more vCPUs than this have their own error range, because contention matters there. */
export const MANY_VCPUS = 32;

/** A profile whose check by `pgherd calibrate` is off by more than this has failed it. */
export const LARGEST_CHECK_ERROR = 0.25;

/** How far simulated throughput was from measured throughput. Errors are relative: 0.1 is 10%. */
export interface ErrorRange {
  /**
   * - `cloud`: published pgbench results on at most `MANY_VCPUS` vCPUs, with default costs;
   * - `many-cores`: the same on more vCPUs;
   * - `reference-profile`: pgherd's 2-core reference host, with a profile measured on it;
   * - `calibration-check`: the runs with which `pgherd calibrate` checked this profile;
   * - `measured-cpu`: a scenario that was fitted to a server with this CPU.
   */
  readonly basis:
    | 'cloud'
    | 'many-cores'
    | 'reference-profile'
    | 'calibration-check'
    | 'measured-cpu';
  /** The median error; for published results, that of the points that were not fitted. */
  readonly median: number | null;
  /** The lowest and highest ratio of simulated to measured throughput. */
  readonly low: number;
  readonly high: number;
  /** For a fitted scenario: the error factor of its match, which `low` and `high` include. */
  readonly matchFactor?: number;
}

/**
 * The error factor of a scenario that matches exactly, at a load other than the measured one. It is
 * rounded up from the worst capacity of the imported applications in reports/fidelity.md.
 */
export const EXTRAPOLATION_FACTOR = 1.5;

export const CLOUD_ERROR: ErrorRange = { basis: 'cloud', median: 0.15, low: 0.57, high: 1.56 };

export const MANY_CORES_ERROR: ErrorRange = {
  basis: 'many-cores',
  median: 0.43,
  low: 0.51,
  high: 1.8,
};

export const PROFILE_ERROR: ErrorRange = symmetricRange('reference-profile', 0.1, 0.57);

/** Returns the range for a worst error whose sign is not known. */
export function symmetricRange(
  basis: ErrorRange['basis'],
  median: number | null,
  worst: number,
): ErrorRange {
  const rounded = (ratio: number) => Math.round(1000 * ratio) / 1000;
  return { basis, median, low: rounded(Math.max(0, 1 - worst)), high: rounded(1 + worst) };
}

/**
 * Returns the range of a fitted scenario. `change` is the error of predicting another CPU than the
 * measured one, or null for that CPU. Both errors can go the same way, so their factors multiply.
 */
export function fittedRange(matchFactor: number, change: ErrorRange | null): ErrorRange {
  const low = Math.min(1 / EXTRAPOLATION_FACTOR, change?.low ?? 1);
  const high = Math.max(EXTRAPOLATION_FACTOR, change?.high ?? 1);
  return {
    basis: change?.basis ?? 'measured-cpu',
    median: null,
    low: significant(low / matchFactor, 3),
    high: significant(high * matchFactor, 3),
    matchFactor,
  };
}
