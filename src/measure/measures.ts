import { type Nanoseconds, NEVER } from '../kernel/time.ts';
import { type AlertRule, Alerts } from './alerts.ts';
import { FAMILIES, familyOfGauge } from './catalog.ts';
import { consistencyChecks } from './consistency/catalog.ts';
import type { ConsistencyCheck } from './consistency/check.ts';
import { allOf, type Meter, MetricSheet } from './family.ts';
import type { OperationHistory } from './history/history.ts';
import { InvariantWatches, type Promised } from './invariants/watches.ts';
import { AroundOutage } from './latency/around-outage.ts';
import { Statements } from './latency/statements.ts';
import { countUnserved, type UnservedRequest, unservedRequests } from './latency/unserved.ts';
import type { LedgerReport } from './loss/ledger.ts';
import type { Observed } from './observed.ts';
import type { Failover } from './outages/failovers.ts';
import type { Outages } from './outages/outages.ts';
import { PartialOutages } from './outages/partial-outages.ts';
import type { RequestFigures } from './requests/figures.ts';
import { RequestMeter } from './requests/meter.ts';
import type {
  BillItem,
  InvariantResult,
  LostCommit,
  MeteredJobs,
  Outage,
  PartialOutage,
  RunEvent,
  RunMark,
  StatementResult,
  StateSpan,
} from './result.ts';
import { Marks } from './series/marks.ts';
import { OverTime } from './series/over-time.ts';
import type { SeriesPoints } from './series/series.ts';
import { StateSpans } from './series/state-spans.ts';
import { SharedMeters } from './shared-meters.ts';
import type { LatencyBands } from './uncertainty/latency-bands.ts';
import { TimeMeter } from './uncertainty/time-meter.ts';
import { ClientAccount, watchClusters } from './unfinished/account.ts';
import { bySeverity, type Unfinished } from './unfinished/entry.ts';
import { markLasting } from './unfinished/lasting.ts';

/** The measurements of one run. */
export interface Measured {
  /** Values by dotted name, in SI base units; null means no observations. */
  readonly metrics: ReadonlyMap<string, number | null>;
  /** See `MetricSheet.withUnfinished`. */
  readonly withUnfinished: ReadonlyMap<string, number>;
  readonly requests: RequestFigures;
  readonly unserved: readonly UnservedRequest[];
  /** The account of what is unfinished, the most severe first. */
  readonly unfinished: Unfinished[];
  readonly series: { [name: string]: SeriesPoints };
  readonly marks: RunMark[];
  readonly states: StateSpan[];
  readonly statements: StatementResult[];
  /** The parts of the transactions' times. */
  readonly bands: readonly LatencyBands[];
  readonly bill: BillItem[];
  /** The dollars of `bill` that are extrapolated from a time with a fault or a rare job. */
  readonly billedWithFault: number;
  readonly jobUsage: MeteredJobs;
  readonly ledger: LedgerReport;
  /** The first lost commits. */
  readonly losses: LostCommit[];
  /** Failovers after the warm-up. */
  readonly failovers: readonly Failover[];
  readonly outages: Outage[];
  /** Empty in a run without faults. */
  readonly partialOutages: PartialOutage[];
  readonly invariants: InvariantResult[];
  /** When alerts fired and resolved. */
  readonly alerts: RunEvent[];
  /** Messages of the simulator's consistency checks that failed. */
  readonly lawsBroken: string[];
}

/**
 * All observers of a run. Create it before the first event, call `onDue` whenever the clock reaches
 * `dueAt`, and call `finish` once at the end. It never changes the model.
 *
 * Example:
 *     const measures = new Measures(observed);
 *     for (; measures.dueAt <= duration; measures.onDue()) sim.run(measures.dueAt);
 *     sim.run(duration);
 *     const { metrics, lawsBroken } = measures.finish();
 */
export class Measures {
  private readonly run: Observed;
  private readonly requests: RequestMeter | null;
  private readonly shared: SharedMeters;
  private readonly meters: readonly Meter[];
  private readonly checks: readonly ConsistencyCheck[];
  private readonly invariants: InvariantWatches;
  private readonly overTime: OverTime | null;
  private readonly marks: Marks | null;
  private readonly states: StateSpans | null;
  private readonly statements: Statements;
  private readonly times: TimeMeter | null;
  private readonly outages: Outages;
  private readonly partialOutages: PartialOutages | null;
  private readonly clusterEntries: () => Unfinished[];
  private readonly clients: ClientAccount;
  private readonly alerts: Alerts;
  /** The meters whose gauges alert rules read. */
  private readonly watched: readonly Meter[];
  private warm: boolean;

