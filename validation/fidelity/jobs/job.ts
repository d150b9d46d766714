/** A part of the report is a list of independent jobs, and a function of their outcomes. */
import type { TASKS } from './tasks.ts';

/** A call of one of `TASKS`. Its arguments and its result are plain data. */
export interface Job {
  /** The part of the report under which the job's time is counted. */
  readonly section: string;
  readonly name: string;
  /** A rough guess of its CPU seconds, which only decides the order. */
  readonly cost: number;
  readonly task: keyof typeof TASKS;
  readonly given: readonly unknown[];
}

/** The result of a job, or the message of the error that it threw, on one line. */
export type Outcome<Value> = { readonly value: Value } | { readonly error: string };

export type OutcomeOf = <Value>(job: Job) => Outcome<Value>;

export interface Planned<Result> {
  readonly jobs: readonly Job[];
  finish(outcomeOf: OutcomeOf): Result;
}

/** Calls `action`, and returns an error that it throws as an outcome. */
export function attempt<Value>(action: () => Value): Outcome<Value> {
  try {
    return { value: action() };
  } catch (thrown) {
    return failed(thrown);
  }
}

/** Returns the outcome of a job that threw. */
export function failed(thrown: unknown): Outcome<never> {
  const message = thrown instanceof Error ? thrown.message : String(thrown);
  return { error: message.replace(/\s+/g, ' ') };
}

/** Returns the text that stands in the report for the figures of a job that threw. */
export function failure(error: string): string {
  return `**Failed**: ${error.replaceAll('|', '\\|')}`;
}
