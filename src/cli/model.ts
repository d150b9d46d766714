import type { Nanoseconds } from '../kernel/time.ts';
import type { Outage, RunResult } from '../measure/result.ts';
import type { StatementUsage } from '../postgres/statement.ts';
import type { HistoryFormat } from '../report/history.ts';
import type { Sheet } from '../report/views/view.ts';
import type { Cause, Causes } from '../scenario/outage-causes.ts';
import type { Problem } from '../scenario/problem.ts';
import type { FileText } from '../scenario/resolve/context.ts';
import type { Hunt as Hunted } from '../testing/hunt.ts';
import type { Trial, Tried } from '../testing/trial.ts';
import type { PlanNode } from '../workload/planner/plan.ts';
import type { KnownPlans } from './plans/plans.ts';

/** What the command line needs of the layers below it; tests give it a small one of their own. */
export interface Model {
  /**
   * Reads a scenario, with `path=value` settings of the command line applied, and lists its runs:
   * the base, then the variants, then the points of the sweep, in the order of the file.
   */
  load(source: Source, set: readonly string[]): Promise<LoadOutcome>;
  /** The JSON Schema of the language. */
  schema(): unknown;
  /** The text of a small scenario that runs. */
  starter(name: string): string;
}

export interface Source {
  /** As it is named in messages. */
  file: string;
  text: string;
  /** Postgres's plans for it, once they are known. */
  plans?: KnownPlans;
  /** The files that it names, once they are read. */
  files?: Map<string, FileText>;
}

export type LoadOutcome =
  | { ok: true; scenario: LoadedScenario }
  | { ok: false; problems: readonly Problem[] };

export interface LoadedScenario {
  name: string;
  title?: string;
  /** What the scenario's author wants to be seen in it, in paragraphs. */
  lesson?: string;
  seed: number;
  durationSeconds: number;
  warmupSeconds: number;
  warnings: readonly Problem[];
  runs: readonly PlannedRun[];
  /** The base's statements that Postgres has planned. */
  statements?(): Promise<readonly ExplainedStatement[]>;
}

/** A statement with `$1`, `$2` ... for its variables, and its plans. */
export interface ExplainedStatement {
  transaction: string;
  sql: string;
  generic: PlanNode;
  custom: readonly PlanNode[];
  /** What the simulator made of it, run once by itself; null: it could not. */
  usage?: StatementUsage | null;
}

export interface PlannedRun {
  variant: string;
  /** The variant's own, if it sets them. */
  seed: number;
  durationSeconds: number;
  /** Why it would be refused, if it would. */
  refusals(): Promise<readonly Problem[]>;
  /** What decided how long each phase of these outages took. */
  causes?(outages: readonly Outage[]): Promise<readonly Causes[]>;
  /** What decides how long each of these groups of clients looks for a new primary. */
  waysBack?(groups: readonly string[]): Promise<ReadonlyMap<string, Cause>>;
  /** Takes the run to its end; `onProgress` hears how many seconds have been simulated. */
  simulate(
    seed: number,
    onProgress: (simulatedSeconds: number) => void,
    history?: HistoryFormat | null,
  ): Promise<FinishedRun | Refusal>;
  /** What a view shows at an instant of the run, server by server. */
  look?(
    view: string,
    seed: number,
    at: Nanoseconds,
    onProgress: (simulatedSeconds: number) => void,
  ): Promise<readonly Sheet[] | Refusal>;
  /** The run as something to hunt in, from this seed on. */
  hunt(seed: number): Promise<Hunt | Refusal>;
  /** Runs it as a hunt's trial has it. */
  attempt(trial: Trial): Promise<Tried>;
}

/** A result that crosses from a thread to another one, with the history as the text of a file. */
export interface FinishedRun extends Omit<RunResult, 'history'> {
  historyText?: string;
}

/** What the command line needs of a hunt; see `testing/hunt.ts`. */
export type Hunt = Pick<
  Hunted,
  | 'kinds'
  | 'unfit'
  | 'atMost'
  | 'subject'
  | 'trial'
  | 'explore'
  | 'idle'
  | 'exhaust'
  | 'shrink'
  | 'replayText'
>;

/** The run needs something that the language has and the simulator does not have yet. */
export interface Refusal {
  refused: readonly Problem[];
}
