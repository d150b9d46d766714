/** Simulates recordings, and observes how each statement ends. */
import { formatProblem, loadScenario } from '../../src/index.ts';
import { SECOND } from '../../src/kernel/time.ts';
import type { World } from '../../src/run/build/world.ts';
import { simulate } from '../../src/run/simulate.ts';
import { type Comparison, compareOutcomes } from './compare.ts';
import type { Outcome, Recording, StepResult } from './interleaving.ts';
import { assignClients, writeScenario } from './scenario.ts';
import { SharedPlans } from './shared-plans.ts';

export async function replayRecordings(
  recordings: readonly Recording[],
  plans: SharedPlans = new SharedPlans(),
): Promise<Comparison[]> {
  await plans.planScenarios(recordings.map(writeScenario));
  return recordings.map((real) => compareOutcomes(real, simulateRecording(real, plans)));
}

function simulateRecording(recording: Recording, plans: SharedPlans): Outcome {
  const loaded = loadScenario(writeScenario(recording), { plans: plans.lookUp });
  if (!loaded.ok) throw new Error(`${recording.name}: ${formatProblem(loaded.problems[0]!)}`);
  let results: Outcome['results'] = [];
  const result = simulate(loaded.runs[0]!, {
    isBrief: true,
    onBuilt: (world) => {
      results = observeSteps(world, recording);
    },
  });
  if ('refused' in result)
    throw new Error(`${recording.name}: ${formatProblem(result.refused[0]!)}`);
  const { metrics, lawsBroken } = result;
  if (lawsBroken.length > 0) throw new Error(`${recording.name}: ${lawsBroken.join('; ')}`);
  return {
    results,
    live: Number(metrics['servers.pg1.tables.t.live_tuples.end']),
    dead: Number(metrics['servers.pg1.tables.t.dead_tuples.end']),
  };
}

/** Returns the results of the steps, which fill in as the world runs. */
function observeSteps(world: World, recording: Recording): Outcome['results'] {
  const { postgres, workload, groups } = world.observed;
  const results: (StepResult | null)[] = recording.steps.map(() => null);
  const clients = assignClients(recording);

  function endStep(group: number, error: string | null, rows: number | null): void {
    const name = groups[group]?.options.name ?? '';
    const index = clients.get(name)?.shift();
    if (index === undefined) return;
    results[index] = { endedAt: Math.floor(world.sim.now / SECOND) - 1, error, rows };
    if (error !== null) clients.delete(name);
  }

  workload.rejected.observe((group, error) => endStep(group, error, null));
  // The run installs its own observer after this call, so both receive each statement.
  let installed = postgres.statementObserver;
  const observeBoth: typeof installed = (server, statement, execution, time) => {
    installed?.(server, statement, execution, time);
    if (execution === null) return;
    const group = groups.findIndex(({ options }) => options.firstSession === statement.session);
    endStep(group, null, Number.isNaN(execution.rows) ? null : execution.rows);
  };
  Object.defineProperty(postgres, 'statementObserver', {
    get: () => observeBoth,
    set: (observer) => {
      installed = observer;
    },
  });
  return results;
}
