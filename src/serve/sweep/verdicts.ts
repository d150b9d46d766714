/** Judges a batch of the sweep's rows at once, and replays rows only to find the one to blame. */
import { counted } from '../../kernel/format.ts';
import { toSeconds } from '../../kernel/time.ts';
import type { ResultOf } from '../cluster.ts';
import { type Row, rowOf, type Tested } from '../drill/rows.ts';
import type { DataCheck, Deviation } from '../requests/findings.ts';
import { hasFailed, hasSucceeded } from '../requests/recovery.ts';
import type { RequestEvidence } from '../result/evidence.ts';
import type { ServeResult } from '../result/result.ts';
import { SWEEP, type SweepRow } from './plan.ts';
import type { Sweeper, Turn } from './sweeper.ts';

export interface Batch {
  readonly whole: ServeResult;
  /** The rows that were tried, each with its own share of the harm. */
  readonly shares: readonly Share[];
  /** The rows that may have done a harm which no token explains, the likeliest first. */
  readonly suspects: readonly SweepRow[];
}

interface Share {
  readonly turn: Turn;
  readonly result: ServeResult;
}

/** An application that stops at every fault would need a batch for each row. */
const MOST_BATCHES = 4;
const FEW_REPEATS =
  'to save time, some breaks were repeated less often, which can hide a leak at a single ' +
  'statement; --failure gives one row all the time';

export function judgeBatch(sweeper: Sweeper, all: RequestEvidence, resultOf: ResultOf): Batch {
  const { turns, isHealed } = sweeper;
  const judge = (isKept: (token: string) => boolean): ServeResult => {
    const result = resultOf({ ...all, isSweep: true, data: restrict(all.data, isKept) });
    return sweeper.isCutShort ? { ...result, notes: [...result.notes, FEW_REPEATS] } : result;
  };
  const whole = judge(() => true);
  const [only, second] = turns;
  if (only && !second) return { whole, shares: [{ turn: only, result: whole }], suspects: [] };

  const sentAt = new Map(all.sent.map(({ token, at }) => [token, at]));
  const turnOf = (token: string): Turn | undefined =>
    turns.find(({ hits }) => hits.has(token)) ??
    turns.findLast(({ from }) => from <= (sentAt.get(token) ?? 0));
  const harmed = harmsOf(all.data).map(({ token }) => token);
  const guilty = turns.filter(({ hits }) => harmed.some((token) => hits.has(token)));
  const isExplained = (token: string): boolean =>
    !all.data.isStalled &&
    (sentAt.get(token) ?? 0) < sweeper.endAt &&
    guilty.some((turn) => turn === turnOf(token));

  const { verdict } = judge((token) => !isExplained(token));
  const [first] = harmed.filter((token) => !isExplained(token)).sort();
  if (verdict === 'failed' || (verdict !== 'held' && (first !== undefined || !isHealed))) {
    const last = first !== undefined && isHealed ? turnOf(first) : undefined;
    const suspects = turns.slice(0, last && turns.indexOf(last) + 1).map(({ row }) => row);
    return { whole, shares: [], suspects: suspects.reverse() };
  }

  const successes = all.sent.filter(hasSucceeded).map(({ endedAt }) => endedAt ?? 0);
  successes.sort((a, b) => a - b);
  const shares = turns.map((turn, i): Share => {
    const until = turns[i + 1]?.from ?? sweeper.endAt;
    const result = judge((token) => turnOf(token) === turn);
    const own = all.sent.filter(({ at }) => at >= turn.from && at < until);
    const isOwn = (at: number): boolean => at >= toSeconds(turn.from) && at < toSeconds(until);
    const log = result.requests?.log.filter(({ at }) => isOwn(at)) ?? [];
    const requests = { failed: own.filter(hasFailed).length, failedAfterRecovery: 0, log };
    // The sweep also pauses the requests, so only the time after one of them counts.
    const waits = own.map(({ at }) => (successes.find((end) => end > at) ?? until) - at);
    const downtime = toSeconds(Math.max(0, ...waits));
    const application = { ...result.application, downtime };
    const events = result.events.filter(({ t }) => isOwn(t));
    return { turn, result: { ...result, requests, application, events } };
  });
  return { whole, shares, suspects: [] };
}

