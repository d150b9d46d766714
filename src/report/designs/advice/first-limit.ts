/** Says what runs out first, at which load, and when. */

import { formatPercent } from '../../../kernel/format.ts';
import { formatDays } from '../../../studies/designs/growth.ts';
import type { FirstLimit, Limit } from '../../../studies/review/result.ts';
import { NO_FIGURE, roughLoad } from '../cells.ts';

export const LIMIT_LABEL = 'runs out first';

/** Returns a table's cell, as in `pg1 CPU at 2,350/s, in 7 months`. */
export function limitCell(limit: FirstLimit | undefined): string {
  if (limit === undefined) return NO_FIGURE;
  const { resource, server, load, days } = limit;
  const name = server === null ? resource : `${server} ${resource}`;
  const when = days === null ? [] : [days === 0 ? 'already' : `in ${formatDays(days)}`];
  return [load === null ? name : `${name} at ${roughLoad(load)}`, ...when].join(', ');
}

/** Returns the sentences on the first limit and on the margin; none without a limit. */
export function limitSentences(limit: FirstLimit | undefined): string[] {
  if (limit === undefined) return [];
  const { utilization, days, margin, byLoad } = limit;
  const subject = `The ${nameOf(limit)}`;
  const next = byLoad ? [`The ${nameOf(byLoad)} ${describeFull(byLoad)}.`] : [];
  if (days === 0) return [`${subject} ${describeFull(limit)}.`, ...next];

  // Wear starts at zero, which says nothing about the rate of writes.
  const today = utilization > 0 ? ` (${formatPercent(utilization)} used today)` : '';
  const owner =
    nameOf(margin) === nameOf(limit) ? 'Its margin' : `The margin of the ${nameOf(margin)}`;
  const end = margin.days === 0 ? 'is used up already' : `ends ${describePoint(margin)}`;
  return [
    `${subject}${today} will run out first, ${describePoint(limit)}.`,
    `${owner} ${end}.`,
    ...next,
  ];
}

function nameOf({ resource, server }: Limit): string {
  return server === null ? resource : `${resource} of ${server}`;
}

function describeFull(limit: Limit): string {
  if (limit.days !== 0) return `will run out ${describePoint(limit)}`;
  return limit.load === null
    ? 'cannot hold today’s data'
    : `cannot carry today’s load, but only about ${roughLoad(limit.load)}`;
}

function describePoint({ load, days }: Limit): string {
  const when = days === null ? [] : [`in ${formatDays(days)}`];
  return [...when, ...(load === null ? [] : [`at ${roughLoad(load)}`])].join(', ');
}
