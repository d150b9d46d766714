/**
 * Estimates the values that other seeds would give a metric. `validation/luck` scores the result.
 * The constants were tuned on its draws 2 and 4, so only other draws can validate them.
 */
import { toSeconds } from '../../kernel/time.ts';
import { quantileOf, SUFFIXES } from '../../measure/family.ts';
import { read } from '../../measure/reading.ts';
import { type Figures, requiredValue } from '../../measure/requests/required.ts';
import { isLatency, type Metric } from '../../measure/resolve.ts';
import type { RunResult } from '../../measure/result.ts';
import type { Interval } from '../../measure/statistics/estimates.ts';
import type { Scenario } from '../../scenario/model.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import {
  around,
  aroundAmount,
  aroundCount,
  aroundQuantile,
  combined,
  hull,
  type Knot,
  ofBatches,
  ofCount,
} from './intervals.ts';
import { mayLoseCommits } from './loss.ts';
import { outageDeviation } from './timers.ts';

export interface Sampled extends Figures, Pick<RunResult, 'series' | 'outages'> {
  /** The measured time. */
  readonly seconds: number;
}

/** A time below this share of an outage is taken to be independent of it. */
const UNAFFECTED = 0.02;
/** The standard deviation, as a share, that the buckets of a histogram add to a quantile. */
const BUCKET = 0.004;
/** The assumed variation of the peak of a gauge that is mostly 0, which its quantiles miss. */
const PEAK = 0.08;

/** Returns the interval of a metric as `slo` reads it; null if nothing is known to vary it. */
export function seedInterval(scenario: Scenario, run: Sampled, metric: Metric): Interval | null {
  // The figures of an outage that never ended depend on the run's length, and not on timers.
  const isDown = run.outages.some(({ phases }) => phases.some(({ seconds }) => seconds === null));
  if (isDown && metric.concern !== 'loss') return null;

  // So does the lag of a copy that has stalled.
  const stalled = run.unfinished?.filter(({ kind, isGrowing }) => kind === 'replica' && !isGrowing);
  if (
    metric.concern === 'lag' &&
    stalled?.some(({ subject }) => subject === (metric.subject ?? subject))
  )
    return null;

  const value = requiredValue(run, metric.name);
  return value === null ? null : new Variation(scenario, run, metric).intervalOf(value);
}

class Variation {
  private readonly scenario: Scenario;
  private readonly run: Sampled;
  private readonly metric: Metric;
  private readonly groups: readonly ClientGroup[];
  /** The prefix of the clients' metrics in the metric's scope. */
  private readonly prefix: string;
  /** The length of the longest outage and its standard deviation, in seconds; 0 without one. */
  private readonly downtime: number;
  private readonly deviation: number;

  constructor(scenario: Scenario, run: Sampled, metric: Metric) {
    const { scope, subject, prefix } = metric;
    this.scenario = scenario;
    this.run = run;
    this.metric = metric;
    this.prefix = scope === 'clients' || scope === 'transactions' ? prefix : '';
    this.groups = [...scenario.workload.clients.values()].filter(
      ({ name }) => scope !== 'clients' || name === subject,
    );

    const lengths = run.outages.map(({ phases }) =>
      phases.reduce((sum, { seconds }) => sum + (seconds ?? 0), 0),
    );
    this.downtime = Math.max(0, ...lengths);
    const longest = run.outages[lengths.indexOf(this.downtime)];
    const phase = longest?.phases.find(({ name }) => metric.quantity === `failover.${name}`);
    this.deviation = longest ? outageDeviation(scenario, this.groups, longest, phase?.name) : 0;
  }

  intervalOf(value: number): Interval | null {
    const { concern, definition, statistic } = this.metric;
    const isTime = definition.unit === 'seconds' && statistic !== 'count';
    if (isLatency(this.metric)) return this.ofLatency(value);
    switch (concern) {
      case 'failover':
        return isTime ? around(value, this.deviation) : null;
      case 'downtime':
      case 'split-brain':
        return isTime && this.isOfOutage(value) ? around(value, this.deviation) : null;
      case 'availability': {
        const { low, high } = this.ofShare(1 - value);
        return { low: 1 - high, high: 1 - low };
      }
      case 'loss':
        return this.ofLoss(value);
      case 'errors':
      case 'anomalies':
      case 'conflicts':
      case 'consistency':
      case 'durability':
        if (this.metric.better === 'higher') return this.ofLoad(value);
        return definition.kind === 'number' ? this.ofEvents(value) : this.ofStatistic(value);
      case 'throughput':
      case 'utilization':
        return this.ofLoad(value);
      default:
        return isTime || concern === 'lag' ? this.ofStatistic(value) : null;
    }
  }

