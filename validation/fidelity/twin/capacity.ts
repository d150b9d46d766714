/** Searches for the highest load that a real server carries within its latency limit. */

/** The factor of the first step from the guess. Each further step is the square of the last. */
const FIRST_STEP = 1.16;
/** The search ends when a load that passes and one that fails are within this factor. */
export const RESOLUTION = 1.08;

/**
 * Returns the middle between the highest load that passed and the lowest that failed, or 0 if even
 * `floor` fails. A `guess` within 16% of the answer needs three probes.
 */
export async function searchCapacity(
  guess: number,
  floor: number,
  passes: (rate: number) => Promise<boolean>,
): Promise<number> {
  let [passed, failed] = [0, Infinity];
  let rate = Math.max(guess, floor);
  for (let step = FIRST_STEP; failed / passed > RESOLUTION; step *= step) {
    if (await passes(Math.round(rate))) passed = rate;
    else failed = rate;
    if (failed <= floor) return 0;
    if (passed === 0) rate = Math.max(failed / step, floor);
    else rate = failed === Infinity ? passed * step : Math.sqrt(passed * failed);
  }
  return Math.sqrt(passed * failed);
}
