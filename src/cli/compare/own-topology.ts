/** Reviews the topology that a compared file describes. */

import { topologySections } from '../../components/wiring/apply.ts';
import { entriesAt } from '../../components/wiring/values.ts';
import type { Run } from '../../scenario/variants.ts';
import { atPeakLoad } from '../../studies/baseline/arrivals.ts';
import { baselineOf } from '../../studies/baseline/baseline.ts';
import type { Inputs } from '../../studies/designs/inputs/inputs.ts';
import type { DesignOptions } from '../../studies/designs/options.ts';
import { reviewFile } from '../../studies/designs/written/file.ts';
import type { Reviewed, WrittenOptions } from '../../studies/review/as-written.ts';
import { CannotStudy, problemsText, type SimulationRequest } from '../../studies/simulator.ts';
import type { DesignsOptions } from '../commands/compare-options.ts';
import type { Search } from '../search.ts';
import { SearchStopped } from '../simulator.ts';
import type { Subject } from './subjects.ts';

/** Whether a file describes more than a workload, which needs one server of any kind. */
export function hasTopology({ scenario, values }: Run): boolean {
  const sections = ['hardware', ...topologySections()].filter((key) => key !== 'servers');
  const hasStorage = entriesAt(values, 'servers').some(([, server]) => 'storage' in server);
  return scenario.servers.size > 1 || hasStorage || sections.some((key) => key in values);
}

export function requestOf({ requests: [request] }: Search): SimulationRequest {
  if (request === undefined) throw new Error('a search has at least one run');
  return request;
}

/** Returns the run of a search, at a peak of `load` if that is given. Throws `CannotStudy`. */
export async function atLoad(search: Search, load: number | undefined): Promise<Run> {
  const [{ run, seed }, { simulator }] = [requestOf(search), search];
  if (load === undefined) return run;
  return atPeakLoad(await baselineOf(run, simulator, { seed }), simulator, load);
}

/** Throws `CannotStudy`. */
export function reviewOwn(
  search: Search,
  { name, variant, period }: Omit<Subject, 'file'> & Pick<WrittenOptions, 'period'>,
  inputs: Inputs,
  { availability, estimate }: DesignsOptions,
  run = requestOf(search).run,
): Promise<Reviewed> {
  return reviewFile(run, search.simulator, {
    depth: estimate ? 'screen' : 'confirm',
    name,
    period,
    kind: variant === undefined ? 'file' : 'variant',
    seed: requestOf(search).seed,
    utilization: inputs.utilization,
    availability: availability !== false,
    onStep: search.announce,
  });
}

/**
 * Reviews a file beside designs, at their peak `load` if that is not its own. If the review fails,
 * it is `unavailable`, so that the designs are still reported.
 */
export async function reviewBeside(
  search: Search,
  { load, grown }: Pick<DesignOptions, 'load' | 'grown'>,
  inputs: Inputs,
  options: DesignsOptions,
): Promise<Reviewed> {
  const { run, seed } = requestOf(search);
  const { name } = run.scenario;
  try {
    return await reviewOwn(
      search,
      { name, period: grown },
      inputs,
      options,
      await atLoad(search, load),
    );
  } catch (thrown) {
    const named = { name, kind: 'file', summary: run.title, seed } as const;
    const nothing = { checks: [], warningDetails: [], assumed: [], requiredSurvival: null };
    const reason = reasonOf(thrown);
    return { review: { ...named, ...nothing, status: 'unavailable', reason, figures: null } };
  }
}

/** Says why a review has failed. Throws anything else again, such as an interrupt. */
function reasonOf(thrown: unknown): string {
  if (thrown instanceof CannotStudy) return problemsText(thrown.problems);
  if (!(thrown instanceof SearchStopped) || thrown.fault === null) throw thrown;
  return `a run has failed (${thrown.message}); for the details, add --as-written`;
}

/** A saved design has the name of its design, and a variant can have that of its file. */
export function withDistinctName(
  reviewed: Reviewed,
  others: readonly { name: string }[],
): Reviewed {
  const { review } = reviewed;
  if (others.every(({ name }) => name !== review.name)) return reviewed;
  return { ...reviewed, review: { ...review, name: `${review.name} (${review.kind})` } };
}
