/** Sums up the warnings about guesses that a server's measurements show not to matter. */
import { counted, formatPercent } from '../../kernel/format.ts';
import type { Measured, MeasuredStatement } from '../measured-model.ts';
import type { WarningFinding } from '../problem.ts';

/** A statement with less than this share of the measured execution time decides nothing. */
const MINOR_SHARE = 0.02;

/** Replaces the guesses that do not matter with one warning, which holds them in `guesses`. */
export function withoutMinorGuesses(
  warnings: readonly WarningFinding[],
  measured: Measured | undefined,
): readonly WarningFinding[] {
  if (measured === undefined) return warnings;
  const isFitted = measured.match !== null && measured.match.verdict !== 'poor';
  const minor = isFitted ? new Set(measured.statements.keys()) : minorStatements(measured);
  const isMinor = ({ guessedFor = [] }: WarningFinding) =>
    guessedFor.length > 0 && guessedFor.every((name) => name !== null && minor.has(name));
  const guesses = warnings.filter(isMinor);
  if (guesses.length === 0) return warnings;
  const reason = isFitted
    ? 'were fitted to the server’s measurements'
    : `each have under ${formatPercent(MINOR_SHARE)} of the measured time`;
  const summary: WarningFinding = {
    code: 'minor-guesses',
    path: ['measured'],
    atKey: true,
    what: counted(guesses.length, 'minor guess', 'minor guesses'),
    why: `the statements concerned ${reason}; \`pgherd check\` lists every guess`,
    guesses,
  };
  return [...warnings.filter((each) => !isMinor(each)), summary];
}

function minorStatements({ statements }: Measured): Set<string> {
  const timeOf = ({ rate, executionTime }: MeasuredStatement) => rate * (executionTime ?? 0);
  const total = [...statements.values()].reduce((sum, each) => sum + timeOf(each), 0);
  const minor = [...statements].filter(
    ([, each]) => each.executionTime !== null && timeOf(each) < MINOR_SHARE * total,
  );
  return new Set(minor.map(([name]) => name));
}
