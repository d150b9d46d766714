/** Lists the statements in which the servers spent most of their time. */
import { formatCount } from '../../kernel/format.ts';
import type { RunResult } from '../../measure/result.ts';
import { listed } from '../../scenario/problem.ts';
import { formatValue } from '../units.ts';
import { type Style, shorten } from './style.ts';

const MOST_STATEMENTS = 5;
/** Statements with a smaller share of the time are not listed. */
const LEAST_SHARE = 0.01;
const INDENT = 13;

/** Renders the costliest statements, each summed over the servers that ran it. */
export function statementLines({ statements = [] }: RunResult, style: Style): string[] {
  const byQuery = new Map<string, typeof statements>();
  for (const each of statements)
    byQuery.set(each.query, [...(byQuery.get(each.query) ?? []), each]);
  const sum = (some: typeof statements, field: 'totalTime' | 'calls') =>
    some.reduce((total, each) => total + each[field], 0);
  const total = sum(statements, 'totalTime');
  const costliest = [...byQuery]
    .map(([query, parts]) => ({ query, parts, time: sum(parts, 'totalTime') }))
    .filter(({ time }) => time / total >= LEAST_SHARE)
    .sort((a, b) => b.time - a.time)
    .slice(0, MOST_STATEMENTS);
  if (costliest.length === 0) return [];
  const fitted = (text: string) => shorten(text, style.width - INDENT);
  return [
    style.strong('  statements by total time in the server, waits included'),
    ...costliest.flatMap(({ query, parts, time }) => {
      const calls = sum(parts, 'calls');
      const transactions = [...new Set(parts.flatMap((each) => each.transactions))];
      const servers = parts.map(({ server }) => server);
      const facts =
        `${formatCount(calls)} ${calls === 1 ? 'call' : 'calls'}, ` +
        `mean ${formatValue(time / calls, 'seconds')}, ` +
        (transactions.length > 0 ? `in ${listed(transactions, 3)} ` : '') +
        `on ${listed(servers, 3)}`;
      const share = formatValue(time / total, 'fraction').padStart(INDENT - 2);
      return [
        `${share}  ${fitted(query.replace(/\s+/g, ' '))}`,
        style.faint(' '.repeat(INDENT) + fitted(facts)),
      ];
    }),
  ];
}
