/** Puts together the metrics and series of an estimate, each with its origin. */

import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { SECOND, toSeconds } from '../../kernel/time.ts';
import { costMetrics } from '../../measure/bill.ts';
import { scalingOf } from '../../measure/catalog.ts';
import type { Origin } from '../../measure/estimation.ts';
import { latenciesOf, SHORTEST_DELAY } from '../../measure/latency/tally.ts';
import { partsOf, read } from '../../measure/reading.ts';
import { isLatency, isLongestDowntime, resolveMetric } from '../../measure/resolve.ts';
import type { BillItem } from '../../measure/result.ts';
import type { SeriesPoints } from '../../measure/series/series.ts';
import type { TwinRun } from '../experiments/instruments/long-run.ts';
import type { Twin } from '../shortcuts/scaled-twin/twin.ts';
import { fromWindows } from './window-metrics.ts';
import { isCutShort, isFollowedByTwin, type Window } from './windows.ts';

/** Below this size in the twin, whole pages and pruning decide a table's figures, not its rows. */
const SMALLEST_TABLE_BYTES = 32 * PAGE_BYTES;
/** Tables are extended many pages at a time, so their sizes need a larger table still. */
const SMALLEST_SIZED_BYTES = 160 * PAGE_BYTES;
/** A table that kept its rows counts as scaled once it has this many times as many. */
const OUTGROWN = 10;

export interface Parts extends TwinRun {
  readonly twin: Twin;
  readonly windows: readonly Window[];
}

export interface Figure<Value> {
  readonly value: Value;
  readonly origin: Origin;
}

export const UNAVAILABLE: Figure<null> = { value: null, origin: 'unavailable' };

/** Returns the SQLSTATEs that only the twin has: errors that come with time, as of a full disk. */
export function lateErrors({ small: { metrics }, windows }: Parts): string[] {
  return read(metrics)
    .all('errors.<sqlstate>')
    .filter(({ name, value }) => value > 0 && !windows.some(({ result }) => result.metrics[name]))
    .map(({ subject }) => subject)
    .filter((sqlstate) => !sqlstate.startsWith('40'));
}

export function combinedMetrics(
  parts: Parts,
  bill: readonly BillItem[],
): Map<string, Figure<number | null>> {
  const results = [parts.small, ...parts.windows.map(({ result }) => result)];
  const names = new Set(results.flatMap(({ metrics }) => Object.keys(metrics)));
  const late = lateErrors(parts);
  const figures = new Map([...names].map((name) => [name, figureOf(parts, name, late)]));
  // A few percentiles of each window would not tell how many requests a job has delayed.
  const tallies = parts.windows.flatMap((window) => {
    const countsWaiting = window.level.job !== null && !isFollowedByTwin(parts, window);
    return window.tallies.map((tally) => ({
      tally: countsWaiting ? tally : { ...tally, waiting: new Map() },
      weight: window.standsFor / window.seconds,
    }));
  });
  for (const [name, value] of latenciesOf(tallies, true)) {
    if (value !== null && isLatency(resolveMetric(name)))
      figures.set(name, { value, origin: 'windows' });
  }
  for (const [name, value] of costMetrics(bill, figures.get('throughput.tps')!.value ?? 0)) {
    figures.set(name, { value, origin: 'windows' });
  }
  return figures;
}

function figureOf(parts: Parts, name: string, late: readonly string[]): Figure<number | null> {
  const { twin, small, windows } = parts;
  const method = scalingOf(name);
  if (method === null || method === 'bill' || isOfSmallTable(parts, name)) return UNAVAILABLE;
  const metric = resolveMetric(name);
  const { concern, quantity } = metric ?? {};
  if (concern === 'downtime' || concern === 'availability' || quantity === 'unfinished') {
    if (late.length > 0) return UNAVAILABLE;
    // The requests that wait at the end of a job's window would be served later.
    const telling = windows.filter((window) =>
      concern === 'availability'
        ? !isCutShort(window)
        : window.level.job === null || (metric && isLongestDowntime(metric)),
    );
    return { value: fromWindows(telling, name, method), origin: 'windows' };
  }
  if (late.length > 0 && concern === 'errors') {
    return ofTransactions(parts, name);
  }
  // A closed loop has no offered load, although the twin runs it as an open one.
  if (quantity === 'offered.tps' && windows[0]!.result.metrics[name] === null) {
    return { value: null, origin: 'windows' };
  }
  const value = small.metrics[name] ?? null;
  if (method === 'transactions') return ofTransactions(parts, name);
  if (method === 'same') return { value, origin: 'twin' };
  if (method !== 'amount') return { value: fromWindows(windows, name, method), origin: 'windows' };
  return { value: value && Math.round(value * twin.factor), origin: 'twin-scaled' };
}

