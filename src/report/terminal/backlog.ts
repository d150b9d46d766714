import type { RunResult } from '../../measure/result.ts';
import { busyShares } from '../../measure/utilization/busy-time.ts';
import { isDisrupted } from '../downtime.ts';
import { formatValue } from '../units.ts';
import { type Style, wrap } from './style.ts';

/** A median latency above this multiple of the service time is mostly queueing. */
const TIMES_ITS_SERVICE = 10;
/** A wait of this many seconds for a session shows that a peak was not served. */
const LONG_WAIT = 1;
/** If fewer arrivals than this share queue, latency beyond the service time is connection time. */
const FEW_QUEUED = 0.25;

/**
 * Warns about overloaded client groups and names their main wait event. Their queue grows
 * throughout the run, so their latency reflects the run's length, not the servers' speed.
 */
export function backlogLines(runs: readonly RunResult[], style: Style): string[] {
  return runs.flatMap((run) =>
    Object.keys(run.metrics).flatMap((name) => {
      const [, group] = /^clients\.(.+)\.latency\.p50$/.exec(name) ?? [];
      const overload = group === undefined ? null : overloadText(run, `clients.${group}.`);
      if (overload === null) return [];
      const text = `${runs.length > 1 ? `${run.variant}, ` : ''}${group}: ${overload}`;
      return wrap(text, style.width - 2, 4).map((line) => style.doubtful(`  ${line}`));
    }),
  );
}

/** Describes a group's overload, lasting or at the peak of a varying load; null if it has none. */
function overloadText(run: RunResult, clients: string): string | null {
  const { metrics, series } = run;
  const seconds = (name: string) => formatValue(metrics[clients + name] ?? null, 'seconds');
  const wait = metrics[`${clients}queue.longest_wait`] ?? 0;
  const slowest = metrics[`${clients}latency.service.p99`] ?? 0;
  const isLong = wait >= Math.max(LONG_WAIT, TIMES_ITS_SERVICE * slowest);
  const isPeak = isLong && series['offered.tps'] !== undefined && !isDisrupted(run);
  const offered = metrics[`${clients}offered.tps`] ?? 0;
  const hasCaughtUp = isPeak && (metrics[`${clients}throughput.tps`] ?? 0) >= 0.99 * offered;
  if (!hasCaughtUp && isBehind(metrics, clients)) {
    return (
      'overloaded; transactions arrive faster than they complete. Median latency is ' +
      `${seconds('latency.p50')}, of which ${seconds('latency.service.p50')} is execution ` +
      `and the rest is queueing for a free client${heldUpBy(metrics)}`
    );
  }
  if (!isPeak) return null;
  return (
    'overloaded for part of the run; transactions waited up to ' +
    `${seconds('queue.longest_wait')} for a free client${heldUpBy(metrics)}`
  );
}

/** Deadlocks get a warning when row-lock waits reach this share of backend time. */
const MUCH_IN_LOCKS = 0.2;

/**
 * Warns when deadlocks limit throughput. A deadlock goes undetected until deadlock_timeout, and
 * sessions that queue behind it make the next one more likely, so a few errors can hide a large
 * slowdown. On PostgreSQL 15.18, 240 two-product orders per second with 7 ms commits fell to 27.
 */
export function deadlockLines(runs: readonly RunResult[], style: Style): string[] {
  return runs.flatMap(({ variant, metrics }) => {
    const deadlocks = metrics['errors.40P01'] ?? 0;
    const inLocks = ['transactionid', 'tuple'].map((event) => metrics[`waits.Lock.${event}`] ?? 0);
    const share = inLocks[0]! + inLocks[1]!;
    if (deadlocks === 0 || share < MUCH_IN_LOCKS) return [];
    const text =
      `${runs.length > 1 ? `${variant}: ` : ''}${deadlocks} deadlocks, each detected only ` +
      'after deadlock_timeout while other sessions queue for the same rows. Backends spent ' +
      `${formatValue(share, 'fraction')} of their time waiting for row locks. Lock rows in a ` +
      'consistent order, such as by primary key';
    return wrap(text, style.width - 2, 4).map((line) => style.doubtful(`  ${line}`));
  });
}

/** Whether the median latency is higher than an outage or slow transactions can explain. */
function isBehind(metrics: RunResult['metrics'], clients: string): boolean {
  const of = (name: string) => metrics[clients + name] ?? 0;
  const queued = metrics[`${clients}queue.fraction`];
  if (queued === null) return false; // in a closed loop, nothing arrives while a session is busy
  if (queued !== undefined && queued < FEW_QUEUED && !of('pool.wait.p50')) return false;
  const acknowledged = of('commits.acknowledged');
  if (acknowledged > 0 && of('retries') >= acknowledged) return false; // the latency is retry delay
  const latency = of('latency.p50');
  const slowest = Math.max(of('latency.service.p99'), of('outage.read'), of('outage.write'));
  return latency > TIMES_ITS_SERVICE * of('latency.service.p50') && latency > slowest;
}

/** Describes the largest wait event, or returns an empty string if there is none. */
function heldUpBy(metrics: RunResult['metrics']): string {
  const [main] = busyShares(metrics);
  if (main === undefined) return '';
  const share = formatValue(main.share, 'fraction');
  return `; backends spent ${share} of their busy time in ${main.event}`;
}
