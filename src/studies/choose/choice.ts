/** What a search chooses among, and what it finds out about a choice. All of it is plain data. */
import type { Matched } from '../../measure/match.ts';
import type { ComparisonResult } from '../../measure/result.ts';
import type { Assumed } from '../../run/assumptions.ts';
import type { DiskChoice } from '../experiments/hardware.ts';

export type { DiskChoice };

/** The name of a managed service, or `local` for self-managed PostgreSQL. */
export type StorageKind = string;

/** A level of synchronous_commit. `remote_write`, `on` and `remote_apply` wait for a standby. */
export type CommitLevel = 'off' | 'local' | 'remote_write' | 'on' | 'remote_apply';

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
  /** Present if the standbys get an HA manager although `slo` does not ask for one. */
  readonly failover?: true;
}

/**
 * - `winner`: the cheapest candidate that passed the confirmation run;
 * - `passed`: met the requirements in its runs, but costs at least as much;
 * - `failed`: missed a requirement in a simulation;
 * - `pruned`: a bound, or the run of equivalent hardware, shows that it must miss a requirement;
 * - `costlier`: not simulated, because its fixed charges rule it out;
 * - `unavailable`: cannot be bought, has no price, or does not fit the scenario;
 * - `undecided`: the search gave up before it reached a verdict.
 */
export type Status =
  'winner' | 'passed' | 'failed' | 'pruned' | 'costlier' | 'unavailable' | 'undecided';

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

/**
 * Why a candidate is not recommended:
 *
 * - `margin`: it is too busy or misses a requirement, today or later, or is predicted to;
 * - `burstable`: it spends too many CPU credits over the day;
 * - `disk`: its disk is full before the end of `growth_days`.
 */
export interface Objection {
  readonly kind: 'margin' | 'burstable' | 'disk';
  readonly text: string;
  /** The checks that it missed, which `text` quotes. */
  readonly missed: readonly ComparisonResult[];
}

/** What the runs that confirmed a candidate have covered. */
export interface Confirmation {
  readonly seeds: readonly number[];
  /** Whether the whole scenario ran, beside the runs at its peaks. */
  readonly hasWholeScenario: boolean;
  /** The measured share of a checkpoint cycle, from 0 to 1; 1 if nothing is written. */
  readonly cycleShare: number;
  /** The vacuums that completed in the runs of those cycles. */
  readonly vacuums: number;
  /** The checks whose margin is within the noise, each with its results on several seeds. */
  readonly withinNoise: readonly (readonly ComparisonResult[])[];
}

export interface SearchRequirement {
  readonly text: string;
  /** `default` stands in for a missing `slo`; `implied` rules out overload and errors. */
  readonly origin: 'slo' | 'drill' | 'default' | 'implied';
  /** Whether it is judged in the run with faults. */
  readonly isAboutFailure: boolean;
}

/** What the estimator expects. It allows for no requirement on failures. */
export interface HardwareEstimate extends Assumed, Matched {
  /** One for each design, or one for the scenario. */
  readonly options: readonly LikelyHardware[];
}

export interface LikelyHardware {
  readonly name: string;
  readonly servers: number;
  /** Null if no machine is expected to carry the load with the margin. */
  readonly label: string | null;
  /** US dollars a month, without the charges that depend on usage; null if compute is one. */
  readonly fixedMonthly: number | null;
}

export function waitsForStandby(level: CommitLevel): boolean {
  return level !== 'off' && level !== 'local';
}

/** Candidates with the same key differ only in their hardware. */
export function topologyOf({ choice }: { choice: Choice }): string {
  const { storage, replicas, commit, poolSize, failover = false } = choice;
  return `${storage} ${replicas} ${commit} ${poolSize} ${failover}`;
}
