/** Repeats a known failure in a changed scenario, and tells whether it goes another way there. */
import type { FailureMode } from '../../../components/failures/catalog.ts';
import { toSeconds } from '../../../kernel/time.ts';
import type { Simulator } from '../../simulator.ts';
import { worstState } from '../downtime.ts';
import { type Examined, firstInjection, holdNeededFor } from '../examine.ts';
import { endsByItself } from '../injection.ts';
import { injectOne, type Observation } from '../observation.ts';
import type { Testbed } from '../testbed.ts';

const NOISE = { seconds: 3, share: 0.2 };
/** After a long fault, the back-off of TCP decides by chance when clients return. */
const REPAIR_NOISE_SECONDS = 40;

/** Whether two times differ by more than the moment alone may cause. */
export function differs(a: number, b: number, least = NOISE.seconds): boolean {
  return Math.abs(a - b) > Math.max(least, NOISE.share * Math.max(a, b));
}

/** Returns the first injection with the most kinds of harm. */
export function witnessOf({ first, probed }: Examined): Observation {
  return probed.slice(1).reduce((most, each) => (harms(each) > harms(most) ? each : most), first);
}

function harms(seen: Observation): number {
  const { hasSplitBrain, loss, isHarmedByRepair } = seen;
  const all = [hasSplitBrain, loss.commits > 0, isHarmedByRepair, worstState(seen) !== 'over'];
  return all.filter(Boolean).length;
}

/**
 * Injects a failure at the moment of `witness`. If that did no more than pause the service, the
 * fault is at first held only for as long as the recovery took then, and is not undone. `isHopeful`
 * holds it until all timers have run out, so that a slow recovery is not taken for the repair.
 */
export async function repeated(
  witness: Observation,
  { testbed, isHopeful }: { testbed: Testbed; isHopeful?: boolean },
  failure: FailureMode,
  simulator: Simulator,
): Promise<Observation> {
  const full = { ...firstInjection(testbed, failure), moment: witness.injection.moment };
  if (endsByItself(full)) return injectOne(full, simulator);
  const longest = isHopeful ? toSeconds(failure.evictsAfter ?? 0) + testbed.bound : 0;
  full.hold = Math.max(
    full.hold,
    worstState(witness) === 'over' ? holdNeededFor(witness) : longest,
  );
  if (harms(witness) > 0) return injectOne(full, simulator);
  const hold = Math.max(testbed.bound / 4, holdNeededFor(witness));
  const brief = await injectOne({ ...full, hold, after: 0 }, simulator);
  return harms(brief) > 0 ? injectOne(full, simulator) : brief;
}

export function goesAlike(known: Observation, seen: Observation): boolean {
  const isSameWait = (['write', 'read'] as const).every((each) => {
    const [was, is] = [known[each], seen[each]];
    const least = was?.state === 'repaired' ? REPAIR_NOISE_SECONDS : NOISE.seconds;
    return was?.state === is?.state && !differs(was?.seconds ?? 0, is?.seconds ?? 0, least);
  });
  const isSameLoss = !differs(known.loss.seconds, seen.loss.seconds, 0);
  return isSameWait && isSameLoss && known.hasSplitBrain === seen.hasSplitBrain;
}
