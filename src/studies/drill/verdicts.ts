/** Gives each requirement of a scenario its verdict in a drill. */

import type { RunResult } from '../../measure/result.ts';
import { isAccepted } from '../../measure/uncertainty/gaps.ts';
import type { Warning } from '../../measure/warnings.ts';
import { gapsLeftBy } from '../../run/judge/gap-evidence.ts';
import { whyOpen } from '../../run/judge/gaps.ts';
import { declaredGaps } from '../../run/judge/run-gaps.ts';
import { type Requirement, requirementsOf } from '../../run/requirements.ts';
import { isUnread, lastingGaps } from '../../scenario/lint/gaps.ts';
import { unreadOf } from '../../scenario/unread.ts';
import type { Run } from '../../scenario/variants.ts';
import { drilledOf, type Findings } from '../failover/findings.ts';
import { constant } from '../failover/range.ts';
import type { Year } from '../failover/result.ts';
import { reviewFindings } from '../failover/review.ts';
import type { Drilled } from '../verdicts/failures.ts';
import { type Judgement, judge, undecided, withScope } from '../verdicts/judge.ts';
import { describePermanentMiss, type Reviewed } from '../verdicts/survival.ts';
import type { DrillVerdict } from './result.ts';
import { outcomesOf, withUnread } from './unread.ts';

/** `year` is null if only some failures were drilled. */
export function verdictsOf(run: Run, findings: Findings, year: Year | null): DrillVerdict[] {
  return withUnreadFacts(run, findings, verdictsAsRead(run, findings, year));
}

/** Judges each requirement as if the import had read everything. */
export function verdictsAsRead(
  { scenario }: Run,
  findings: Findings,
  year: Year | null,
): DrillVerdict[] {
  const drilled = drilledOf(findings, year);
  const { testbed } = findings;
  const reviewed = { ...drilled, review: reviewFindings(findings) };
  return requirementsOf(scenario).map((requirement) => {
    const unscoped = testbed.placeholders?.transactions
      ? judgeAtAnyLoad(requirement, reviewed)
      : judge(requirement, { drilled, reviewed });
    const judged = withScope(unscoped, 'window', 'duration', 'faults');
    const { text, holds, brokenBy = [], decidedBy, outOfScope } = judged;
    const caveat =
      holds && requirement.needs === 'drill' && describePermanentMiss(requirement, reviewed);
    const reason = [judged.reason, caveat].filter(Boolean).join('; ') || null;
    return {
      text,
      verdict: judged.undecided ? 'undecided' : holds ? 'held' : 'failed',
      brokenBy,
      reason: brokenBy.length > 0 && requirement.needs !== 'survival' ? null : reason,
      ...(decidedBy && { decidedBy }),
      ...(outOfScope && { outOfScope }),
    };
  });
}

/** Applies the scenario's `unread` section to `verdicts`, which has one for each requirement. */
export function withUnreadFacts(
  { scenario, values }: Run,
  findings: Findings,
  verdicts: readonly DrillVerdict[],
): DrillVerdict[] {
  const drilled = drilledOf(findings, null);
  const needsRestore = drilled.rows.some(
    ({ id, kind, scope, restore }) =>
      scope === 'single' && restore && ![id, kind].some((name) => drilled.accepted.includes(name)),
  );
  const unread = unreadOf(values).filter(
    ({ name }) => !isAccepted(`unread.${name}`, scenario.acceptedGaps),
  );
  return requirementsOf(scenario).map((requirement, i) => {
    const asRead = verdicts[i]!;
    const verdict = withUnread(asRead, requirement, unread, needsRestore);
    if (asRead.verdict !== 'failed') return verdict;
    return { ...verdict, exceeds: outcomesOf(requirement)[0] === 'loss' ? 'loss' : 'downtime' };
  });
}

/**
 * Leaves each pass undecided that a gap of the scenario or of the drill's `warnings` could break.
 * The result is that of the healthy run under load. What an import did not read can also reopen
 * a failure, and so has `withUnreadFacts`.
 */
export function withDrillGaps(
  { scenario }: Run,
  verdicts: readonly DrillVerdict[],
  warnings: readonly Warning[],
  { metrics }: RunResult,
): DrillVerdict[] {
  const known = lastingGaps(scenario).filter((gap) => !isUnread(gap));
  const gaps = [
    ...gapsLeftBy(known, { scenario, metrics, isOfFailures: true }),
    ...declaredGaps(scenario, warnings),
  ];
  return requirementsOf(scenario).map((requirement, i) => {
    const verdict = verdicts[i]!;
    const reason = verdict.verdict === 'held' ? whyOpen(requirement, gaps) : null;
    return reason === null ? verdict : { ...verdict, verdict: 'undecided', reason };
  });
}

/** Judges a requirement, but leaves it undecided if another placeholder load could change that. */
function judgeAtAnyLoad(requirement: Requirement, drilled: Drilled & Reviewed): Judgement {
  const judged = judge(requirement, { drilled, reviewed: drilled });
  const open = (why: string) => undecided(judged.text, 'work', `${why}; describe your workload`);
  if (judged.undecided) return judged;
  if (judged.holds && !drilled.rows.some(({ writes }) => writes))
    return open('the placeholder load does not write');
  const [light, heavy] = [1, Number.MAX_SAFE_INTEGER].map((commits) => {
    const rows = drilled.rows.map((row) => {
      const losesSome = row.lostCommits && (row.lossShare > 0 || row.canLoseCommits);
      return losesSome ? { ...row, lostCommits: constant(commits) } : row;
    });
    return judge(requirement, { drilled: { ...drilled, rows } }).holds;
  });
  return light === heavy ? judged : open('the number of lost commits follows the placeholder load');
}

/** Returns the verdicts that decide the exit status. */
export function inScope(verdicts: readonly DrillVerdict[]): DrillVerdict[] {
  return verdicts.filter(({ outOfScope }) => !outOfScope);
}
