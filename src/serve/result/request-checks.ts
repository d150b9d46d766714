/** Judges an application by the requests that pgherd has made, and by the data that they left. */
import { counted } from '../../kernel/format.ts';
import { toSeconds } from '../../kernel/time.ts';
import type { ComparisonResult } from '../../measure/result.ts';
import { withoutEvidence } from '../../run/judge/judge.ts';
import type { DataCheck, Deviation, HalfWritten } from '../requests/findings.ts';
import { hasFailed, hasSucceeded, wereDisturbed } from '../requests/recovery.ts';
import { REQUEST_TIMEOUT, type SentRequest } from '../requests/requester.ts';
import { plainName } from '../requests/table-rules.ts';
import {
  doubtOfKeepalive,
  doubtOfSilence,
  type Evidence,
  hasRecovered,
  type RequestEvidence,
  SETTLE,
} from './evidence.ts';
import type { Requests } from './result.ts';

export const ALL_STORED = 'every acknowledged request is stored';
export const STORED_ONCE = 'no request is stored twice';
export const NOT_HALF_WRITTEN = 'no request stays half written';
export const NO_STALE_READ = 'requests succeed while the replicas lag';
export const LISTENS = 'it gets its notifications again';
export const TOUCHES = 'the faults touch a request';

/** Returns the checks that only requests allow. Data that cannot be checked has none. */
export function judgeRequests(evidence: Evidence): ComparisonResult[] {
  const { requests, account, lag } = evidence;
  if (!requests?.hasBegun) return [];
  const { sent, data } = requests;
  const others = [...(lag ? [judgeLag(sent, lag)] : []), ...judgeListening(evidence)];
  const ofDuplicates = data.tables.some(({ rows }) => rows > 0) ? [judgeDuplicates(data)] : [];
  const ofHalves = judgeHalfWritten(evidence, requests);
  if (data.whyNotChecked === null)
    return [judgeCompleteness(evidence, requests), ...ofDuplicates, ...ofHalves, ...others];
  if (data.isUnread) return [withoutEvidence(ALL_STORED, data.whyNotChecked), ...others];

  // Only stored tokens show that requests which the outage did not disturb use the database.
  const { outageAt } = evidence;
  if (outageAt === undefined || wereDisturbed(sent, account.firstFaultAt ?? outageAt))
    return others;
  const why = 'no request failed or waited while the cluster was down, and none stored its token';
  return [withoutEvidence(TOUCHES, `${why}; check that the request needs the primary`), ...others];
}

/** Returns a channel that the application has lost, without listening on another in its place. */
export function findLostChannel({ account, requests }: Evidence): string | undefined {
  const [before, now] = [requests?.channels ?? [], account.receivedChannels];
  return now.length < before.length ? before.find((each) => !now.includes(each)) : undefined;
}

/** A queue that also polls still finishes its work without notifications, but late. */
function judgeListening(evidence: Evidence): ComparisonResult[] {
  const { requests, calmSince, now, patience, exit } = evidence;
  if (!requests?.channels.length || exit || !hasRecovered(evidence)) return [];
  const channel = findLostChannel(evidence);
  if (channel === undefined) return [countCheck(LISTENS, 0)];

  const reason = `the notifications on ${channel} no longer reach the application`;
  const hasHadTime = calmSince !== null && now - calmSince >= patience;
  const doubt = hasHadTime ? doubtOfKeepalive(evidence) : 'it has not had its time';
  return [
    doubt ? withoutEvidence(LISTENS, `${reason}, but ${doubt}`) : countCheck(LISTENS, 1, reason),
  ];
}

function judgeCompleteness(evidence: Evidence, requests: RequestEvidence): ComparisonResult {
  const { missing, incomplete, waiting, isStalled } = requests.data;
  const harmed = missing.length + incomplete.length;
  if (harmed + waiting.length === 0) return countCheck(ALL_STORED, 0);

  const describe = (all: readonly Deviation[], state: string): string[] =>
    all.slice(0, 1).map((first) => `${requestsAre(all.length)} ${state} (${exampleOf(first)})`);
  const reason = [
    ...describe(missing, 'missing'),
    ...describe(incomplete, 'incomplete'),
    ...describe(waiting, 'unfinished'),
  ].join(', and ');

  // A worker can be waiting for a silent host, as the application's other sessions can.
  const ofWorker = isStalled ? doubtOfSilence(evidence, evidence.now - SETTLE) : null;
  const doubt = !requests.isSettled
    ? 'the test ended before the application had had its time'
    : harmed === 0
      ? 'later ones were finished; the job is lost, unless the queue retries it after --wait'
      : (ofWorker ?? (isStalled ? doubtOfKeepalive(evidence) : null));
  if (doubt !== null) return withoutEvidence(ALL_STORED, `${reason}, but ${doubt}`);
  return countCheck(ALL_STORED, harmed, reason);
}

