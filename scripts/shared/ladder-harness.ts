/** Walks the ladder of a scenario text in this process. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Io } from '../../src/cli/io.ts';
import { simulatorFor } from '../../src/cli/simulator.ts';
import { formatProblem } from '../../src/scenario/problem.ts';
import type { Run } from '../../src/scenario/variants.ts';
import type { PlanningServer } from '../../src/sql/planner/pglite.ts';
import { ladderAtPeak } from '../../src/studies/ladder/at-peak.ts';
import type { Ladder } from '../../src/studies/ladder/ladder.ts';
import type { SimulationRequest, Simulator } from '../../src/studies/simulator.ts';
import { modelWith } from '../../src/workers/simulator-model.ts';

export interface Loaded {
  readonly run: Run;
  readonly simulator: Simulator;
}

const plans = mkdtempSync(join(tmpdir(), 'pgherd-ladder-'));
let planner: Promise<PlanningServer> | undefined;
const model = modelWith({ folders: [plans], keep: plans, start: sharedPlanner });

/** Starts PGlite once, and keeps it open between plans. */
async function sharedPlanner(): Promise<PlanningServer> {
  planner ??= import('../../src/sql/planner/pglite.ts').then(({ startPglite }) => startPglite());
  return Object.assign(Object.create(await planner), { close: async () => {} });
}

export function removePlans(): void {
  rmSync(plans, { recursive: true, force: true });
}

export async function load(text: string, set: readonly string[] = []): Promise<Loaded> {
  const source = { file: 'ladder.yaml', text };
  const loaded = await model.load(source, set);
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const { derive } = simulatorFor(source, { jobs: 1 }, { model } as Io);
  const simulateOne = async ({ run, seed, stop, vacuumHorizon }: SimulationRequest) => {
    const again = await model.load({ ...source, text: JSON.stringify(run.values) }, []);
    if (!again.ok) throw new Error(again.problems.map(formatProblem).join('\n'));
    const result = await again.scenario.runs[0]!.simulate(seed, () => {}, null, {
      stop,
      vacuumHorizon,
    });
    if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
    return result;
  };
  const simulate: Simulator['simulate'] = (requests) => Promise.all(requests.map(simulateOne));
  return { run: loaded.scenario.runs[0]!.run!, simulator: { derive, simulate } };
}

export async function ladderOf(text: string, set: readonly string[] = []): Promise<Ladder> {
  const { run, simulator } = await load(text, set);
  return ladderAtPeak(run, simulator);
}
