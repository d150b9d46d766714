import type { Moment, MomentTimes } from './model.ts';

/** A moment that has happened on all of its sides, at second `time` on the last of them. */
export interface Pause {
  readonly moment: Moment;
  readonly time: number;
}

/** Returns the pauses in time order, and simultaneous ones in the order of `moments`. */
export function pausesOf(
  moments: readonly Moment[],
  timesOf: (variant: string) => MomentTimes | undefined,
): Pause[] {
  return moments
    .map((moment, i) => {
      const times = moment.variants.map((each) => timesOf(each)?.[i] ?? Number.POSITIVE_INFINITY);
      return { moment, time: Math.max(...times) };
    })
    .filter(({ time }) => Number.isFinite(time))
    .sort((a, b) => a.time - b.time);
}
