/** Finds the limits on latency that the bursts of vacuums and checkpoints could break. */
import { formatSeconds, significant } from '../../kernel/format.ts';
import { toSeconds } from '../../kernel/time.ts';
import { quantileOf } from '../../measure/family.ts';
import { totalOf } from '../../measure/latency/tally.ts';
import { read } from '../../measure/reading.ts';
import { isLatency, type Metric, resolveMetric } from '../../measure/resolve.ts';
import { firstTime } from '../../postgres/steady/cycle.ts';
import { FLUSHES_PER_COMMIT } from '../../run/bursts/unseen-stalls.ts';
import { judgeFigures } from '../../run/judge/judge.ts';
import { sum } from '../../run/write-back.ts';
import { type Comparison, metricsOf } from '../../scenario/checks/expression.ts';
import type { Scenario } from '../../scenario/model.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import { countsIn } from '../experiments/stall.ts';
import type { Parts } from './combine.ts';
import { diskBursts } from './disk-bursts.ts';

/** A `share` of the requests is delayed, uniformly by between `least` and `most` seconds. */
interface Delay {
  readonly share: number;
  readonly least: number;
  readonly most: number;
}

export const MISSES_STALLS = '--fast misses short stalls, such as those of vacuums and checkpoints';

/** The bursts may take this part of the requests above a percentile; the rest are slow anyway. */
const ROOM_ABOVE = 0.5;

/**
 * Says why a check that passes could fail during those bursts, or during the logins at the start of
 * the run, which a window leaves to its warm-up. Returns null if it could not.
 */
export function whyBurstsMayBreak(
  scenario: Scenario,
  parts: Parts,
  check: Comparison,
  metrics: ReadonlyMap<string, number | null>,
): string | null {
  const worst = new Map(metrics);
  const raised: string[] = [];
  for (const { name } of metricsOf(check)) {
    const metric = resolveMetric(name);
    const own = metrics.get(name);
    if (metric === null || !isLatency(metric) || typeof own !== 'number') continue;
    const delays = [...scenario.workload.clients.values()]
      .filter((group) => countsIn(group, metric))
      .map((group) => addedTo(metric, delaysOf(scenario, parts, group, metric)));
    const added = Math.max(metric.statistic === 'max' ? parts.loginSeconds : 0, ...delays);
    if (added === 0) continue;
    worst.set(name, own + added);
    raised.push(`${name} to ${formatSeconds(significant(own + added, 2))}`);
  }
  if (raised.length === 0 || judgeFigures(check, Object.fromEntries(worst)).holds) return null;
  return `${MISSES_STALLS}, which could raise ${raised.join(' and ')}; run without --fast`;
}

/** Returns the seconds that the delays add to a metric at most. */
function addedTo({ name, statistic }: Metric, delays: readonly Delay[]): number {
  if (statistic === 'min') return 0;
  if (statistic === 'mean')
    return sum(delays, (each) => (each.share * (each.least + each.most)) / 2);
  const longest = delays.reduce((all, { most }) => Math.max(all, most), 0);
  const quantile = quantileOf(name);
  if (quantile === undefined) return longest;
  const isRare = (time: number): boolean =>
    sum(delays, ({ share, least, most }) => {
      if (time >= most) return 0;
      return time < least ? share : (share * (most - time)) / (most - least);
    }) <=
    ROOM_ABOVE * (1 - quantile);
  return isRare(0) ? 0 : firstTime(longest, isRare);
}

/** Returns what the bursts of all disks do to a group's requests, if each comes at its peak. */
function delaysOf(scenario: Scenario, parts: Parts, group: ClientGroup, metric: Metric): Delay[] {
  const { windows, tallies, disks } = parts;
  const highest = (pattern: string): number =>
    Math.max(...windows.map(({ result }) => read(result.metrics).total(pattern)));
  const own = tallies.filter((each) => each.group === group.name);
  const requests = sum(own, ({ latency }) => totalOf(latency));
  if (requests === 0) return [];
  const rate = highest(`clients.${group.name}.throughput.tps`);
  const seconds = toSeconds(scenario.duration - scenario.warmup);
  const sharePerSecond = Math.max(1 / seconds, group.job ? 0 : rate / requests);
  const transactions = sum(tallies, ({ latency }) => totalOf(latency));
  // Standbys replay the same WAL, so a commit meets a burst on both of its disks.
  const stages = Math.min(2, disks.filter(({ delaysCommits }) => delaysCommits).length);
  const writes = own.some((each) => each.writes);
  // A pool may have fewer sessions than its clients, and a locked row serves one at a time.
  const sessions = highest('servers.<server>.locks.waits')
    ? 1
    : Math.min(group.count, highest('servers.<server>.connections.max') || group.count);
  const queues = group.rate !== null && metric.quantity !== 'latency.service';

  return disks.flatMap((disk) => {
    const flushes = writes && disk.delaysCommits ? FLUSHES_PER_COMMIT * stages : 0;
    const reads = Math.ceil(disk.reads / transactions);
    if (flushes + reads === 0) return [];
    return diskBursts(scenario, parts, disk).flatMap((burst): Delay | [] => {
      const { times, length, wait, longestWait } = burst;
      const service = Math.min(length, (flushes + reads) * wait);
      // Once every session waits, further requests queue up until the burst ends.
      const served = Math.min(1, sessions / (service * rate));
      const backlog = (1 - served) * (length - service);
      const waitsForTurn = service * Math.max(0, group.count / sessions - 1);
      const queued = queues ? backlog : Math.min(backlog, waitsForTurn);
      const most = Math.min(length, (flushes + reads) * longestWait + queued);
      if (metric.operation === 'read' && reads === 0 && queued === 0) return [];
      return { share: times * length * sharePerSecond, least: service, most };
    });
  });
}
