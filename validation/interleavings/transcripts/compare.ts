/** Compares pgherd's answers with a recorded transcript, and describes the differences. */
import { simulateScript } from './replay.ts';
import { type Staging, stageScript, writeStepScenario } from './scenario.ts';
import type { Ending, Transcript } from './transcript.ts';

/** Describes the first statement that differs, or why the run failed. Null if all agree. */
export async function findFirstDifference(
  real: Transcript,
  staging: Staging = stageScript(real),
): Promise<string | null> {
  const model = await simulateScript(real, staging).catch(String);
  if (typeof model === 'string') return `${real.name}: ${model}`;
  const answers = describeAnswers(real, model);
  const index = answers.findIndex((lines) => lines.length > 1);
  if (index < 0) return null;
  const { session, sql } = real.steps[index]!;
  return [`${real.name}, ${session}: ${sql}`, ...answers[index]!].join('\n  ');
}

/** Returns a scenario that `pgherd run` accepts, with the answers as comments. */
export async function writeBothAnswers(real: Transcript, staging: Staging): Promise<string> {
  const model = await simulateScript(real, staging).catch(String);
  if (typeof model !== 'string') return writeStepScenario(staging, describeAnswers(real, model));
  const scenario = writeStepScenario(staging, describeAnswers(real, real.results));
  return scenario + model.replace(/^/gm, '# !! pgherd: ');
}

/** Returns a line with PostgreSQL's answer for each step, and one with pgherd's if it differs. */
function describeAnswers({ results }: Transcript, model: readonly Ending[]): string[][] {
  return results.map((ending, index) => {
    const expected = describeEnding(ending, index);
    const actual = describeEnding(model[index]!, index);
    if (expected === actual) return [`[${index}] ${expected}`];
    return [`[${index}] PostgreSQL: ${expected}`, `!! pgherd: ${actual}`];
  });
}

function describeEnding({ answer, endedAt }: Ending, index: number): string {
  return endedAt === index ? answer : `${answer} (ends in [${endedAt}])`;
}
