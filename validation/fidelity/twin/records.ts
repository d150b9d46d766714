/** The JSON records that pass between the steps of the harness. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

export const QUESTIONS = [
  'doubleLoad',
  'capacity',
  'index',
  'smallBuffers',
  'standby',
  'nearStandby',
  'farStandby',
  'pool',
] as const;

export type Question = (typeof QUESTIONS)[number];

/** The milliseconds that a relay adds to the round trip to each synchronous standby. */
export const STANDBY_DELAYS = { standby: 0, nearStandby: 1, farStandby: 10 } as const;

export type StandbyQuestion = keyof typeof STANDBY_DELAYS;

export function isOfStandby(question: string): question is StandbyQuestion {
  return question in STANDBY_DELAYS;
}

/** An answer to each question, in the unit of `questions.ts`; null if there is none. */
export type Answers = Readonly<Record<Question, number | null>>;

/** A row of pg_stat_statements. */
export interface StatementTotals {
  readonly query: string;
  readonly calls: number;
  readonly rows: number;
  readonly executionMs: number;
  readonly planningMs: number;
  readonly buffers: number;
  readonly reads: number;
  readonly walBytes: number;
}

/** One measured run. A transaction is one run of a pgbench script. */
export interface Observation {
  readonly seconds: number;
  readonly tps: number;
  readonly cpuUtilization: number;
  readonly p99Ms: number;
  readonly writeMeanMs: number;
  readonly buffersPerTransaction: number;
  readonly readsPerTransaction: number;
  readonly statements: readonly StatementTotals[];
}

/** Today's figures: all that a prediction may use. */
export interface Base extends Observation {
  readonly measuredOn: string;
  readonly version: string;
  readonly databaseBytes: number;
  readonly roundTripMs: number;
  /** The measured round trip to each standby. */
  readonly standbyRoundTripMs: Readonly<Record<StandbyQuestion, number>>;
  /** The time that a commit's WAL flush adds at a light load. */
  readonly flushMs: number;
}

/** The import of the server, before its fit. */
export interface Imported {
  /** The version of pgherd that imported it. */
  readonly version: string;
  readonly seconds: number;
}

type Pair = { readonly server: number; readonly model: number } | null;

/** The summary of `pgherd verify --json`. */
export interface Match {
  readonly verdict: 'good' | 'fair' | 'poor';
  readonly totals: Readonly<
    Record<'executionTime' | 'buffers' | 'walBytes' | 'cpuUtilization', Pair>
  > & { readonly uncorrected?: { readonly walBytes: number } };
  readonly overlap: number;
}

export interface Prediction {
  /** The commit of pgherd that made the prediction. */
  readonly commit: string;
  /** Null if `pgherd verify` gave no result. */
  readonly match: Match | null;
  /** The time of the import and of its fit. */
  readonly importSeconds: number;
  readonly pgherd: Answers;
  readonly spreadsheet: Answers;
  /** The message of each command that gave no result. */
  readonly failures: readonly string[];
}

/** A load that the search for the capacity tried. */
export interface Probe {
  readonly rate: number;
  readonly tps: number;
  readonly p99Ms: number;
  readonly passed: boolean;
}

/** The real server's answer to a question in one round. */
export interface Reading {
  /** In the unit of `questions.ts`, and not corrected for the host's drift. */
  readonly value: number;
  /** Today's CPU utilization just before and after; empty if the value is not to be corrected. */
  readonly today: readonly number[];
  readonly probes?: readonly Probe[];
}

export interface Truth {
  /** The length of each measurement. */
  readonly seconds: number;
  /** For each question that was measured, a reading from each round. */
  readonly readings: Readonly<Partial<Record<Question, readonly Reading[]>>>;
}

export interface Result {
  /** The version of pgherd that made the prediction. */
  readonly version: string;
  /** The version that imported the server. It is missing if the import was not stored. */
  readonly importedBy?: string;
  readonly base: Omit<Base, 'statements'>;
  readonly prediction: Prediction;
  readonly truth: Truth;
}

/** Returns null if the file does not exist. */
export function readRecord<T>(file: string): T | null {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as T) : null;
}

export function writeRecord(file: string, record: object): void {
  writeFileSync(file, `${JSON.stringify(record, null, 2)}\n`);
}

/** Returns totals with the WAL before its correction, which is fitted and so proves nothing. */
export function beforeCorrection<Totals extends Partial<Match['totals']>>(totals: Totals): Totals {
  const { walBytes, uncorrected } = totals;
  if (!walBytes || !uncorrected) return totals;
  return { ...totals, walBytes: { ...walBytes, model: uncorrected.walBytes } };
}
