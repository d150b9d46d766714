import type { RunResult } from '../../src/measure/result.ts';
import { type LoadOptions, loadScenario } from '../../src/run/index.ts';
import { simulate } from '../../src/run/simulate.ts';

/** Plays the base of a scenario; throws if it cannot be read or played. */
export function play(text: string, options: LoadOptions = {}): RunResult {
  const loaded = loadScenario(text, { ...options, file: 'published.yaml' });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const result = simulate(loaded.runs[0]!);
  if ('refused' in result) throw new Error(JSON.stringify(result.refused));
  if (result.lawsBroken.length > 0) throw new Error(result.lawsBroken.join('\n'));
  return result;
}

/** A metric that has observations. */
export function metric(result: RunResult, name: string): number {
  const value = result.metrics[name];
  if (value === undefined || value === null) throw new Error(`${name} was not observed`);
  return value;
}
