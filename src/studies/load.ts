/** Changes to a scenario's load: multiplying it, and holding it at its value at one time. */

import { significant } from '../kernel/format.ts';
import type { Nanoseconds } from '../kernel/time.ts';
import { clockText, scheduleOf } from '../scenario/offered-load.ts';
import { writeDuration } from '../scenario/units.ts';
import type { Run } from '../scenario/variants.ts';
import type { ClientGroup } from '../scenario/workload-model.ts';
import { type Curve, DAY, levelAt } from '../workload/load-curve.ts';
import type { Changes } from './simulator.ts';

/** Just above the lowest constant `rate` that a scenario may have, per second. */
const LEAST_RATE = 0.011 / 86_400;
/** The value of `rate` or `count` for a group that does nothing but keeps its metrics. */
const IDLE = { steps: { '0s': 0 } };

/**
 * Returns the changes that multiply the offered load by `factor`, which must be above 0.
 *
 * - An open loop gets `factor` times its rate at all times, and keeps its number of sessions.
 * - A closed loop gets `factor` times its sessions, rounded, and at least 1 where it had any.
 * - Several sessions paced by `every` get their interval divided by `factor`.
 * - Jobs without a rate (`at`, or `every` with one session) stay as they are.
 */
export function scaleLoad(run: Run, factor: number): Changes {
  return changesOf(run, (group) => {
    const { rate, rateCurve, count, countCurve, every, job } = group;
    const sessions = (value: number) => value && Math.max(1, Math.round(value * factor));
    if (rateCurve) return { rate: curveValue(rateCurve, (value) => rateText(value * factor)) };
    if (rate !== null) return { rate: rateText(rate * factor) };
    if (job || (every !== null && count === 1)) return {};
    if (every !== null) return { every: writeDuration(Math.max(1, Math.round(every / factor))) };
    return { count: countCurve ? curveValue(countCurve, sessions) : sessions(count) };
  });
}

/**
 * Returns the changes that hold the load at its value at time `at`, for a short run that stands for
 * that moment. The caller sets `duration` and `warmup`, and decides about faults.
 *
 * - Rates and session counts become constants, and `starts` and `ends` are removed.
 * - A job with `for` works throughout if it is working at `at`.
 * - A group that is not working at `at` stays, idle, so that checks can still name its metrics.
 * - A job of single transactions keeps its times, counted from `at`. One that began before `at`
 *   is not in the run, however long it takes.
 * - Sessions paced by `every` keep their interval and start at a random point of it.
 */
export function freezeLoad(run: Run, at: Nanoseconds): Changes {
  const written = (run.values['workload'] as { clients: Record<string, object> }).clients;
  const clock = clockText(((run.scenario.workload.timeOfDay ?? 0) + at) % DAY);
  const hasDailyJob = [...run.scenario.workload.clients.values()].some(({ job }) => job?.cycle);
  const changes = changesOf(run, (group) => {
    const values = Object.entries({ starts: null, ends: null, ...frozenGroup(group, at) });
    const isChange = ([key, value]: [string, unknown]) =>
      value !== null || key in written[group.name]!;
    return Object.fromEntries(values.filter(isChange));
  });
  return hasDailyJob ? { ...changes, 'workload.time_of_day': clock } : changes;
}

function frozenGroup(group: ClientGroup, at: Nanoseconds): Changes {
  const { job, rate } = group;
  const isSingle = job?.lasts === null;
  const level = levelAt({ ...scheduleOf(group), ...(isSingle && { job: null }) }, at);
  const count = Math.round(level) || IDLE;
  if (rate !== null) return { at: null, for: null, rate: level > 0 ? rateText(level) : IDLE };
  if (!isSingle) return { at: null, for: null, count };
  if (job.cycle) return { count };
  const later = job.times.filter((time) => time >= at).map((time) => writeDuration(time - at));
  return later.length > 0 ? { at: later, count } : { at: null, count: IDLE };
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
  return `${perSecond && significant(Math.max(LEAST_RATE, perSecond), 12)}/s`;
}
