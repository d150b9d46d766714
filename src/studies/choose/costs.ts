/** Orders candidates by what their confirmation runs cost, or may cost. */

import { read } from '../../measure/reading.ts';
import { samplesOf } from '../experiments/executor.ts';
import type { Sample } from '../simulator.ts';
import { type Candidate, cents, isAlive, setupOf, USAGE } from './candidate.ts';
import { rankMachines } from './common/ranking.ts';
import type { Evaluator } from './evaluator.ts';
import { isBelowLimit } from './resizing.ts';

/** The usage charges of a confirmation run are taken to be at least this share of the estimate. */
const USAGE_MARGIN = 0.9;
/** Usage charges above this share of the bill are taken from a run of the whole scenario. */
const NOTICEABLE_USAGE = 0.02;

/** Whether so much of a run's bill depends on usage that a short run at a peak cannot price it. */
export function hasNoticeableUsage({ result }: Sample): boolean {
  const bill = read(result.metrics, 'cost');
  const usage = USAGE.reduce((sum, category) => sum + bill.total(category), 0);
  return usage > NOTICEABLE_USAGE * (bill.total('monthly') - usage);
}

/** Returns the monthly bill of the scenario as written, as `run` gives it; null if unknown. */
export async function billAsWritten(evaluator: Evaluator): Promise<number | null> {
  const { peaks, current, isShortened, simulator, seed } = evaluator.plan;
  const baselines = peaks.map(({ baseline }) => baseline);
  const isPriced = read(baselines[0]!.result.metrics).value('cost.monthly') !== null;
  const needsWhole = isPriced && !isShortened && baselines.some(hasNoticeableUsage);
  if (needsWhole) evaluator.announce('pricing');
  const [billed] = needsWhole ? await samplesOf(simulator, [current.run], seed) : baselines;
  return read(billed!.result.metrics).value('cost.monthly');
}

/**
 * Returns the monthly bill of a confirmed candidate, and otherwise the least that it may be.
 * Traffic does not depend on the hardware, so any run of the same topology shows it.
 */
export function leastCost(evaluator: Evaluator, candidate: Candidate): number {
  const { fixed, screened, confirmed, leastUsage } = candidate;
  const billed = confirmed && read(confirmed[0]!.result.metrics).value('cost.monthly');
  if (typeof billed === 'number') return cents(billed);
  const relatives = evaluator
    .relativesOf(candidate)
    .filter((each) => each.screened && isAlive(each));
  const proven = relatives.find((each) => each.confirmed);
  const rough = relatives[0]?.screened;
  const server = evaluator.plan.current.primary.name;
  const memoryOf = (each: Candidate) => setupOf(each).machine.memoryBytes;
  const readsLess = (other: Candidate) =>
    memoryOf(other) >= memoryOf(candidate) ||
    isBelowLimit(other.screened![0]!, server) ||
    !read(other.screened![0]!.result.metrics).exceeds(`servers.${server}.buffers.reads`);
  // A month of varying load uses less than one at its peak.
  const margin = evaluator.plan.isVarying && !evaluator.plan.isShortened ? 0 : USAGE_MARGIN;
  const usage = USAGE.map((category) => {
    // A charge that is unknown adds nothing to a lower bound.
    const of = (runs: Candidate['screened']) =>
      runs ? read(runs[0]!.result.metrics).total(`cost.${category}`) : 0;
    if (category.endsWith('traffic')) return proven ? of(proven.confirmed) : margin * of(rough);
    // With the same seeds, a longer run changes the CPU time of all relatives alike.
    if (screened && category === 'cpu_credits' && margin > 0 && of(proven?.screened) > 0)
      return Math.max(0, of(screened) - Math.max(0, of(proven?.screened) - of(proven?.confirmed)));
    if (screened) return margin * of(screened);
    if (category === 'backups') return margin * of(rough);
    const alike = category === 'io_requests' ? relatives.filter(readsLess) : [];
    return (
      margin * Math.max(leastUsage.get(category) ?? 0, ...alike.map((each) => of(each.screened)))
    );
  });
  return cents(usage.reduce((sum, each) => sum + each, fixed!));
}

/** Ranks available candidates by `leastCost`. */
export function byCost(evaluator: Evaluator, candidates: readonly Candidate[]): Candidate[] {
  return rankBy(candidates, (each) => leastCost(evaluator, each));
}

/** Returns the candidate that ranks first by the bills of the runs so far. */
export function findLikelyWinner({ plan, candidates }: Evaluator): Candidate | undefined {
  // A run at the peak does not show the bill for a month of varying load.
  if (plan.isVarying) return undefined;

  const tried = candidates.filter((each) => each.screened && isAlive(each));
  return rankBy(tried, ({ confirmed, screened = [] }) => {
    const [billed] = confirmed ?? screened;
    return (billed && read(billed.result.metrics).value('cost.monthly')) ?? Infinity;
  })[0];
}

function rankBy(
  candidates: readonly Candidate[],
  billOf: (candidate: Candidate) => number,
): Candidate[] {
  return rankMachines(candidates, (each) => {
    const { machine, isResized } = setupOf(each);
    const monthly = billOf(each);
    return { machine, isResized, monthly, fixed: each.fixed ?? monthly };
  });
}
