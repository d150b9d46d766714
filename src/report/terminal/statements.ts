/** Lists the statements in which the servers spent most of their time. */

import { counted, formatCount } from '../../kernel/format.ts';
import { timeInServer } from '../../measure/latency/statements.ts';
import { quotedName } from '../../measure/names.ts';
import type { RunResult, StatementResult } from '../../measure/result.ts';
import { formatValue } from '../../scenario/checks/display.ts';
import { listed } from '../../scenario/problem.ts';
import { type Style, shorten } from './style.ts';

const MOST_STATEMENTS = 5;
/** Statements with a smaller share of the time are not listed. */
const LEAST_SHARE = 0.01;
const INDENT = 13;

/** Renders the costliest statements, each summed over the servers that ran it. */
export function statementLines({ statements = [] }: RunResult, style: Style): string[] {
  const byQuery = Map.groupBy(statements, ({ query }) => query);
  const total = sum(statements, timeInServer);
  const costliest = [...byQuery]
    .map(([query, parts]) => ({ query, parts, time: sum(parts, timeInServer) }))
    .filter(({ time }) => time / total >= LEAST_SHARE)
    .sort((a, b) => b.time - a.time)
    .slice(0, MOST_STATEMENTS);
  if (costliest.length === 0) return [];
  const fitted = (text: string) => shorten(text, style.width - INDENT);
  return [
    style.strong('  statements by total time in the server, waits included'),
    ...costliest.flatMap(({ query, parts, time }) => {
      const transactions = [...new Set(parts.flatMap((each) => each.transactions))];
      const servers = parts.map(({ server }) => server);
      const names = listed(transactions.map(quotedName), 3);
      const facts =
        `${callsText(parts)}, on ${listed(servers, 3)}` +
        (transactions.length > 0 ? `, in ${names} transactions` : '');
      const share = formatValue(time / total, 'fraction').padStart(INDENT - 2);
      return [
        `${share}  ${fitted(query.replace(/\s+/g, ' '))}`,
        style.faint(' '.repeat(INDENT) + fitted(facts)),
      ];
    }),
  ];
}

/** Counts the executions that succeeded, that failed and that still run. */
function callsText(parts: readonly StatementResult[]): string {
  const calls = sum(parts, (each) => each.calls);
  const errors = sum(parts, (each) => each.errors);
  const running = sum(parts, (each) => each.running ?? 0);
  const mean = (time: number, count: number) => formatValue(time / count, 'seconds');
  const [time, runningTime] = [
    sum(parts, (each) => each.totalTime),
    sum(parts, (each) => each.runningTime ?? 0),
  ];
  // A busy server always has a few statements under way, which matter only if they take long.
  const isLong = runningTime >= LEAST_SHARE * sum(parts, timeInServer);
  return [
    ...(calls > 0 ? [counted(calls, 'call'), `mean ${mean(time, calls)}`] : []),
    ...(errors > 0 ? [`${formatCount(errors)}${calls > 0 ? ' more' : ''} failed`] : []),
    ...(running > 0 && isLong
      ? [`${formatCount(running)} still running after ${mean(runningTime, running)}`]
      : []),
  ].join(', ');
}

function sum(parts: readonly StatementResult[], of: (each: StatementResult) => number): number {
  return parts.reduce((total, each) => total + of(each), 0);
}
