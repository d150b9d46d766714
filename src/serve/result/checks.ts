/** Judges an application by what every test requires, and by the scenario's own checks. */

import { formatSeconds } from '../../kernel/format.ts';
import { SECOND, toSeconds } from '../../kernel/time.ts';
import type { Metrics } from '../../measure/reading.ts';
import { resolveMetric } from '../../measure/resolve.ts';
import type { ComparisonResult, InvariantResult } from '../../measure/result.ts';
import { whyInvariantOpen, whyOpen } from '../../run/judge/gaps.ts';
import { judgeFigures, withoutEvidence } from '../../run/judge/judge.ts';
import { verdictOf } from '../../run/judge/verdict.ts';
import { requirementOf } from '../../run/requirements.ts';
import { type Comparison, metricsOf, parseComparison } from '../../scenario/checks/expression.ts';
import { lastingGaps } from '../../scenario/lint/gaps.ts';
import type { Scenario } from '../../scenario/model.ts';
import { hasFailed, latestSuccesses } from '../requests/recovery.ts';
import {
  doubtOfDelay,
  doubtOfKeepalive,
  doubtOfRecovery,
  doubtOfSilence,
  doubtOfWriting,
  type Evidence,
  hasEndedAfterError,
  hasRecovered,
  type RequestEvidence,
  SETTLE,
} from './evidence.ts';
import { describeFailures, judgeRequests } from './request-checks.ts';
import type { Commits, Exit, ServeResult } from './result.ts';

export const RECOVERS = 'the application works again';
export const SURVIVES = 'the process does not fail';

/** Shells and the JVM exit with this status when SIGTERM ends them. */
const STATUS_OF_SIGTERM = 143;

/** The simulated cluster decides these invariants without any client. */
const OF_THE_CLUSTER = ['noSplitBrain', 'noUnboundedSlot', 'boundedLag'];

/** `metrics` holds only the figures that the test has measured. */
export function judgeApplication(
  evidence: Evidence,
  metrics: Metrics,
  commits: Commits,
  scenario: Pick<Scenario, 'slo' | 'gaps'>,
  invariants: readonly InvariantResult[],
): ComparisonResult[] {
  // Only the cluster is simulated, and not the scenario's clients and their SQL.
  const gaps = lastingGaps(scenario).filter(({ isOfWorkload }) => !isOfWorkload);
  const { exit, failure } = evidence;
  const judge = (check: Comparison): ComparisonResult =>
    judgeMeasured(check, metrics, commits, evidence);
  const checks = [
    judgeRecovery(evidence, metrics),
    ...(exit === undefined ? [] : [judgeProcess(evidence)]),
    ...judgeRequests(evidence),
  ];
  const ofScenario = [
    ...scenario.slo.map((check) => unlessOpen(judge(check), whyOpen(requirementOf(check), gaps))),
    ...invariants.map((each) =>
      unlessOpen(judgeInvariant(each, judge), whyInvariantOpen(each.name, gaps)),
    ),
  ];
  if (!evidence.requests?.isSweep) checks.push(...ofScenario);

  const obstacle = failure ?? whyNotTested(evidence);
  return obstacle === null ? checks : checks.map(({ text }) => withoutEvidence(text, obstacle));
}

function unlessOpen(result: ComparisonResult, why: string | null): ComparisonResult {
  if (!result.holds || why === null) return result;
  return { ...withoutEvidence(result.text, why), basis: 'gap' };
}

/** Returns why the application never got as far as a fault; null if it did, or if it ended. */
function whyNotTested(evidence: Evidence): string | null {
  const { account, requests, exit } = evidence;
  if (requests?.hasBegun === false)
    return `no fault began, because ${whyNotBegun(evidence, requests)}`;
  if (account.requests === 0)
    return 'the application sent no request that succeeded; check that it reads DATABASE_URL';
  if (!requests && account.successes.read.lastAt === null)
    return 'the application only queried the catalog; give --request, or more time with --wait';
  if (account.firstFaultAt !== null || !account.isMisdirected || exit) return null;
  return 'the application writes to a standby even without a fault; check its connection string';
}

function whyNotBegun({ exit, now }: Evidence, requests: RequestEvidence): string {
  const { sent, isIgnored, isUnfinished } = requests;
  const how = describeFailures(sent);
  if (exit?.status === 0) return 'the application exited with 0; keep it in the foreground';
  if (exit) return `the process ended before the requests worked (${describeExit(exit)})${how}`;
  if (isIgnored)
    return (
      'the request succeeded without the application, which then never changed its rows; ' +
      "let the request store a job for the application, or wait for that job's effect"
    );
  if (isUnfinished)
    return (
      'the work of healthy requests was not finished; raise --wait if the worker is slow, or ' +
      'check whether a lock or a lease keeps it idle'
    );
  if (how === '' || latestSuccesses(sent, 0).length > 0)
    return 'the test ended while pgherd was still learning from healthy requests';
  const waited = formatSeconds(toSeconds(now));
  return `requests still failed after ${waited}, which --wait can extend${how}`;
}

