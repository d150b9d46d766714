/** The description of a study's simulation, which `executor.ts` carries out. */

import type { Values } from '../../components/wiring/values.ts';
import type { Nanoseconds } from '../../kernel/time.ts';
import type { StopRule } from '../../run/experiment/options.ts';
import type { OutageDetail } from '../../run/observe-outage.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Changes, Sample } from '../simulator.ts';
import type { Hardware } from './hardware.ts';

export interface PreparedRun extends Run {
  /** The shortcuts that have led from the user's scenario to this run. */
  readonly shortcuts?: readonly Shortcut[];
}

/** A scenario, and the ways in which an experiment differs from it. */
export interface Arrangement {
  /** The user's run, or one that the executor has prepared, whose shortcuts still apply. */
  readonly run: PreparedRun;
  /** The multiple of the run's load. */
  readonly load?: number;
  readonly hardware?: Hardware;
  /** Changes the topology or the data, after the hardware has been applied. */
  edit?(values: Values): void;
  /** The state of the servers at the start, if it is not the scenario's own. */
  readonly start?: Shortcut;
  readonly shortcuts?: readonly Shortcut[];
  /** The rest of the question, such as a fault, a remedy or other checks. */
  readonly changes?: Changes;
}

export interface Experiment extends Arrangement {
  readonly seed: number;
  /** Without a rule, the run has its whole duration. */
  readonly stop?: StopRule | undefined;
  /** Counts what each statement does to each table. */
  readonly countsTables?: boolean | undefined;
  /** Runs each transaction of a mix almost exactly as often as its weight says. */
  readonly isMixEven?: boolean | undefined;
  /** Reuses the pilots of a steady start with this seed. */
  readonly pilotSeed?: number | undefined;
  /** Set if the result needs only the downtime and the loss of the clients. */
  readonly observes?: OutageDetail | undefined;
}

/** A run has at most one shortcut of each name; a later one replaces it. */
type ShortcutName =
  | 'warm start'
  | 'open connections'
  | 'buffer sample'
  | 'early checkpoint'
  | 'early vacuum'
  | 'held peak'
  | 'window'
  | 'scaled twin';

/** A change that saves time, and is meant to leave the answer as it is. See `../shortcuts/`. */
export interface Shortcut {
  readonly name: ShortcutName;
  readonly changes?: Changes;
  /** Makes the changes that depend on the servers, after the hardware has been applied. */
  edit?(values: Values): void;
  readonly vacuumHorizon?: number;
  readonly opensConnections?: true;
  /** Whether a run of it may have a `rareEventIn`, from its first measured moment. */
  beginsWithEvent?(run: Run): boolean;
  /** Returns the event that the shortcut has put into a sample; null if there is none. */
  rareEventIn?(sample: Sample): RareEvent | null;
  /** Says why a failed sample may be stricter than the user's own run; null if it is not. */
  strictnessOf?(sample: Sample): string | null;
}

/** An event that takes up more of a short run than of the time that the run stands for. */
export interface RareEvent {
  /** The share of all requests that the run with the event stands for. */
  readonly share: number;
  /** Names the event and how often it happens, as a noun phrase. */
  readonly text: string;
  /** Takes the place of the shortcut, and gives the same run without the event. */
  readonly without: Shortcut;
}

/**
 * Measures something that a run's result does not hold, in worlds of its own. The input and the
 * reading are plain data, since they pass between threads and are cached. `workers/instruments.ts`
 * lists every instrument.
 */
export interface Instrument<Input, Reading> {
  readonly name: string;
  takeReading(run: Run, input: Input, onProgress: (simulated: Nanoseconds) => void): Reading;
}
