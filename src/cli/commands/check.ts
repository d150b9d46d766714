import { quotedName } from '../../measure/names.ts';
import { isFolder } from '../../platform/paths.ts';
import { rankedTexts } from '../../report/terminal/study-warnings.ts';
import { shortNames } from '../../report/terminal/tables.ts';
import { formatProblem } from '../../scenario/problem.ts';
import type { PlannedRun, Source } from '../../workers/model.ts';
import { EXIT, type ExitStatus, refuse } from '../exit.ts';
import { openScenario } from '../files.ts';
import type { Io } from '../io.ts';
import { scenarioWarnings } from '../scenario-warnings.ts';
import { estimateLines } from './check-estimate.ts';

const MOST_NAMES = 8;
/** With more files, estimates are made only on request, as each needs trial runs. */
const MOST_ESTIMATES = 3;

export interface CheckOptions {
  set?: string[];
  estimate?: boolean;
  questions?: boolean;
}

/** `pgherd check FILE...`: prints every problem in the files, and how long their runs take. */
export async function checkCommand(
  given: readonly string[],
  options: CheckOptions,
  io: Io,
): Promise<ExitStatus> {
  let status: ExitStatus = EXIT.held;
  const courses = await Promise.all(
    given.map((each) => (isFolder(each) ? lessonsIn(each, io) : [each])),
  );
  if (courses.includes(null)) status = EXIT.badInput;
  const files = courses.flatMap((each) => each ?? []);
  const estimates = options.estimate ?? files.length <= MOST_ESTIMATES;
  for (const file of files) {
    const valid = await checkOne(file, options, estimates, io);
    if (!valid) status = EXIT.badInput;
  }
  return status;
}

/** Returns the files of a course, or prints its problems and returns null. */
async function lessonsIn(folder: string, io: Io): Promise<string[] | null> {
  const course = await (await import('../play/course.ts')).packCourse(folder, io.model);
  if (course.ok) return course.files.map(({ inputs }) => inputs[0]!);
  refuse(course.messages, io);
  return null;
}

async function checkOne(
  file: string,
  options: CheckOptions,
  estimates: boolean,
  io: Io,
): Promise<boolean> {
  const found = await openScenario(file, io.scenarios);
  if (!found.ok) {
    io.stderr.write(`pgherd: ${found.message}\n`);
    return false;
  }
  const loaded = await io.model.load(found.source, options.set ?? []);
  if (!loaded.ok) {
    for (const problem of loaded.problems) io.stderr.write(`${formatProblem(problem)}\n`);
    return false;
  }
  const { runs } = loaded.scenario;
  const isValid = await printVerdict(found.source, runs, options, estimates, io);
  for (const text of rankedTexts(scenarioWarnings(loaded.scenario, runs, true), () => true))
    io.stderr.write(`${text}\n`);
  return isValid;
}

/** Prints why the runs cannot start, or else their names. Returns whether they can. */
async function printVerdict(
  source: Source,
  runs: readonly PlannedRun[],
  { set = [], questions: simulates = false }: CheckOptions,
  estimates: boolean,
  io: Io,
): Promise<boolean> {
  const refusals = new Set<string>(); // report an error shared by several runs once
  for (const run of runs) {
    for (const problem of await run.refusals()) refusals.add(formatProblem(problem));
  }
  const [first, ...others] = runs.flatMap(({ run }) => run ?? []);
  if (first && 'compare' in first.written)
    for (const each of (await import('../compare/question.ts')).problemsInQuestion(first, others))
      refusals.add(each);
  for (const refusal of refusals) io.stderr.write(`${refusal}\n`);
  if (refusals.size > 0) return false;
  // With --set, the player leaves the questions out.
  const base = runs[0]?.run?.scenario;
  const taught = base?.questions ?? base?.exercises ?? (simulates ? base?.steps : undefined);
  const hasQuestions = set.length === 0 && taught !== undefined;
  const questions = hasQuestions
    ? await (await import('../play/questions.ts')).checkQuestions(source, simulates)
    : { problems: [], lines: simulates ? ['no questions'] : [] };
  for (const problem of questions.problems) io.stderr.write(`${formatProblem(problem)}\n`);
  if (questions.problems.length > 0) return false;
  const all = runs.map(({ run, variant }) => run?.name ?? variant);
  const names = shortNames(all).slice(0, MOST_NAMES).map(quotedName);
  const more = runs.length > MOST_NAMES ? ` and ${runs.length - MOST_NAMES} more` : '';
  const count = runs.length === 1 ? '1 run' : `${runs.length} runs`;
  io.stdout.write(`${source.file}: valid, with ${count}: ${names.join(', ')}${more}\n`);
  for (const line of questions.lines) io.stdout.write(`  ${line}\n`);
  const resolved = runs.flatMap(({ run }) => run ?? []);
  if (estimates && resolved.length > 0 && !resolved.some(({ scenario }) => scenario.steps))
    for (const line of await estimateLines(resolved)) io.stdout.write(`  ${line}\n`);
  return true;
}
