/** Judges `drill.availability`. Hardware hardly changes it, so each topology is drilled once. */

import { requirementsOf } from '../../run/requirements.ts';
import { availabilityOf, shortDrill } from '../failover/availability.ts';
import { inLockstep } from '../lockstep.ts';
import { judge } from '../verdicts/judge.ts';
import { type Candidate, decide, fail, isAlive } from './candidate.ts';
import { type Choice, topologyOf, waitsForStandby } from './choice.ts';
import type { Evaluator } from './evaluator.ts';

function isLossless({ storage, replicas, commit }: Choice): boolean {
  return commit !== 'off' && (storage !== 'local' || replicas === 0 || waitsForStandby(commit));
}

/** Drills the topologies of the screened `candidates`, and rejects all of those that may miss. */
export async function judgeAvailability(
  evaluator: Evaluator,
  candidates: readonly Candidate[],
): Promise<void> {
  const { current, simulator } = evaluator.plan;
  const requirement = requirementsOf(current.run.scenario).find(({ needs }) => needs === 'year');
  const due = candidates.filter(({ screened, year }) => screened && !year);
  const distinct = [...new Map(due.map((each) => [topologyOf(each), each])).values()];
  if (requirement === undefined || distinct.length === 0) return;
  evaluator.announce('estimating availability');
  await inLockstep(simulator, distinct, async (candidate, own) => {
    const testbed = await evaluator.testbedOf(candidate, own);
    const drilled = await shortDrill(testbed, own, !isLossless(candidate.choice));
    const check = judge(requirement, { drilled });
    for (const each of evaluator.relativesOf(candidate)) {
      if (each.setup === null) continue;
      each.year = { availability: availabilityOf(drilled), check };
      if (check.holds || !isAlive(each)) continue;
      if (check.undecided) decide(each, 'undecided', `${check.text} is undecided`);
      else if (each.screened) fail(each, [check]);
      else {
        decide(each, 'pruned', 'its topology misses');
        each.missed = [check];
      }
    }
  });
}

/**
 * Reopens the candidates whose expected availability suffices, although its range reaches below the
 * requirement. They are the best answer if no topology is certain to pass.
 */
export function reopenLikely({ candidates }: Evaluator): boolean {
  const likely = candidates.filter(({ status, year }) => {
    const { lacks, left, right } = year?.check ?? {};
    return status === 'undecided' && lacks === 'rates' && left! >= right!;
  });
  for (const each of likely) Object.assign(each, { status: null, reason: null });
  return likely.length > 0;
}
