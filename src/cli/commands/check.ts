import { shortNames } from '../../report/terminal/tables.ts';
import { formatProblem, listed, problemText } from '../../scenario/problem.ts';
import type { LoadedScenario } from '../../workers/model.ts';
import { EXIT, type ExitStatus } from '../exit.ts';
import { findScenario } from '../files.ts';
import type { Io } from '../io.ts';
import { estimateLines } from './check-estimate.ts';

const MOST_NAMES = 8;
/** With more files, estimates are made only on request, as each needs trial runs. */
const MOST_ESTIMATES = 3;

export interface CheckOptions {
  set?: string[];
  estimate?: boolean;
}

/** `pgherd check FILE...`: prints every problem in the files, and how long their runs take. */
export async function checkCommand(
  files: readonly string[],
  options: CheckOptions,
  io: Io,
): Promise<ExitStatus> {
  let status: ExitStatus = EXIT.held;
  const estimates = options.estimate ?? files.length <= MOST_ESTIMATES;
  for (const file of files) {
    const valid = await checkOne(file, options.set ?? [], estimates, io);
    if (!valid) status = EXIT.badInput;
  }
  return status;
}

/** Returns each warning that the base does not have once, with the runs that have it. */
function variantWarnings({ runs, warnings: ofBase }: LoadedScenario): string[] {
  const known = new Set(ofBase.map(problemText));
  const variantsOf = new Map<string, string[]>();
  for (const { variant, warnings = [] } of runs) {
    for (const warning of warnings.filter((each) => !known.has(problemText(each)))) {
      const text = formatProblem(warning);
      if (!variantsOf.has(text)) variantsOf.set(text, []);
      variantsOf.get(text)!.push(variant);
    }
  }
  return [...variantsOf].map(([text, names]) => `${text} (in ${listed(shortNames(names), 3)})`);
}

async function checkOne(
  file: string,
  set: readonly string[],
  estimates: boolean,
  io: Io,
): Promise<boolean> {
  const found = findScenario(file, io.scenarios);
  if (!found.ok) {
    io.stderr.write(`pgherd: ${found.message}\n`);
    return false;
  }
  const loaded = await io.model.load(found.source, set);
  if (!loaded.ok) {
    for (const problem of loaded.problems) io.stderr.write(`${formatProblem(problem)}\n`);
    return false;
  }
  const { runs, warnings } = loaded.scenario;
  for (const warning of warnings) io.stderr.write(`warning: ${formatProblem(warning)}\n`);
  for (const warning of variantWarnings(loaded.scenario)) io.stderr.write(`warning: ${warning}\n`);
  const refusals = new Set<string>(); // report an error shared by several runs once
  for (const run of runs) {
    for (const problem of await run.refusals()) refusals.add(formatProblem(problem));
  }
  for (const refusal of refusals) io.stderr.write(`${refusal}\n`);
  if (refusals.size > 0) return false;
  const names = shortNames(runs.map((run) => run.variant)).slice(0, MOST_NAMES);
  const more = runs.length > MOST_NAMES ? ` and ${runs.length - MOST_NAMES} more` : '';
  const count = runs.length === 1 ? '1 run' : `${runs.length} runs`;
  io.stdout.write(`${found.source.file}: valid, ${count}: ${names.join(', ')}${more}\n`);
  const resolved = runs.flatMap(({ run }) => run ?? []);
  if (estimates && resolved.length > 0)
    for (const line of await estimateLines(resolved)) io.stdout.write(`  ${line}\n`);
  return true;
}
