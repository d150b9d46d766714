/** Prices the answer without the cautious guesses that today's server leads to. */

import { keptMemoryBytes } from '../../choose/common/suitability.ts';
import { LEVELS, levelOf, listRivals } from '../advice/ladder.ts';
import type { Preferences } from '../recommendation.ts';
import type { Guess } from '../result.ts';
import type { Entry, Study } from '../study/study.ts';
import { TARGET_UTILIZATION } from '../target.ts';
import { type BuiltDesign, byCost, isBuilt, isCandidate } from '../winners.ts';

/** A guess decides the answer if the bill without it is below this share. */
const DECISIVE_SHARE = 0.9;

export async function listGuesses(
  study: Study,
  entries: readonly Entry[],
  best: BuiltDesign,
  preferences: Preferences,
): Promise<Guess[]> {
  const { basis, margin, wishes } = study;
  const { measured, workingSet, dataBytes } = basis.current;
  if (!measured) return [];

  // Only a server that is billed by its size in use pays much more for memory than its rivals do.
  const rankOf = ({ figures }: BuiltDesign) => LEVELS.indexOf(levelOf(figures));
  const designs = entries.map(({ result }) => result);
  const resized = listRivals(designs, best, preferences).filter(
    (each) => each.figures.sizes && rankOf(each) >= rankOf(best),
  );
  const cheapestIn = async (other: Study, among: readonly BuiltDesign[]) => {
    const found = [];
    for (const { asked, result } of entries)
      if (among.some((each) => each === result)) found.push(other.judge(await other.choose(asked)));
    const passing = found.filter(isBuilt).filter((e) => isCandidate(e) && e.figures.hasMargin);
    const [{ name: design = '', figures = null } = {}] = byCost(passing);
    const monthly = figures?.monthly ?? Infinity;
    if (!figures || monthly >= DECISIVE_SHARE * (best.figures.monthly ?? 0)) return [];
    return [{ design, machine: figures.machine, sizes: figures.sizes, monthly }];
  };

  const guesses: Guess[] = [];
  if (workingSet && keptMemoryBytes(basis.current) > 0) {
    const current = { ...basis.current, measured: { ...measured, memoryBytes: 0 } };
    const found = await cheapestIn(study.restate({ ...basis, current }), [best, ...resized]);
    const value = workingSet.share * dataBytes;
    guesses.push(...found.map((each) => ({ guess: 'working-set' as const, value, ...each })));
  }
  const { derived: value } = TARGET_UTILIZATION;
  if (wishes.today && !margin.isStated && margin.cpu < value) {
    const found = await cheapestIn(study.restate(basis, { utilization: value }), [best]);
    guesses.push(...found.map((each) => ({ guess: 'hidden-demand' as const, value, ...each })));
  }
  return guesses;
}
