/** Collects the gaps that are known before a scenario runs. */

import { type Gap, type GapKind, gapOf, unaccepted } from '../../measure/uncertainty/gaps.ts';
import { followsFault } from '../../unmodelled/effects.ts';
import type { Scenario } from '../model.ts';
import { problemText, type ScenarioWarning, type WarningFinding } from '../problem.ts';
import { plannedNames } from '../resolve/workload/plans.ts';
import { type Outcome, type Unread, unreadOf } from '../unread.ts';
import { measuredGaps } from './measured-gaps.ts';
import { gapNameOf } from './warning-names.ts';

/** The kinds that only change how much work a statement does, which a fit corrects. */
const FITTED: readonly GapKind[] = ['work', 'plan', 'overstated'];

/** Restores are computed by a drill, which applies those entries itself. */
const OF_UNREAD: Readonly<Record<Outcome, GapKind | null>> = {
  loss: 'durability',
  downtime: 'wiring',
  restore: null,
  work: 'work',
  plan: 'plan',
  waits: 'waits',
  errors: 'errors',
  lag: 'lag',
  space: 'space',
  rebuild: 'rebuild',
};

/** Clears the gaps in SQL that no client runs, or whose work was measured on a real server. */
export function withoutClosedGaps(
  warnings: readonly WarningFinding[],
  scenario: Scenario,
): WarningFinding[] {
  const groups = [...scenario.workload.clients.values()];
  const isRun = (name: unknown): boolean =>
    groups.some(({ run }) => run.some(({ transaction }) => transaction === name));
  let isFitted: boolean | undefined;
  return warnings.map((warning) => {
    const { gap = 'none', path } = warning;
    if (gap === 'none' || path[0] !== 'workload') return warning;
    const isUnused = path[1] === 'transactions' && !isRun(path[2]);
    isFitted ??= isEveryStatementFitted(scenario);
    const isOfSql = path[1] !== 'clients';
    const isClosed = isUnused || (isFitted && isOfSql && FITTED.includes(gap));
    return isClosed ? { ...warning, gap: 'none' } : warning;
  });
}

function isEveryStatementFitted(scenario: Scenario): boolean {
  const { measured } = scenario;
  // What a poor match has not corrected is part of that match's own gap.
  if (!measured?.match) return false;
  return plannedNames(scenario).every((name) => name !== null && measured.statements.has(name));
}

/** Returns the gaps of a scenario that it does not accept. `values` are its keys as written. */
export function gapsOf(
  scenario: Scenario,
  warnings: readonly ScenarioWarning[],
  values: Readonly<Record<string, unknown>>,
): Gap[] {
  const { measured, acceptedGaps } = scenario;
  const all = [
    ...(measured ? measuredGaps(measured) : []),
    ...unreadGaps(unreadOf(values), scenario),
    ...warnings.flatMap((warning): Gap | [] => {
      if (warning.gap === undefined) return [];
      const { code, gap, what, why, object } = warning;
      const isOfWorkload = code === 'approximated-sql' || object || what.startsWith('workload.');
      const text = object ? `${what} ${why}` : problemText(warning);
      return {
        ...gapOf(gap, gapNameOf(warning), text),
        ...warning.evidence,
        ...(code === 'outside-run' && { isOfTimeline: true }),
        ...(isOfWorkload && { isOfWorkload: true }),
      };
    }),
  ];
  return unaccepted(all, acceptedGaps);
}

/** The missing shares of the load add up, so their sum bounds the error of each. */
function unreadGaps(entries: readonly Unread[], scenario: Scenario): Gap[] {
  const missing = entries.reduce((sum, { share = 0 }) => sum + share, 0);
  return entries.flatMap(({ name, what, fix, affects, when, above = 0, share, workload }) =>
    affects.flatMap((outcome): Gap | [] => {
      const isOfFailure = outcome === 'downtime' && when !== undefined && followsFault(when);
      const kind = isOfFailure ? 'failover' : OF_UNREAD[outcome];
      if (kind === null || (kind === 'plan' && isEveryStatementFitted(scenario))) return [];
      const isBounded = kind === 'work' && share !== undefined && missing < 1;
      return {
        ...gapOf(kind, `unread.${name}`, `${what}; ${fix}`),
        ...(when && { when: { quantity: when, above } }),
        ...(isBounded && { factor: 1 / (1 - missing) }),
        ...(workload && { isOfWorkload: true }),
      };
    }),
  );
}

/** Whether a gap is an import's doubt about lost commits or downtime, which a drill applies. */
export function isUnread({ subject, kind }: Gap): boolean {
  return subject.startsWith('unread.') && ['durability', 'failover', 'wiring'].includes(kind);
}

/**
 * Returns the gaps of a design that was applied to `given`. It replaces the parts that an import
 * could not read. Its scenario lacks the measurements, which still open or close their gaps.
 */
export function gapsOfDesign(design: Scenario, given: Scenario): Gap[] {
  const isGiven = ({ subject }: Gap): boolean => given.gaps.some((gap) => gap.subject === subject);
  const isClosed = (gap: Gap): boolean =>
    (isUnread(gap) && !gap.isOfWorkload) ||
    (given.measured !== undefined && FITTED.includes(gap.kind) && !isGiven(gap));
  const ofMeasurements = given.gaps.filter(({ subject }) => subject.startsWith('measured.'));
  return [...ofMeasurements, ...lastingGaps(design).filter((gap) => !isClosed(gap))];
}

/** Returns the gaps that remain when a study or a hunt chooses the duration and the faults. */
export function lastingGaps({ gaps }: Pick<Scenario, 'gaps'>): Gap[] {
  return gaps.filter(({ isOfTimeline }) => !isOfTimeline);
}
