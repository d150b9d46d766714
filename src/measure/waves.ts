/** Finds the recurring spells in which a run does not serve its load. Times are in seconds. */
import { isDegraded, type LoadInterval } from './overload.ts';
import type { RunResult } from './result.ts';

/** Many windows are tested, so one counts only this many standard deviations from its mean. */
const DEVIATIONS = 4;
/** Waves have not ended if the last began at most this many periods before the end. */
const PERIODS_TO_END = 1.5;

/** Returns the spans of overlapping degraded windows. `windows` are in order of time. */
export function wavesIn(run: RunResult, windows: readonly LoadInterval[]): LoadInterval[] {
  const waves: LoadInterval[] = [];
  for (const window of windows.filter((each) => isDegraded(run, each, DEVIATIONS))) {
    const last = waves.at(-1);
    if (last === undefined || last.to < window.from) waves.push(window);
    else waves[waves.length - 1] = { ...last, to: window.to };
  }
  return waves;
}

/** Returns the mean time from one wave to the next. Needs at least two waves. */
export function periodOf(waves: readonly LoadInterval[]): number {
  return (waves.at(-1)!.from - waves[0]!.from) / (waves.length - 1);
}

/** Whether the last wave is so close to `end` that the next one would still be due. */
export function lastsUntil(waves: readonly LoadInterval[], period: number, end: number): boolean {
  return waves.length > 0 && end - waves.at(-1)!.to <= PERIODS_TO_END * period;
}

/** Returns the time from the first window to the end of the last wave; null if waves go on. */
export function timeToCalm(
  run: RunResult,
  windows: readonly LoadInterval[],
  period: number,
): number | null {
  const waves = wavesIn(run, windows);
  if (lastsUntil(waves, period, windows.at(-1)!.to)) return null;
  return waves.length === 0 ? 0 : waves.at(-1)!.to - windows[0]!.from;
}
