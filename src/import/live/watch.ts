/** Reads the calls of each statement many times during a sample, without the query texts. */
import { setTimeout } from 'node:timers/promises';
import { INTERVALS, type Intervals, MIN_INTERVALS } from '../statements/intervals.ts';
import type { Connection } from './connection.ts';

const MIN_INTERVAL_MS = 50;
/** On a slow link or with many entries, the snapshots take at most this share of the time. */
const MAX_DUTY = 0.25;

/** Identifies a row of pg_stat_statements. Hidden ones have no queryid, so a role's add up. */
export function entryKey(row: Record<string, unknown>): string {
  return [row['userid'], row['dbid'], row['queryid'], row['toplevel']].join(' ');
}

/** Waits for `seconds`, and returns this database's calls by `entryKey` at times in between. */
export async function watchCalls(
  server: Connection,
  { schema, has_info: hasTopLevel }: { schema: string; has_info: boolean },
  seconds: number,
  signal: AbortSignal,
): Promise<Map<string, number>[]> {
  const end = performance.now() + 1000 * seconds;
  const interval = Math.max(MIN_INTERVAL_MS, (1000 * seconds) / INTERVALS);
  const snapshots: Map<string, number>[] = [];
  for (let took = 0; ; ) {
    const pause = Math.max(interval, took / MAX_DUTY) - took;
    if (performance.now() + pause + interval / 2 > end) break;
    await setTimeout(pause, undefined, { signal });
    const start = performance.now();
    const rows = await server.query<Record<string, unknown>>(`
      SELECT userid, dbid, queryid, calls${hasTopLevel ? ', toplevel' : ''}
      FROM ${schema}.pg_stat_statements(false)
      WHERE dbid = (SELECT oid FROM pg_database WHERE datname = current_database())`);
    snapshots.push(new Map(rows.map((row) => [entryKey(row), Number(row['calls'])])));
    took = performance.now() - start;
  }
  await setTimeout(Math.max(0, end - performance.now()), undefined, { signal });
  return snapshots;
}

/**
 * The increases between an entry's calls in successive snapshots, which may lack it. Undefined if
 * they are too few, or if the entry was reset or evicted in between.
 */
export function intervalsOf(calls: readonly (number | undefined)[]): Intervals | undefined {
  const intervals = calls.slice(1).map((each, at) => (each ?? 0) - (calls[at] ?? 0));
  const isUsable = intervals.length >= MIN_INTERVALS && intervals.every((each) => each >= 0);
  return isUsable ? intervals : undefined;
}
