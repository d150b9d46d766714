/** The text that `npm run check:mutants` prints. */
import type { Mistake } from './mistakes.ts';
import type { Findings, Progress } from './search.ts';

const MOST_CHARACTERS = 90;
/** Aligns a row's second line with the path. */
const INDENT = ' '.repeat(12);

function shortened(code: string): string {
  const line = code.replace(/\s+/g, ' ');
  return line.length > MOST_CHARACTERS ? `${line.slice(0, MOST_CHARACTERS)}…` : line;
}

export function describeMistake({ id, path, location, original, replacement }: Mistake): string {
  const change = `${shortened(original)}  →  ${shortened(replacement)}`;
  return `${id}  ${path}:${location.start.line + 1}  ${change}`;
}

function describeFindings({ caughtBy, alone, grouped, isReached }: Findings): string {
  if (caughtBy) return `${caughtBy.file}: ${shortened(caughtBy.test)}`;
  const passed = `passed ${alone.length} files alone and ${grouped.length} in a group`;
  return isReached ? passed : `${passed}; never executed`;
}

/** Returns the catches, the survivors and the score. `filesLeft` is 0 after a whole search. */
export function reportOf(drawn: readonly Mistake[], progress: Progress, filesLeft: number): string {
  const findingsOf = ({ id }: Mistake) => progress.mistakes[id]!;
  const row = (each: Mistake) =>
    `${describeMistake(each)}\n${INDENT}${describeFindings(findingsOf(each))}`;
  const section = (title: string, rows: string[]) => (rows.length > 0 ? [title, ...rows, ''] : []);
  const caught = drawn.filter((each) => findingsOf(each).caughtBy);
  const survivors = drawn.filter((each) => !caught.includes(each));
  const unsound = progress.unsound.map(({ file, test }) => `${file}: ${shortened(test)}`);

  const isGrouped = survivors.some((each) => findingsOf(each).grouped.length > 0);
  const score = `The tests caught ${caught.length} of ${drawn.length} mistakes.`;
  return [
    ...section('Caught, each while planted alone:', caught.map(row)),
    ...section(filesLeft > 0 ? 'Not caught so far:' : 'Survived:', survivors.map(row)),
    ...section('Not counted, because they fail without a mistake:', unsound),
    score,
    ...(isGrouped ? ['In a group, one mistake can hide another, so this is a lower bound.'] : []),
    ...(filesLeft > 0 ? [`${filesLeft} files have yet to run. The same command resumes.`] : []),
  ].join('\n');
}
