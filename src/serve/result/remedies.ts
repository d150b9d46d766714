/** Infers the causes of a test's harm from what the application was seen to do. */
import { findCauses, type Harm, type Remedy, remedyOf } from '../../components/causes/catalog.ts';
import type { ComparisonResult, Outage } from '../../measure/result.ts';
import { firstPrimary } from '../../scenario/resolve/servers.ts';
import { listPoolerCauses } from '../pooler/blame.ts';
import { hasFailed as isFailure } from '../requests/recovery.ts';
import type { Subject } from '../subject.ts';
import { RECOVERS, SURVIVES } from './checks.ts';
import { type Evidence, hasEndedAfterError, SETTLE } from './evidence.ts';
import {
  ALL_STORED,
  LISTENS,
  NO_STALE_READ,
  NOT_HALF_WRITTEN,
  STORED_ONCE,
} from './request-checks.ts';
import type { Commits } from './result.ts';

export function findRemedies(
  { run, group }: Subject,
  evidence: Evidence,
  checks: readonly ComparisonResult[],
  commits: Commits,
  outage: Outage | undefined,
): Remedy[] {
  const { account, poolers = [], now, hasStaleAddress, requests } = evidence;
  const hasFailed = (text: string): boolean =>
    checks.some((check) => check.text === text && !check.holds && !check.undecided);
  const isRecent = (at: number | null, span: number): boolean => at !== null && at >= now - span;
  const { isStalled = false, isUnlogged = false, incomplete = [] } = requests?.data ?? {};
  // Only a stored job that stays unfinished shows a worker; absent rows do not.
  const awaitsWorker = isStalled && incomplete.some(({ rows, expected }) => rows >= expected);
  const isShort = hasFailed(ALL_STORED);
  const isDown = hasFailed(RECOVERS);
  const isStuck = isDown || (isShort && isStalled) || hasFailed(LISTENS);
  const waiting = [...account.connections].filter(
    ({ waitingSince }) => waitingSince !== null && !isRecent(waitingSince, SETTLE),
  );
  const hung = waiting.filter(({ isConnected }) => isConnected);
  const keptSilentListener =
    isStuck && account.deafListeners.some(({ isPeerSilent }) => isPeerSilent);
  // What the application did around its last failed request explains that failure.
  const lastFailed = isDown ? requests?.sent.findLast(isFailure) : undefined;
  const recently = SETTLE + now - ((lastFailed ?? requests?.sent.at(-1))?.at ?? now);
  const application = {
    endedAfterError: hasFailed(SURVIVES) && hasEndedAfterError(evidence),
    keptReadOnlyConnection:
      (isStuck || hasFailed(SURVIVES)) &&
      !hasStaleAddress &&
      poolers.every(({ lastReadOnlyAt }) => lastReadOnlyAt !== account.lastReadOnlyAt) &&
      isRecent(account.lastReadOnlyAt, recently),
    // Requests that fail without any error from a server have not reached one.
    stoppedConnecting:
      isDown &&
      waiting.length === 0 &&
      !isRecent(requests ? account.lastErrorAt : account.lastActivityAt, recently),
    wroteTwice: hasFailed(STORED_ONCE),
    wroteHalf: hasFailed(NOT_HALF_WRITTEN),
    droppedWork: isShort && !isDown && !awaitsWorker && !isUnlogged,
    stoppedWorker: isShort && awaitsWorker && !isDown,
    stoppedListening: hasFailed(LISTENS) || keptSilentListener,
    keptSilentListener,
    usedUnloggedTable: isShort && isUnlogged,
    readStaleReplica: hasFailed(NO_STALE_READ),
  };

  const harms: Harm[] = [];
  if (isStuck || hasFailed(SURVIVES)) harms.push('stranded clients');
  if (isShort || application.wroteHalf || application.readStaleReplica) harms.push('wrong answers');
  if (isStuck && hasStaleAddress) harms.push('routing');
  if (commits.lost) harms.push('loss');
  if (application.wroteTwice) harms.push('duplicates');
  const primary = outage?.from ?? firstPrimary(run.scenario.servers);
  const incident = { harms, primary, clients: [group.name], outage, application };

  // The catalog's other entries describe simulated clients, so they need the symptom to be seen.
  const symptoms: Readonly<Record<string, boolean>> = {
    'client-any-server': application.keptReadOnlyConnection,
    'client-no-timeouts': isStuck && hung.some(({ isPeerSilent }) => isPeerSilent),
    'client-no-socket-timeout': isStuck && hung.some(({ isPeerSilent }) => !isPeerSilent),
  };
  const own = findCauses(run.scenario, incident).filter(({ name, harms: its, isSpeculative }) => {
    if (name in symptoms) return symptoms[name];
    if (its.every((harm) => harm === 'routing')) return name === 'dns-resolver-cache';
    const isOfStranding = its.includes('stranded clients') && !name.startsWith('application-');
    return !isSpeculative && (!isOfStranding || (isStuck && account.stranded.length > 0));
  });

  const seen = listPoolerCauses(evidence, checks);
  const ofPoolers = findCauses(run.scenario, {
    ...incident,
    harms: ['reconnect', 'dead connections'],
  }).filter(({ name }) => seen.includes(name));
  return [...ofPoolers, ...own].map((cause) => remedyOf(cause, run.values));
}
