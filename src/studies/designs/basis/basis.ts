/** The workload and the requirements of a comparison, apart from any design. */

import type { Sites } from '../../../components/wiring/sites.ts';
import type { Values } from '../../../components/wiring/values.ts';
import { entriesAt } from '../../../components/wiring/values.ts';
import { ACTIVE_SHARE } from '../../../components/workloads/values.ts';
import type { RunResult } from '../../../measure/result.ts';
import { isGuessedCheck } from '../../../run/judge/guessed-grouping.ts';
import type { Comparison } from '../../../scenario/checks/expression.ts';
import type { Run } from '../../../scenario/variants.ts';
import type { Distribution } from '../../baseline/distribution.ts';
import type { Current } from '../../choose/current.ts';
import { statedRequirements } from '../../choose/implied.ts';
import { growthDaysOf } from '../../choose/offers.ts';
import type { Demand } from '../../estimate/demand.ts';
import type { EveryJob } from '../../review/every-job.ts';
import { comparisonsOf, type Implied, impliedChecks } from '../../review/implied.ts';
import type { KnownWorkload } from '../../review/options.ts';
import { measuredSeconds } from '../../review/windows.ts';
import { isSteady } from '../../verdicts/judge.ts';
import type { Application } from '../application.ts';

export interface Basis {
  /** The whole scenario on its own topology. */
  readonly run: Run;
  readonly seed: number;
  /** Whether a shipped profile describes the workload. */
  readonly isBuiltIn: boolean;
  /** Whether all its SQL is that of a built-in workload, so that designs fail as profiled. */
  readonly hasBuiltInSql: boolean;
  /** Set if its designs are reviewed beside the file, and so need the same runs as the file. */
  readonly isBesideFile?: boolean | undefined;
  /** The scenario without its SQL, from which the outlines of the designs are made. */
  readonly outline: Values;
  /** Its data is that of all clusters together, and grows at the mean load. */
  readonly current: Current;
  readonly growthDays: number;
  /** Set if the mean load is that of less than a day, and so says nothing about CPU credits. */
  readonly lacksDailyMean?: boolean;
  /** Why the scenario cannot be loaded with its grown tables, if it cannot. */
  readonly growthProblem?: string | undefined;
  /** The transactions per second at the highest peak. */
  readonly load: number;
  /** The checks that a run at the peak decides, with the default latency limit if there is one. */
  readonly checks: readonly Comparison[];
  readonly defaultLimit: string | null;
  /** Set if the user named the instance type, which the default limit then cannot reject. */
  readonly isMachineNamed?: boolean;
  readonly demands: Demands;
  /** The application's connections with the idle ones, if the user has stated them. */
  readonly connections?: number | undefined;
  /** Set if each design may give the application the connections that its round trips need. */
  readonly isPoolAssumed?: boolean;
  readonly sites?: Sites | undefined;
  /** What the user has changed with `--set`, as in `choice/overrides.ts`. */
  readonly overrides?: readonly string[] | undefined;
  /** Whether clients without a `rate` were given the one that they reached. */
  readonly wasClosed: boolean;
  /** The jobs, whose usage an estimated bill leaves out. */
  readonly jobs: readonly string[];
  /** The times at which the whole scenario runs for those jobs. */
  readonly everyJob: Omit<EveryJob, 'baseline'>;
  /** Returns how a sharded design divides the tables, if that is known or can be guessed. */
  distribution(): (Distribution & { readonly isGuess?: boolean }) | undefined;
  /** Returns the demands behind a coordinator. `shard` gives a run that topology. */
  shardedDemands(shard: (run: Run) => Promise<Run>): Promise<Demands>;
  windows(): Promise<Windows>;
}

export interface Demands {
  /** The peak with the most transactions comes first. */
  readonly peaks: readonly [Demand, ...Demand[]];
  /** The first peak with the tables as they will have grown, if they grow noticeably. */
  readonly grown: Demand | null;
  readonly mean: Demand;
}

/** The runs of a review on the scenario's own topology, and what is known of their workload. */
export interface Windows extends Pick<KnownWorkload, 'peaks' | 'data' | 'implied' | 'mean'> {
  /** The run that stands for the whole scenario. */
  readonly whole: Run;
  /** Absent if no run has measured them. */
  readonly transactions?: KnownWorkload['transactions'];
}

export interface BasisOptions {
  readonly application?: Application | undefined;
  readonly load?: number | undefined;
  readonly meanLoad?: number | undefined;
  readonly seed: number;
  readonly hasBuiltInSql?: boolean | undefined;
  /** Measures a user's workload as the review of its file does, for designs beside it. */
  readonly isBesideFile?: boolean | undefined;
  /** Today's server, if the user has measured it. */
  readonly server?: { readonly memoryBytes: number } | undefined;
}

/** Returns the typical application's working set; undefined for a user's scenario. */
export function workingSetOf({
  application,
  server,
}: Partial<BasisOptions>): Current['workingSet'] {
  const enoughBytes = server?.memoryBytes ?? Infinity;
  return application && { share: application.workingSet ?? ACTIVE_SHARE, enoughBytes };
}

/** The default latency limit, as a multiple of the workload's own p99 on an ample server. */
export const LATENCY_FACTOR = { typical: 5, own: 2 };
/** Replaces every transaction by one that needs no plan. */
export function withoutSql({ slo: _, ...values }: Values): Values {
  const groups = entriesAt(values, 'workload', 'clients');
  const clients = groups.map(([name, group]) => [name, { ...group, run: 'tpcb-like' }]);
  const { measured: __, ...rest } = values;
  return { ...rest, workload: { clients: Object.fromEntries(clients) } };
}

type Result = Pick<RunResult, 'metrics'>;

export function requirementsIn(
  { scenario, values }: Run,
  peaks: readonly Result[],
  factor: number,
) {
  // The estimates use a scenario without `measured`, which no longer shows the guess.
  const slo = scenario.slo.filter((check) => isSteady(check) && !isGuessedCheck(scenario, check));
  const stated = statedRequirements({ ...scenario, slo }, peaks, factor);
  return {
    checks: comparisonsOf(stated.map(({ text }) => text)),
    defaultLimit: stated.find(({ origin }) => origin === 'default')?.text ?? null,
    growthDays: growthDaysOf(values),
  };
}

/** Returns the checks by which a design completes the load of a window without new errors. */
export function impliedFor(run: Run, asWritten: Result): Implied {
  const { scenario } = run;
  const texts = impliedChecks(scenario.slo.filter(isSteady), scenario, asWritten);
  return { checks: comparisonsOf(texts), seconds: measuredSeconds({ run }) };
}

export function once<Value>(make: () => Value): () => Value {
  let made: { value: Value } | undefined;
  return () => {
    made ??= { value: make() };
    return made.value;
  };
}
