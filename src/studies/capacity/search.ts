/** The capacity search of one variant. It yields the simulations that it needs, in rounds. */

import { significant } from '../../kernel/format.ts';
import { read } from '../../measure/reading.ts';
import type { RunResult } from '../../measure/result.ts';
import { peakLoad } from '../../scenario/offered-load.ts';
import type { Problem } from '../../scenario/problem.ts';
import type { Run } from '../../scenario/variants.ts';
import { scaleLoad } from '../load.ts';
import { FULL_DISK } from '../overload.ts';
import type { Changes, Derived, SimulationRequest, Simulator } from '../simulator.ts';
import { expectedTps, peakChanges, windowChanges } from '../window.ts';
import { bracketOf, curveFactors, isPlateau, nextFactors } from './next-loads.ts';
import { isPaced, probeOf, type Trial } from './probe.ts';
import type { Probe } from './result.ts';

export interface CapacityOptions {
  /** The transactions to measure at each load; default 20,000. */
  readonly transactions?: number | undefined;
  /** The search ends when a load fails within this fraction of one that passes; default 0.02. */
  readonly resolution?: number | undefined;
  /** Runs the whole scenario at the capacity, and lowers the load until all its checks pass. */
  readonly full?: boolean | undefined;
}

export type Rounds<T> = AsyncGenerator<readonly SimulationRequest[], T, readonly RunResult[]>;

export interface Judged extends Probe {
  readonly trial: Trial;
}

/** All that a search has simulated with its final start state. */
export interface Explored {
  readonly isClosed: boolean;
  /** The changes to `start` that the search has made. */
  readonly start: Changes;
  readonly windows: readonly Judged[];
  readonly fullRuns: readonly Judged[];
}

const RESOLUTION = 0.02;
const MOST_ROUNDS = 30;
/** The length of the run that measures a closed loop's throughput to size the first window. */
const PILOT_TRANSACTIONS = 1000;
/** The length of the windows that only fill gaps in the latency curve. */
const CURVE_TRANSACTIONS = 5000;

export class VariantSearch {
  private readonly simulator: Simulator;
  private readonly request: SimulationRequest;
  private readonly options: CapacityOptions;
  /** The run with its load held at the peak. */
  private peak: Run;
  private start: Changes = {};
  private windows: Judged[] = [];
  private pilotTps: number | undefined;
  private problems: readonly Problem[] = [];

  constructor(simulator: Simulator, request: SimulationRequest, options: CapacityOptions) {
    this.simulator = simulator;
    this.request = request;
    this.options = options;
    this.peak = request.run;
  }

  /** Returns the probes, or the reasons why the scenario's own load cannot run in a window. */
  async *run(): Rounds<Explored | { readonly problems: readonly Problem[] }> {
    const peak = await this.simulator.derive(this.request.run, peakChanges(this.request.run));
    if (!peak.ok) return peak;
    this.peak = peak.run;
    if (Object.keys(scaleLoad(this.peak, 2)).length === 0) return { problems: [this.noLoad()] };
    if (this.hasClosedLoop) yield* this.pilot();
    for (let round = 0; round < MOST_ROUNDS; round++) {
      const added = yield* this.nextWindows();
      if (added.length === 0) break;
      this.windows.push(...added);
      this.restartIfTransient();
    }
    if (this.windows.length === 0) return { problems: this.problems };
    const fullRuns = this.options.full ? yield* this.confirm() : [];
    return { isClosed: this.isClosed, start: this.start, windows: this.windows, fullRuns };
  }

  private get isClosed(): boolean {
    const { scenario } = this.peak;
    return peakLoad(scenario).rate === 0 && ![...scenario.workload.clients.values()].some(isPaced);
  }

  private get hasClosedLoop(): boolean {
    const groups = [...this.peak.scenario.workload.clients.values()];
    return groups.some(({ rate, every, job }) => rate === null && every === null && !job);
  }

  private noLoad(): Problem {
    const why = 'has no load to multiply, only scheduled jobs; give a client group a `rate`';
    return this.request.run.locate({ path: ['workload', 'clients'], why, atKey: true });
  }

  private async *pilot(): Rounds<void> {
    const changes = windowChanges(this.peak, { transactions: PILOT_TRANSACTIONS });
    const derived = await this.simulator.derive(this.peak, changes);
    if (!derived.ok) return;
    const [result] = yield [{ run: derived.run, seed: this.request.seed }];
    this.pilotTps = read(result!.metrics).amount('throughput.tps');
  }

