/** Runs an imported scenario briefly, within a budget of simulation work. */
import { formatPercentDown } from '../../kernel/format.ts';
import type { Output } from '../../platform/output.ts';
import type { Problem } from '../../scenario/problem.ts';
import type { FinishedRun, Model, PlannedRun, Source } from '../../workers/model.ts';
import { StatusLine } from '../progress.ts';

const TRIAL_TRANSACTIONS = 1000;
const MAX_TRIAL_SECONDS = 10;
/**
 * A run reports its progress 200 times, and once more every 4,096 steps. Unlike CPU time, that
 * count is the same on every machine, and so is the import's report.
 */
const MAX_PROGRESS_REPORTS = 600;

export interface Trial {
  readonly run: PlannedRun;
  /** Null if even a shortened run exceeded the budget. */
  readonly result: FinishedRun | null;
  /** The simulated time of `result`. */
  readonly seconds: number;
  /** Whether the budget ended the run early. */
  readonly isCut: boolean;
}

/** `rate` is in transactions per second. Progress goes to `output` if that is a terminal. */
export async function runTrial(
  model: Model,
  source: Source,
  rate: number,
  output: Output,
): Promise<Trial | { problems: readonly Problem[] }> {
  const line = new StatusLine(output, false);
  let seconds = Math.ceil(Math.min(MAX_TRIAL_SECONDS, TRIAL_TRANSACTIONS / rate));
  for (let isCut = false; ; isCut = true) {
    let [reports, reached] = [0, 0];
    line.draw('Planning the statements...');
    const duration = `duration=${Math.ceil(seconds * 1000)}ms`;
    const loaded = await model.load(source, [duration]).finally(() => line.clear());
    if (!loaded.ok) return { problems: loaded.problems };
    const run = loaded.scenario.runs[0]!;
    try {
      const result = await run.simulate(run.seed, (simulated) => {
        reached = simulated;
        line.show(() => `Trial run: ${formatPercentDown(simulated / seconds, 0)}`);
        if (++reports > MAX_PROGRESS_REPORTS) throw new RangeError('the trial exceeds its budget');
      });
      return 'refused' in result ? { problems: result.refused } : { run, result, seconds, isCut };
    } catch (error) {
      if (reports <= MAX_PROGRESS_REPORTS) throw error;
    } finally {
      line.clear();
    }
    if (isCut) return { run, result: null, seconds, isCut };
    // An abandoned run has no results, so the part that fits the budget is run again.
    seconds = 0.6 * reached;
  }
}
