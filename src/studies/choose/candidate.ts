/** A candidate during the search, with its runs and the verdict on it. */

import type { CostCategory } from '../../measure/charges.ts';
import type { ErrorRange } from '../../measure/error-ranges.ts';
import type { ComparisonResult } from '../../measure/result.ts';
import type { Availability } from '../failover/availability.ts';
import type { Sample } from '../simulator.ts';
import type { Judgement } from '../verdicts/judge.ts';
import type { Choice, Confirmation, Objection, Status } from './choice.ts';
import type { Setup } from './setup.ts';

export interface Candidate {
  readonly choice: Choice;
  /** Null if it cannot be built or bought. */
  readonly setup: Setup | null;
  /** US dollars per month that do not depend on the load; null if unknown. */
  readonly fixed: number | null;
  /** The least US dollars per month that the estimator expects of each charge for usage. */
  readonly leastUsage: ReadonlyMap<CostCategory, number>;
  /** Null while the search has not decided. */
  status: Status | null;
  reason: string | null;
  /** The requirements that it missed. */
  missed: readonly ComparisonResult[];
  /** The events through which it failed or lacks the margin. */
  events?: readonly string[];
  /** Set if it failed only in the whole scenario, which has jobs. */
  failsWithJobs?: true;
  /** Its screening runs, one for each peak. */
  screened?: readonly Sample[];
  /** Its run of the whole scenario, or else of a cycle at each peak. The first one is billed. */
  confirmed?: readonly Sample[];
  /** Its own run with faults. */
  failure?: Sample;
  /** The availability of its topology. */
  year?: { readonly availability: Availability; readonly check: Judgement };
  /** The results of its checks, and what its runs have covered, once it has had all of them. */
  checks?: readonly Judgement[];
  confirmation?: Confirmation;
  /** Why it is not recommended, whether or not it meets the requirements. */
  objection?: Objection;
  /** The error of its CPU times, fixed when its margin is tested. */
  cpuError?: ErrorRange;
}

/** The parts of a bill that are extrapolated from what a run used. */
export const USAGE: readonly CostCategory[] = [
  'io_requests',
  'cpu_credits',
  'zone_traffic',
  'region_traffic',
  'backups',
];

export function decide(candidate: Candidate, status: Status, reason: string | null): void {
  candidate.status = status;
  candidate.reason = reason;
}

/** Returns the setup of a candidate that is known to be available. */
export function setupOf({ setup }: Candidate): Setup {
  if (setup === null) throw new Error('an unavailable candidate has no setup');
  return setup;
}

export function cents(dollars: number): number {
  return Math.round(100 * dollars) / 100;
}

/** Marks the candidate as failed if it missed anything. */
export function fail(
  candidate: Candidate,
  missed: readonly ComparisonResult[],
  events?: readonly string[],
): void {
  if (missed.length === 0) return;
  if (events) candidate.events = events;
  const known = candidate.missed.filter(({ text }) => !missed.some((each) => each.text === text));
  candidate.missed = [...known, ...missed];
  decide(candidate, 'failed', 'misses');
}

/** Whether the candidate has met the requirements, or still may. */
export function isAlive({ status }: Candidate): boolean {
  return status === null || status === 'passed';
}
