/** Runs a script in pgherd, and returns its answers in the form of a recording. */
import { formatProblem, loadScenario } from '../../../src/index.ts';
import { simulate } from '../../../src/run/simulate.ts';
import { loadSteps } from '../../../src/workers/load-steps.ts';
import { type Staging, stageScript, writeStepScenario } from './scenario.ts';
import { type Ending, formatAnswer, type Script } from './transcript.ts';

/** Simulates a script. Throws if the scenario is rejected or a consistency check fails. */
export async function simulateScript(
  script: Script,
  staging: Staging = stageScript(script),
): Promise<Ending[]> {
  await loadSteps();
  const loaded = loadScenario(writeStepScenario(staging));
  if (!loaded.ok) throw new Error(formatProblem(loaded.problems[0]!));
  const result = simulate(loaded.runs[0]!, { isBrief: true });
  if ('refused' in result) throw new Error(formatProblem(result.refused[0]!));
  if (result.lawsBroken.length > 0) throw new Error(result.lawsBroken.join('; '));
  const { steps, normalize } = staging;
  const endings = script.steps.map((_, index) => ({ endedAt: index, answer: '' }));
  for (const entry of result.transcript ?? []) {
    const { index, isDrawn } = steps[entry.step]!;
    if (!isDrawn) continue;
    endings[index] = {
      endedAt: steps[entry.endedInStep ?? steps.length]?.index ?? script.steps.length,
      answer: entry.refusal ?? formatAnswer(script.steps[index]!.sql, entry),
    };
  }
  return normalize?.(endings) ?? endings;
}
