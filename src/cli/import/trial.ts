/** Runs an imported scenario briefly, within a budget of CPU time. */
import { formatPercentDown } from '../../kernel/format.ts';
import type { Output } from '../../platform/output.ts';
import type { Problem } from '../../scenario/problem.ts';
import type { FinishedRun, Model, PlannedRun, Source } from '../../workers/model.ts';
import { StatusLine } from '../progress.ts';

const TRIAL_TRANSACTIONS = 1000;
const MAX_TRIAL_SECONDS = 10;
/** The CPU seconds after which a run is abandoned. A usual trial needs a fraction of this. */
const BUDGET_SECONDS = 4;

export interface Trial {
  readonly run: PlannedRun;
  /** Null if even a shortened run exceeded the budget. */
  readonly result: FinishedRun | null;
  /** The simulated time of `result`. */
  readonly seconds: number;
  /** Whether the budget ended the run early. */
  readonly isCut: boolean;
}

/** `rate` is in transactions per second. Progress goes to `output`. */
export async function runTrial(
  model: Model,
  source: Source,
  rate: number,
  output: Output,
): Promise<Trial | { problems: readonly Problem[] }> {
  const line = new StatusLine(output, false);
  let seconds = Math.ceil(Math.min(MAX_TRIAL_SECONDS, TRIAL_TRANSACTIONS / rate));
  for (let isCut = false; ; isCut = true) {
    let reached = 0;
    let isSpent = false;
    line.draw('Planning the statements...');
    const duration = `duration=${Math.ceil(seconds * 1000)}ms`;
    const loaded = await model.load(source, [duration]).finally(() => line.clear());
    if (!loaded.ok) return { problems: loaded.problems };
    const run = loaded.scenario.runs[0]!;
    let started: NodeJS.CpuUsage | undefined;
    try {
      const result = await run.simulate(run.seed, (simulated) => {
        reached = simulated;
        line.show(() => `Trial run: ${formatPercentDown(simulated / seconds, 0)}`);
        started ??= process.cpuUsage();
        isSpent = process.cpuUsage(started).user > BUDGET_SECONDS * 1e6;
        if (isSpent) throw new RangeError('the trial exceeds its budget');
      });
      return 'refused' in result ? { problems: result.refused } : { run, result, seconds, isCut };
    } catch (error) {
      if (!isSpent) throw error;
    } finally {
      line.clear();
    }
    if (isCut) return { run, result: null, seconds, isCut };
    // An abandoned run has no results, so the part that fits the budget is run again.
    seconds = 0.3 * reached;
  }
}
