/** Turns the evidence of a test into its result. */
import { findCauses, type Harm, type Remedy, remedyOf } from '../../components/causes/catalog.ts';
import { SECOND, toSeconds } from '../../kernel/time.ts';
import type { Measured } from '../../measure/measures.ts';
import { type Metrics, read } from '../../measure/reading.ts';
import { resolveMetric } from '../../measure/resolve.ts';
import type { ComparisonResult, Outage } from '../../measure/result.ts';
import { withoutEvidence } from '../../run/judge/judge.ts';
import { verdictOf } from '../../run/judge/verdict.ts';
import { firstPrimary } from '../../scenario/resolve/servers.ts';
import type { Subject } from '../subject.ts';
import type { Account } from './account.ts';
import { judgeApplication, RECOVERS, SURVIVES } from './checks.ts';
import { type Evidence, hasRecovered, SETTLE } from './evidence.ts';
import type { Commits, ServeResult } from './result.ts';

type Conclusion = Omit<ServeResult, 'postgres' | 'notes' | 'events'>;

/** An exit within this time of an error is put down to that error. */
const SOON = 2 * SECOND;

export function conclude(
  subject: Subject,
  evidence: Evidence,
  measured: Measured,
  commits: Commits,
  primary: string | null,
): Conclusion {
  const { scenario } = subject.run;
  const { account, now, exit = null, delays } = evidence;
  const metrics = metricsOf(evidence, measured, commits);
  const checks = [
    ...judgeApplication(evidence, metrics, commits, scenario.slo, measured.invariants),
    ...measured.unfinished
      .filter(({ kind, isFinal }) => kind === 'fault' && isFinal)
      .map(({ text }) => withoutEvidence('the faults take effect', text)),
  ];
  const { operation, requests } = account;
  const { outages } = measured;
  return {
    scenario: scenario.name,
    verdict: verdictOf([], [], checks),
    seconds: toSeconds(now),
    cluster: {
      // Every run measures this, even without a write.
      downtime: read(metrics).value('outage.unwritable')!,
      isDown: primary === null,
      primary,
      firstPrimary: firstPrimary(scenario.servers),
      outages,
    },
    application: {
      requests,
      operation,
      downtime: metrics[`outage.${operation}`] ?? null,
      isDown: !hasRecovered(evidence),
      errors: [...account.errors.values()].sort((a, b) => b.count - a.count),
      stranded: groupStranded(account),
      exit,
    },
    commits,
    checks,
    causes: findRemedies(subject, evidence, checks, commits, outages.at(-1)),
    delays,
  };
}

/** Returns the cluster's own metrics, and those of the clients as the application has them. */
function metricsOf(evidence: Evidence, measured: Measured, commits: Commits): Metrics {
  const { account, now } = evidence;
  const ofCluster = [...measured.metrics].filter(([name]) => {
    const { concern, needs, quantity } = resolveMetric(name) ?? {};
    if (quantity === 'outage.unwritable') return true;
    return needs === null && (concern === 'failover' || concern === 'split-brain');
  });
  const metrics: Record<string, number | null> = Object.fromEntries(ofCluster);

  const isRecovered = hasRecovered(evidence);
  for (const operation of new Set([account.operation, 'read'] as const)) {
    const { lastAt, longestGap } = account.successes[operation];
    if (lastAt === null) continue;
    const open = isRecovered ? 0 : now - lastAt;
    metrics[`outage.${operation}`] = toSeconds(Math.max(longestGap, open));
  }
  // A pool can be partly down, so the ongoing outage is the time since the cluster's recovery.
  const ongoing = isRecovered ? 0 : now - (evidence.calmSince ?? account.firstFaultAt ?? 0);
  metrics[`outage.${account.operation}.ongoing`] = toSeconds(ongoing);
  metrics['errors'] = [...account.errors.values()].reduce((sum, { count }) => sum + count, 0);
  metrics['commits.acknowledged'] = commits.acknowledged;
  if (commits.acknowledged > 0) metrics['commits.lost'] = commits.lost;
  return metrics;
}

function groupStranded({ stranded }: Account): ServeResult['application']['stranded'] {
  const groups = new Map<string, ServeResult['application']['stranded'][number]>();
  for (const { server, state, time } of stranded) {
    const { connections = 0, seconds = 0 } = groups.get(`${server} ${state}`) ?? {};
    const own = { connections: connections + 1, seconds: Math.max(seconds, toSeconds(time)) };
    groups.set(`${server} ${state}`, { server, state, ...own });
  }
  return [...groups.values()];
}

function findRemedies(
  { run, group }: Subject,
  { account, now, hasStaleAddress }: Evidence,
  checks: readonly ComparisonResult[],
  commits: Commits,
  outage: Outage | undefined,
): Remedy[] {
  const hasFailed = (text: string): boolean =>
    checks.some((check) => check.text === text && !check.holds && !check.undecided);
  const isRecent = (at: number | null, span: number): boolean => at !== null && at >= now - span;
  const isStuck = hasFailed(RECOVERS);
  const waiting = [...account.connections].filter(
    ({ waitingSince }) => waitingSince !== null && !isRecent(waitingSince, SETTLE),
  );
  const hung = waiting.filter(({ isConnected }) => isConnected);
  const application = {
    endedAfterError: hasFailed(SURVIVES) && isRecent(account.lastErrorAt, SOON),
    keptReadOnlyConnection:
      (isStuck || hasFailed(SURVIVES)) &&
      !hasStaleAddress &&
      isRecent(account.lastReadOnlyAt, SETTLE),
    stoppedConnecting: isStuck && waiting.length === 0 && !isRecent(account.lastActivityAt, SETTLE),
    missedCommit: commits.unacknowledged > 0,
  };

  const harms: Harm[] = [];
  if (isStuck || hasFailed(SURVIVES)) harms.push('stranded clients');
  if (isStuck && hasStaleAddress) harms.push('routing');
  if (commits.lost) harms.push('loss');
  if (application.missedCommit) harms.push('duplicates');
  const primary = outage?.from ?? firstPrimary(run.scenario.servers);
  const incident = { harms, primary, clients: [group.name], outage, application };

  // The catalog's other entries describe simulated clients, so they need the symptom to be seen.
  const symptoms: Readonly<Record<string, boolean>> = {
    'client-any-server': application.keptReadOnlyConnection,
    'client-no-timeouts':
      isStuck && [...account.deafListeners, ...hung].some(({ isPeerSilent }) => isPeerSilent),
    'client-no-socket-timeout': isStuck && hung.some(({ isPeerSilent }) => !isPeerSilent),
  };
  return findCauses(run.scenario, incident)
    .filter(({ name, harms: own, isSpeculative }) => {
      if (name in symptoms) return symptoms[name];
      if (own.every((harm) => harm === 'routing')) return name === 'dns-resolver-cache';
      const isOfStranding = own.includes('stranded clients') && !name.startsWith('application-');
      return !isSpeculative && (!isOfStranding || (isStuck && account.stranded.length > 0));
    })
    .map((cause) => remedyOf(cause, run.values));
}
