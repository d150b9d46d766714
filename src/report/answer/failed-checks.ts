/** The checks that a run fails, and the reasons why it decides nothing. */

import { checksOf, failedChecksOf } from '../../measure/checks.ts';
import type { RunResult } from '../../measure/result.ts';
import { sides } from '../../scenario/checks/display.ts';
import { namesRun } from '../../scenario/checks/expression.ts';
import { type Content, html } from '../html/markup.ts';
import { couldFailFor } from './gaps.ts';
import { withQuotes } from './sentences.ts';

export interface FailedCheck {
  /** The check as it is written, or the name of an invariant. */
  readonly text: string;
  readonly observed: string;
  readonly isInvariant: boolean;
}

/** Returns the checks and invariants that a run failed, each with what was observed. */
export function failedChecks(run: RunResult): FailedCheck[] {
  const checks = failedChecksOf(run).map((each) => ({
    text: each.text,
    observed: sides(each),
    isInvariant: false,
  }));
  const invariants = run.invariants
    .filter(({ verdict }) => verdict === 'broken')
    .map(({ name, who, why = 'violated' }) => ({
      text: name,
      observed: who ? `${who}: ${why}` : why,
      isInvariant: true,
    }));
  return [...checks, ...invariants];
}

/** Returns a clause with "because" on why some runs are inconclusive; null if it is not known. */
export function whyInconclusive(runs: readonly RunResult[]): Content {
  const precondition = runs.flatMap(({ observe }) => observe).find(({ holds }) => !holds);
  const undecided = precondition ?? runs.flatMap(checksOf).find((each) => each.undecided);
  if (undecided?.undecided && (namesRun(undecided.text) || !runs.some((run) => run.estimated))) {
    const why = undecided.gaps ? couldFailFor(undecided.gaps) : sides(undecided);
    return html`, because <code>${undecided.text}</code> is undecided (${why})`;
  }
  if (undecided?.undecided)
    return html`, because --fast cannot decide <code>${undecided.text}</code>`;
  if (precondition) {
    const subject = html`the precondition <code>${precondition.text}</code>`;
    return html`, because ${subject} was not met (${sides(precondition)})`;
  }
  const all = runs.flatMap(({ invariants }) => invariants);
  const idle = all.find(({ verdict }) => verdict === 'not observed');
  if (idle && runs.some(({ estimated }) => estimated))
    return html`, because --fast cannot decide <code>${idle.name}</code>`;
  if (idle === undefined) return null;
  const state = idle.undecided ? 'is undecided' : 'was never exercised';
  const why = idle.gaps ? couldFailFor(idle.gaps) : idle.reason;
  const reason = why ? html` (${withQuotes(why)})` : null;
  return html`, because the invariant <code>${idle.name}</code> ${state}${reason}`;
}