function isOfSmallTable({ twin, small: { metrics } }: Parts, name: string): boolean {
  const stem = name.replace(/\.(mean|min|max|end|p\d+)$/, '');
  const [server, table, figure] = partsOf(stem, 'servers.<server>.tables.<table>.<figure>') ?? [];
  if (table === undefined || figure === 'xid_age' || figure === 'partitions') return false;
  const own = read(metrics, `servers.${server}.tables.${table}`);
  const [rows, bytes] = [own.value('live_tuples.max'), own.value('heap_bytes.max')];
  const smallest = /bytes$|^bloat$/.test(figure!) ? SMALLEST_SIZED_BYTES : SMALLEST_TABLE_BYTES;
  if (rows === null || bytes === null || own.value('partitions.max') !== null) return true;
  return rows < OUTGROWN * (twin.kept.get(table) ?? 0) || bytes < smallest;
}

/** Scales a count or a rate of transactions back, each client group by its own divisor. */
export function ofTransactions(
  { twin, small: { metrics } }: Parts,
  name: string,
): Figure<number | null> {
  const metric = resolveMetric(name);
  if (metric === null) return UNAVAILABLE;
  const { scope, subject, concern, unscoped } = metric;
  const { divisors, scenario } = twin;
  const scaled = (value: number): Figure<number> => ({
    value: concern === 'throughput' ? value : Math.round(value),
    origin: 'twin-scaled',
  });
  if (scope === 'all') {
    const own = [...divisors].map(
      ([group, by]) => by * read(metrics).amount(`clients.${group}.${unscoped}`),
    );
    return scaled(own.reduce((sum, each) => sum + each, 0));
  }
  const groups = [...scenario.workload.clients.values()].filter(({ name: group, run }) =>
    scope === 'clients' ? group === subject : run.some((each) => each.transaction === subject),
  );
  const [divisor = twin.factor, other] = new Set(groups.map((each) => divisors.get(each.name)!));
  const value = read(metrics).value(name);
  if (other !== undefined || value === null) return UNAVAILABLE;
  return divisor === 1 ? { value, origin: 'twin' } : scaled(value * divisor);
}

/**
 * Scales the twin's series back, or draws a series as steps at the values of the windows. With
 * `hasStalls`, the twin's errors and stalls rise above those steps.
 */
export function combinedSeries(
  parts: Parts,
  hasStalls: boolean,
): Map<string, Figure<SeriesPoints>> {
  const { twin, small, windows } = parts;
  const timeline = windows
    .flatMap((window) => window.level.slices.map(({ to }) => ({ to, window })))
    .sort((a, b) => a.to - b.to);
  const windowAt = (seconds: number) =>
    (timeline.find(({ to }) => to > seconds * SECOND) ?? timeline.at(-1)!).window;
  const hasLateErrors = hasStalls || lateErrors(parts).length > 0;
  const series = new Map<string, Figure<SeriesPoints>>();
  for (const [name, { t, v }] of Object.entries(small.series)) {
    const metric = scalingOf(`${name}.mean`) && !scalingOf(name) ? `${name}.mean` : name;
    // No metric has the offered load of all groups, and late errors occur only in the twin.
    const isOfTwin = name === 'offered.tps' || (name === 'errors' && hasLateErrors);
    const method = isOfTwin ? 'amount' : scalingOf(metric);
    if (method === 'amount' || method === 'transactions') {
      const value = { t, v: v.map((each) => each && each * twin.factor) };
      series.set(name, { value, origin: 'twin-scaled' });
    } else if (method === 'mean' || method === 'summary' || method === 'total') {
      const level = ({ result, seconds }: Window) => {
        const value = read(result.metrics).value(metric);
        return value === null ? null : value / (method === 'total' ? seconds : 1);
      };
      const halfStep = (t[1] ?? 0) / 2;
      const showsStalls = hasStalls && resolveMetric(metric)?.definition.unit === 'seconds';
      const point = (at: number, index: number): number | null => {
        const usual = level(windowAt(at + halfStep));
        const own = v[index] ?? 0;
        return showsStalls && own > Math.max(usual ?? 0, toSeconds(SHORTEST_DELAY)) ? own : usual;
      };
      const value = { t, v: t.map(point) };
      series.set(name, { value, origin: 'windows' });
    }
  }
  return series;
}
