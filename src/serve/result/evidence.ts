/** What is known at the end of a test, and which of it loopback or the real servers distort. */
import { formatSeconds } from '../../kernel/format.ts';
import { type Nanoseconds, SECOND, toSeconds } from '../../kernel/time.ts';
import type { Connection } from '../clients/connection.ts';
import type { Delay } from '../pacer.ts';
import type { PoolerAccount } from '../pooler/account.ts';
import { doubtOfPooler } from '../pooler/blame.ts';
import type { DataCheck } from '../requests/findings.ts';
import { haveWorked } from '../requests/recovery.ts';
import type { SentRequest } from '../requests/requester.ts';
import type { Account } from './account.ts';
import type { Exit } from './result.ts';

/** What the requests that pgherd has made show. */
export interface RequestEvidence {
  readonly sent: readonly SentRequest[];
  /** Whether they succeeded before any fault. */
  readonly hasBegun: boolean;
  /** Whether one succeeded without the application, which then never touched its rows. */
  readonly isIgnored?: boolean;
  /** Whether healthy ones succeeded, but their work was not finished, so that no fault began. */
  readonly isUnfinished?: boolean;
  /** Whether the test is waiting for work that makes no progress. */
  readonly isStuck?: boolean;
  /** The channels on which the application listened while it was healthy and idle. */
  readonly channels: readonly string[];
  readonly data: DataCheck;
  /** Whether unfinished work had its time before the data was checked. */
  readonly isSettled: boolean;
  /** The tables in which requests leave rows without their token. */
  readonly untraced: readonly string[];
  /** Whether only lasting harm decides, and not the scenario's own checks. */
  readonly isSweep?: boolean;
}

export interface Evidence {
  readonly account: Account;
  /** The server connections of each real PgBouncer, which `account` does not list. */
  readonly poolers?: readonly PoolerAccount[];
  readonly now: Nanoseconds;
  /** Since when the cluster has served, with no fault to come; null if it does not. */
  readonly calmSince: Nanoseconds | null;
  /** When the last fault began or ended. */
  readonly disturbedUntil: Nanoseconds;
  /** How long the application may take to recover after that. */
  readonly patience: Nanoseconds;
  /** Absent if pgherd did not start the application. */
  readonly exit?: Exit | null | undefined;
  /** Absent if pgherd made no requests, and so knows the application only by its SQL. */
  readonly requests?: RequestEvidence | undefined;
  readonly delays: readonly Delay[];
  /** Whether the scenario says how the application's TCP gives up on a silent host. */
  readonly declaresTcp: boolean;
  /** Whether the scenario also says that for an idle connection. */
  readonly declaresKeepalive: boolean;
  /** Whether the application's DNS cache has an outdated address. */
  readonly hasStaleAddress: boolean;
  /** Whether its connection string asks for a standby, which a former primary then is. */
  readonly asksForStandby?: boolean;
  /** Says that no connection met a former primary while a name led to it; absent otherwise. */
  readonly missedWindow?: string | undefined;
  /** When the cluster first stopped serving; absent if it never did. */
  readonly outageAt?: Nanoseconds | undefined;
  /** The time in which a drill made the replicas lag. */
  readonly lag?: { readonly from: Nanoseconds; readonly until: Nanoseconds } | undefined;
  /** Why the real servers stopped following their twins; null if they did not. */
  readonly failure: string | null;
}

/** An application has recovered once it has had no lasting trouble for this long. */
export const SETTLE = 5 * SECOND;
/** The probe can notice a recovery this much later than the application. */
const PROBE_LAG = 3 * SECOND;
/** A delay of this many seconds can trip an application's timeouts. */
const LONG_DELAY = 1;
/** An exit within this time of an error is put down to that error. */
const SOON = 2 * SECOND;

const USE_REQUESTS = 'give --request to find out whether it works';

/** Whether pgherd's requests succeed again, or else the application's SQL and its listeners. */
export function hasRecovered(evidence: Evidence): boolean {
  const { account, requests, calmSince } = evidence;
  if (requests) return calmSince !== null && haveWorked(requests.sent, calmSince, SETTLE);
  return statementsWork(evidence) && account.deafListeners.length === 0;
}

