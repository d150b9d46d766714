/** Formats the warnings that loading a scenario gave, for standard error. */
import { shortNames } from '../report/terminal/tables.ts';
import { formatProblem, listed, problemText } from '../scenario/problem.ts';
import type { LoadedScenario, PlannedRun } from '../workers/model.ts';

/** Returns the base's warnings, then each further warning of `runs` once, with the runs' names. */
export function scenarioWarnings(
  { warnings: ofBase }: LoadedScenario,
  runs: readonly PlannedRun[],
): string[] {
  const known = new Set(ofBase.map(problemText));
  const variantsOf = new Map<string, Set<string>>();
  for (const { variant, warnings = [] } of runs) {
    for (const warning of warnings.filter((each) => !known.has(problemText(each)))) {
      const text = formatProblem(warning);
      variantsOf.set(text, (variantsOf.get(text) ?? new Set<string>()).add(variant));
    }
  }
  return [
    ...ofBase.map(formatProblem),
    ...[...variantsOf].map(([text, names]) => `${text} (in ${listed(shortNames([...names]), 3)})`),
  ];
}
