/**
 * Tells whether a load can go on: no client group is overloaded, and replicas and disks keep up.
 */

import { formatPercent } from '../../kernel/format.ts';
import { toSeconds } from '../../kernel/time.ts';
import { type Match, type Metrics, read, totalOf } from '../../measure/reading.ts';
import { isLatency, resolveMetric } from '../../measure/resolve.ts';
import { BACKLOG_SHARE, droppedShareOf, hasBacklog } from '../../measure/utilization/overload.ts';
import { SATURATED } from '../../measure/utilization/resources.ts';
import { judgeFigures } from '../../run/judge/judge.ts';
import { checkedMetrics } from '../../scenario/checks/concerns.ts';
import { type Comparison, metricsOf } from '../../scenario/checks/expression.ts';
import type { Run } from '../../scenario/variants.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import type { Sample } from '../simulator.ts';
import { highestUtilization, type Measured, utilizations } from './utilization.ts';

/** Lag that grows from zero ends at twice its mean; steady lag ends near its mean. */
const GROWING_LAG = 1.4;
const LEAST_LAG_SECONDS = 0.05;
/** A closed loop that is bound by its disk measures 1, give or take the requests in flight. */
const FULL_DISK = 1.02;

/** The SQLSTATE classes "connection exception" and "insufficient resources". */
const REJECTED = /^(08|53)/;

/**
 * Returns why a run at constant load and without faults is overloaded, or null: transactions are
 * shed or rejected, arrive faster than they complete, are replicated more slowly than they commit,
 * or dirty more pages than a disk can write back. Other errors may be part of the workload.
 */
export function overloadOf({ run, result }: { run: Run; result: Measured }): string | null {
  const { metrics } = result;
  const { workload, duration, warmup } = run.scenario;
  const seconds = toSeconds(duration - warmup);
  const dropped = droppedLoadOf(run, metrics);
  if (dropped !== null) return dropped;
  const completed = read(metrics).amount('latency.count');
  const busiest = highestUtilization(utilizations(run, result));
  const doubtful = [...workload.clients.values()].filter((each) => !keepsUp(each, result, busiest));
  const behind = doubtful.find(({ name, count, rate, every }) =>
    hasBacklog(
      { sessions: count, rate, every },
      (each) => metrics[`clients.${name}.${each}`],
      seconds,
    ),
  );
  if (behind) return `the backlog of ${behind.name} grows`;
  if (completed === 0 && read(metrics).total('{errors,unfinished}') > 0)
    return 'no transaction completes';
  const lagging = laggingReplica(run, metrics, seconds);
  if (lagging !== null) return `the lag of ${lagging} grows`;
  // A load with a fixed rate does not slow down for the disk, so it gets no allowance.
  const isOpen = [...workload.clients.values()].every(({ rate }) => rate !== null);
  return writeBackOverload(result, isOpen ? 1 : FULL_DISK);
}

/**
 * Whether the busiest resource can serve a group's rate, by the utilization law. Near saturation,
 * a run often ends with a long queue that chance or its start has left, and that would not grow.
 * A queue in front of idle resources has another cause, such as a stall.
 */
function keepsUp({ name, rate }: ClientGroup, { metrics }: Measured, busiest: number): boolean {
  if (rate === null || busiest < SATURATED) return false;
  return read(metrics).amount(`clients.${name}.throughput.tps`) > rate * busiest;
}

/**
 * Like `overloadOf`, for a study that does not prescribe the throughput of closed loops. These may
 * slow down for write-back, as long as they then still meet `slo`.
 */
export function unsustained({ run, result }: Sample): string | null {
  const { metrics, writeBack = [] } = result;
  const factor = Math.max(1, ...writeBack.map(({ demand }) => demand));
  const slowed = (name: string) => {
    const value = metrics[name] ?? null;
    if (typeof value !== 'number') return value;
    const metric = resolveMetric(name);
    if (isLatency(metric)) return value * factor;
    return metric?.concern === 'throughput' || metric?.concern === 'latency'
      ? value / factor
      : value;
  };
  const { workload, slo } = run.scenario;
  const holdsSlowed = (check: Comparison): boolean =>
    judgeFigures(
      check,
      Object.fromEntries(metricsOf(check).map(({ name }) => [name, slowed(name)])),
    ).holds;
  const canSlowDown =
    [...workload.clients.values()].every(({ rate }) => rate === null) &&
    slo.every((check) => holdsSlowed(check) || !judgeFigures(check, metrics).holds);
  return overloadOf({ run, result: canSlowDown ? { metrics } : result });
}

/** Counts the attempts that failed for lack of a connection, memory or disk space. */
export function rejectionsIn({ metrics }: Measured): number {
  const errors = read(metrics).all('errors.<sqlstate>');
  return totalOf(errors.filter(({ subject }) => REJECTED.test(subject)));
}

/** Returns the errors as a share of all attempts. */
export function errorShareOf({ metrics }: Measured): number {
  const errors = read(metrics).amount('errors');
  return errors / Math.max(1, errors + read(metrics).amount('latency.count'));
}

/** Describes a group that drops requests; null if none does, or if `slo` limits its `errors`. */
export function droppedLoadOf({ scenario }: Run, metrics: Metrics): string | null {
  const checked = scenario.slo.flatMap(checkedMetrics).map(({ name }) => name);
  for (const name of scenario.workload.clients.keys()) {
    if (checked.includes('errors') || checked.includes(`clients.${name}.errors`)) continue;
    const share = droppedShareOf(read(metrics, `clients.${name}`));
    if (share === null) continue;
    const fate = 'are shed, time out or fail for lack of connections or other resources';
    return `${formatPercent(share, 1)} of the requests of ${name} ${fate}`;
  }
  return null;
}

/** Describes a disk that cannot keep up once write-back begins; null if there is none. */
function writeBackOverload({ writeBack = [] }: Measured, limit: number): string | null {
  const full = writeBack.find(({ demand }) => demand > limit);
  return full ? `writing back dirty pages would saturate the disk of ${full.server}` : null;
}

/** Returns a standby or subscription whose lag is still rising at the end of the run, or null. */
function laggingReplica({ scenario }: Run, metrics: Metrics, seconds: number): string | null {
  const isDelayed = ({ subject }: Match) =>
    scenario.servers.get(subject)?.settings.recovery_min_apply_delay;
  const lags = [
    ...read(metrics)
      .all('servers.<server>.replication.replay_lag.end')
      .filter((each) => !isDelayed(each)),
    ...read(metrics).all('subscriptions.<subscription>.lag.end'),
  ];
  for (const { name, subject } of lags) {
    const lag = resolveMetric(name);
    const of = (suffix: string) => read(metrics).value(`${lag?.prefix}${lag?.quantity}.${suffix}`)!;
    const isLarge = of('end') > Math.max(LEAST_LAG_SECONDS, 2 * BACKLOG_SHARE * seconds);
    const isRising = of('end') > Math.min(GROWING_LAG * of('mean'), of('min') + seconds / 10);
    if (isLarge && isRising && of('end') > 0.8 * of('max')) return subject;
  }
  return null;
}
