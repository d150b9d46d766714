/** Divides a run's time into a few levels of load, each of which gets one full-scale window. */
import { type Nanoseconds, SECOND, toSeconds } from '../../kernel/time.ts';
import { toDistribution } from '../../scenario/duration-spec.ts';
import type { Scenario } from '../../scenario/model.ts';
import { peakLoad, scheduleOf } from '../../scenario/offered-load.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import { jobStarts, levelAt, segmentsOf } from '../../workload/load-curve.ts';

/** As many as a result's series have points. */
const SLICES = 240;
/** The load below the peak is divided into this many bands of equal width. */
const BANDS = 4;
/** Load of at least this share of the peak counts as the peak. */
const NEAR_PEAK = 0.97;
/** A session paced by a longer `every` is a job, because a window could miss it. */
const LONGEST_PACE: Nanoseconds = 10 * SECOND;

/** An interval in which the same groups work. Their load is taken at `at`. */
export interface Slice {
  readonly from: Nanoseconds;
  readonly to: Nanoseconds;
  readonly at: Nanoseconds;
}

export interface LoadLevel {
  /** A time that has this load. */
  readonly at: Nanoseconds;
  readonly isPeak: boolean;
  /** The intervals that it stands for; empty for a job. */
  readonly slices: readonly Slice[];
  /** The group that runs once in the window, on top of the load, and its runs in the full run. */
  readonly job: { readonly name: string; readonly runs: number } | null;
}

/** Whether a group runs single transactions at times that are far apart. */
export function isJob({ job, every, count }: ClientGroup): boolean {
  return job?.lasts === null || (every !== null && every / count > LONGEST_PACE);
}

/** Returns a group's approximate transactions per second at a time; 0 for a job. */
export function nominalRate(group: ClientGroup, at: Nanoseconds): number {
  if (isJob(group)) return 0;
  const level = levelAt(scheduleOf(group), at);
  if (group.rate !== null) return level;
  const cycle = group.every ?? (group.think && toDistribution(group.think).mean);
  return level / toSeconds(cycle || SECOND);
}

export function totalRate({ workload }: Scenario, at: Nanoseconds): number {
  return [...workload.clients.values()].reduce((sum, each) => sum + nominalRate(each, at), 0);
}

/** Cuts the measured time evenly, and wherever a group's schedule has a corner. */
export function slicesOf({ warmup, duration, workload }: Scenario): Slice[] {
  const cuts = new Set([duration]);
  for (let i = 0; i < SLICES; i++)
    cuts.add(warmup + Math.floor(((duration - warmup) / SLICES) * i));
  for (const group of workload.clients.values()) {
    if (isJob(group)) continue;
    for (const { from, to } of segmentsOf(scheduleOf(group), warmup, duration)) {
      cuts.add(from).add(to);
    }
  }
  const times = [...cuts].sort((a, b) => a - b);
  return times.slice(1).map((to, i) => {
    const from = times[i]!;
    return { from, to, at: from + Math.floor((to - from) / 2) };
  });
}

/** Returns the levels of load, the peak first, followed by one entry for each job. */
export function loadLevels(scenario: Scenario): LoadLevel[] {
  const groups = [...scenario.workload.clients.values()];
  const slices = slicesOf(scenario);
  const candidates = [peakLoad(scenario).at, ...slices.map(({ at }) => at)];
  const peakAt = best(candidates, (at) => totalRate(scenario, at));
  const peak = totalRate(scenario, peakAt);
  const keyOf = (at: Nanoseconds) => {
    const share = peak > 0 ? totalRate(scenario, at) / peak : 1;
    const band = share >= NEAR_PEAK ? BANDS : Math.floor(share * BANDS);
    return `${band} ${groups.map((group) => nominalRate(group, at) > 0)}`;
  };
  const bands = new Map<string, Slice[]>([[keyOf(peakAt), []]]);
  for (const slice of slices) {
    const key = keyOf(slice.at);
    if (!bands.has(key)) bands.set(key, []);
    bands.get(key)!.push(slice);
  }
  const levels = [...bands.values()].map((own, i) => ({
    at: i === 0 ? peakAt : typicalTime(scenario, own),
    isPeak: i === 0,
    slices: own,
    job: null,
  }));
  return [...levels, ...groups.filter(isJob).flatMap((group) => jobLevel(scenario, group))];
}

/** Returns the time whose load is nearest to the mean load of the slices. */
function typicalTime(scenario: Scenario, slices: readonly Slice[]): Nanoseconds {
  const work = slices.reduce(
    (sum, { from, to, at }) => sum + (to - from) * totalRate(scenario, at),
    0,
  );
  const mean = work / lengthOf(slices);
  const times = slices.map(({ at }) => at);
  return best(times, (at) => -Math.abs(totalRate(scenario, at) - mean));
}

export function lengthOf(slices: readonly Slice[]): Nanoseconds {
  return slices.reduce((sum, { from, to }) => sum + to - from, 0);
}

/** Returns the times in the measured part of the run at which a job starts. */
export function jobTimes({ warmup, duration }: Scenario, group: ClientGroup): Nanoseconds[] {
  const [from, to] = [Math.max(warmup, group.starts), Math.min(duration, group.ends ?? duration)];
  if (group.job?.lasts === null) return [...jobStarts(group.job, from, to)];
  const times: Nanoseconds[] = [];
  for (let at = group.starts; at < to; at += group.every!) {
    if (at >= from && levelAt(scheduleOf(group), at) > 0) times.push(at);
  }
  return times;
}

/** Places a job's window at the busiest of its times. */
function jobLevel(scenario: Scenario, group: ClientGroup): LoadLevel[] {
  const times = jobTimes(scenario, group);
  if (times.length === 0) return [];
  const at = best(times, (time) => totalRate(scenario, time));
  return [{ at, isPeak: false, slices: [], job: { name: group.name, runs: times.length } }];
}

/** Returns the first item with the highest score. */
function best<Item>(items: readonly Item[], score: (item: Item) => number): Item {
  const scored = items.map((item) => ({ item, value: score(item) }));
  return scored.reduce((most, each) => (each.value > most.value ? each : most)).item;
}
