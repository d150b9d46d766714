/** Active sessions stacked by wait event, in one chart per run. */
import type { RunResult } from '../../measure/result.ts';
import type { SeriesPoints } from '../../measure/series/series.ts';
import { busyShares } from '../../measure/utilization/busy-time.ts';
import type { NamedRun } from './marks.ts';
import type { Chart, Line } from './spec.ts';

const PREFIX = 'active_sessions.';
/** The events that have a colour of their own. The last colour is for all others. */
export const MOST_EVENTS = 7;
/** A chart has its own scale if the common one is more than this multiple of its peak. */
const FAR_APART = 5;

export function sessionCharts(
  runs: readonly NamedRun[],
  events: readonly string[],
): Omit<Chart, 'x'>[] {
  const stacks = runs.map((run) => stackOf(run, events));
  const peaks = stacks.map((lines) => Math.max(0, ...sumOf(lines.map(({ y }) => y))));
  const top = Math.max(...peaks);
  return runs.map(({ name }, i) => {
    const chart = { unit: 'count' as const, lines: stacks[i]!, isStacked: true };
    if (runs.length === 1) return { ...chart, title: 'Active sessions by wait event' };
    const isAlike = peaks[i]! * FAR_APART >= top;
    const title = `Active sessions by wait event, ${name}${isAlike ? '' : ' (own scale)'}`;
    return { ...chart, title, variant: name, isSmall: true, ...(isAlike && { span: [top] }) };
  });
}

function eventsOf(run: RunResult): [event: string, points: SeriesPoints][] {
  return Object.entries(run.series)
    .filter(([name]) => name.startsWith(PREFIX))
    .map(([name, points]) => [name.slice(PREFIX.length), points]);
}

/**
 * Returns the events with the largest share in any run, CPU first. An event's index is its colour
 * everywhere on the page.
 */
export function mainEvents(runs: readonly RunResult[]): string[] {
  const shares = new Map<string, number>();
  for (const run of runs) {
    const totals = eventsOf(run).map(([event, { v }]) => ({ event, total: sum(v) }));
    const all = sum(totals.map(({ total }) => total));
    const sampled = totals.map(({ event, total }) => ({ event, share: total / all }));
    for (const { event, share } of [...sampled, ...busyShares(run.metrics)])
      shares.set(event, Math.max(shares.get(event) ?? 0, share));
  }
  shares.set('CPU', Number.MAX_VALUE);
  const ranked = [...shares].sort((a, b) => b[1] - a[1]);
  return ranked.slice(0, MOST_EVENTS).map(([event]) => event);
}

function stackOf(named: NamedRun, events: readonly string[]): Line[] {
  const all = eventsOf(named.run);
  const end = named.run.cost.simulatedSeconds;
  const others = all.filter(([event]) => !events.includes(event));
  const groups = [...events.map((event) => all.filter(([name]) => name === event)), others];
  return groups.flatMap((group, style) => {
    if (group.length === 0) return [];
    const [event, { t }] = group[0]!;
    const name = group.length === 1 ? event : `${group.length} other events`;
    return [{ name, style, x: t, y: sumOf(group.map(([, { v }]) => v)), end }];
  });
}

type Values = readonly (number | null)[];

function sum(values: Values): number {
  return values.reduce<number>((total, value) => total + (value ?? 0), 0);
}

function sumOf(all: readonly Values[]): number[] {
  return (all[0] ?? []).map((_, i) => sum(all.map((values) => values[i] ?? 0)));
}
