/** Turns the evidence of a review into a verdict. It runs nothing. */

import type { Judgement } from '../verdicts/judge.ts';
import { missedOf, undecidedOf } from '../verdicts/judge.ts';

export function verdictOf(overload: string | null, checks: readonly Judgement[]) {
  const [missed, open] = [missedOf(checks), undecidedOf(checks)];
  if (overload !== null)
    return { status: 'overloaded', reason: `does not carry the load: ${overload}` } as const;
  if (missed.length > 0)
    return { status: 'misses', reason: `misses ${describeChecks(missed)}` } as const;
  if (open.length === 0) return { status: 'meets', reason: null } as const;
  return { status: 'undecided', reason: `undecided: ${describeChecks(open)}` } as const;
}

export function describeChecks(checks: readonly Judgement[]): string {
  return checks.map(({ text, reason }) => (reason ? `${text} (${reason})` : text)).join(' and ');
}
