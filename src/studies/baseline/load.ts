/** Multiplies a scenario's load, and writes changes to its client groups. */

import { significant } from '../../kernel/format.ts';
import { clockText } from '../../scenario/offered-load.ts';
import { writeDuration, writeRate } from '../../scenario/units.ts';
import type { Run } from '../../scenario/variants.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import { type Curve, DAY } from '../../workload/load-curve.ts';
import type { Changes } from '../simulator.ts';

/** Just above the lowest constant `rate` that a scenario may have, per second. */
export const LEAST_RATE = 0.011 / 86_400;

/**
 * Returns the changes that multiply the offered load by `factor`, which must be above 0.
 *
 * - An open loop gets `factor` times its rate at all times, and keeps its number of sessions.
 * - A closed loop gets `factor` times its sessions, rounded, and at least 1 where it had any.
 * - Several sessions paced by `every` get their interval divided by `factor`.
 * - Jobs without a rate (`at`, or `every` with one session) stay as they are.
 */
export function scaleLoad(run: Run, factor: number): Changes {
  return changesOf(run, (group) => scaleGroup(group, factor));
}

/** Returns the keys that multiply the load of one client group, as `scaleLoad` does. */
export function scaleGroup(group: ClientGroup, factor: number): Changes {
  const { rate, rateCurve, count, countCurve, every, job } = group;
  const sessions = (value: number) => value && Math.max(1, Math.round(value * factor));
  if (rateCurve) return { rate: curveValue(rateCurve, (value) => rateText(value * factor)) };
  if (rate !== null) return { rate: rateText(rate * factor) };
  if (job || (every !== null && count === 1)) return {};
  if (every !== null) return { every: writeDuration(Math.max(1, Math.round(every / factor))) };
  return { count: countCurve ? curveValue(countCurve, sessions) : sessions(count) };
}

/** Returns the keys that `change` gives for each client group, under their full paths. */
export function changesOf({ scenario }: Run, change: (group: ClientGroup) => Changes): Changes {
  return Object.fromEntries(
    [...scenario.workload.clients.values()].flatMap((group) =>
      Object.entries(change(group)).map(([key, value]) => [
        `workload.clients.${group.name}.${key}`,
        value,
      ]),
    ),
  );
}

/** Writes a curve in the scenario language, with each value passed through `write`. */
function curveValue(curve: Curve, write: (value: number) => string | number): object {
  const { points, isLinear, cycle } = curve;
  const isDaily = cycle?.period === DAY && (cycle.phase > 0 || points[0]!.at > 0);
  const time = isDaily ? clockText : writeDuration;
  const shape = !isLinear ? 'steps' : isDaily ? 'daily' : 'ramp';
  return {
    [shape]: Object.fromEntries(points.map(({ at, value }) => [time(at), write(value)])),
    ...(cycle && !isDaily && { repeat: writeDuration(cycle.period) }),
  };
}

/** Writes a rate in the scenario language. */
export function rateText(perSecond: number): string {
  return writeRate(perSecond && significant(Math.max(LEAST_RATE, perSecond), 12));
}