  private nextWindows(): Rounds<Judged[]> {
    const { windows, isClosed } = this;
    const isFlat = isClosed && isPlateau(windows);
    const factors = isFlat ? [] : this.untried(windows, nextFactors(windows, this.resolution));
    if (factors.length > 0) return this.probe(factors, false);
    const transactions = Math.min(CURVE_TRANSACTIONS, this.options.transactions ?? Infinity);
    return this.probe(this.untried(windows, curveFactors(windows)), false, transactions);
  }

  private get resolution(): number {
    return this.options.resolution ?? RESOLUTION;
  }

  /** Rounds the factors, in a closed loop to whole sessions, and drops those that repeat a load. */
  private untried(done: readonly Judged[], factors: readonly number[]): number[] {
    const { sessions } = peakLoad(this.peak.scenario);
    const keyOf = (factor: number) => JSON.stringify(scaleLoad(this.peak, factor));
    const known = new Set(done.map(({ factor }) => keyOf(factor)));
    const isRising = done.every(({ passes }) => passes);
    const whole = isRising ? Math.ceil : Math.round;
    return factors
      .map((factor) =>
        this.isClosed && sessions > 0
          ? Math.max(1, whole(factor * sessions)) / sessions
          : significant(factor, 4),
      )
      .filter((factor) => !known.has(keyOf(factor)) && known.add(keyOf(factor)));
  }

  /** Starts again without burst credits if a load passed only by using them up. */
  private restartIfTransient(): void {
    const { start: written = {} } = this.request.run.values as { start?: object };
    const { codedWarnings = [], writeBack = [] } = bracketOf(this.windows).low?.trial.result ?? {};
    if ('burst_credits' in written || 'start.burst_credits' in this.start) return;
    const willSpend = writeBack.some((each) => each.demandWithoutCredits > FULL_DISK);
    if (!willSpend && !codedWarnings.some(({ code }) => code === 'burst-credits')) return;
    this.start = { 'start.burst_credits': 'empty' };
    this.windows = [];
  }

  /** Runs the whole scenario at the capacity of the windows, and below it if that fails. */
  private async *confirm(): Rounds<Judged[]> {
    const best = capacityOf(this.windows, this.isClosed);
    const runs = best ? yield* this.probe([best.factor], true) : [];
    for (let round = 0; round < MOST_ROUNDS && runs[0]?.passes === false; round++) {
      const factors = this.untried(runs, nextFactors(runs, this.resolution));
      const added = yield* this.probe(factors, true);
      if (added.length === 0) break;
      runs.push(...added);
    }
    return runs;
  }

  /** Simulates the factors. Those beyond the limits of the scenario language are left out. */
  private async *probe(
    factors: readonly number[],
    isFullRun: boolean,
    transactions = this.options.transactions,
  ): Rounds<Judged[]> {
    const planned: { factor: number; run: Run }[] = [];
    for (const factor of factors) {
      const derived = await this.derive(factor, isFullRun, transactions);
      if (derived.ok) planned.push({ factor, run: derived.run });
      else this.problems = derived.problems;
    }
    if (planned.length === 0) return [];
    const results = yield planned.map(({ run }) => ({ run, seed: this.request.seed }));
    return planned.map((each, i) => {
      const trial = { isFullRun, result: results[i]!, ...each };
      return { trial, ...probeOf(trial, this.windows[0]?.trial ?? trial) };
    });
  }

  private derive(factor: number, isFullRun: boolean, transactions?: number): Promise<Derived> {
    const from = isFullRun ? this.request.run : this.peak;
    const window = isFullRun ? {} : windowChanges(from, { transactions, tps: this.tpsAt(factor) });
    return this.simulator.derive(from, { ...scaleLoad(from, factor), ...window, ...this.start });
  }

  /** Predicts the load at `factor`. Closed loops slow down once the bottleneck is saturated. */
  private tpsAt(factor: number): number {
    if (!this.hasClosedLoop) return factor * expectedTps(this.peak);
    const known = bracketOf(this.windows).low ?? this.windows[0];
    if (known === undefined) return factor * (this.pilotTps ?? expectedTps(this.peak));
    const spare = this.isClosed ? 1 / (known.bottleneck?.utilization ?? 0) : Infinity;
    return known.load * Math.min(factor / known.factor, spare);
  }
}

/** Returns the highest passing load: in a closed loop, the one with the highest throughput. */
export function capacityOf(probes: readonly Judged[], isClosed: boolean): Judged | null {
  const { low } = bracketOf(probes);
  if (low === null || !isClosed) return low;
  return probes
    .filter(({ factor }) => factor <= low.factor)
    .reduce((best, each) => (each.throughput > best.throughput ? each : best));
}
