/** The result of a search for the cheapest configuration. It is plain data, as in `--json`. */
import type { ErrorRange } from '../../measure/error-ranges.ts';
import type { BillItem, ComparisonResult } from '../../measure/result.ts';
import type { Warned } from '../../measure/warnings.ts';

/** `local` is self-managed PostgreSQL on the host's own disk. */
export type StorageKind = 'local' | 'rds' | 'aurora' | 'neon' | 'alloydb';

/** A level of synchronous_commit. `remote_write`, `on` and `remote_apply` wait for a standby. */
export type CommitLevel = 'off' | 'local' | 'remote_write' | 'on' | 'remote_apply';

/** A disk to order. Null means the default of its type. */
export interface DiskChoice {
  readonly kind: string;
  readonly iops: number | null;
  readonly bytesPerSecond: number | null;
  readonly bytes: number | null;
}

/** One point of the search space. */
export interface Choice {
  readonly storage: StorageKind;
  /** Null keeps the scenario's hardware. Neon and AlloyDB take only its vCPUs and memory. */
  readonly instance: string | null;
  /** Null keeps the scenario's disk, or means that the storage kind has none. */
  readonly disk: DiskChoice | null;
  /** The number of standbys. */
  readonly replicas: number;
  /** 0 keeps the scenario's pooling. */
  readonly poolSize: number;
  readonly commit: CommitLevel;
}

/**
 * - `winner`: the cheapest candidate that passed the confirmation run;
 * - `passed`: met the requirements in its runs, but costs at least as much;
 * - `failed`: missed a requirement in a simulation;
 * - `pruned`: a bound shows that it must miss a requirement;
 * - `costlier`: not simulated, because its fixed charges rule it out;
 * - `unavailable`: cannot be bought, has no price, or does not fit the scenario;
 * - `undecided`: the search gave up before it reached a verdict.
 */
export type Status =
  | 'winner'
  | 'passed'
  | 'failed'
  | 'pruned'
  | 'costlier'
  | 'unavailable'
  | 'undecided';

/** The figures of a run under load. Times are in seconds. */
export interface LoadFigures {
  /** US dollars per month; null if a price is unknown. */
  readonly monthly: number | null;
  readonly tps: number | null;
  readonly latencyP99: number | null;
  /** The utilization of the busiest server's CPUs and of the busiest disk, from 0 to 1. */
  readonly cpu: number;
  readonly disk: number;
}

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
  /** The charges that do not depend on the load, in US dollars per month; null if unknown. */
  readonly fixedMonthly: number | null;
  /** The longest run that it had, which `load` comes from. */
  readonly run: 'screening' | 'confirmation' | null;
  readonly load: LoadFigures | null;
  readonly failure: FailureFigures | null;
  /** The requirements that were evaluated for it. */
  readonly checks: readonly ComparisonResult[];
}

export interface Winner extends SizedCandidate {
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
  /** The measured ratios of simulated to real CPU-bound throughput for such hardware. */
  readonly cpuError: ErrorRange;
  /** The values of a self-contained scenario that repeats the confirmation run. */
  readonly scenario: Readonly<Record<string, unknown>>;
}

export interface Requirement {
  readonly text: string;
  /** `default` stands in for a missing `slo`; `implied` rules out overload and errors. */
  readonly origin: 'slo' | 'default' | 'implied';
  /** Whether it is judged in the run with faults. */
  readonly isAboutFailure: boolean;
}

export interface Sizing extends Readonly<Warned> {
  readonly scenario: string;
  readonly variant: string;
  readonly seed: number;
  readonly isExhaustive: boolean;
  readonly requirements: readonly Requirement[];
  /** The scenario as written, in a screening run. */
  readonly current: LoadFigures;
  readonly winner: Winner | null;
  /** Without a winner: the simulated candidate that came closest. */
  readonly nearestMiss: SizedCandidate | null;
  /** Indexes into `candidates`: the nearest in cost, and the best of each storage kind. */
  readonly runnersUp: readonly number[];
  /** Indexes into `candidates`: those that no other beats in cost, latency, loss and downtime. */
  readonly frontier: readonly number[];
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
  };
  /** Simulated seconds per run, including the warm-up. */
  readonly seconds: { readonly screening: number; readonly confirmation: number };
  /** Describes the faults behind the loss and downtime figures. */
  readonly failure: string;
}
