/** A program that uses every entry point. `.ci/run` checks its types against the packed package. */
import { loadScenario, simulate } from 'pgherd';
import { filesBeside, loadScenarioFile, plansFor } from 'pgherd/plans';
import { invariants } from 'pgherd/testing';

export async function digests(text: string): Promise<string[]> {
  const loaded = loadScenario(text, { plans: await plansFor(text), readFile: filesBeside('.') });
  const outcomes = loaded.ok ? loaded.runs.map((run) => simulate(run, { seed: 1 })) : [];
  return outcomes.flatMap((outcome) => ('refused' in outcome ? [] : [outcome.digest]));
}

// These would compile if a missing declaration had turned a type into `any`.
// @ts-expect-error: the result is not a string
export const file: string = await loadScenarioFile('shop.yaml');
// @ts-expect-error: there is no such invariant
export const invariant = invariants.noSuchInvariant;
