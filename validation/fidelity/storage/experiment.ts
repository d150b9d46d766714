/** The form of an experiment on storage architectures, and the means to simulate one. */
import type { RunResult } from '../../../src/index.ts';
import { formatProblem, loadScenario, simulate } from '../simulator.ts';

/** One published ratio or shape beside its simulated counterpart. */
export interface Comparison {
  readonly quantity: string;
  /** The published figure or statement. */
  readonly published: string;
  /** The accepted range, ends included. */
  readonly accepted: readonly [low: number, high: number];
  readonly simulated: number;
}

export interface StorageExperiment {
  /** Such as `P1.1`. */
  readonly id: string;
  readonly title: string;
  readonly source: string;
  /** How the simulated set-up differs from the published one, and the known causes of misses. */
  readonly notes: string;
  run(): Comparison[];
}

/** Simulates a scenario given as plain data, with `--set` changes. */
export function simulated(scenario: object, set: readonly string[] = []): RunResult {
  const loaded = loadScenario(JSON.stringify(scenario), { set });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  const result = simulate(loaded.runs[0]!, { seed: 1 });
  if ('refused' in result) throw new Error(result.refused.map(formatProblem).join('\n'));
  if (result.lawsBroken.length > 0) throw new Error(result.lawsBroken.join('\n'));
  return result;
}

/** Like `simulated`, but returns a metric lookup that throws if a metric has no value. */
export function measure(scenario: object, set: readonly string[] = []): (name: string) => number {
  const result = simulated(scenario, set);
  return (name) => {
    const value = result.metrics[name];
    if (typeof value !== 'number') throw new Error(`the run has no value for ${name}`);
    return value;
  };
}
