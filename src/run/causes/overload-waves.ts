/**
 * Recognizes an overload that comes back in waves. Jobs and checkpoints also stall a server again
 * and again, so waves count only if a control run lacks them: the scenario without its faults, and
 * with caches that start warm and never expire.
 */
import { toSeconds } from '../../kernel/time.ts';
import { isDegraded, type LoadInterval, servedIn, type Waves } from '../../measure/overload.ts';
import type { RunResult } from '../../measure/result.ts';
import { lastsUntil, periodOf, wavesIn } from '../../measure/waves.ts';
import type { Scenario } from '../../scenario/model.ts';

/** Simulates a changed scenario with the seed of the run. Returns null if it cannot run. */
export type Rerun = (scenario: Scenario) => RunResult | null;

/** The widths of the windows, in points of a series. Low rates need wide ones to show a wave. */
const WIDTHS = [1, 2, 4, 8, 16];
const LEAST_WAVES = 3;
/** The control run has a wave too if it misses its mean there by this many standard deviations. */
const CONTROL_DEVIATIONS = 2;
/** Two periods that differ by less than this share are the same. */
const SAME_PERIOD = 0.1;

export function hasExpiry({ caches }: Scenario): boolean {
  return [...caches.values()].some(({ settings, stated }) => settings.ttl !== null && !stated);
}

/** Returns the waves from `start` to the end of the run, for each width that shows enough. */
export function recurringWaves(
  scenario: Scenario,
  run: RunResult,
  start: number,
  interval: (from: number, to: number) => LoadInterval,
): Waves[] {
  const end = toSeconds(scenario.duration);
  const times = [...(run.series['throughput.tps']?.t ?? []).filter((t) => t >= start), end];
  return WIDTHS.flatMap((width) => {
    const windows = times.slice(width).map((to, i) => interval(times[i]!, to));
    const spans = wavesIn(run, windows);
    if (spans.length < LEAST_WAVES) return [];
    const period = periodOf(spans);
    // Without retries or expiry, nothing carries one wave over to the next.
    const isFed = hasExpiry(scenario) || servedIn(run, spans[1]!.from, end).retries > 0;
    return isFed && lastsUntil(spans, period, end) ? [{ windows, spans, period }] : [];
  });
}

/** Returns the first of `candidates` that the control run lacks, or null. */
export function unscheduledWaves(
  scenario: Scenario,
  run: RunResult,
  candidates: readonly Waves[],
  rerun: Rerun,
): Waves | null {
  const hasFailedOver = run.outages.some(({ kind }) => kind === 'failover');
  // The control run keeps its primary, so it cannot tell how another one bears the periodic work.
  const open = candidates.filter(({ period }) => !hasFailedOver || !isScheduled(scenario, period));
  const control = open.length > 0 ? rerun(controlOf(scenario)) : null;
  if (control === null) return null;
  const isOwn = ({ windows, spans }: Waves) => {
    const own = spans.filter((span) => !isDegraded(control, span, CONTROL_DEVIATIONS));
    return own.length >= LEAST_WAVES && own.length > 2 * wavesIn(control, windows).length;
  };
  return open.find(isOwn) ?? null;
}

function controlOf(scenario: Scenario): Scenario {
  const caches = [...scenario.caches].map(([name, spec]) => {
    return [
      name,
      { ...spec, startsWarm: true, settings: { ...spec.settings, ttl: null } },
    ] as const;
  });
  return { ...scenario, faults: [], caches: new Map(caches) };
}

/** Whether a job or the checkpoints have this period, in seconds. */
function isScheduled({ workload, servers }: Scenario, period: number): boolean {
  return [
    ...[...workload.clients.values()].flatMap(({ every }) => every ?? []),
    ...[...servers.values()].map(({ settings }) => settings.checkpoint_timeout),
  ].some((each) => Math.abs(toSeconds(each) / period - 1) < SAME_PERIOD);
}

/** Whether the run had no wave in `calm`, although that lasts longer than their period. */
export function wasCalmFor(
  run: RunResult,
  { windows, period }: Waves,
  calm: LoadInterval,
): boolean {
  const width = windows[0]!.to - windows[0]!.from;
  const earlier = run.series['throughput.tps']!.t.filter(
    (t) => t >= calm.from && t + width <= calm.to,
  );
  const before = earlier.map((from) => ({ ...calm, from, to: from + width }));
  return calm.to - calm.from >= period + width && wavesIn(run, before).length === 0;
}
