/** Prunes a topology whose largest hardware clearly misses a check through faults or jobs. */

import { lastingRate } from '../../hardware/presets/volume.ts';
import { isSteady, missedOf } from '../verdicts/judge.ts';
import { NEAR_MISS, worstShortfall } from '../verdicts/noise.ts';
import { type Candidate, decide, isAlive, setupOf } from './candidate.ts';
import { failureResults } from './checks.ts';
import { topologyOf } from './choice.ts';
import { confirm } from './confirm.ts';
import type { Evaluator } from './evaluator.ts';
import { missedOnlyWithFaults } from './fault-misses.ts';
import { SUSTAINED } from './implied.ts';

/**
 * Returns the candidate with the most CPU and that with the most memory, if it is another. Each has
 * the fastest disk of its machine. Those that are pruned without a run do not count.
 */
function largestOf(candidates: readonly Candidate[]): Candidate[] {
  const sold = candidates.filter((each) => each.setup && (isAlive(each) || each.screened));
  const sizeOf = (each: Candidate, first: 'cpu' | 'memory') => {
    const { cores, speed, memoryBytes, disk } = setupOf(each).machine;
    const machine = first === 'cpu' ? [cores * speed, memoryBytes] : [memoryBytes, cores * speed];
    return [...machine, lastingRate(disk, 'operations'), lastingRate(disk, 'bytes')];
  };
  const largest = (['cpu', 'memory'] as const).flatMap((first) => {
    const larger = (a: Candidate, b: Candidate) =>
      sizeOf(b, first)
        .map((each, i) => each - sizeOf(a, first)[i]!)
        .find(Boolean) ?? 0;
    return sold.toSorted(larger).slice(0, 1);
  });
  return [...new Set(largest)];
}

/**
 * Prunes the topology of `candidate` if faults or jobs make it clearly miss a check of normal
 * running, and its largest hardware too. No hardware shortens the wait for a failover or a sleep.
 */
export async function pruneByEvents(evaluator: Evaluator, candidate: Candidate): Promise<void> {
  const { plan } = evaluator;
  const steady = [SUSTAINED, ...plan.slo.filter(isSteady).map(({ text }) => text)];
  const events = plan.hasFaults ? 'faults' : 'jobs';
  const clearMisses = (each: Candidate) =>
    (each.failsWithJobs
      ? each.missed.filter(({ text }) => steady.includes(text))
      : missedOnlyWithFaults(plan, each)
    ).filter((check) => worstShortfall([check]) > NEAR_MISS);
  let missed = clearMisses(candidate);
  if (missed.length === 0) return;
  const relatives = evaluator.relativesOf(candidate);
  for (const largest of largestOf(relatives)) {
    await evaluator.screen([largest]);
    await (plan.hasFaults ? evaluator.runFailures([largest]) : confirm(evaluator, [largest]));
    missed = clearMisses(largest).filter(({ text }) => missed.some((each) => each.text === text));
    if (missed.length === 0) return;
  }
  for (const each of relatives.filter(({ status }) => status === null)) {
    decide(each, 'pruned', `with the ${events}, even the largest hardware of this topology misses`);
    each.missed = missed;
  }
}

/** Runs the faults on the largest hardware of each topology, and prunes those that clearly miss. */
export async function pruneTopologies(evaluator: Evaluator): Promise<void> {
  const { plan } = evaluator;
  const power = (each: Candidate) => {
    const { cores, speed } = setupOf(each).machine;
    return cores * speed;
  };
  const largest = new Map<string, Candidate>();
  for (const candidate of evaluator.open) {
    const known = largest.get(topologyOf(candidate));
    if (!known || power(candidate) >= power(known)) largest.set(topologyOf(candidate), candidate);
  }
  await evaluator.screen([...largest.values()]);
  await evaluator.runFailures([...largest.values()]);
  for (const candidate of evaluator.open.filter(({ screened }) => !screened)) {
    const { failure } = largest.get(topologyOf(candidate))!;
    const missed = failure ? missedOf(failureResults(plan, failure)) : [];
    if (worstShortfall(missed) <= NEAR_MISS) continue;
    decide(candidate, 'pruned', 'even the largest hardware of this topology misses');
    candidate.missed = missed;
  }
}
