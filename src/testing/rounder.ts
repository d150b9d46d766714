import { MILLISECOND, type Nanoseconds, SECOND } from '../kernel/time.ts';
import { parseDuration, writeDuration } from '../scenario/units.ts';

/** The units that times are rounded to, coarsest first. */
const GRAINS: readonly Nanoseconds[] = [
  ...[60 * SECOND, 10 * SECOND, SECOND],
  ...[100 * MILLISECOND, MILLISECOND],
];

/** Parses a fault's start time or duration. */
export function spanOf(text: unknown): Nanoseconds {
  const parsed = parseDuration(text as string);
  if (!parsed.ok) throw new Error(`${text}: ${parsed.why}`);
  return parsed.value;
}

/**
 * Rounder durations near the given one, roundest first. `shorter` also adds shorter ones that are
 * equally round. No candidate is less round than the input, so repeated shrinking terminates.
 */
export function rounderTimes(text: unknown, goal: 'rounder' | 'shorter'): string[] {
  const value = spanOf(text);
  if (value === 0) return [];
  const own = GRAINS.findIndex((grain) => value % grain === 0);
  const coarser = own < 0 ? GRAINS : GRAINS.slice(0, own);
  const rounder = coarser.flatMap((grain) => {
    const below = value - (value % grain);
    return [below, below + grain].filter((each) => each > 0);
  });
  const grain = GRAINS[own] ?? 1;
  const half = Math.floor(value / 2 / grain) * grain;
  const shorter =
    goal === 'shorter' ? [grain, half].filter((each) => each > 0 && each < value) : [];
  return [...new Set([...shorter, ...rounder])].map(writeDuration);
}