/** Returns why an application that seems to have recovered may not have, or null. */
export function doubtOfRecovery(evidence: Evidence): string | null {
  if (evidence.requests) return doubtOfPool(evidence);
  return (
    doubtOfListening(evidence) ??
    doubtOfStopping(evidence) ??
    doubtOfConnections(evidence) ??
    doubtOfPooler(evidence)
  );
}

/** Returns why requests may succeed only by their luck with a pool's connections, or null. */
function doubtOfPool({ account }: Evidence): string | null {
  const kept = [...account.connections].find(
    ({ route, readOnlyAt }) => route.isMain && readOnlyAt !== null,
  );
  if (kept === undefined) return null;
  return (
    `the requests succeed, but it kept a connection to ${kept.member?.name} on which a write ` +
    'has failed with 25006; close a connection after that error'
  );
}

/** Whether the application has succeeded since the last fault, and no connection still fails. */
function statementsWork(evidence: Evidence): boolean {
  const { account, now, calmSince, disturbedUntil, patience } = evidence;
  const { lastAt } = account.successes[account.operation];
  if (calmSince === null || lastAt === null) return false;
  if (lastAt < Math.max(disturbedUntil, calmSince - PROBE_LAG)) return false;
  const { lastErrorAt } = account;
  const hasStalled = now - lastAt > Math.max(SETTLE, patience / 2);
  if (lastErrorAt !== null && lastErrorAt > lastAt && hasStalled) return false;
  // A statement's success is no recovery while the rest of each transaction fails.
  const isFailing = lastErrorAt !== null && now - lastErrorAt < SETTLE;
  if (isFailing && (account.lastCompletedAt ?? -1) < disturbedUntil) return false;
  const connections = [...account.connections];
  if (now - lastAt > SETTLE && connections.some((each) => hangs(each, now))) return false;
  const pooled = (evidence.poolers ?? []).flatMap((pooler) => [...pooler.connections]);
  return ![...connections, ...pooled].some((each) => keepsFailing(each, now));
}

function keepsFailing({ readOnlyAt, failures }: Connection, now: Nanoseconds): boolean {
  if (readOnlyAt !== null && now - readOnlyAt < SETTLE) return true;
  if (failures === null) return false;
  return failures.until - failures.from > SETTLE / 2 && now - failures.until < SETTLE;
}

/** Whether a connection waits for a server that has been replaced. */
function hangs(connection: Connection, now: Nanoseconds): boolean {
  const { waitingSince, isPeerSilent, isConnected, isServerStopped } = connection;
  if (waitingSince === null) return false;
  // A driver tries a silent host of its list until its timeout, and then the next one.
  if (isPeerSilent) return isConnected;
  return isServerStopped && now - waitingSince > SETTLE;
}

/** Returns why the application may have stopped after its first success, or null. */
function doubtOfStopping({
  account,
  calmSince,
  disturbedUntil,
  now,
  exit,
}: Evidence): string | null {
  const successes = account.successes[account.operation];
  const lastAt = successes.lastAt ?? 0;
  const from = Math.max(disturbedUntil, (calmSince ?? 0) - PROBE_LAG);
  const hasLasted = lastAt - (successes.firstSince(from) ?? lastAt) >= SETTLE;
  // A job may end by itself, and a program may stop the cluster as soon as it is content.
  const isEndChosen = exit !== null && (exit !== undefined || now - lastAt < SETTLE);
  if (hasLasted || isEndChosen) return null;

  const success = account.operation === 'write' ? 'commit' : 'answer';
  return (
    `it worked for less than ${toSeconds(SETTLE)} s, and its last ${success} was ` +
    `${formatSeconds(toSeconds(now - lastAt))} before the end; ${USE_REQUESTS}`
  );
}

