/** The result of an application's drill, with a row for each failure. */
import { counted } from '../../kernel/format.ts';
import type { ComparisonResult, Verdict } from '../../measure/result.ts';
import { POOLER_RECOVERS } from '../pooler/blame.ts';
import { RECOVERS, SURVIVES } from '../result/checks.ts';
import {
  ALL_STORED,
  LISTENS,
  NO_STALE_READ,
  NOT_HALF_WRITTEN,
  STORED_ONCE,
  TOUCHES,
} from '../result/request-checks.ts';
import type { ServeResult } from '../result/result.ts';
import type { Failure, Findings } from './failures.ts';

export type Outcome = 'passed' | 'failed' | 'undecided' | 'untouched' | 'skipped';

export interface Tested {
  readonly result: ServeResult;
  /** The last lines that the application wrote. */
  readonly output: readonly string[];
  /** The ID of the row whose harm it seemed to repeat, if it ended early for that reason. */
  readonly repeats?: string | undefined;
}

export interface Row {
  readonly id: string;
  readonly title: string;
  /** A `skipped` failure does not apply, and an `untouched` one touched no request. */
  readonly outcome: Outcome;
  /** A clause that names the harm, or says why the row has no verdict. */
  readonly harm: string;
  /** The command line that repeats only this row. */
  readonly command: string;
  /** Null if the failure was not tried. */
  readonly result: ServeResult | null;
  readonly output: readonly string[];
  readonly repeats?: string;
}

export interface ApplicationDrill {
  readonly scenario: string;
  readonly verdict: Verdict;
  readonly postgres: number;
  /** The run without a failure, if the requests never worked in it; otherwise null. */
  readonly failedStart: Tested | null;
  readonly failures: readonly Row[];
}

const OUTCOMES = { held: 'passed', failed: 'failed', inconclusive: 'undecided' } as const;

/** Returns the row of a failure that has not been tried. */
export function skippedRow(
  { id, title, obstacle }: Pick<Failure, 'id' | 'title' | 'obstacle'>,
  command: string,
  whyNotReached = 'the drill ended before it',
): Row {
  const outcome = obstacle === null ? 'undecided' : 'skipped';
  const harm = obstacle ?? whyNotReached;
  return { id, title, outcome, harm, command, result: null, output: [] };
}

export function rowOf(
  { id, title, caveat }: Pick<Failure, 'id' | 'title' | 'caveat'>,
  command: string,
  { repeats, ...tested }: Tested,
  whyUntouched: string | null = null,
): Row {
  const { verdict, checks } = tested.result;
  const row = { id, title, command, ...tested };
  const open = checks.filter(({ holds }) => !holds);
  const missesRequests = open.length === 1 && open[0]?.text === TOUCHES;
  if (verdict !== 'failed' && (whyUntouched !== null || missesRequests))
    return { outcome: 'untouched', harm: whyUntouched ?? 'no request needed the primary', ...row };
  if (repeats && verdict === 'inconclusive')
    return { outcome: 'undecided', harm: `it seems to repeat ${repeats}`, repeats, ...row };
  const harm = [describeHarm(tested.result), caveat ?? []].flat().join('; ');
  return { outcome: OUTCOMES[verdict], harm, ...row };
}

export function concludeDrill(
  healthy: Tested,
  findings: Findings | null,
  failures: readonly Row[],
): ApplicationDrill {
  const { scenario, postgres } = healthy.result;
  const has = (wanted: Outcome): boolean => failures.some(({ outcome }) => outcome === wanted);
  const isHeld = has('passed') && !has('undecided');
  const verdict = has('failed') ? 'failed' : isHeld ? 'held' : 'inconclusive';
  return { scenario, verdict, postgres, failedStart: findings ? null : healthy, failures };
}

/** Names the harms of the failed checks, or else the doubt, or else what a passing test cost. */
function describeHarm(result: ServeResult): string {
  const { checks, requests, data, commits } = result;
  const failed = checks.filter(({ holds, undecided }) => !holds && !undecided);
  if (failed.length > 0) return failed.map((check) => describeFailed(check, result)).join(', ');

  const doubtful = checks.find(({ undecided }) => undecided);
  if (requests?.isUnfinished) return 'its work is not finished even without a fault';
  if (data?.waiting.length)
    return `${counted(data.waiting.length, 'request')} unfinished in a queue`;
  if (doubtful?.text === NOT_HALF_WRITTEN && data?.halfWritten.length)
    return `${counted(data.halfWritten.length, 'request')} half written`;
  if (doubtful)
    return requests?.log.length ? `unknown whether ${doubtful.text}` : 'it did not start';

  const lost = data?.lostByCluster.length ?? 0;
  if (lost > 0) return `the cluster loses ${counted(lost, 'request')}`;
  if (commits.lost) return `the cluster loses ${counted(commits.lost, 'commit')}`;
  const { failed: count = 0, failedAfterRecovery: late = 0 } = requests ?? {};
  if (count === 0) return 'none';
  return [
    `${counted(count, 'request')} ${count === 1 ? 'fails' : 'fail'}`,
    ...(late > 0 && result.cluster.downtime > 0 ? [`${late} after the cluster is back`] : []),
  ].join(', ');
}

function describeFailed({ text, left }: ComparisonResult, { data }: ServeResult): string {
  const requests = counted(left ?? 0, 'request');
  const lacking = data?.isStalled
    ? 'not stored in time'
    : data?.missing.length
      ? 'missing'
      : 'incomplete';
  const harms: Readonly<Record<string, string>> = {
    [RECOVERS]: 'it does not recover in time',
    [POOLER_RECOVERS]: 'PgBouncer keeps it down',
    [SURVIVES]: 'the process exits',
    [ALL_STORED]: `${requests} ${lacking}`,
    [STORED_ONCE]: `${requests} written twice`,
    [NOT_HALF_WRITTEN]: `${requests} half written`,
    [LISTENS]: 'it gets no more notifications',
    [NO_STALE_READ]: `${requests} failed`,
  };
  return harms[text] ?? `${text} fails`;
}
