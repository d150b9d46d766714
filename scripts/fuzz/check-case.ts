/** The property that every scenario must have, whatever its topology and faults. */
import type { RunResult } from '../../src/measure/result.ts';
import { loadScenario } from '../../src/run/load.ts';
import { simulate } from '../../src/run/simulate.ts';
import { problemText } from '../../src/scenario/problem.ts';
import type { Run } from '../../src/scenario/variants.ts';

/** Runs a scenario given as YAML text. Throws if it is refused. */
export function resultOf(text: string): RunResult {
  const loaded = loadScenario(text);
  if (!loaded.ok) throw new Error(loaded.problems.map(problemText).join('\n'));
  const result = simulate(loaded.runs[0]!);
  if ('refused' in result) throw new Error(result.refused.map(problemText).join('\n'));
  return result;
}

/** As in pg_replication_slots, safe_wal_size is negative until a checkpoint removes the WAL. */
const MAY_BE_NEGATIVE = /\.safe_wal_size$/;

/** Failed consistency checks, and metrics, series and events with an impossible number. */
export function defectsIn({ lawsBroken, metrics, series, events }: RunResult): string[] {
  const isImpossible = (value: number | null) =>
    value !== null && !(value >= 0 && value < Number.POSITIVE_INFINITY);
  return [
    ...lawsBroken.map((law) => `failed consistency check: ${JSON.stringify(law)}`),
    ...Object.entries(metrics)
      .filter(([name, value]) =>
        isImpossible(MAY_BE_NEGATIVE.test(name) ? Math.abs(value ?? 0) : value),
      )
      .map(([name, value]) => `metric ${name} is ${value}`),
    ...Object.entries(series)
      .filter(([, { v: values }]) => values.some(isImpossible))
      .map(([name, { v: values }]) => `series ${name} has ${values.find(isImpossible)}`),
    ...events
      .filter(({ text }) =>
        /\b(NaN|undefined|Infinity)\b|\[object | -\d[\d.]* [kMGm]?[Bs]\b/.test(text),
      )
      .map(({ text }) => `event: ${text}`),
  ];
}

/** Simulates a run and lists its defects, including an internal error or a stalled clock. */
export function defectsOf(run: Run): string[] {
  try {
    const result = simulate(run);
    return 'refused' in result ? [] : defectsIn(result);
  } catch (thrown) {
    const lines = String((thrown as Error).stack ?? thrown).split('\n');
    return [`internal error: ${lines.slice(0, 7).join('\n')}`];
  }
}
