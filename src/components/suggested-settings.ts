/** Formats the alternative settings that the explanation of an outage suggests. */
import { type Nanoseconds, SECOND } from '../kernel/time.ts';
import type { Settings } from '../run/causes/outages.ts';

export const seconds = (time: Nanoseconds): string => `${time / SECOND}s`;

/** Suggests lowering each setting that exceeds `to`, as separate alternatives. */
export function shorter(
  settings: Readonly<Record<string, Nanoseconds>>,
  to: Nanoseconds,
): Settings[] {
  return Object.entries(settings).flatMap(([path, value]) =>
    value > to ? [[`${path}=${seconds(to)}`]] : [],
  );
}
