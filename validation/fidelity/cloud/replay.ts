/** Simulates a published point with the default CPU costs and scheduler. */
import {
  formatProblem,
  loadScenario,
  type Run,
  type RunResult,
  type Scenario,
  simulate,
} from '../../../src/index.ts';
import { plansFor } from '../../../src/plans.ts';
import type { Published } from './benchmarks.ts';
import { scenarioOf } from './scenario.ts';

export { scenarioOf };

/** pgbench connects before its clock starts, so connecting is made almost free. */
const OPEN_CONNECTIONS = { fork: 1_000, backendStart: 1_000, firstQuery: 0 };

/** Loads the scenario of a point, with changes as `--set` takes them. */
export async function loadPoint(point: Published, set: readonly string[] = []): Promise<Run> {
  const [text, options] = [JSON.stringify(scenarioOf(point)), { set, file: point.name }];
  const plans = await plansFor(text, undefined, options);
  const loaded = loadScenario(text, { plans, ...options });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  return loaded.runs[0]!;
}

/** Simulates a point, with changes as `--set` takes them. */
export async function replay(
  point: Published,
  set: readonly string[] = [],
): Promise<{ scenario: Scenario; result: RunResult }> {
  const run = await loadPoint(point, set);
  // A `profile` in the file would replace the preset's costs, so the loaded costs are changed.
  const hosts = new Map(run.scenario.hosts);
  const host = hosts.get('db')!;
  const { profile } = host.machine;
  const costs = { ...profile.costs, ...OPEN_CONNECTIONS };
  hosts.set('db', { ...host, machine: { ...host.machine, profile: { ...profile, costs } } });
  const scenario = { ...run.scenario, hosts };
  const result = simulate({ ...run, scenario }, { seed: 1 });
  if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
  if (result.lawsBroken.length > 0) throw new Error(result.lawsBroken.join('\n'));
  return { scenario, result };
}
