/** Finds the highest load at which each run of a scenario meets its `slo`. */
import type { RunResult } from '../../measure/result.ts';
import { referencesInSlo } from '../../scenario/checks/references.ts';
import type { Problem } from '../../scenario/problem.ts';
import { unique } from '../../scenario/variants.ts';
import type { SimulationRequest, Simulator } from '../simulator.ts';
import { conclude } from './conclusion.ts';
import type { VariantCapacity } from './result.ts';
import { type CapacityOptions, searchVariant } from './search.ts';

export type CapacityResult =
  | { readonly ok: true; readonly variants: readonly VariantCapacity[] }
  | { readonly ok: false; readonly problems: readonly Problem[] };

/**
 * Searches all requests side by side. Each round is one batch of simulations, and a variant's
 * result depends neither on the others nor on how the batch is executed. `onRound` counts from 1.
 */
export async function findCapacity(
  simulator: Simulator,
  requests: readonly SimulationRequest[],
  options: CapacityOptions & { readonly onRound?: (round: number) => void } = {},
): Promise<CapacityResult> {
  const problems = unique(requests.flatMap(({ run }) => referencesInSlo(run)));
  if (problems.length > 0) return { ok: false, problems };
  const variants: VariantCapacity[] = [];
  let active = requests.map((request, index) => ({
    index,
    rounds: searchVariant(simulator, request, options),
    results: [] as RunResult[],
  }));
  for (let round = 1; active.length > 0; round++) {
    const batches: (readonly SimulationRequest[])[] = [];
    for (const { index, rounds, results } of active) {
      const step = await rounds.next(results);
      batches.push(step.done ? [] : step.value);
      if (!step.done) continue;
      if ('problems' in step.value) return { ok: false, problems: step.value.problems };
      variants[index] = conclude(requests[index]!, step.value);
    }
    options.onRound?.(round);
    const results = await simulator.simulate(batches.flat());
    active = active
      .map((each, i) => ({ ...each, results: results.splice(0, batches[i]!.length) }))
      .filter(({ index }) => variants[index] === undefined);
  }
  return { ok: true, variants };
}