  /** Steps lose the same commits with every seed, so only the workload's losses vary. */
  private ofLoss(value: number): Interval | null {
    const { scenario, run, metric } = this;
    const hasSteps = scenario.steps !== undefined && metric.name === 'commits.lost';
    const ofSteps = hasSteps
      ? value - read(run.metrics).total('clients.<clients>.commits.lost')
      : 0;
    const possible = mayLoseCommits(scenario, run, this.commitRate) ? { low: 0, high: 1 } : null;
    const ofWorkload = value > ofSteps ? this.ofEvents(value - ofSteps) : possible;
    return ofWorkload && { low: ofWorkload.low + ofSteps, high: ofWorkload.high + ofSteps };
  }

  private get transactions(): number {
    const { operation } = this.metric;
    const latency = operation ? `latency.${operation}` : 'latency';
    return read(this.run.metrics).amount(`${this.prefix}${latency}.count`);
  }

  private get commitRate(): number {
    const commits = read(this.run.metrics).amount(`${this.prefix}latency.write.count`);
    return commits / Math.max(1, this.run.seconds - this.downtime);
  }

  /** The coefficient of variation of whatever grows in proportion to the outage. */
  private get ofOutage(): number {
    return this.downtime > 0 ? Math.min(1, this.deviation / this.downtime) : 0;
  }

  private isOfOutage(seconds: number): boolean {
    return this.downtime > 0 && seconds > UNAFFECTED * this.downtime;
  }

  /** Batches differ by chance alone only if neither a fault nor a schedule changes the load. */
  private ofSeries(name: string): number {
    const { faults, warmup, workload } = this.scenario;
    const isScheduled = [...workload.clients.values()].some(
      (each) => each.rateCurve || each.countCurve || each.job || each.starts > warmup || each.ends,
    );
    if (faults.length > 0 || isScheduled) return 0;
    return ofBatches(this.run.series[name], toSeconds(warmup));
  }

  /** Returns the interval of the share of the requests that came to harm. */
  private ofShare(share: number): Interval {
    const count = Math.max(1, this.transactions);
    if (this.downtime === 0 && share < 0.5) {
      const { low, high } = aroundCount(Math.round(share * count));
      return { low: Math.min(share, low / count), high: Math.max(share, high / count) };
    }
    const sampling = Math.sqrt(Math.max(0, share * (1 - share)) / count);
    const timers = Math.min(share * this.ofOutage, this.deviation / this.run.seconds);
    const { low, high } = around(share, combined(sampling, timers));
    return { low, high: Math.min(1, high) };
  }

  private ofEvents(value: number): Interval {
    const {
      definition: { unit },
      concern,
    } = this.metric;
    if (unit === 'fraction') return this.ofShare(value);
    if (unit !== 'count') return aroundAmount(value, this.ofOutage);
    // In an outage, sessions fail at the pace of their retries, and not independently.
    if (concern === 'errors' && this.downtime > 0 && value > 1)
      return around(value, combined(value * this.ofOutage, Math.sqrt(value) / 3));
    return hull(aroundCount(value), aroundAmount(value, this.ofOutage));
  }

  /** Open loops vary with their arrivals. Closed ones do not make up for an outage. */
  private ofLoad(value: number): Interval {
    const isOpen = this.groups.every(({ rate }) => rate !== null);
    const isRandom = isOpen || this.groups.some(({ think }) => think && think.kind !== 'constant');
    const arrivals = isRandom && this.transactions > 0 ? ofCount(this.transactions) : 0;
    const missed = isOpen ? 0 : this.deviation / Math.max(1, this.run.seconds - this.downtime);
    const batches = this.ofSeries(isOpen ? this.metric.name : 'throughput.tps');
    const { low, high } = aroundAmount(value, Math.max(batches, combined(arrivals, missed)));
    return {
      low,
      high: this.metric.definition.unit === 'fraction' ? Math.min(Math.max(1, value), high) : high,
    };
  }

