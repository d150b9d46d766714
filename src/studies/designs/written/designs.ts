/** Sizes named designs for the workload of a file, and reviews each as that file is reviewed. */

import type { Run } from '../../../scenario/variants.ts';
import { type Reviewed, reviewAsWritten } from '../../review/as-written.ts';
import type { Simulator } from '../../simulator.ts';
import { compareDesigns } from '../comparison/compare.ts';
import type { DesignOptions } from '../options.ts';

/** Throws `CannotStudy`. */
export async function reviewDesigns(
  reference: Run,
  simulator: Simulator,
  options: DesignOptions & { readonly seed: number },
): Promise<Reviewed[]> {
  const { seed, availability, onStep, utilization } = options;
  const runs = new Map<string, Run>();
  const { designs } = await compareDesigns(reference, simulator, {
    ...options,
    availability: false,
    scaling: false,
    sensitivity: false,
    onBuilt: (name, run) => runs.set(name, run),
  });
  const all: Reviewed[] = [];
  for (const { name, summary, reason, warningDetails } of designs) {
    const run = runs.get(name);
    const named = { name, summary, seed, kind: 'design' } as const;
    if (run) {
      const asked = { ...named, availability: availability !== false, ...(onStep && { onStep }) };
      const review = await reviewAsWritten(run, simulator, { ...asked, utilization });
      const ofRuns = review.warningDetails.map(({ code }) => code);
      const ofSizing = warningDetails.filter(
        ({ code }) => code === 'ignored-key' || !ofRuns.includes(code),
      );
      all.push({
        run,
        review: { ...review, warningDetails: [...ofSizing, ...review.warningDetails] },
      });
    } else {
      const nothing = { checks: [], warningDetails: [], assumed: [], requiredSurvival: null };
      all.push({ review: { ...named, ...nothing, status: 'unavailable', reason, figures: null } });
    }
  }
  return all;
}