export interface TestedBatch extends Batch, Pick<Tested, 'output' | 'repeats'> {
  /** The last lines that the application wrote in each row's turn. */
  readonly outputs: ReadonlyMap<SweepRow, Tested['output']>;
}

/**
 * Yields the rows that get a verdict. `test` returns null if the drill has ended. A replay that is
 * to name a fault may not end early, since a harmless row can take long to recover too.
 */
export async function* judgeSweep(
  all: readonly SweepRow[],
  test: (rows: readonly SweepRow[], mayEndEarly: boolean) => Promise<TestedBatch | null>,
  commandOf: (id: string) => string,
): AsyncGenerator<Row> {
  const open = new Set(all);
  const rowsOf = ({ shares, outputs, repeats }: TestedBatch): Row[] =>
    shares.map((share) => {
      open.delete(share.turn.row);
      const output = outputs.get(share.turn.row) ?? [];
      return rowOfShare(share, { output, repeats }, commandOf);
    });

  for (let batches = 0; open.size > 0 && batches < MOST_BATCHES; batches++) {
    const batch = await test([...open], true);
    if (batch === null) return;
    const { whole: result, output, repeats } = batch;
    const [likeliest] = batch.suspects;
    if (!likeliest && batch.shares.length === 0)
      return yield rowOf({ id: SWEEP, title: 'no fault began' }, commandOf(SWEEP), {
        result,
        output,
      });
    yield* rowsOf(batch);
    if (repeats && likeliest) {
      open.delete(likeliest);
      // What else the batch shows may be due to its other rows, which are tried again.
      const tested = { result: { ...result, verdict: 'inconclusive' as const }, output, repeats };
      yield rowOf(likeliest, commandOf(likeliest.id), tested);
    }
    const suspects: readonly SweepRow[] = repeats ? [] : batch.suspects;
    let isExplained = suspects.length === 0;
    let caveat = {};
    for (const suspect of suspects) {
      const alone = await test([suspect], false);
      if (!alone?.shares.length) {
        caveat = { caveat: 'no replay could name the fault' };
        break;
      }
      yield* rowsOf(alone);
      isExplained = ['failed', result.verdict].includes(alone.whole.verdict);
      if (isExplained) break;
    }
    if (!isExplained) {
      const title = `the faults of the sweep follow each other, up to ${suspects[0]?.id}`;
      return yield rowOf({ id: SWEEP, title, ...caveat }, commandOf(SWEEP), { result, output });
    }
  }
}

/** The title of a row that does harm names the fault which did it. */
function rowOfShare(
  { turn: { row, hits }, result }: Share,
  ofBatch: Omit<Tested, 'result'>,
  commandOf: (id: string) => string,
): Row {
  const met = new Set(hits.values());
  const harmed = result.data ? harmsOf(result.data).map(({ token }) => hits.get(token)) : [];
  const blamed = harmed.find(Boolean) ?? (result.application.isDown ? [...met].at(-1) : undefined);
  const { title } = (result.verdict !== 'held' && blamed) || row;
  const missed = result.verdict === 'held' ? row.faults.length - met.size : 0;
  const caveat = missed > 0 && { caveat: `${counted(missed, 'fault')} met no statement` };
  const isOfIdle = row.faults[0]?.kind === 'idle';
  const why = isOfIdle ? 'no connection was idle' : 'no request sent this statement again';
  const isUntouched = met.size === 0 && !result.application.exit;
  const tested = { result, ...ofBatch };
  return rowOf(
    { id: row.id, title, ...caveat },
    commandOf(row.id),
    tested,
    isUntouched ? why : null,
  );
}

function harmsOf(data: DataCheck): Deviation[] {
  const { duplicated, missing, incomplete, halfWritten, waiting, retried } = data;
  return [...duplicated, ...missing, ...incomplete, ...halfWritten, ...waiting, ...retried];
}

/** Returns the findings on some of the requests. */
function restrict(data: DataCheck, isKept: (token: string) => boolean): DataCheck {
  const keep = (each: Partial<Deviation>): boolean =>
    each.token === undefined || isKept(each.token);
  const lists = Object.entries(data).filter(([, value]) => Array.isArray(value));
  return { ...data, ...Object.fromEntries(lists.map(([key, list]) => [key, list.filter(keep)])) };
}
