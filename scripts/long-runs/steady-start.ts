/** Compares a short run from the steady start with the later cycles of a plain run. */
import type { System } from './draw-system.ts';
import { type Figures, factorBetween, longRun, shortRun } from './runs.ts';

const CLOSE = 1.5;
const FAR = 3;

export async function compareSteadyStart(system: System, keep?: string) {
  const long = await longRun(system, 1, keep);
  const { figures: steady, result } = await shortRun(system, { start: { steady: true } });
  // Without a background writer, no page reaches the disk in the first half minute.
  const postgresql = { ...system.values.postgresql, bgwriter_lru_maxpages: 0 };
  const plain = (await shortRun({ ...system, seconds: 10 }, { postgresql })).figures;
  const factor = factorBetween(steady.p99, long.p99);
  // A second long run is as dear as all the rest, so only a disagreement gets one.
  const isNoisy =
    factor > CLOSE && factorBetween(long.p99, (await longRun(system, 2, keep)).p99) > CLOSE;
  const isWarned = result.codedWarnings?.some(({ code }) => code === 'partial-cycle') === true;
  return { long, steady, factor, isNoisy, isWarned, isDoubled: long.p99 > 2 * plain.p99 };
}

function pairs(steady: Figures, long: Figures): string {
  const scaleOf = (name: string) => ({ p99: 1000, wal: 0.001, disk: 100 })[name.split('.').at(-1)];
  const text = (figures: Figures, name: string) =>
    Number((figures[name] * (scaleOf(name) ?? 1)).toFixed(name === 'p99' ? 1 : 0));
  return Object.keys(long)
    .map((name) => `${name.replace('pg1.', '')} ${text(steady, name)}/${text(long, name)}`)
    .join(', ');
}

/** Prints each system and the totals. Returns whether the targets for the p99 are met. */
export async function scoreSteadyStart(systems: Map<number, System>, keep?: string) {
  console.log('Each pair is the steady start and the long run, in ms, kB/s, % or pages a second.');
  const all = [];
  for (const [seed, system] of systems) {
    const each = await compareSteadyStart(system, keep);
    const marks = [
      each.factor > CLOSE && 'MISS',
      each.isNoisy && 'noisy',
      each.isWarned && 'warned',
    ];
    console.log(`${seed}: ${[system.title, ...marks.filter(Boolean)].join('; ')}`);
    console.log(`   ${pairs(each.steady, each.long)}`);
    all.push(each);
  }

  const scored = all.filter(({ isNoisy }) => !isNoisy);
  const within = (limit: number) => scored.filter(({ factor }) => factor <= limit).length;
  console.log(
    `Of ${scored.length} systems, ${within(CLOSE)} have a p99 within a factor of ${CLOSE}, and ` +
      `${within(FAR)} within ${FAR}. Write-back doubles it in ` +
      `${scored.filter(({ isDoubled }) => isDoubled).length}. Another ` +
      `${all.length - scored.length} are left out, because their long runs differ between seeds.`,
  );
  for (const name of ['wal', 'pg1.disk', 'pg2.disk']) {
    const factors = scored
      .filter(({ long }) => name in long)
      .map(({ steady, long }) => factorBetween(steady[name], long[name]))
      .sort((a, b) => a - b);
    if (factors.length === 0) continue;
    const [median, worst] = [factors[factors.length >> 1], factors.at(-1)];
    console.log(
      `${name}: the median factor is ${median.toFixed(2)}, the worst ${worst.toFixed(2)}.`,
    );
  }
  return within(FAR) === scored.length && within(CLOSE) >= 0.9 * scored.length;
}