/** Only the user knows whether rows belong together. A request of one row has no such check. */
function judgeHalfWritten(evidence: Evidence, requests: RequestEvidence): ComparisonResult[] {
  const { halfWritten, unknownTables, tables, isStalled } = requests.data;
  const undecided = (why: string): ComparisonResult[] => [withoutEvidence(NOT_HALF_WRITTEN, why)];
  const torn = halfWritten.filter(({ belongTogether }) => belongTogether);
  if (torn.length === 0 && unknownTables.length > 0)
    return undecided(
      `--together names ${unknownTables.join(' and ')}, where healthy requests do not all leave ` +
        `their tokens; choose from ${tables.map(({ name }) => plainName(name)).join(', ')}`,
    );
  const found = torn.length > 0 ? torn : halfWritten;
  const [first] = found;
  const hasParts = tables.length > 1 || tables.some(({ rows }) => rows > 1);
  if (first === undefined) return hasParts ? [countCheck(NOT_HALF_WRITTEN, 0)] : [];

  const reason = `${requestsAre(found.length)} half written (${describeHalves(first)})`;
  const { calmSince, now, patience } = evidence;
  if (!requests.isSettled || calmSince === null || now - calmSince < patience)
    return undecided(`${reason}, but the test ended before the application had had its time`);
  if (torn.length > 0 && !isStalled) return [countCheck(NOT_HALF_WRITTEN, torn.length, reason)];
  if (torn.length > 0) return undecided(`${reason}, but a worker may be late; raise --wait`);
  return undecided(`${reason}; ${describeChoices(found)}`);
}

function describeHalves({ token, tables }: HalfWritten): string {
  const list = (countOf: (table: HalfWritten['tables'][number]) => number): string =>
    tables
      .filter((table) => countOf(table) > 0)
      .map((table) => `${counted(countOf(table), 'row')} in ${plainName(table.name)}`)
      .join(' and ');
  const missing = list(({ rows, expected }) => expected - rows);
  return `${token} has ${list(({ rows }) => rows)}, and lacks ${missing}`;
}

/** Returns the clauses that name the options which decide these requests. */
function describeChoices(found: readonly HalfWritten[]): string {
  const argumentOf = (tables: HalfWritten['tables']): string => {
    const names = [...new Set(tables.map(({ name }) => plainName(name)))].join(',');
    return /^[\w.,]+$/.test(names) ? names : `'${names.replaceAll("'", "'\\''")}'`;
  };
  const queue = found.find((each) => each.queue)?.queue;
  const all = found.flatMap(({ tables }) => tables);
  const short = all.filter(({ rows, expected }) => rows < expected);
  const canFail = found.some((each) => !each.queue || all.some(({ name }) => name === each.queue));
  return [
    ...(queue ? [`raise --wait if a worker will yet finish its row in ${plainName(queue)}`] : []),
    ...(canFail ? [`give --together ${argumentOf(all)} if these rows belong together`] : []),
    `give --optional ${argumentOf(short)} if a failed request may lack its rows there`,
  ].join(', or ');
}

function judgeDuplicates({ duplicated, retried, tables }: DataCheck): ComparisonResult {
  const [twice] = duplicated;
  if (twice) {
    const reason = `${requestsAre(duplicated.length)} stored twice (${exampleOf(twice)})`;
    return countCheck(STORED_ONCE, duplicated.length, reason);
  }

  const [extra] = retried;
  const isConfirmed = tables.some(({ name }) => retried.every(({ table }) => table !== name));
  if (extra === undefined || isConfirmed) return countCheck(STORED_ONCE, 0);
  return withoutEvidence(
    STORED_ONCE,
    `${exampleOf(extra)}, but the rows differ, so one may only record a failed attempt`,
  );
}

function judgeLag(
  sent: readonly SentRequest[],
  lag: NonNullable<Evidence['lag']>,
): ComparisonResult {
  const during = sent.filter(({ at }) => at >= lag.from && at <= lag.until);
  const failed = during.filter(hasFailed).length;
  const all = counted(during.length, 'request');
  const reason = `${failed} of ${all} failed${describeFailures(during)}`;
  return countCheck(NO_STALE_READ, failed, reason);
}

function countCheck(text: string, count: number, reason = ''): ComparisonResult {
  return { text, left: count, right: 0, holds: count === 0, ...(count > 0 && { reason }) };
}

export function requestsAre(count: number): string {
  return `${counted(count, 'request')} ${count === 1 ? 'is' : 'are'}`;
}

function exampleOf({ token, table, rows, expected, state }: Deviation): string {
  if (expected === 0) return `${token} is still in ${table}`;
  if (rows === expected) return `for ${token} in ${table}, ${state}`;
  return `${token} has ${counted(rows, 'row')} in ${table} instead of ${expected}`;
}

/** Returns how the last failed request ended, as the end of a clause; empty if none failed. */
export function describeFailures(sent: readonly SentRequest[]): string {
  const last = sent.findLast(hasFailed);
  if (last?.outcome === 'timed out')
    return `; the last one got no answer within ${toSeconds(REQUEST_TIMEOUT)} s`;
  return last?.message ? `; the last one ended with "${last.message}"` : '';
}

export function summarizeRequests(evidence: Evidence, requests: RequestEvidence): Requests {
  const { sent, isUnfinished } = requests;
  const { account, calmSince, now } = evidence;
  const firstFaultAt = account.firstFaultAt ?? 0;
  const failed = sent.filter((each) => hasFailed(each) && (each.endedAt ?? 0) >= firstFaultAt);
  // The probe can reach the new primary while a proxy still sends others to the former one.
  const recoveredAt = Math.max(calmSince ?? now, account.lastReroutingAt);
  return {
    failed: failed.length,
    failedAfterRecovery: failed.filter(({ at }) => at > recoveredAt).length,
    ...(isUnfinished && { isUnfinished }),
    log: sent
      .slice(Math.max(0, sent.findIndex(hasSucceeded)))
      .map(({ at, endedAt, grace, ...rest }) => ({
        at: toSeconds(at),
        seconds: toSeconds((endedAt ?? now) - at),
        ...rest,
      })),
  };
}
