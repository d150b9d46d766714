/** Compares the verdicts of a short run from the default start with the p99 of a long run. */
import type { System } from './draw-system.ts';
import { longRun, shortRun } from './runs.ts';

/** Limits that users often write, in seconds. */
const USUAL_LIMITS = [0.005, 0.01, 0.02, 0.05, 0.1];

/** Judges the usual limits, and those at half and twice the long run's p99. */
export async function compareDefaultStart(system: System, keep?: string) {
  const { p99 } = await longRun(system, 1, keep);
  const limits = [p99 / 2, 2 * p99, ...USUAL_LIMITS];
  const slo = limits.map((limit) => `latency.p99 < ${(1000 * limit).toFixed(3)}ms`);
  const { result, figures } = await shortRun(system, { slo });
  const broken = result.slo.filter((_, i) => p99 >= 2 * limits[i]);
  const met = result.slo.filter((_, i) => p99 < limits[i]);
  return {
    long: p99,
    short: figures.p99,
    met,
    caught: broken.filter(({ basis }) => basis === 'before-write-back'),
    passed: broken.filter(({ holds }) => holds),
    doubted: met.filter(({ undecided }) => undecided),
  };
}

/** Prints each system and the totals. Returns whether the targets for the verdicts are met. */
export async function scoreDefaultStart(systems: Map<number, System>, keep?: string) {
  const all: Awaited<ReturnType<typeof compareDefaultStart>>[] = [];
  for (const [seed, system] of systems) {
    const each = await compareDefaultStart(system, keep);
    const [short, long] = [each.short, each.long].map((p99) => (1000 * p99).toFixed(1));
    console.log(`${seed}: ${system.title}\n   p99 ${short} ms, and ${long} ms in the long run`);
    for (const { text } of each.passed) console.log(`   MISS: ${text} passes`);
    for (const { text } of each.doubted) console.log(`   ${text} is met, but undecided`);
    all.push(each);
  }

  const count = (kind: 'met' | 'caught' | 'passed' | 'doubted') =>
    all.flatMap((each) => each[kind]).length;
  console.log(
    `Of the limits that long runs miss by a factor of 2, ${count('passed')} pass and ` +
      `${count('caught')} are undecided. Of the ${count('met')} that they meet, ` +
      `${count('doubted')} are undecided, in ` +
      `${all.filter(({ doubted }) => doubted.length > 0).length} of ${all.length} systems.`,
  );
  return count('passed') === 0 && count('doubted') <= 0.1 * count('met');
}
