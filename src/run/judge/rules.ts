/** The rules that give a check its reason, in the order in which they apply. */

import type { Concern } from '../../measure/meaning.ts';
import { read } from '../../measure/reading.ts';
import { possibleDowntime } from '../../measure/requests/required.ts';
import { isLongestDowntime } from '../../measure/resolve.ts';
import { subjectsOf, undecidedByGaps } from '../../measure/uncertainty/gaps.ts';
import type { Unfinished } from '../../measure/unfinished/entry.ts';
import { worsensForGood } from '../../measure/unfinished/lasting.ts';
import { reaches } from '../../measure/unfinished/reach.ts';
import type { BoundCheck, Term } from './bound-check.ts';
import { gapsBreaking } from './gaps.ts';
import { GUESSED_GROUPING, needsGrouping } from './guessed-grouping.ts';
import type { Reason } from './reason.ts';
import { findMissingSamples, findUnserved } from './samples.ts';
import { whyIdle, whyNothingCounted } from './work.ts';

const MEASURED: Reason = { kind: 'measured' };
const ONLY_STEPS = 'only a workload counts towards this metric; give a step an `expect` instead';

export function findReason(bound: BoundCheck): Reason {
  const reason = findReasonAsSimulated(bound);
  const hasPassed =
    reason.kind === 'measured' ? bound.outcome.holds : reason.kind === 'no-failover-needed';
  const gaps = hasPassed && bound.section === 'slo' ? gapsBreaking(bound) : [];
  const why = undecidedByGaps(gaps);
  return why === null ? reason : { kind: 'gap', why, gaps: subjectsOf(gaps) };
}

function findReasonAsSimulated(bound: BoundCheck): Reason {
  const { obstacle, outcome, section, isExcerpt } = bound;
  if (obstacle !== null) return { kind: 'no-evidence', why: obstacle };
  const isOfClients = bound.terms.some(({ metric }) => metric.needs === 'transactions');
  if (bound.hasOnlySteps && isOfClients) return { kind: 'no-evidence', why: ONLY_STEPS };
  const isGuessed = bound.terms.some(
    ({ metric, run }) => run.guessedGrouping && needsGrouping(metric),
  );
  if (isGuessed && section !== 'plain') return { kind: 'no-evidence', why: GUESSED_GROUPING };
  // A study has other runs, so one without the clients' work does not fail a check either.
  const noWork = section === 'slo' ? findMissingWork(bound) : null;
  if (noWork && isExcerpt) return noWork;
  if (outcome.why !== undefined) {
    const reason =
      section === 'slo'
        ? (explainNoFailover(bound) ?? findOutageWithoutSamples(bound) ?? noWork)
        : null;
    return reason ?? { kind: 'no-samples', why: outcome.why };
  }
  if (!outcome.holds) return findUnserved(bound) ?? MEASURED;
  if (section === 'plain') return MEASURED;
  if (section === 'expect') {
    const open = isLimit(bound) ? findOpenWork(bound, worstForExpectation) : null;
    return findUnnoticedOutage(bound) ?? open ?? findShardOutage(bound) ?? MEASURED;
  }
  if (bound.failsAt(Infinity, ...bound.terms.filter(isOngoing))) return { kind: 'ongoing-outage' };
  const open = findOpenWork(bound, worstPossible);
  if (open?.kind === 'lasting-harm' && !noWork) return open;
  return (
    noWork ??
    findUnnoticedOutage(bound) ??
    open ??
    findMissingSamples(bound) ??
    findUnseenStalls(bound) ??
    MEASURED
  );
}

function findMissingWork({ terms }: BoundCheck): Reason | null {
  const [why] = terms.flatMap(
    ({ metric, run: { metrics } }) =>
      whyNothingCounted(metric, metrics) ?? whyIdle(metric, metrics) ?? [],
  );
  return why === undefined ? null : { kind: 'no-work', why };
}

/**
 * Judges a limit on the time of failovers in a run that had none. Returns null for other checks.
 */
function explainNoFailover(bound: BoundCheck): Reason | null {
  const missing = bound.terms.filter(({ value }) => value === null);
  const isOfFailovers = missing.every(({ metric }) => metric.concern === 'failover');
  const [term] = missing;
  if (!term || !isOfFailovers || bound.failsAt(0, ...missing)) return null;
  const { metrics, unfinished = [] } = term.run;
  const seconds = read(metrics).value('outage.unwritable');
  const hadNone = metrics['failover.count'] === 0;
  const isLate = seconds !== null && bound.failsAt(seconds, ...missing);
  if (hadNone && isLate && term.metric.quantity === 'failover.total')
    return { kind: 'missed-failover', seconds };
  const entry = unfinished.find((each) => each.kind === 'primary' || reaches(each, term.metric));
  if (entry) return { kind: entry.isLasting ? 'lasting-harm' : 'unfinished', entry };
  const isDown = unfinished.some(
    ({ kind, operation }) => kind === 'outage' && operation === 'write',
  );
  return hadNone && !isLate && !isDown ? { kind: 'no-failover-needed' } : null;
}

