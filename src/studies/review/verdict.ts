/** Turns the evidence of a review into a verdict. It runs nothing. */

import { formatPercent } from '../../kernel/format.ts';
import { type Judgement, missedOf, undecidedOf } from '../verdicts/judge.ts';
import { describeUnmeasured } from './figures.ts';
import { excessesOver, isSaturated, type Margin } from './margin.ts';
import type { Review } from './result.ts';

export interface Verdict {
  /** Only a confirmation `meets` the requirements; a screening is at best `undecided`. */
  readonly status: 'meets' | 'misses' | 'undecided' | 'overloaded';
  /** Why the status is not `meets`. */
  readonly reason: string | null;
  /** Describes the busiest resource above the margin; null if there is none. */
  readonly excess: string | null;
  /** Those of the review, the implied ones that it misses, and that of a stated margin. */
  readonly checks: readonly Judgement[];
}

/** A margin that is not stated decides only `excess`. Without any, saturation passes too. */
export function verdictOf(review: Review, margin: Margin | null): Verdict {
  const overload = overloadOf(review, margin);
  const { excess, stated } = judgeMargin(review, margin);
  const checks = [...review.checks, ...(overload ? [] : missedOf(review.implied)), ...stated];
  const verdict = { ...statusOf(overload, checks), excess, checks };
  const open =
    review.depth === 'screen' ? 'it was only screened' : describeUnmeasured(review.groups);
  if (open === null || verdict.status !== 'meets') return verdict;
  return { ...verdict, status: 'undecided', reason: `undecided: ${open}` };
}

/** Returns why the servers do not carry the load; null if they do. */
export function overloadOf(
  { saturations, overload }: Pick<Review, 'saturations' | 'overload'>,
  margin: Margin | null,
): string | null {
  const found = margin && saturations.find(({ utilization }) => isSaturated(margin, utilization));
  return found?.text ?? overload;
}

function judgeMargin(
  { resources }: Review,
  margin: Margin | null,
): { excess: string | null; stated: Judgement[] } {
  if (margin === null) return { excess: null, stated: [] };
  const above = resources.find((each) => excessesOver(margin, { resources: [each] }).length > 0);
  const excess = above ? `${above.name} is ${formatPercent(above.utilization)} busy` : null;
  const shown = above ?? resources.find(({ kind }) => kind === 'cpu' || kind === 'disk');
  if (!margin.isStated || shown === undefined) return { excess, stated: [] };
  const text = `size.max_utilization: ${formatPercent(margin.cpu)}`;
  const check = { text, left: shown.utilization, right: margin.cpu, holds: excess === null };
  return { excess, stated: [excess === null ? check : { ...check, reason: excess }] };
}

export function statusOf(
  overload: string | null,
  checks: readonly Judgement[],
): Pick<Verdict, 'status' | 'reason'> {
  const [missed, open] = [missedOf(checks), undecidedOf(checks)];
  if (overload !== null)
    return { status: 'overloaded', reason: `does not carry the load: ${overload}` };
  if (missed.length > 0) return { status: 'misses', reason: `misses ${describeChecks(missed)}` };
  if (open.length === 0) return { status: 'meets', reason: null };
  return { status: 'undecided', reason: `undecided: ${describeChecks(open)}` };
}

export function describeChecks(checks: readonly Judgement[]): string {
  return checks.map(({ text, reason }) => (reason ? `${text} (${reason})` : text)).join(' and ');
}
