/** Confirms the capacity that windows have found in longer runs, and lowers it until they pass. */

import { toSeconds } from '../../kernel/time.ts';
import { SATURATED } from '../../measure/utilization/resources.ts';
import { scopeOf } from '../../run/check-scope.ts';
import { frozenAt, measured } from '../baseline/baseline.ts';
import { coverageOf, steadyRun, workPerTransaction } from '../baseline/confirmation.ts';
import { nominalRate, phasesOf } from '../baseline/load-profile.ts';
import { conduct, prepare } from '../experiments/executor.ts';
import { hasScheduledEvents, scheduledText } from '../shortcuts/held-peak.ts';
import { withStallsOf } from '../shortcuts/lighter-load.ts';
import type { Derived } from '../simulator.ts';
import { marginOf, otherSeeds } from '../verdicts/noise.ts';
import { type Clock, distance } from './clocks.ts';
import { bracketOf, nextFactors } from './next-loads.ts';
import { PeakSearch, type SearchContext } from './peak-search.ts';
import { type Judged, judgeTrial, limitingResults, stopRuleOf, type Trial } from './probe.ts';

export interface Confirmed {
  /** The runs at the capacity, the steady run of the first peak first; empty if no load passes. */
  readonly passed: readonly Judged[];
  /** The tightest of them, and its repetitions with other seeds. */
  readonly repeated: readonly Judged[];
  /** The failing run with the lowest load; null if none failed. */
  readonly failed: Judged | null;
  readonly all: readonly Judged[];
  /** The load that the search allowed before any run in the steady state. */
  readonly unconfirmedLoad: number;
  /** Whether running the whole scenario could have decided a check, but cost too much. */
  readonly isWholeSkipped: boolean;
}

/** A peak in the steady state, or the whole scenario from its own start. */
type Subject = PeakSearch | Clock;

/** The work of a run in the steady state, in estimated CPU seconds. */
const STEADY_WORK = 3;
/** The whole scenario is run if it takes no more work than this. */
const WHOLE_WORK = 10;
/**
 * The limit if a run in the steady state covers under half a checkpoint cycle. Such a run can miss
 * stalls on every seed, so the work of the other seeds and their pilots goes to the whole scenario.
 */
const WHOLE_WORK_FOR_SEEDS = 30;
/** With `full`, a run in the steady state may take this many times its usual work. */
const FULL_FACTOR = 10;
/**
 * A steady start lacks only its queues. An M/M/1 queue reaches its length within about
 * 2 / (1 - utilization)² transactions, which is about this many at 97%.
 */
const WARMUP_TRANSACTIONS = 2000;
/** Besides the tightest peak, this many that write are confirmed. */
const MOST_OTHER_PEAKS = 2;
/** A figure of at most a quarter of its limit needs no other seeds. */
const CLEAR_MARGIN = 0.75;
/** One of at most half of its limit needs one other seed, if the runs are costly. */
const WIDE_MARGIN = 0.5;
const PRICING = { transactions: 1000, tps: undefined };

export class Confirmer {
  private readonly context: SearchContext;
  private readonly peaks: readonly PeakSearch[];
  /** The phases whose cost is known: the peaks, and possibly the longest other one. */
  private readonly priced: PeakSearch[];
  private readonly first: PeakSearch;
  private readonly own: Clock;
  /** The scenario's own comes first. */
  private readonly clocks: readonly Clock[];
  private readonly isFull: boolean;
  private readonly done: { subject: Subject; probe: Judged }[] = [];
  private failed: { subject: Subject; probe: Judged } | null = null;

  /** The first of `peaks` has the lowest capacity. `isFull` lifts the limit on the whole run. */
  constructor(context: SearchContext, peaks: readonly PeakSearch[], isFull: boolean) {
    this.context = context;
    this.peaks = peaks;
    this.priced = [...peaks];
    this.first = peaks[0]!;
    this.own = context.own;
    this.clocks = [...new Set([context.own, ...peaks.map(({ clock }) => clock)])];
    this.isFull = isFull;
  }

  async run(): Promise<Confirmed> {
    if (this.skipsWhole(this.own, this.first.capacity!.factor)) await this.priceLongestPhase();
    let factor: number | null = this.first.capacity!.factor;
    if (this.first.isLeftToWhole) factor = await this.narrow(this.own, this.first.capacity!);
    const allowed = this.done.find(({ probe }) => probe.factor === factor)?.probe;
    const { load } = allowed ?? this.first.capacity!;
    while (factor !== null) {
      const runs: Runs | null = await this.confirm(factor);
      if (runs !== null) return this.outcome(runs, load, this.skippedAt(factor).length > 0);
      factor = await this.narrow(this.failed!.subject, this.failed!.probe);
    }
    return this.outcome({ passed: [], repeated: [] }, load, false);
  }

