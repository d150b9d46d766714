/**
 * A duration distribution as plain data. The type is shared with the hardware presets, so that
 * preset and scenario values are interchangeable.
 */
import { type DurationSpec, distributionOf } from '../hardware/presets/laws.ts';
import type { Nanoseconds } from '../kernel/time.ts';

export type { DurationSpec };

/** Converts the plain data into a distribution that can be sampled. */
export const toDistribution = distributionOf;

/** Returns a constant duration. */
export function constantDuration(value: Nanoseconds): DurationSpec {
  return { kind: 'constant', value };
}

/** Returns a duration that is exceeded in fewer than one draw in a thousand. */
export function mostOf(law: DurationSpec): Nanoseconds {
  switch (law.kind) {
    case 'constant':
      return law.value;
    case 'uniform':
      return law.max;
    case 'empirical':
      return law.samples.reduce((most, sample) => Math.max(most, sample));
    case 'exponential':
      return 7 * law.mean;
    case 'log-normal':
      return Math.round((law.p99 * law.p99) / law.median);
  }
}

/** Returns the shortest duration that the distribution can produce. */
export function leastOf(law: DurationSpec): Nanoseconds {
  switch (law.kind) {
    case 'constant':
      return law.value;
    case 'uniform':
      return law.min;
    case 'empirical':
      return law.samples.reduce((least, sample) => Math.min(least, sample));
    default:
      return 0;
  }
}
