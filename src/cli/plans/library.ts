/**
 * `pgherd/plans`, for Node: what the command line does for a scenario with tables of its own, which
 * Postgres has to plan before it can run.
 *
 *     const loaded = loadScenario(text, { plans: await plansFor(text) });
 *
 * A scenario that names other files is loaded by its path:
 *
 *     const loaded = await loadScenarioFile('shop/scenario.yaml');
 */
import { type Loaded, type LoadOptions, loadScenario } from '../../scenario/index.ts';
import type { Planned, PlanRequest } from '../../workload/planner/request.ts';
import { filesOf } from '../files.ts';
import { readRegularFile } from '../text-file.ts';
import { Plans, usualSources } from './plans.ts';

/** A `readFile` option that reads files relative to the scenario at `path`. */
export function filesBeside(path: string): NonNullable<LoadOptions['readFile']> {
  return filesOf({ file: path });
}

/** Loads a scenario with the files that it names and its plans. Rejects if `path` is unreadable. */
export async function loadScenarioFile(path: string, options: LoadOptions = {}): Promise<Loaded> {
  const text = readRegularFile(path);
  const all = { file: path, readFile: filesBeside(path), ...options };
  return loadScenario(text, { ...all, plans: all.plans ?? (await plansFor(text, undefined, all)) });
}

/**
 * Plans of all runs of a scenario, from the user's cache or else from PGlite. `options` are those
 * that `loadScenario` will be given, such as `readFile` and `set`.
 */
export async function plansFor(
  text: string,
  sources = usualSources(),
  options: LoadOptions = {},
): Promise<(request: PlanRequest) => Planned | undefined> {
  const plans = new Plans(sources, new Map());
  loadScenario(text, { ...options, plans: plans.lookUp });
  if (plans.areMissing) await plans.make();
  return plans.lookUp;
}