  /** Measures the longest phase that is not a peak, whose transactions may cost far less. */
  private async priceLongestPhase(): Promise<void> {
    const { simulator, own, seed } = this.context;
    const { run } = own;
    const [longest] = phasesOf({ ...run.scenario, warmup: 0 })
      .filter((phase) => this.peaks.every((peak) => distance(phase, peak.phase) > 0))
      .filter((phase) => nominalRate(run.scenario, phase) > 0)
      .sort((a, b) => b.to - b.from - (a.to - a.from));
    if (longest === undefined) return;
    const frozen = await frozenAt(longest, run, simulator, true);
    const peak = await measured(longest, frozen, PRICING, simulator, seed);
    this.priced.push(new PeakSearch(this.context, { ...peak, clock: own, peakAt: null }));
  }

  private outcome(runs: Runs, unconfirmedLoad: number, isWholeSkipped: boolean): Confirmed {
    const all = this.done.map(({ probe }) => probe);
    return { failed: this.failed?.probe ?? null, all, unconfirmedLoad, isWholeSkipped, ...runs };
  }

  /** Returns the runs at `factor`, or null as soon as one fails. */
  private async confirm(factor: number): Promise<Runs | null> {
    const { seed } = this.context;
    for (const clock of this.clocks) {
      for (const lighter of this.lighterFactors(clock, factor)) {
        const [probe] = await this.probe(clock, [lighter], [seed]);
        if (probe && !probe.passes) return this.fail(clock, probe);
      }
    }
    const subjects = this.subjectsAt(factor);
    const hasSeeds = !this.replacesSeeds(factor);
    // A costly whole scenario runs after the other seeds, so that their failures do not repeat it.
    const isLast = (subject: Subject): boolean =>
      !(subject instanceof PeakSearch) &&
      hasSeeds &&
      !this.isFull &&
      this.wholeWork(subject, factor) > STEADY_WORK;
    const passed = new Map<Subject, Judged>();
    const allPass = async (chosen: readonly Subject[]): Promise<boolean> => {
      for (const subject of chosen) {
        const [probe] = await this.probe(subject, [factor], [seed]);
        if (probe && !probe.passes) {
          this.fail(subject, probe);
          return false;
        }
        if (probe) passed.set(subject, probe);
      }
      return true;
    };
    if (!(await allPass(subjects.filter((subject) => !isLast(subject))))) return null;

    const [tightest] = [...passed]
      .filter(([subject]) => hasSeeds || subject === this.own)
      .sort(([, a], [, b]) => leastMargin(a) - leastMargin(b));
    const repeated = tightest ? [tightest[1]] : [];
    if (tightest && hasSeeds && !passesClearly(tightest[1])) {
      repeated.push(...(await this.repeat(...tightest)));
      const failure = repeated.find(({ passes }) => !passes);
      if (failure) return this.fail(tightest[0], failure);
    }
    return (await allPass(subjects.filter(isLast)))
      ? { passed: [...passed.values()], repeated }
      : null;
  }

  /** Repeats a run with other seeds. Two costly runs that pass by a wide margin need no third. */
  private async repeat(subject: Subject, own: Judged): Promise<Judged[]> {
    const seeds = otherSeeds(this.context.seed);
    const isCostly = !this.isFull && (own.trial.result.work ?? 0) > STEADY_WORK / 2;
    if (isCostly && passesWidely(own)) {
      const second = await this.probe(subject, [own.factor], seeds.slice(0, 1));
      if (second.every((each) => !each.passes || passesWidely(each))) return second;
    }
    return this.probe(subject, [own.factor], seeds);
  }

  /**
   * Returns the lighter loads at which a scenario with jobs or faults first runs whole: today's,
   * and the highest that is affordable if `factor` is not.
   */
  private lighterFactors(clock: Clock, factor: number): number[] {
    if (!this.wantsWhole || !hasScheduledEvents(clock.run.scenario)) return [];
    if (this.done.some(({ subject }) => subject === clock)) return [];
    if (!this.skipsWhole(clock, factor)) return factor > 2 ? [1] : [];
    const affordable = (factor * WHOLE_WORK) / this.wholeWork(clock, factor);
    const highest = this.first.rounded(affordable, Math.floor);
    // A closed loop cannot have less than one session.
    if (highest > 2 * affordable) return [];
    return highest > 2 ? [1, highest] : [Math.min(1, highest)];
  }