/** Returns why a part of an application that works may still be stuck, or null. */
function doubtOfConnections({ account, now, asksForStandby }: Evidence): string | null {
  const hung = [...account.connections].find((each) => each.member && hangs(each, now));
  if (hung) return `one of its sessions still waited for ${hung.member?.name}; ${USE_REQUESTS}`;

  // An application that has only read so far may write rarely.
  const isReader = asksForStandby && account.operation === 'read';
  const [kept] = isReader ? [] : account.keptOnFormerPrimary;
  if (kept === undefined) return null;
  const server = kept.member?.name;
  return `it kept a connection to the former primary ${server}, where writes fail; ${USE_REQUESTS}`;
}

/** Returns why TCP's own timers might have spared the application since `from`, or null. */
export function doubtOfSilence(
  { account, declaresTcp }: Evidence,
  from: Nanoseconds,
): string | null {
  if (declaresTcp || account.lastSilentAt === null || account.lastSilentAt < from) return null;
  return (
    'the application had a connection to a silent host, and loopback cannot show whether TCP ' +
    'keepalive or a connect timeout would have ended it; declare its settings under ' +
    'workload.clients, such as tcp_user_timeout: 10s, or tcp_user_timeout: 0s if it has none'
  );
}

/** Whether the process has ended just after an error, which no delay of the real servers causes. */
export function hasEndedAfterError({ account, exit }: Evidence): boolean {
  return !!exit && (account.lastErrorAt ?? -Infinity) >= exit.at * SECOND - SOON;
}

/** Returns why the real servers' delays might have harmed the application, or null. */
export function doubtOfDelay({ account, delays }: Evidence): string | null {
  const first = toSeconds(account.firstRequestAt ?? 0);
  const harmful = delays.find(({ at, seconds }) => {
    // The clock stands still in a delay, so a wait that it caused is short in simulated time.
    const causedTimeout = account.abandoned.some(
      ({ from, until }) =>
        toSeconds(from) <= at + seconds &&
        at <= toSeconds(until) &&
        toSeconds(until - from) < 2 * seconds,
    );
    return at >= first && (seconds >= LONG_DELAY || causedTimeout);
  });
  if (harmful === undefined) return null;
  const { seconds, why } = harmful;
  return `the application had to wait ${formatSeconds(seconds)} while ${why}; repeat the test`;
}

/** Returns why keepalive might have freed the listeners that alone keep a test from passing. */
export function doubtOfKeepalive(evidence: Evidence): string | null {
  const { account, declaresKeepalive } = evidence;
  const areSilent = account.deafListeners.every(({ isPeerSilent }) => isPeerSilent);
  const isOnlyTrouble = evidence.requests
    ? account.deafListeners.length > 0
    : statementsWork(evidence);
  if (declaresKeepalive || !areSilent || !isOnlyTrouble) return null;
  return (
    'it still listened on a connection to a silent host, and loopback cannot show whether TCP ' +
    'keepalive would have ended that; declare its settings under workload.clients, such as ' +
    'keepalives_idle: 15s with keepalives_interval and keepalives_count, or ' +
    'tcp_user_timeout: 0s if it sets none'
  );
}

/** Returns why an application whose requests work may still miss notifications, or null. */
function doubtOfListening({ account: { droppedChannel } }: Evidence): string | null {
  if (droppedChannel === undefined) return null;
  return (
    `it listened on ${droppedChannel} until that connection failed, and has not listened since; ` +
    'if it needs those notifications, it must send LISTEN again on a new connection'
  );
}

/** Returns why an idle application may be starting, or have nothing to write; otherwise null. */
export function doubtOfWriting({ account, now }: Evidence): string | null {
  const isRecent = (at: Nanoseconds | null): boolean => at !== null && now - at < SETTLE;
  const { operation, successes, lastErrorAt, lastCatalogAt, connections } = account;
  const isWell =
    !isRecent(lastErrorAt) &&
    account.deafListeners.length === 0 &&
    ![...connections].some((each) => keepsFailing(each, now) || hangs(each, now));
  if (!isWell) return null;
  if (!isRecent(successes.read.lastAt) && isRecent(lastCatalogAt))
    return 'it was still only querying the catalog; give it more time with --wait';
  if (operation !== 'write' || !isRecent(successes.read.lastAt)) return null;
  return 'its reads succeed, but it has tried no write since; run migrations with --setup';
}
