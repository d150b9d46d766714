/**
 * Applies a scenario's gaps to the answer of a study. No hardware closes them, so the search goes
 * by the simulated figures, and only its final passes become undecided.
 */

import type { Gap } from '../../measure/uncertainty/gaps.ts';
import { gapsLeftBy } from '../../run/judge/gap-evidence.ts';
import { whyOpen } from '../../run/judge/gaps.ts';
import { gapsArisenIn } from '../../run/judge/run-gaps.ts';
import type { Requirement } from '../../run/requirements.ts';
import type { Sample } from '../simulator.ts';
import { type Judgement, undecided } from './judge.ts';
import { walVolumeGaps } from './wal-volumes.ts';

/**
 * Sets aside each pass of one of `requirements` that a gap could break: one of `known` that the
 * runs which decided it leave open, or one that arose in them.
 */
export function withGaps(
  judgements: readonly Judgement[],
  requirements: readonly Requirement[],
  known: readonly Gap[],
  samples: readonly Sample[],
): Judgement[] {
  const results = samples.map(({ result }) => result);
  const arisen = [...gapsArisenIn(results), ...samples.flatMap(walVolumeGaps)];
  const leftBy = (isOfFailures: boolean): Gap[] =>
    samples.length === 0
      ? known.filter(({ needsFault }) => isOfFailures || !needsFault)
      : samples.flatMap(({ run: { scenario }, result: { metrics } }) =>
          gapsLeftBy(known, { scenario, metrics, isOfFailures }),
        );
  return judgements.map((judged) => {
    const requirement = judged.holds && requirements.find(({ text }) => text === judged.text);
    if (!requirement) return judged;
    const gaps = [...leftBy(!['window', 'duration'].includes(requirement.needs)), ...arisen];
    const why = whyOpen(requirement, gaps, judged.left);
    return why === null ? judged : setAsideForGap(judged.text, why);
  });
}

/** Sets aside the invariants of a run that have held, but that a gap could break. */
export function invariantsOpenIn({ result: { invariants } }: Sample): Judgement[] {
  return invariants.flatMap(({ name, reason, gaps }) =>
    gaps ? setAsideForGap(name, reason!) : [],
  );
}

function setAsideForGap(text: string, why: string): Judgement {
  return { ...undecided(text, 'gap', why), basis: 'gap', outOfScope: true };
}