  /** A quantile is above any limit if the unserved requests outnumber those beyond it. */
  private ofLatency(value: number): Interval | null {
    const figure = this.run.requests?.[this.metric.name];
    const quantile = quantileOf(this.metric.name);
    if (figure?.kind !== 'latency' || quantile === undefined)
      return Number.isFinite(value) ? this.ofServed(value) : null;

    // An outage fails the requests in flight, whose number hardly varies.
    const unserved =
      this.downtime > 0
        ? aroundAmount(figure.unserved, ofCount(this.transactions))
        : this.ofShare(figure.unserved);
    if (unserved.low > 1 - quantile) return null;
    const served = this.ofServed(Number.isFinite(value) ? value : figure.value);
    return served && unserved.high > 1 - quantile ? { ...served, high: Infinity } : served;
  }

  /** The requests that an outage delays wait for a uniformly distributed part of it. */
  private ofServed(value: number): Interval | null {
    const { metric, downtime, deviation, transactions } = this;
    const longest = this.run.metrics[`${metric.prefix}${metric.quantity}.max`] ?? value;
    if (!this.isOfOutage(Math.max(value, longest))) return this.ofStatistic(value);

    const delayed = Math.min(1, downtime / this.run.seconds);
    if (metric.statistic === 'mean') {
      const usual = Math.min(value, this.knots(transactions)[0]?.value ?? 0);
      const relative = combined(2 * this.ofOutage, ofCount(delayed * transactions));
      const { low, high } = aroundAmount(value - usual, relative);
      return { low: usual + low, high: usual + high };
    }

    const above = 1 - (quantileOf(metric.name) ?? 1);
    const ofRank = this.run.seconds * Math.sqrt(above * (1 - above)) * ofCount(transactions);
    const total = combined(deviation, ofRank);
    if (this.isOfOutage(value)) return around(value, total);
    const usual = this.ofStatistic(value);
    // A quantile jumps when the outage reaches it, so a remote chance would put any limit in doubt.
    const { high } = around(Math.min(downtime, longest) - above * this.run.seconds, total / 2);
    return usual && hull(usual, { low: value, high });
  }

  private ofStatistic(value: number): Interval | null {
    const { name, prefix, quantity, statistic } = this.metric;
    const count = this.run.metrics[`${prefix}${quantity}.count`] ?? this.transactions;
    if (count < 2) return null;
    const isMostlyZero = !this.run.metrics[`${prefix}${quantity}.p50`];
    if (isMostlyZero && statistic === 'max') return aroundAmount(value, PEAK);

    const knots = this.knots(count);
    // Samples that queue together are correlated, which only batches show.
    // The series of a gauge that is mostly 0 shows the noise of its own sampling instead.
    const series = isLatency(this.metric) ? `latency.${statistic}` : prefix + quantity;
    // A series can include other clients, so the range of the metric's own samples bounds it.
    const all = this.run.metrics;
    const range =
      (all[`${prefix}${quantity}.max`] ?? Infinity) - (all[`${prefix}${quantity}.min`] ?? 0);
    const batches =
      isMostlyZero || value === 0 ? 0 : Math.min(this.ofSeries(series), range / value);

    if (statistic === 'mean') {
      const squares = knots.map(
        (knot, i) =>
          (knot.value - value) *
          Math.sqrt(((knots[i - 1] ?? knot).above - (knots[i + 1]?.above ?? 0)) / 4),
      );
      return around(value, Math.max(value * batches, combined(...squares) * ofCount(count)));
    }

    const quantile = statistic === 'max' ? 1 : quantileOf(name);
    if (quantile === undefined) return null;
    const own = { above: Math.max(1 - quantile, 1 / count), value };
    return hull(aroundQuantile(own, count, knots), aroundAmount(value, Math.max(batches, BUCKET)));
  }

  /** Returns the known quantiles of the metric's distribution, without those of an outage. */
  private knots(count: number): Knot[] {
    const { prefix, quantity } = this.metric;
    return ['min', ...SUFFIXES.distribution.filter(quantileOf), 'max'].flatMap((statistic) => {
      const value = this.run.metrics[`${prefix}${quantity}.${statistic}`] ?? null;
      const share = quantileOf(statistic) ?? Number(statistic === 'max');
      if (value === null || this.isOfOutage(value)) return [];
      return { above: Math.max(1 - share, 1 / count), value };
    });
  }
}
