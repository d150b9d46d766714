/** The measured error of the model's CPU times on a candidate, which sets its margin. */

import type { ErrorRange } from '../../measure/error-ranges.ts';
import { serverConfidence } from '../../run/confidence.ts';
import type { Sample } from '../simulator.ts';
import { withWriteBack } from '../verdicts/utilization.ts';
import { type Candidate, setupOf } from './candidate.ts';
import type { Plan } from './plan.ts';

/** Returns the error of a candidate's CPU times: the largest that it has in `samples`. */
export function cpuErrorOf(
  plan: Plan,
  candidate: Candidate,
  samples?: readonly Sample[],
): ErrorRange {
  if (!samples && candidate.cpuError) return candidate.cpuError;
  const runs = samples?.map(({ result }) => withWriteBack(result)) ?? [{}];
  const { scenario } = setupOf(candidate);
  return runs
    .map((metrics) => serverConfidence(scenario, plan.current.primary.name, metrics, 'cpu').error)
    .reduce((worst, each) => (each.high > worst.high ? each : worst));
}

/** Returns the factor by which the margin slows the CPU: its error, or 1 if a margin is stated. */
export function cpuSlowdown(plan: Plan, candidate: Candidate): number {
  return plan.margin.isStated ? 1 : Math.max(1, cpuErrorOf(plan, candidate).high);
}
