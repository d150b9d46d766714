import { formatProblem } from '../scenario/problem.ts';
import type { Simulator } from '../sizing/simulator.ts';
import type { Io } from './io.ts';
import type { Source } from './model.ts';
import type { ExecutionHooks, Fault } from './tasks.ts';

/** Ends a search early. `fault` is null if the user interrupted it. */
export class SearchStopped extends Error {
  readonly fault: Fault | null;

  constructor(fault: Fault | null) {
    super(fault?.message ?? 'interrupted');
    this.fault = fault;
  }
}

export interface SimulatorOptions extends Partial<Omit<ExecutionHooks, 'signal'>> {
  /** The maximum number of parallel simulations. */
  readonly jobs: number;
}

/** Returns a simulator for runs derived from `source`, which must already have been loaded. */
export function simulatorFor(source: Source, options: SimulatorOptions, io: Io): Simulator {
  const { jobs, onProgress = () => {}, onDone = () => {} } = options;
  return {
    async derive(run, changes) {
      const set = Object.entries(changes).map(([path, to]) => `${path}=${JSON.stringify(to)}`);
      const loaded = await io.model.load({ ...source, text: JSON.stringify(run.values) }, set);
      if (!loaded.ok) return loaded;
      const base = loaded.scenario.runs[0]!;
      const problems = await base.refusals();
      return problems.length > 0 ? { ok: false, problems } : { ok: true, run: base.run! };
    },
    async simulate(requests) {
      const tasks = requests.map(({ run, seed }) => ({
        run: 0,
        seed,
        text: JSON.stringify(run.values),
      }));
      const hooks = { onProgress, onDone, signal: io.interrupted };
      const outcomes = await io.execute({ source, set: [], tasks, jobs }, hooks);
      if (io.interrupted.aborted) throw new SearchStopped(null);
      return outcomes.map((outcome) => {
        if ('result' in outcome) return outcome.result;
        if ('fault' in outcome) throw new SearchStopped(outcome.fault);
        const refusals = 'refused' in outcome ? outcome.refused.map(formatProblem) : [];
        throw new Error(`a candidate was not simulated: ${refusals.join('; ')}`);
      });
    },
  };
}
