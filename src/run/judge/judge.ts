/**
 * The one judge of a check. Runs, estimates, studies and hunts differ in the evidence that they
 * bring. The exit status and the sentence of a verdict both follow from its typed reason.
 */
import type { Figures } from '../../measure/requests/required.ts';
import type { ComparisonResult } from '../../measure/result.ts';
import type { Comparison } from '../../scenario/checks/expression.ts';
import { BoundCheck, type Evidence, type Section } from './bound-check.ts';
import { describeFigure, describeReason, type Reason } from './reason.ts';
import { findReason } from './rules.ts';

type Status = 'passed' | 'failed' | 'undecided';

const STATUSES: Readonly<Record<Exclude<Reason['kind'], 'measured'>, Status>> = {
  'no-failover-needed': 'passed',
  'missed-failover': 'failed',
  'unserved-requests': 'failed',
  'ongoing-outage': 'failed',
  'lasting-harm': 'failed',
  'no-samples': 'undecided',
  'none-finished': 'undecided',
  'stale-cache': 'undecided',
  'no-work': 'undecided',
  'abandoned-requests': 'undecided',
  'unnoticed-outage': 'undecided',
  'before-write-back': 'undecided',
  'shard-down': 'undecided',
  unfinished: 'undecided',
  gap: 'undecided',
  'no-evidence': 'undecided',
};

/** A figure is explained if it differs from its metric by more than this share. */
const NOTABLE = 0.05;
/** A shorter downtime is the gap between two requests, and needs no explanation. */
const NOTABLE_SECONDS = 0.1;

export function judgeCheck(
  check: Comparison,
  section: Section,
  evidence: Evidence,
): ComparisonResult {
  const bound = new BoundCheck(check, section, evidence);
  const reason = findReason(bound);
  const { text, holds } = bound.outcome;
  const left = finite(bound.outcome.left);
  const right = finite(bound.outcome.right);
  if (reason.kind === 'measured') {
    const counting = explainFigure(bound);
    return { text, left, right, holds, ...(counting !== null && { counting }) };
  }
  const why = {
    basis: reason.kind,
    reason: describeReason(reason, bound.isExcerpt),
    ...(reason.kind === 'gap' && { gaps: reason.gaps }),
  };
  // The other sections state what a run's metrics are, which is false of one that it lacks.
  const status =
    reason.kind === 'no-samples' && section !== 'slo' ? 'failed' : STATUSES[reason.kind];
  if (status === 'undecided')
    return { text, left: null, right: null, holds: false, ...why, undecided: true };
  const shown = reason.kind === 'ongoing-outage' ? null : left;
  return { text, left: shown, right, holds: status === 'passed', ...why };
}

/** Whether an `slo` check is undecided only because the run ended during its first sample. */
export function awaitsFirstSample(check: Comparison, run: Evidence['run']): boolean {
  const reason = findReason(new BoundCheck(check, 'slo', { run, isExcerpt: true }));
  return reason.kind === 'none-finished' && reason.counts?.failed === 0 && reason.counts.open === 1;
}

/** Judges a check by the given figures alone, such as those of one failure of a drill. */
export function judgeFigures(check: Comparison, metrics: Figures['metrics']): ComparisonResult {
  return judgeCheck(check, 'plain', { run: { metrics } });
}

/** Returns the result of a requirement for which a command has no evidence to bring. */
export function withoutEvidence(text: string, reason: string): ComparisonResult {
  return {
    text,
    left: null,
    right: null,
    holds: false,
    basis: 'no-evidence',
    reason,
    undecided: true,
  };
}

function finite(value: number | null): number | null {
  return Number.isFinite(value) ? value : null;
}

function explainFigure({ terms }: BoundCheck): string | null {
  const [only] = terms;
  if (terms.length > 1 || !only?.figure || only.figure.value !== only.value) return null;
  const { figure, run, metric } = only;
  const measured = run.metrics[metric.name] ?? null;
  const least = {
    availability: 0,
    latency: NOTABLE * figure.value,
    downtime: Math.max(NOTABLE * figure.value, NOTABLE_SECONDS),
  }[figure.kind];
  const differs = measured === null || Math.abs(figure.value - measured) > least;
  return differs ? describeFigure(figure, measured, run.metrics, metric.samples?.of) : null;
}
