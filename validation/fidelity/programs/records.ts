/** The JSON records that pass between the steps. */
import type { Match } from '../../../src/measure/match.ts';

/** Each program is imported once with its statement log, and once without. */
export const IMPORTS = ['with-log', 'without-log'] as const;

export type Import = (typeof IMPORTS)[number];

/** The real server's answers for a blind test. */
export interface Truth {
  readonly smallSharedBuffers: string;
  readonly readsPerRequest: number;
}

/** The program and its server while they were imported. */
export interface Sample {
  readonly measuredOn: string;
  /** The version of pgherd that imported the server. It is missing if the import was not stored. */
  readonly importedBy?: string;
  readonly title: string;
  readonly description: string;
  /** The program's version and registry. */
  readonly origin: string;
  readonly postgres: string;
  readonly databaseBytes: number;
  readonly logFormat: string;
  readonly requestsPerSecond: number;
  readonly cpuUtilization: number;
  /** Null unless the program is a blind test. */
  readonly truth: Truth | null;
}

/** What pgherd made of one import. A figure is null if its command gave no result. */
export interface Outcome {
  readonly match:
    | (Pick<Match, 'verdict' | 'reasons' | 'overlap'> & { totals: Partial<Match['totals']> })
    | null;
  readonly readsPerRequest: number | null;
  /** The message of each command that gave no result. */
  readonly failures: readonly string[];
}

export interface Result {
  /** The version and the commit of pgherd that made the predictions. */
  readonly version: string;
  readonly commit: string;
  readonly sample: Sample;
  readonly outcomes: Readonly<Record<Import, Outcome>>;
}
