import type { Observation } from './protocol.ts';

/** Writes are down at the end if none was acknowledged in this many last seconds. */
const FINAL_SECONDS = 3;

export const tenths = (seconds: number): number => Math.round(seconds * 10) / 10;

/** Measures a real and a simulated run alike, from the ordered times of its acknowledgements. */
export function downtimeOf(
  acknowledged: readonly number[],
  end: number,
): Pick<Observation, 'downtimeSeconds' | 'isDownAtEnd'> {
  let last = 0;
  let longest = 0;
  for (const at of acknowledged.filter((each) => each >= 0 && each <= end)) {
    longest = Math.max(longest, at - last);
    last = at;
  }
  return {
    downtimeSeconds: tenths(Math.max(longest, end - last)),
    isDownAtEnd: end - last > FINAL_SECONDS,
  };
}
