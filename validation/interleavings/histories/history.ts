/** The life of a cluster as a script, and the setup that server and simulator share. */
import type { Ending } from '../transcripts/transcript.ts';

/** The first is the primary at the start, and the others are its standbys. */
export const SERVERS: readonly string[] = ['pg1', 'pg2', 'pg3'];

export const DEADLOCK_TIMEOUT_MS = 50;

export const SETTINGS: Readonly<Record<string, string>> = {
  autovacuum: 'off',
  bgwriter_lru_maxpages: '0',
  deadlock_timeout: `${DEADLOCK_TIMEOUT_MS}ms`,
  max_standby_archive_delay: '0',
  max_standby_streaming_delay: '0',
  wal_keep_size: '1GB',
  wal_log_hints: 'on',
};

/** The first statement of a history. All transaction IDs count from its answer. */
export const READ_XID = 'SELECT pg_current_xact_id() AS xid';
export const READ_CONFLICTS =
  'SELECT sum(confl_snapshot) AS snapshots, sum(confl_lock) AS locks, ' +
  'sum(confl_bufferpin) AS pins, sum(confl_deadlock) AS deadlocks FROM pg_stat_database_conflicts';

const XID_COLUMNS = ['xid', 'xmin', 'xmax', 'snapshot'];

/** The words of an operator's step, as in `crash pg1` or `rewind pg1 pg2`. */
export type Operation =
  | [verb: 'stop' | 'crash' | 'start' | 'restart' | 'promote', target: string]
  | [verb: 'follow' | 'rewind' | 'rebuild', target: string, upstream: string];

export function parseOperation(text: string): Operation {
  return text.split(' ') as Operation;
}

/** A session's name ends with its server, as in `a_pg2`. */
export function findServerName(session: string): string {
  return session.slice(session.lastIndexOf('_') + 1);
}

/** Counts transaction IDs from the first, and drops the client's words for a failed connection. */
export function normalizeEndings(endings: readonly Ending[]): Ending[] {
  const base = Number(endings[0]?.answer.split('; ')[2]);
  return endings.map(({ endedAt, answer }) => ({
    endedAt,
    answer: /^0800[16]/.exec(answer)?.[0] ?? rebaseAnswer(answer, base),
  }));
}

function rebaseAnswer(answer: string, base: number): string {
  const [tag, header, ...rows] = answer.split('; ');
  if (header === undefined) return answer;

  const hasXids = header.split('|').map((name) => XID_COLUMNS.includes(name));
  const rebaseValue = (value: string, column: number): string =>
    hasXids[column] ? value.replace(/[1-9]\d*/g, (xid) => `#${Number(xid) - base}`) : value;
  return [tag, header, ...rows.map((row) => row.split('|').map(rebaseValue).join('|'))].join('; ');
}