  /** Judges a trial. A steady run gets the stalls of each lighter whole run that it stands for. */
  private judged(trial: Trial, today: Trial): Judged {
    const own = judgeTrial(trial, today);
    const { factor } = trial;
    if (!own.passes || !own.isSteady) return own;
    const withStalls = this.skippedAt(factor).flatMap((clock) => {
      const { scenario } = clock.run;
      const light = bracketOf(
        this.done.flatMap(({ subject, probe }) => (subject === clock ? probe : [])),
      ).low;
      if (!hasScheduledEvents(scenario) || !light || light.factor >= factor) return [];
      const stalled = withStallsOf(light.trial, factor / light.factor, trial);
      const decidedBy =
        `the load fails only through the stalls of ${scheduledText(scenario)}, as extrapolated ` +
        'from a lighter load';
      return judgeTrial({ ...trial, ...stalled, decidedBy }, today);
    });
    withStalls.sort((a, b) => leastMargin(a) - leastMargin(b));
    return withStalls.find(({ passes }) => !passes) ?? withStalls[0] ?? own;
  }

  private fail(subject: Subject, probe: Judged): null {
    this.failed = { subject, probe };
    this.report();
    return null;
  }

  private report(passed?: number): void {
    const { load, bottleneck } = this.failed!.probe;
    this.context.report({ basis: 'failure', load, limit: bottleneck?.name ?? null, passed });
  }

  /** Searches from `start` for the highest factor at which `subject` passes; null if none does. */
  private async narrow(subject: Subject, start: Judged): Promise<number | null> {
    const probes = [start];
    for (;;) {
      const { low: passed, high: failed } = bracketOf(probes);
      const [low, high] = [passed?.factor ?? 0, failed?.factor ?? Infinity];
      const outlook = failed ? null : await this.first.outlookFrom(passed!);
      // Today's load is tried on the way down, so that the answer says whether it passes.
      const least = low < 1 && high > 1 ? 1 : 0;
      const factors = nextFactors(probes, this.context.resolution, outlook?.passingFactor)
        .map((factor) => this.first.rounded(Math.max(least, factor), low ? Math.round : Math.floor))
        .filter((factor) => factor > low && factor < high);
      const [probe] = await this.probe(subject, factors.slice(0, 1), [start.seed]);
      if (probe === undefined) return low || null;
      probes.push(probe);
      if (!probe.passes) this.failed = { subject, probe };
      if (this.failed) this.report(bracketOf(probes).low?.load);
    }
  }

  private subjectsAt(factor: number): Subject[] {
    const writing = this.peaks
      .slice(1)
      .filter((peak) => coverageOf(peak.nearest(factor).trial).cycleSeconds !== null);
    const skipped = this.skippedAt(factor);
    const whole = this.clocks.filter(
      (clock) => this.isFull || (this.wantsWhole && !skipped.includes(clock)),
    );
    const steady = [this.first, ...writing.slice(0, MOST_OTHER_PEAKS)];
    return this.replacesSeeds(factor) ? [...whole, ...steady] : [...steady, ...whole];
  }

  /** Whether the whole scenario can decide a check other than those on faults. */
  private get wantsWhole(): boolean {
    return this.own.run.scenario.slo.some((check) => scopeOf(check) !== 'faults');
  }

  private skippedAt(factor: number): Clock[] {
    return this.clocks.filter((clock) => this.skipsWhole(clock, factor));
  }

  private skipsWhole(clock: Clock, factor: number): boolean {
    return this.isWholeCostly(clock, factor) && !(clock === this.own && this.replacesSeeds(factor));
  }

  private isWholeCostly(clock: Clock, factor: number): boolean {
    return !this.isFull && this.wantsWhole && this.wholeWork(clock, factor) > WHOLE_WORK;
  }

  /** Whether the whole scenario is run in place of other seeds, as the stricter test. */
  private replacesSeeds(factor: number): boolean {
    if (!this.isWholeCostly(this.own, factor)) return false;
    if (this.wholeWork(this.own, factor) > WHOLE_WORK_FOR_SEEDS) return false;
    const { trial } = this.first.nearest(factor);
    const transactions = this.first.tpsAt(factor) * (coverageOf(trial).cycleSeconds ?? 0);
    return transactions * workPerTransaction(trial.result) > 2 * STEADY_WORK;
  }