  constructor(
    run: Observed,
    listed: readonly Promised[] = [],
    history: OperationHistory | null = null,
    rules: readonly AlertRule[] = [],
    hasSeries = true,
    measured = FAMILIES,
  ) {
    this.run = run;
    this.shared = new SharedMeters(run, history);
    const meters = measured.map((family) => family.measure(run, this.shared));
    this.meters = meters.filter((meter) => meter !== null);
    this.requests = measured === FAMILIES ? new RequestMeter(run, this.shared) : null;
    this.overTime = hasSeries ? new OverTime(run) : null;
    this.marks = hasSeries ? new Marks(run) : null;
    this.states = hasSeries ? new StateSpans(run) : null;
    this.statements = Statements.of(run);
    this.times = run.delays ? new TimeMeter(run, run.delays) : null;
    this.statements.times = this.times;
    this.outages = this.shared.outages;
    this.partialOutages = run.faultVictims.length > 0 ? new PartialOutages(run) : null;
    this.clusterEntries = watchClusters(run, this.shared);
    this.clients = new ClientAccount(run, this.shared);
    this.checks = consistencyChecks(run, this.shared);
    this.invariants = new InvariantWatches(run, this.shared, listed);
    this.warm = run.clock.now >= run.warmup;
    this.alerts = new Alerts(rules, run.clock.now);
    const families = new Set(rules.flatMap(({ gauges }) => gauges.map(familyOfGauge)));
    this.watched = measured.flatMap((family, i) => (families.has(family) && meters[i]) || []);
  }

  /** Adds a meter for the periods around downtime; null without faults. Call before the run. */
  measurePeriods(): AroundOutage | null {
    const { run, shared } = this;
    return run.faultVictims.length > 0 ? new AroundOutage(run, shared.inFlight) : null;
  }

  /** The next time at which the simulation must pause for `onDue`. */
  get dueAt(): Nanoseconds {
    return Math.min(this.warm ? NEVER : this.run.warmup, this.alerts.dueAt);
  }

  /** Ends the warm-up or evaluates alerts. Call when the clock is at `dueAt`. */
  onDue(): void {
    const { clock, warmup } = this.run;
    if (!this.warm && clock.now === warmup) this.atWarmup();
    if (clock.now !== this.alerts.dueAt) return;
    const sheet = new MetricSheet(Math.max(0, clock.now - warmup));
    for (const meter of this.watched) meter.report(sheet);
    this.alerts.evaluate(clock.now, (gauge) => sheet.values.get(`${gauge}.end`));
  }

  /** Resets the metrics. The clock must be exactly at the end of the warm-up. */
  atWarmup(): void {
    const { clock, warmup } = this.run;
    if (clock.now !== warmup) {
      throw new Error(`the warm-up ends at ${warmup} ns, but the clock shows ${clock.now} ns`);
    }
    for (const meter of this.meters) meter.restart();
    this.statements.restart();
    this.requests?.restart();
    this.times?.restart();
    this.alerts.restart(clock.now);
    this.warm = true;
  }

  /** Lets meters and checks sample state that has no event. May be called at any time. */
  inspect(): void {
    for (const meter of this.meters) meter.sample?.();
    for (const check of this.checks) check.sample?.();
    this.overTime?.sample();
    this.clients.sample();
  }

  /** Collects the results. A run that ended during its warm-up has no observations. */
  finish(): Measured {
    const { clock, warmup } = this.run;
    if (!this.warm) {
      if (clock.now > warmup) throw new Error('the end of the warm-up was never recorded');
      for (const meter of this.meters) meter.restart();
      this.statements.restart();
      this.requests?.restart();
      this.times?.restart();
    }
    this.shared.failovers.conclude();
    const sheet = new MetricSheet(Math.max(0, clock.now - warmup));
    sheet.isInDiscountedJob = this.run.groups.some(
      (each) => each.openExecutions && each.jobWeight! < 1,
    );
    for (const meter of this.meters) meter.report(sheet);
    this.alerts.report(sheet, clock.now);
    const unserved = unservedRequests(this.run, this.shared.inFlight, sheet);
    const failovers = this.shared.failovers.list.filter(({ acquiredAt }) => acquiredAt >= warmup);
    const requests = this.requests?.finish(sheet, failovers) ?? {};
    if (unserved.length > 0) countUnserved(requests, sheet);
    const ledger = this.shared.ledger.report;
    const { faults } = this.shared;
    const outages = this.outages.report();
    const partialOutages = this.partialOutages?.report(outages) ?? [];
    const entries = bySeverity([
      ...this.clusterEntries(),
      ...this.clients.close({
        run: this.run,
        sheet,
        faults,
        outages,
        partialOutages,
        unserved,
        requests,
      }),
      ...this.meters.flatMap((meter) => meter.unfinished?.(sheet) ?? []),
    ]);
    const unfinished = markLasting(entries, this.run, faults);
    return {
      metrics: sheet.values,
      withUnfinished: sheet.withUnfinished,
      requests,
      unserved,
      unfinished,
      series: this.overTime ? { ...this.overTime.points(), ...allOf(this.meters).series?.() } : {},
      marks: this.marks?.results() ?? [],
      states: this.states?.results() ?? [],
      statements: this.statements.results(),
      bands: this.times?.bands ?? [],
      bill: sheet.bill,
      billedWithFault: sheet.billedWithFault,
      jobUsage: sheet.jobUsage,
      ledger,
      losses: [...ledger.losses],
      failovers,
      outages,
      partialOutages,
      invariants: this.invariants.results(unfinished),
      alerts: this.alerts.events,
      lawsBroken: this.checks.flatMap((check) => check.violations()),
    };
  }
}
