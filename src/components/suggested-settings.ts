/** Formats the alternative settings that the explanation of an outage suggests. */
import type { Nanoseconds } from '../kernel/time.ts';
import { writeDuration } from '../scenario/units.ts';
import type { Settings } from './outage-causes.ts';

/** Suggests lowering each setting that exceeds `to`, as separate alternatives. */
export function shorter(
  settings: Readonly<Record<string, Nanoseconds>>,
  to: Nanoseconds,
): Settings[] {
  return Object.entries(settings).flatMap(([path, value]) =>
    value > to ? [[`${path}=${writeDuration(to)}`]] : [],
  );
}
