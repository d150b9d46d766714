/**
 * Fixes the planner's clock. A query for rows since `now() - interval '1 hour'` selects different
 * partitions depending on when it is planned, so `workload.now` sets the time. The default is the
 * last second of the newest partition, which also receives rows without a known time
 * (`routing.ts`).
 */
import { formatMoment, type Moment, parseMoment } from '../../workload/calendar.ts';
import type { StatementRequest } from './request.ts';

const FUNCTIONS = /\b(now|(transaction|statement|clock)_timestamp)\s*\(\s*\)/i;
const WORDS = /\b(CURRENT_TIMESTAMP|CURRENT_DATE|LOCALTIMESTAMP)\b/gi;
/** Plain inserts are planned the same way at any time. */
const READS_ROWS = /\b(SELECT|WHERE|USING)\b/i;
const ROUTINE_BODY = /(\$(?:[A-Za-z_]\w*)?\$)[\s\S]*?\1/g;
const UPPER_BOUND = /\bTO\s*\(\s*'([^']+)'/gi;
/** An arbitrary fixed date, used if there are no time partitions. */
const SOME_DAY: Moment = { days: 20_089, seconds: 0 }; // 2025-01-01
const DAY = 86_400;

/** Returns the time to plan at, or null if no plan depends on it. */
export function planningMoment(
  statements: readonly StatementRequest[],
  given: Moment | null,
  definitions: string,
): string | null {
  const bodies = [...definitions.matchAll(ROUTINE_BODY)].map(([sql]) => ({ sql }));
  const asks = ({ sql }: Pick<StatementRequest, 'sql'>) =>
    READS_ROWS.test(sql) && (FUNCTIONS.test(sql) || sql.search(WORDS) >= 0);
  if (![...statements, ...bodies].some(asks)) return null;
  return `${formatMoment(given ?? lastSecond(definitions) ?? SOME_DAY)} UTC`;
}

function lastSecond(definitions: string): Moment | null {
  const ends = [...definitions.matchAll(UPPER_BOUND)].flatMap(([, text]) => {
    const parsed = parseMoment(text!);
    return parsed.ok ? [parsed.value.days * DAY + parsed.value.seconds] : [];
  });
  if (ends.length === 0) return null;
  const last = Math.max(...ends) - 1;
  return { days: Math.floor(last / DAY), seconds: last % DAY };
}

/** Replaces SQL's time keywords with function calls, padded to preserve error positions. */
export function withClock(sql: string): string {
  return sql.replace(WORDS, (word) => CALLS[word.toUpperCase()]!.padEnd(word.length));
}

const CALLS: Readonly<Record<string, string>> = {
  CURRENT_TIMESTAMP: 'now()',
  CURRENT_DATE: 'now()::date',
  LOCALTIMESTAMP: 'now()::timestamp',
};

/** Returns commands that shadow the system's time functions, with the same planner behaviour. */
export function clockCommands(moment: string): string[] {
  const names = ['now', 'transaction_timestamp', 'statement_timestamp', 'clock_timestamp'];
  const how = 'LANGUAGE sql STABLE PARALLEL SAFE SECURITY DEFINER COST 1';
  return [
    'CREATE SCHEMA planning_clock',
    ...names.map((name) => {
      const body = `SELECT '${moment}'::timestamptz`;
      return `CREATE FUNCTION planning_clock.${name}() RETURNS timestamptz ${how} AS $$${body}$$`;
    }),
    "SELECT set_config('search_path', 'planning_clock, pg_catalog, ' || " +
      "current_setting('search_path'), true)",
  ];
}
