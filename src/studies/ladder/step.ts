import type { Run } from '../../scenario/variants.ts';
import type { Changes } from '../simulator.ts';

export type StepName = 'tune' | 'pool' | 'replicate' | 'cache' | 'partition' | 'shard';

/** One way to take a step. */
export interface Proposal {
  /** A short description, such as `2 more standbys for reads`. */
  readonly summary: string;
  readonly changes: Changes;
  /** The side effects that come with the change, such as stale reads. */
  readonly adds: readonly string[];
  /** The choices that were guessed and that the user should review. */
  readonly guesses?: readonly string[];
  /** Describes the edits, if `changes` replaces `workload.schema`. */
  readonly schemaEdits?: readonly string[];
}

/**
 * Each series lists the sizes of one design, smallest first. A later series is used only if the
 * earlier ones give no valid scenario. A string is the reason why the step does not apply.
 */
export type Offer = readonly (readonly Proposal[])[] | string;

export interface LadderStep {
  readonly name: StepName;
  /** Earlier steps whose changes this one does not build on. */
  readonly replaces?: readonly StepName[];
  propose(run: Run): Offer;
}
