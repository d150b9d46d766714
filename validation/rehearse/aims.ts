import type { Aim } from './lab/protocol.ts';

/** Returns the same aims with each of their faults converted. */
export function mapAims<From, To>(
  aims: readonly Aim<From>[],
  convert: (fault: From) => To,
): Aim<To>[] {
  return aims.map((aim) => {
    const faults = Object.entries(aim.faults).map(([holder, fault]) => [holder, convert(fault)]);
    return { ...aim, faults: Object.fromEntries(faults) };
  });
}