function judgeRecovery(evidence: Evidence, metrics: Metrics): ComparisonResult {
  const { account, calmSince, now, patience, exit, requests } = evidence;
  const ended = exit ? 'the process' : 'the test';
  if (calmSince === null) {
    const before =
      account.firstFaultAt === null
        ? 'the faults began'
        : 'the last fault was over and the cluster had recovered';
    return withoutEvidence(RECOVERS, `${ended} ended before ${before}`);
  }

  const result = judgeFigures(comparisonOf(`outage.${account.operation}.ongoing == 0`), metrics);
  if (hasRecovered(evidence)) {
    const doubt = doubtOfRecovery(evidence) ?? evidence.missedWindow ?? null;
    return doubt === null ? { ...result, text: RECOVERS } : withoutEvidence(RECOVERS, doubt);
  }

  const waited = formatSeconds(toSeconds(now - calmSince));
  const doubt =
    (requests ? null : doubtOfKeepalive(evidence)) ??
    // No timer of TCP helps an application that would connect to the same address again.
    (evidence.hasStaleAddress ? null : doubtOfSilence(evidence, now - SETTLE)) ??
    (requests ? null : doubtOfWriting(evidence)) ??
    (now - calmSince < patience
      ? `${ended} ended only ${waited} after the cluster's recovery`
      : null);
  if (doubt !== null) return withoutEvidence(RECOVERS, doubt);
  const reason = `${waited} after the cluster's recovery, ${describeTrouble(evidence)}`;
  return { ...result, text: RECOVERS, reason };
}

function describeTrouble({ account, requests, calmSince }: Evidence): string {
  if (requests) {
    const since = requests.sent.filter(({ at }) => at >= (calmSince ?? 0));
    const share = `${since.filter(hasFailed).length} of the ${since.length} since then`;
    return `requests still failed (${share})${describeFailures(since)}`;
  }
  const [deaf] = account.deafListeners;
  if (deaf) return `it still listened for notifications on ${deaf.member?.name}`;
  return 'it still had not recovered';
}

function judgeProcess(evidence: Evidence): ComparisonResult {
  const { exit, now } = evidence;
  const figures = { text: SURVIVES, left: exit?.status ?? null, right: 0 };
  // A job may end, but not an application that has requests to serve.
  if (!exit || (exit.status === 0 && !evidence.requests)) return { ...figures, holds: true };

  const reason = describeExit(exit);
  const wasWaiting = (evidence.account.lastSilentWaitAt ?? -Infinity) >= now - SECOND;
  const ofDelay = hasEndedAfterError(evidence) ? null : doubtOfDelay(evidence);
  const doubt = ofDelay ?? (wasWaiting ? doubtOfSilence(evidence, 0) : null);
  if (doubt !== null) return withoutEvidence(SURVIVES, `${reason}, but ${doubt}`);
  return { ...figures, holds: false, reason };
}

/** Takes into account how a process has ended after the test, with or without pgherd's SIGTERM. */
export function judgeTermination(
  result: ServeResult,
  exit: Exit | null,
  isSignalled: boolean,
): ServeResult {
  if (!exit || exit.status === 0) return result;
  if (exit.signal === 'SIGTERM' || exit.status === STATUS_OF_SIGTERM) return result;

  const reason = isSignalled
    ? `${describeExit(exit)} after pgherd's SIGTERM, which may be its verdict or just its way ` +
      'to stop; let it exit by itself with --until-exit, or with 0 after that signal'
    : `${describeExit(exit)} while the cluster was stopped for the result; give --until-exit`;
  const checks = result.checks.map((check) =>
    check.text === SURVIVES && check.holds ? withoutEvidence(SURVIVES, reason) : check,
  );
  return { ...result, checks, verdict: verdictOf([], [], checks) };
}

function describeExit({ signal, status }: Exit): string {
  return signal ? `it was killed by ${signal}` : `it exited with ${status}`;
}

function judgeMeasured(
  check: Comparison,
  metrics: Metrics,
  commits: Commits,
  evidence: Evidence,
): ComparisonResult {
  const names = metricsOf(check).map(({ name }) => name);
  const concerns = names.map((name) => resolveMetric(name)?.concern);
  const doubtOfLoss = concerns.includes('loss') ? commits.whyUnknown : undefined;
  if (doubtOfLoss && commits.lost === null) return withoutEvidence(check.text, doubtOfLoss);
  const missing = names.find((name) => !(name in metrics));
  if (missing) return withoutEvidence(check.text, `this test does not measure ${missing}`);

  const result = judgeFigures(check, metrics);
  const isOfWaits = concerns.includes('downtime') || concerns.includes('errors');
  const { account, calmSince } = evidence;
  if (result.holds) {
    if (doubtOfLoss) return withoutEvidence(check.text, doubtOfLoss);
    const isOpen = calmSince === null || (isOfWaits && !hasRecovered(evidence));
    return isOpen ? withoutEvidence(check.text, 'the test ended before the outage did') : result;
  }
  if (
    names.includes('outage.write') &&
    !evidence.requests &&
    !account.successes.write.precededFault
  )
    return withoutEvidence(
      check.text,
      'it first wrote after the fault, and may not have tried sooner',
    );
  const hasWaited = account.lastSilentWaitAt !== null;
  const doubt = doubtOfDelay(evidence) ?? (hasWaited ? doubtOfSilence(evidence, 0) : null);
  return isOfWaits && doubt !== null ? withoutEvidence(check.text, doubt) : result;
}

function judgeInvariant(
  { name, verdict, why, reason }: InvariantResult,
  judge: (check: Comparison) => ComparisonResult,
): ComparisonResult {
  if (name === 'noAcknowledgedLoss')
    return { ...judge(comparisonOf('commits.lost == 0')), text: name };
  if (!OF_THE_CLUSTER.includes(name)) return withoutEvidence(name, 'it needs simulated clients');
  if (verdict === 'not observed') return withoutEvidence(name, reason ?? 'no fault tested it');
  return {
    text: name,
    left: null,
    right: null,
    holds: verdict === 'held',
    ...(why && { reason: why }),
  };
}

function comparisonOf(text: string): Comparison {
  const parsed = parseComparison(text);
  if (!parsed.ok) throw new Error(`${text} is no comparison`);
  return parsed.comparison;
}
