/** Applies the model's error to each candidate's figures, and finds the close calls. */
import { type CloseCall, closeCall, type Design } from '../../measure/close-calls.ts';
import { read } from '../../measure/reading.ts';
import type { Ranges } from '../../measure/result.ts';
import { figureRanges, rangeBasis } from '../../run/ranges.ts';
import { sloMetrics } from '../../run/time-shares.ts';
import type { Candidate } from '../choose/candidate.ts';
import { hasOwnPace } from '../choose/implied.ts';
import { labelOf } from '../choose/labels.ts';
import type { Reviewed, Reviews } from '../choose/reviews.ts';
import type { Sample } from '../simulator.ts';
import { withWriteBack } from '../verdicts/utilization.ts';
import { loadFigures } from './figures.ts';

/** Returns the ranges of a screened candidate's figures, in its run with the highest p99. */
export function rangesOf({ run: whole, runs: { loaded } }: Reviewed): Ranges {
  const p99 = ({ result }: Sample) => read(result.metrics).value('latency.p99') ?? -1;
  const { run, result } = loaded.reduce((worst, each) => (p99(each) > p99(worst) ? each : worst));
  const { scenario } = run;
  const metrics = withWriteBack(result);
  const basis = rangeBasis(scenario, metrics);
  const names = [
    ...(hasOwnPace(scenario) ? ['throughput.tps'] : []),
    ...(basis.regime === 'large-data' ? [`servers.${basis.server}.disk.utilization`] : []),
    'latency.p99',
    ...sloMetrics(whole.scenario),
  ];
  return { ...basis, figures: figureRanges(scenario, { ...result, metrics }, basis, names) };
}

/**
 * Compares `lead` with each of `rivals` that ran on another instance type or storage kind: by CPU
 * utilization under the same arrivals, and by throughput in a closed loop.
 */
export function closeCandidates(
  { plan, done }: Reviews,
  lead: Candidate,
  rivals: readonly Candidate[],
): CloseCall[] {
  const figure = hasOwnPace(plan.whole.scenario) ? 'throughput' : 'cpu';
  const designOf = (candidate: Candidate): Design => {
    const reviewed = done.get(candidate)!;
    const [basis, load] = [rangesOf(reviewed), loadFigures(reviewed)];
    const value = (figure === 'cpu' ? load.cpu : load.tps) ?? 0;
    const shares = basis.figures.find(({ metric }) => metric === 'throughput.tps')?.shares;
    return { name: labelOf(candidate.choice, plan.current), value, basis, shares };
  };
  const own = designOf(lead);
  const { instance, storage } = lead.choice;
  return rivals
    .filter((each) => done.has(each))
    .filter(({ choice }) => choice.instance !== instance || choice.storage !== storage)
    .flatMap((rival) => closeCall(figure, own, designOf(rival)) ?? []);
}
