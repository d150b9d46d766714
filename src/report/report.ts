import type { RunResult, VariantSummary } from '../measure/result.ts';
import type { Causes } from '../scenario/outage-causes.ts';

/** Everything that one invocation produced: what the text, the JSON and later pages are made of. */
export interface Report {
  /** The simulator's version. */
  version: string;
  scenario: {
    name: string;
    title?: string;
    /** What its author wants to be seen in it, as Markdown. */
    lesson?: string;
    durationSeconds: number;
    warmupSeconds: number;
  };
  runs: RunResult[];
  /** Each variant is the base of a scenario of its own. */
  comparesScenarios?: true;
  /** They have warm-ups of their own, of which the scenario's is the longest. */
  warmupsDiffer?: boolean;
  /** What decided the length of each phase, by variant, for each outage of its first run. */
  causes?: { readonly [variant: string]: readonly Causes[] };
  /** Warnings that were given before the runs, and need not be given again. */
  warned?: readonly string[];
  /** Real time from the command to its report; not given: the runs came one after another. */
  elapsedSeconds?: number;
  /** With several seeds only. */
  summary?: VariantSummary[];
}