  /** Predicts the work of the whole scenario, charging each phase like the most similar one. */
  private wholeWork({ run }: Clock, factor: number): number {
    const scenario = { ...run.scenario, warmup: 0 };
    return phasesOf(scenario).reduce((sum, phase) => {
      const peak = this.priced.reduce((best, each) =>
        distance(phase, each.phase) < distance(phase, best.phase) ? each : best,
      );
      const share = nominalRate(scenario, phase) / nominalRate(scenario, peak.phase) || 0;
      const transactions =
        (this.peaks.includes(peak) ? Math.min(1, share) : share) *
        peak.tpsAt(factor) *
        toSeconds(phase.to - phase.from);
      return sum + transactions * workPerTransaction(peak.nearest(factor).trial.result);
    }, 0);
  }

  /**
   * Returns a probe for each valid factor and seed. Those that are new run in one batch. Another
   * seed than the user's is not run again if it has passed at a higher load.
   */
  private async probe(subject: Subject, factors: number[], seeds: number[]): Promise<Judged[]> {
    const known = (factor: number, seed: number): Judged | undefined => {
      const like = this.done.flatMap((each) =>
        each.subject === subject && each.probe.seed === seed ? each.probe : [],
      );
      const higher = like.findLast((each) => each.passes && each.factor > factor);
      const same = like.find((each) => each.factor === factor);
      return seed === this.context.seed ? same : (same ?? higher);
    };
    const isSteady = subject instanceof PeakSearch;
    const kind = isSteady ? 'steady' : this.isFull && subject === this.own ? 'full' : 'whole';
    const isMixEven = isSteady && subject.isMixEven;
    // The other seeds reuse the pilots of a steady run. The whole scenario runs as `run` would.
    const pilotSeed = isSteady ? this.context.seed : undefined;
    const planned = [];
    for (const factor of factors) {
      const missing = seeds.filter((seed) => known(factor, seed) === undefined);
      const derived = missing.length > 0 ? await this.derive(subject, factor) : null;
      const stop = stopRuleOf({ kind, factor });
      if (!derived?.ok) continue;
      const { run } = derived;
      planned.push(...missing.map((seed) => ({ run, seed, stop, isMixEven, pilotSeed, factor })));
    }
    const samples = await conduct(this.context.simulator, planned);
    const { windows, peakAt } = isSteady
      ? subject
      : (this.peaks.find(({ clock }) => clock === subject) ?? this.first);
    const moved = !isSteady && subject.movedBy !== undefined && { movedBy: subject.movedBy };
    for (const [i, { factor }] of planned.entries()) {
      const trial = { kind, factor, peakAt, ...moved, ...samples[i]! } as const;
      this.done.push({ subject, probe: this.judged(trial, windows[0]!.trial) });
    }
    return factors.flatMap((factor) => seeds.flatMap((seed) => known(factor, seed) ?? []));
  }

  private derive(subject: Subject, factor: number): Promise<Derived> {
    const { simulator } = this.context;
    if (!(subject instanceof PeakSearch))
      return prepare(simulator, { run: subject.run, load: factor });
    const { frozen } = subject;
    const steady = steadyRun(frozen, subject.nearest(factor).trial, {
      tps: subject.tpsAt(factor),
      work: (this.isFull ? FULL_FACTOR : 1) * STEADY_WORK,
      transactions: 2 * subject.transactions,
      warmupTransactions: WARMUP_TRANSACTIONS,
    });
    return prepare(simulator, { ...steady, load: factor });
  }
}

type Runs = Pick<Confirmed, 'passed' | 'repeated'>;

/** Returns the margin of the check that is nearest to its limit, or furthest beyond it. */
function leastMargin({ trial }: Judged): number {
  return Math.min(1, ...limitingResults(trial).flatMap((each) => marginOf(each) ?? []));
}

/** Whether a run is so far from every limit and from saturation that no other seed would fail. */
export function passesClearly({ trial, bottleneck }: Judged): boolean {
  const margins = limitingResults(trial).flatMap((each) => marginOf(each) ?? []);
  const isSaturated = (bottleneck?.utilization ?? 0) >= SATURATED;
  return !isSaturated && margins.length > 0 && Math.min(...margins) >= CLEAR_MARGIN;
}

function passesWidely(run: Judged): boolean {
  const hasMargin = limitingResults(run.trial).some((each) => marginOf(each) !== null);
  return hasMargin && leastMargin(run) >= WIDE_MARGIN;
}
