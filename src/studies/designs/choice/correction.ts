/** Corrects the estimates of a design by what its runs have measured. */

import { balancedCpu, correctionBy, simulatedIn } from '../../estimate/correction.ts';
import { loadOf } from '../../estimate/demand.ts';
import { latencyFactorsOf } from '../../review/latency.ts';
import { RUN_TOLERANCE } from '../../review/margin.ts';
import type { Sample } from '../../simulator.ts';
import { unsustained } from '../../verdicts/overload.ts';
import { type Appraisal, appraise, type Need, type Priced } from './appraisal.ts';

export function correctedNeed(
  { need, peaks, busiest, offer }: Priced,
  windows: readonly Sample[],
  hasMissed: boolean,
): Need {
  const window = windows[peaks.indexOf(busiest)]!;
  const isSustained = unsustained(window) === null;
  // A stated margin limits what the run has measured, whatever its arrivals were by chance.
  const nominal = need.margin.isStated && isSustained && { tps: loadOf(busiest.situation.demand) };
  // A run that fell behind has not shown all the work of its busiest server.
  const balanced = isSustained && { cpu: balancedCpu(window, busiest) };
  const found = correctionBy(busiest, { ...simulatedIn(window), ...balanced, ...nominal });
  const correction = isSustained ? found : { ...found, latency: 1 };
  const again = appraise({ ...need, correction }, offer).busiest;
  // The latency of a growing backlog says nothing about other machines.
  const latencyFactors = latencyFactorsOf(isSustained ? windows : [], again, hasMissed);
  return { ...need, correction, latencyFactors };
}

/** Widens a default target of CPU utilization that a run has exceeded by only a little. */
export function withTolerance(found: Appraisal): Appraisal {
  const { need, offer, shortfall } = found;
  if (need.margin.isStated || shortfall?.kind !== 'cpu' || shortfall.factor > RUN_TOLERANCE)
    return found;
  const cpu = Math.ceil(100 * shortfall.factor * need.margin.cpu) / 100;
  const widened = appraise({ ...need, margin: { ...need.margin, cpu } }, offer);
  // A wider target does not help a server that a loss would saturate.
  return widened.shortfall?.kind === 'cpu' ? found : widened;
}
