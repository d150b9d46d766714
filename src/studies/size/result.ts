/** The result of a search for the cheapest configuration. It is plain data, as in `--json`. */

import type { CloseCall } from '../../measure/close-calls.ts';
import type { ErrorRange } from '../../measure/error-ranges.ts';
import type { Matched } from '../../measure/match.ts';
import type { BillItem, ComparisonResult, Ranges } from '../../measure/result.ts';
import type { Warned } from '../../measure/warnings.ts';
import type { Assumed } from '../../run/assumptions.ts';
import type {
  Choice,
  Confirmation,
  LoadFigures,
  Objection,
  SearchRequirement,
  Status,
} from '../choose/choice.ts';
import type { LeftOut } from '../experiments/work-meter.ts';
import type { Availability } from '../failover/availability.ts';
import type { Judgement } from '../verdicts/judge.ts';

/** The figures of a run with faults. */
export interface FailureFigures {
  readonly lostCommits: number | null;
  /** The longest time without a successful write (or read, if nothing writes), in seconds. */
  readonly downtime: number | null;
  /** Whether the figures come from another candidate with the same topology. */
  readonly isShared: boolean;
}

export interface SizedCandidate {
  readonly label: string;
  readonly choice: Choice;
  readonly status: Status;
  /** Why it did not win; null for the winner. */
  readonly reason: string | null;
  /** Null if it is recommended, misses the requirements, or costs too much to be considered. */
  readonly objection: Objection | null;
  /** The charges that do not depend on the load, in US dollars per month; null if unknown. */
  readonly fixedMonthly: number | null;
  /** The longest run that it had. `load` has the highest figures of its peaks, without faults. */
  readonly run: 'screening' | 'confirmation' | null;
  readonly load: LoadFigures | null;
  readonly failure: FailureFigures | null;
  /** That of its topology; present if `drill.availability` is set and the topology was drilled. */
  readonly availability?: Availability;
  /** The requirements that were evaluated for it. */
  readonly checks: readonly Judgement[];
}

export interface Winner extends SizedCandidate {
  /** The longer runs that it passed; null if they were not recorded. */
  readonly confirmation: Confirmation | null;
  /** What to buy and how to configure it, one line each. */
  readonly shoppingList: readonly string[];
  readonly bill: readonly BillItem[];
  /** The resource that is closest to its limit, with its utilization from 0 to 1. */
  readonly busiest: { readonly resource: string; readonly utilization: number } | null;
  readonly data: {
    /** The tables and indexes of the largest server today. */
    readonly bytes: number;
    /** The growth at the scenario's mean load. */
    readonly bytesPerDay: number;
    /** Null if the data does not grow, or the storage grows with it. */
    readonly daysUntilFull: number | null;
  };
  /** The measured ratios of simulated to real CPU-bound throughput. */
  readonly cpuError: ErrorRange;
  /** The ranges of its other figures; null if they were not recorded. */
  readonly ranges: Ranges | null;
  /** The values of a self-contained scenario: the whole one, with this configuration. */
  readonly scenario: Readonly<Record<string, unknown>>;
}

/** The reason for a burstable instance type, with its baseline CPU utilization. */
export interface Burstable {
  readonly reason: 'under-baseline' | 'listed';
  readonly baseline: number;
}

/** The cheapest candidate that also has the margin, and meets the requirements with later data. */
export interface Recommendation extends Winner {
  /** Its index in `candidates`. */
  readonly index: number;
  /** The later data, and the results with it. */
  readonly margin: {
    /** The factor on all CPU times. It is 1, except in some stored results. */
    readonly cpuSlowdown: number;
    /** The days of growth that it allows for; 0 if no candidate allows for `growth_days`. */
    readonly growthDays: number;
    /** The bytes by which the simulated tables were larger than today. */
    readonly addedBytes: number;
    readonly load: LoadFigures;
    readonly checks: readonly ComparisonResult[];
  };
  /** The reason for a burstable instance type, with its baseline CPU utilization; else null. */
  readonly burstable: Burstable | null;
}

export interface Sizing extends Assumed, Readonly<Warned>, Readonly<Matched> {
  readonly scenario: string;
  readonly variant: string;
  readonly seed: number;
  readonly isExhaustive: boolean;
  readonly requirements: readonly SearchRequirement[];
  /** The scenario as written, in a screening run. Its bill is that of its review. */
  readonly current: LoadFigures & {
    /** The checks of `slo` that it misses in that run. */
    readonly missed: readonly ComparisonResult[];
  };
  /** The cheapest candidate that meets the requirements. */
  readonly winner: Winner | null;
  /** It may be `winner` too. Null if no candidate has such a margin, or the match is poor. */
  readonly recommended: Recommendation | null;
  /** Without a winner: the simulated candidate that came closest. */
  readonly nearestMiss: SizedCandidate | null;
  /**
   * Without a winner: the checks that candidates pass in normal running, but that none passes with
   * the scenario's faults. Absent if there are none.
   */
  readonly blockedByFaults?: readonly string[];
  /** Indexes into `candidates`: the nearest in cost, and the best of each storage kind. */
  readonly runnersUp: readonly number[];
  /** The runners-up that the model cannot tell from the leading candidate; absent if none. */
  readonly closeCalls?: readonly CloseCall[];
  /** Indexes into `candidates`: those that no other beats in cost, latency, loss and downtime. */
  readonly frontier: readonly number[];
  /** Present if an optional phase reached its limit of work. */
  readonly leftOut?: readonly LeftOut[];
  /** In order of fixed charges, with those that have none last. */
  readonly candidates: readonly SizedCandidate[];
  readonly counts: {
    readonly candidates: number;
    readonly unavailable: number;
    readonly pruned: number;
    readonly costlier: number;
    readonly simulated: number;
    readonly confirmed: number;
    readonly failureRuns: number;
    /** The candidates whose runs were held to the margin. */
    readonly marginRuns: number;
    /** The peaks of the load, at each of which every simulated candidate ran. */
    readonly peaks: number;
  };
  /** Simulated seconds per run, including the warm-up. */
  readonly seconds: { readonly screening: number; readonly confirmation: number };
  /** Describes the faults behind the loss and downtime figures. */
  readonly failure: string;
}
