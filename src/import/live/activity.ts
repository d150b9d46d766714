/** Reads pg_stat_statements for one database, with the period that its counters cover. */
import { formatPercentDown } from '../../kernel/format.ts';
import type { Draft } from '../draft.ts';
import { combine, countersOf, HIDDEN_QUERY, noteNested } from '../statements/counters.ts';
import { weightOf } from '../statements/selection.ts';
import type { Activity, StatementCounters } from '../workload.ts';
import { type Connection, QueryError } from './connection.ts';
import { entryKey, intervalsOf, watchCalls } from './watch.ts';

export interface Sampling {
  /** Measure the load over this many seconds; null uses the counters since their last reset. */
  readonly sampleSeconds: number | null;
  readonly interrupted: AbortSignal;
}

const EXTENSION = `
  SELECT extnamespace::regnamespace::text AS schema,
    EXISTS (SELECT FROM pg_class
      WHERE relnamespace = extnamespace AND relname = 'pg_stat_statements_info') AS has_info,
    current_setting('pg_stat_statements.track', true) AS track
  FROM pg_extension WHERE extname = 'pg_stat_statements'`;

const LAST_CHECKPOINT =
  "SELECT date_part('epoch', checkpoint_time) AS at FROM pg_control_checkpoint()";

interface Extension {
  schema: string;
  has_info: boolean;
  track: string | null;
}

/** Times are seconds since the epoch, by the server's clock. */
interface Clock {
  now: number;
  since: number;
  database_since: number | null;
  commits: number;
  rollbacks: number;
  connections: number;
}

interface Entry {
  readonly isHere: boolean;
  readonly isNested: boolean;
  readonly counters: StatementCounters;
}

/** A busy backend adds its commits to pg_stat_database this often. */
const REPORT_SECONDS = 1;
const NOT_PRELOADED = '55000';
const PRELOAD = 'add it to shared_preload_libraries, restart the server';

export async function readActivity(
  server: Connection,
  draft: Draft,
  { sampleSeconds, interrupted }: Sampling,
): Promise<Activity | null> {
  const { label } = server;
  const { notes } = draft;
  const [extension] = await server.query<Extension>(EXTENSION);
  if (extension === undefined) {
    const fix = `${PRELOAD}, and run CREATE EXTENSION pg_stat_statements in this database`;
    notes.warning(label, `pg_stat_statements is not installed, so no statements were read; ${fix}`);
    return null;
  }
  const first = await snapshot(server, extension).catch((error: unknown) => {
    if (!(error instanceof QueryError) || error.code !== NOT_PRELOADED) throw error;
    notes.warning(
      label,
      `pg_stat_statements is not loaded, so no statements were read; ${PRELOAD}`,
    );
    return null;
  });
  if (first === null) return null;
  let { entries, clock } = first;
  let seconds = clock.now - clock.since;
  // The commit counter bounds the transactions only if it is at least as old as the statements'.
  const isComparable = (clock.database_since ?? 0) <= clock.since + 0.02 * seconds;
  let transactions = isComparable ? clock.commits + clock.rollbacks : null;
  if (sampleSeconds !== null) {
    const between = await watchCalls(server, extension, sampleSeconds, interrupted);
    ({ entries, clock } = await snapshot(server, extension));
    const series = [callsOf(first.entries), ...between, callsOf(entries)];
    entries = difference(entries, first.entries);
    for (const [key, entry] of entries) {
      const intervals = intervalsOf(series.map((calls) => calls.get(key)));
      entries.set(key, { ...entry, counters: { ...entry.counters, intervals } });
    }
    seconds = clock.now - first.clock.now;
    // Each of the importer's own queries ends with a rollback.
    const rollbacks = Math.max(0, clock.rollbacks - first.clock.rollbacks - between.length);
    transactions = clock.commits - first.clock.commits + rollbacks;
  } else if (!extension.has_info) {
    const why = 'this pg_stat_statements does not record its last reset';
    notes.guessed(
      label,
      `rates are means since the server started, as ${why}; --sample measures them`,
    );
  }
  const all = [...entries.values()].filter(({ counters }) => counters.calls > 0);
  const topLevel = all.filter(({ isNested }) => !isNested);
  const here = topLevel.filter(({ isHere }) => isHere).map(({ counters }) => counters);
  const others = topLevel.filter(({ isHere }) => !isHere).map(({ counters }) => counters);
  noteNested(notes, label, all.filter(({ isHere, isNested }) => isHere && isNested).length);
  if (!extension.has_info && extension.track === 'all') {
    const effect = 'statements inside functions and triggers may be counted twice';
    notes.warning(label, `with pg_stat_statements.track = all before version 14, ${effect}`);
  }
  const whole = weightOf(topLevel.map(({ counters }) => counters));
  if (whole - weightOf(here) > 0.001 * whole) {
    const share = formatPercentDown((whole - weightOf(here)) / whole || 0, 1);
    notes.ignored(label, `other databases, with ${share} of the server's execution time`);
  }
  // Managed services may hide the control file.
  const [checkpoint] = await server.query<{ at: number }>(LAST_CHECKPOINT).catch(() => []);
  return {
    source: label,
    statements: here,
    otherDatabases: others.filter(({ calls }) => calls > 1),
    ...(checkpoint && { sinceCheckpoint: clock.now - checkpoint.at }),
    seconds: Math.max(seconds, 0.001),
    transactions: transactions !== null && transactions > 0 ? transactions : null,
    ...(sampleSeconds !== null && { lag: Math.min(1, REPORT_SECONDS / seconds) }),
    connections: clock.connections,
  };
}

async function snapshot(server: Connection, { schema, has_info: hasInfo }: Extension) {
  const since = hasInfo
    ? `(SELECT stats_reset FROM ${schema}.pg_stat_statements_info)`
    : 'pg_postmaster_start_time()';
  const rows = await server.query<Record<string, unknown>>(`
    SELECT s.*, dbid = (SELECT oid FROM pg_database WHERE datname = current_database()) AS is_here
    FROM ${schema}.pg_stat_statements s ORDER BY calls DESC, query`);
  const [clock] = await server.query<Clock>(`
    SELECT date_part('epoch', clock_timestamp()) AS now, date_part('epoch', ${since}) AS since,
      date_part('epoch', stats_reset) AS database_since,
      xact_commit::float8 AS commits, xact_rollback::float8 AS rollbacks,
      numbackends - 1 AS connections
    FROM pg_stat_database WHERE datname = current_database()`);
  const entries = new Map<string, Entry>();
  for (const row of rows) {
    const query = String(row['query'] ?? HIDDEN_QUERY);
    const counters = countersOf(query, (name) => (row[name] == null ? null : Number(row[name])));
    const key = entryKey(row);
    const known = entries.get(key)?.counters;
    entries.set(key, {
      isHere: row['is_here'] === true,
      isNested: row['toplevel'] === false,
      counters: known === undefined ? counters : combine(known, counters),
    });
  }
  return { entries, clock: clock! };
}

function callsOf(entries: Map<string, Entry>): Map<string, number> {
  return new Map([...entries].map(([key, { counters }]) => [key, counters.calls]));
}

/** What was added between two snapshots. An entry that was reset in between counts from zero. */
function difference(after: Map<string, Entry>, before: Map<string, Entry>): Map<string, Entry> {
  return new Map(
    [...after].map(([key, entry]) => {
      const earlier = before.get(key)?.counters;
      if (earlier === undefined || earlier.calls > entry.counters.calls) return [key, entry];
      return [key, { ...entry, counters: combine(entry.counters, earlier, -1) }];
    }),
  );
}