/** Finds the lasting harm that has kept a metric from getting any sample. */
function findOutageWithoutSamples({ terms }: BoundCheck): Reason | null {
  const [entry] = terms.flatMap(({ value, metric, run: { unfinished = [] } }) =>
    unfinished.filter(
      (each) => value === null && reaches(each, metric) && worsensForGood(each, metric),
    ),
  );
  return entry ? { kind: 'lasting-harm', entry } : null;
}

function findUnseenStalls(bound: BoundCheck): Reason | null {
  for (const term of bound.terms) {
    const later = bound.lastingLatency?.(term.name);
    if (later && later.seconds > (term.value ?? 0) && bound.failsAt(later.seconds, term))
      return { kind: 'before-write-back', ...later };
  }
  return null;
}

/** Whether a term is the length of an outage that had not ended when the run did. */
function isOngoing({ metric, figure, run: { unfinished = [] } }: Term): boolean {
  const entries = unfinished.filter(({ ongoing }) => ongoing?.includes(metric.name));
  if (figure?.kind !== 'downtime' || metric.quantity === `outage.${metric.operation}.ongoing`)
    return entries.length > 0;
  return figure.isOngoing || entries.some(({ kind }) => kind === 'primary');
}

function findUnnoticedOutage(bound: BoundCheck): Reason | null {
  for (const term of bound.terms) {
    const { metric, run, value } = term;
    const figures = bound.section === 'slo' ? run : { metrics: run.metrics };
    const seconds = possibleDowntime(figures, metric) ?? 0;
    if (metric.operation && seconds > (value ?? 0) && bound.failsAt(seconds, term))
      return { kind: 'unnoticed-outage', seconds, operation: metric.operation };
  }
  return null;
}

/** The measured downtime ends with a success on any shard. */
function findShardOutage(bound: BoundCheck): Reason | null {
  for (const term of bound.terms.filter(({ metric }) => isLongestDowntime(metric))) {
    const seconds = term.run.withUnfinished?.[term.metric.name];
    if (seconds !== undefined && bound.failsAt(seconds, term))
      return { kind: 'shard-down', seconds };
  }
  return null;
}

/** Returns the worst value that an entry can give a term which it reaches; null if it has none. */
type WorstOf = (term: Term, entry: Unfinished) => number | null;

/** Finds the unfinished work that will break a check which is true so far, or else that could. */
function findOpenWork(bound: BoundCheck, worstOf: WorstOf): Reason | null {
  const reasons = bound.terms.flatMap((term) =>
    (term.run.unfinished ?? []).flatMap((entry): Reason | [] => {
      const worst = reaches(entry, term.metric) ? worstOf(term, entry) : null;
      if (worst === null || !bound.failsAt(worst, term)) return [];
      // The load of an excerpt goes on, and a growing backlog then exceeds any limit.
      const isCertain = worsensForGood(entry, term.metric) || (bound.isExcerpt && entry.isGrowing);
      return { kind: isCertain ? 'lasting-harm' : 'unfinished', entry };
    }),
  );
  return reasons.find(({ kind }) => kind === 'lasting-harm') ?? reasons[0] ?? null;
}

/** A rate or a share that is above 0 stays so, however long an outage lasts. */
function worstPossible({ metric }: Term): number {
  return metric.better === 'lower' ? Infinity : Number.MIN_VALUE;
}

/** The harms that a run which ends too early would hide from an expectation. */
const HIDDEN: readonly Concern[] = ['loss', 'split-brain', 'downtime', 'lag', 'space'];

/**
 * An expectation describes this run, which may end in an outage on purpose. Its other figures, such
 * as a median, therefore count unfinished work only at the age that it has reached.
 */
function worstForExpectation(term: Term, entry: Unfinished): number | null {
  const { metric, run } = term;
  const isErrorTotal = metric.quantity === 'errors' && entry.kind !== 'backlog';
  const isHidden = HIDDEN.includes(metric.concern) || metric.statistic === 'max' || isErrorTotal;
  // Lessons on bloat hold a snapshot to the end, and state what it has cost by then.
  if (isHidden && !entry.isFinal && entry.kind !== 'horizon') return worstPossible(term);
  return run.withUnfinished?.[metric.name] ?? null;
}

/** A relation between metrics, or an exact number other than 0, describes a run instead. */
function isLimit({ check: { left, operator, right }, terms }: BoundCheck): boolean {
  const isZero = [left, right].some((each) => each.kind === 'number' && each.value === 0);
  return terms.length === 1 && (operator !== '==' || isZero);
}
