/** Plants one cause in a drawn scenario, and judges the first sentence of its explanation. */

import { Simulation } from '../../src/kernel/index.ts';
import { explanation } from '../../src/report/answer/cause.ts';
import { formatProblem, type LoadOptions, loadScenario } from '../../src/run/index.ts';
import { simulate } from '../../src/run/simulate.ts';
import type { PlanRequest } from '../../src/sql/compile/request.ts';
import { ask } from '../../src/sql/planner/ask.ts';
import type { PlanningServer } from '../../src/sql/planner/pglite.ts';
import { onceIn } from '../../src/testing/choices.ts';
import { BOTTLENECK_ROWS, BOTTLENECK_WORDS } from './bottleneck-rows.ts';
import { DEPENDENCY_ROWS, DEPENDENCY_WORDS } from './dependency-rows.ts';
import { FAILURE_ROWS, FAILURE_WORDS } from './failure-rows.ts';
import { addDecoys, drawHealthy } from './healthy.ts';
import type { Row, Vocabulary } from './row.ts';

export const ROWS: readonly Row[] = [...FAILURE_ROWS, ...BOTTLENECK_ROWS, ...DEPENDENCY_ROWS];
export const WORDS: Vocabulary = { ...FAILURE_WORDS, ...BOTTLENECK_WORDS, ...DEPENDENCY_WORDS };

/** `missed` means that the sentence names no cause, and `wrong` that it names another one. */
export type Grade = 'named' | 'missed' | 'wrong';

export interface Case {
  readonly grade: Grade;
  readonly sentence: string;
  /** The scenario, as JSON. */
  readonly text: string;
}

/** Runs the case of a row and a seed. Two cases in three have decoys. */
export async function runCase(
  row: Row,
  seed: number,
  planner: () => Promise<PlanningServer>,
): Promise<Case> {
  const choices = new Simulation(seed).random(row.name);
  const drawn = drawHealthy(choices, row.needs);
  const subject = row.plant(drawn);
  if (!row.hasNoDecoy && !onceIn(choices, 3)) addDecoys(drawn);
  const text = JSON.stringify(drawn.scenario);
  const loaded = loadScenario(text, row.hasSchema ? await plansFor(text, await planner()) : {});
  const result = loaded.ok
    ? simulate(loaded.runs[0]!, { samplesWaits: true })
    : { refused: loaded.problems };
  if ('refused' in result)
    throw new Error(`${row.name}, seed ${seed}: ${result.refused.map(formatProblem)}\n${text}`);
  const [sentence] = explanation(result, false).split(/(?<=\.)\s(?=[A-Z\d])/);
  return { grade: gradeOf(row, subject, sentence!), sentence: sentence!, text };
}

export async function plansFor(text: string, postgres: PlanningServer): Promise<LoadOptions> {
  const requests: PlanRequest[] = [];
  loadScenario(text, { plans: (request) => void requests.push(request) });
  const answer = await ask(postgres, requests[0]!);
  return { plans: () => answer };
}

export function gradeOf(row: Row, subject: string | undefined, sentence: string): Grade {
  const [, blamed] = / because (.*?)(?:, after which |\.$)/.exec(sentence) ?? [];
  if (blamed === undefined)
    return row.cause === null && sentence.startsWith('No client suffers') ? 'named' : 'missed';
  const causes = Object.keys(WORDS).filter((cause) => WORDS[cause]!.test(blamed));
  const isAlone = causes.every((cause) => cause === row.cause || row.alike?.includes(cause));
  const hasSubject = subject === undefined || new RegExp(`\\b${subject}\\b`).test(blamed);
  return causes.includes(row.cause!) && isAlone && hasSubject ? 'named' : 'wrong';
}
