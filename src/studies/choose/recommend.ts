/**
 * Finds the cheapest candidate that still meets the requirements with its data as large as after
 * `growth_days`, and with the stated margin or else a CPU at the bad end of the model's error.
 */

import { formatPercent } from '../../kernel/format.ts';
import type { ComparisonResult } from '../../measure/result.ts';
import type { Run } from '../../scenario/variants.ts';
import { breakEvenPeak } from '../estimate/cpu.ts';
import { prepare } from '../experiments/executor.ts';
import { problemsText, type Sample } from '../simulator.ts';
import { missedOf } from '../verdicts/judge.ts';
import { type Candidate, isAlive, setupOf } from './candidate.ts';
import { loadFigures, marginResults } from './checks.ts';
import type { Objection } from './choice.ts';
import { topologyOf } from './choice.ts';
import { eventsBehind } from './common/deciding-events.ts';
import { cpuErrorOf, cpuSlowdown } from './cpu-error.ts';
import type { Evaluator } from './evaluator.ts';
import { favouriteOf } from './favourite.ts';
import { Forecasts } from './forecasts.ts';
import { applyGrowth, type GrownTable, grownRun, grownTables } from './grown-data.ts';
import { GROWTH_DAYS } from './offers.ts';
import { leastUses } from './overloads.ts';
import type { Plan } from './plan.ts';
import { type MarginTest, searchCandidates } from './search.ts';
import { diskDays, findUnfitness, pruneUnfit } from './unfit.ts';

/** A search under one set of conditions tries at most this many candidates. */
export const MOST_MARGIN_RUNS = 16;

/** The growth that a recommendation must allow for. */
export interface Growth {
  readonly days: number;
  readonly tables: readonly GrownTable[];
}

/** The reason for a burstable instance type, with its baseline CPU utilization. */
export interface Burstable {
  readonly reason: 'under-baseline' | 'listed';
  readonly baseline: number;
}

export interface Advice {
  readonly candidate: Candidate | undefined;
  readonly growth: Growth;
  /** The runs under the worse conditions, at each peak, by candidate. */
  readonly runs: ReadonlyMap<Candidate, readonly Sample[]>;
  /** The number of candidates that had such runs, with or without growth. */
  readonly tried: number;
  /** Whether a cheaper candidate was left untried. */
  readonly gaveUp: boolean;
  /** Why the tables could not be made larger; null if they could, or did not need to be. */
  readonly growthProblem: string | null;
}

/** If no candidate allows for the growth, the advice is for today's data. */
export async function recommend(evaluator: Evaluator): Promise<Advice> {
  const { section, current } = evaluator.plan;
  pruneUnfit(evaluator);
  const days = section?.growth_days ?? GROWTH_DAYS;
  const tables = grownTables(current, days);
  const growthProblem = await problemOf(evaluator, { days, tables });
  const first = new WorseConditions(evaluator, {
    days,
    tables: growthProblem === null ? tables : [],
  });
  let advice = await first.advise();
  const lacksSpace = evaluator.candidates.some(({ objection }) => objection?.kind === 'disk');
  if (!advice.candidate && (first.growth.tables.length > 0 || lacksSpace)) {
    for (const each of evaluator.candidates) delete each.objection;
    const second = await new WorseConditions(evaluator, { days: 0, tables: [] }).advise();
    advice = { ...second, tried: new Set([...advice.runs.keys(), ...second.runs.keys()]).size };
  }
  return { ...advice, growthProblem };
}

/** Returns why the tables cannot be made larger on a candidate whose disk holds them, or null. */
async function problemOf(evaluator: Evaluator, { days, tables }: Growth): Promise<string | null> {
  const { plan } = evaluator;
  const roomy = evaluator.candidates.find((each) => isAlive(each) && diskDays(plan, each) >= days);
  const [usual] = roomy && tables.length > 0 ? await evaluator.atPeaks(roomy) : [];
  if (!usual?.ok) return null;
  const derived = await grownRun(plan.simulator, usual.run, plan.current, tables);
  return derived.ok ? null : problemsText(derived.problems);
}

/** Returns the baseline of a burstable instance type, and the reason that would justify it. */
export function burstableOf(plan: Plan, candidate: Candidate): Burstable | null {
  const credits = setupOf(candidate).machine.instance?.cpuCredits;
  if (!credits) return null;
  const isListed = candidate.choice.instance === null || plan.section?.instances !== undefined;
  return { reason: isListed ? 'listed' : 'under-baseline', baseline: credits.baseline };
}

class WorseConditions implements MarginTest {
  readonly growth: Growth;
  private readonly evaluator: Evaluator;
  private readonly forecasts: Forecasts;
  private readonly runs = new Map<Candidate, readonly Sample[]>();

  constructor(evaluator: Evaluator, growth: Growth) {
    this.evaluator = evaluator;
    this.growth = growth;
    this.forecasts = new Forecasts(evaluator.plan, growth.tables);
  }

  async advise(): Promise<Omit<Advice, 'growthProblem'>> {
    const { evaluator, runs, growth } = this;
    const { best, rivals } = await searchCandidates(evaluator, this, MOST_MARGIN_RUNS);
    return { candidate: best, growth, runs, tried: runs.size, gaveUp: rivals.length > 0 };
  }

  hasRun(candidate: Candidate): boolean {
    return this.runs.has(candidate);
  }

  pickFavourite(rivals: readonly Candidate[]): Candidate | undefined {
    return favouriteOf(this.evaluator.plan, this.forecasts, rivals);
  }

  rulesOut(candidate: Candidate): boolean {
    const objection = candidate.objection ?? this.objectionTo(candidate);
    if (objection) candidate.objection = objection;
    return objection !== null;
  }

  /** Returns an objection that needs no further run, or null. */
  private objectionTo(candidate: Candidate): Objection | null {
    const { plan, isExhaustive } = this.evaluator;
    const noisy = candidate.confirmation?.withinNoise.map(([first]) => first!.text) ?? [];
    if (noisy.length > 0) {
      const text = `its margin on ${noisy.join(' and ')} is within the noise between seeds`;
      return { kind: 'noise', text, missed: [] };
    }
    const unfit = findUnfitness(plan, candidate, this.growth.days);
    if (unfit) return unfit;
    return this.runs.has(candidate) || isExhaustive ? null : this.predicted(candidate);
  }

  private predicted(candidate: Candidate): Objection | null {
    const { evaluator, runs, forecasts } = this;
    const { plan } = evaluator;
    const leastCpu = (by: Forecasts) =>
      Math.max(0, ...leastUses(plan, by, candidate).map(({ cpu }) => cpu));
    const relatives = [...runs.keys()].filter((each) => topologyOf(each) === topologyOf(candidate));
    // The cost of the grown data is a guess until a run has shown it.
    const cpu = Math.max(
      cpuSlowdown(plan, candidate) * leastCpu(evaluator.forecasts),
      relatives.length > 0 ? leastCpu(forecasts) : 0,
    );
    const why = cpu > 1 ? 'its CPU would be saturated' : forecasts.findSharedFailure(candidate);
    if (why === null) return this.aboveBaseline(candidate, cpu, 'at least ');
    return { kind: 'margin', text: `${this.conditions(candidate)}, ${why}`, missed: [] };
  }

  async tryOut(candidate: Candidate): Promise<boolean> {
    const { evaluator } = this;
    const { plan } = evaluator;
    const runs: Run[] = [];
    candidate.cpuError = cpuErrorOf(plan, candidate);
    for (const usual of await evaluator.atPeaks(candidate)) {
      const derived = usual.ok ? await this.worsened(usual.run, candidate) : usual;
      if (!derived.ok) return this.object(candidate, problemsText(derived.problems), []);
      runs.push(derived.run);
    }
    const isAsToday = plan.margin.isStated && this.growth.tables.length === 0;
    if (isAsToday) await evaluator.screen([candidate]);
    const results =
      (isAsToday && candidate.screened) || (await evaluator.simulate('testing the margin', runs));
    // A profile or a fit may not cover the runs, as when the grown data outgrows memory.
    const shown = cpuErrorOf(plan, candidate, results);
    if (shown.high > candidate.cpuError.high) {
      candidate.cpuError = shown;
      return this.tryOut(candidate);
    }
    this.runs.set(candidate, results);
    const missed = missedOf(marginResults(plan, results));
    this.forecasts.record(candidate, results, missed);
    if (missed.length > 0) candidate.events = eventsBehind(results);
    const texts = missed.map(({ text }) => text).join(' and ');
    if (missed.length > 0) return this.object(candidate, `it misses ${texts}`, missed);
    const objection = this.aboveBaseline(candidate, loadFigures(results).cpu, '');
    if (objection) candidate.objection = objection;
    return objection === null;
  }

  private worsened(run: Run, candidate: Candidate) {
    const { plan } = this.evaluator;
    return prepare(plan.simulator, {
      run,
      cpuSlowdown: cpuSlowdown(plan, candidate),
      edit: (values) => applyGrowth(values, plan.current, this.growth.tables),
    });
  }

  private object(candidate: Candidate, what: string, missed: readonly ComparisonResult[]): false {
    const text = `${this.conditions(candidate)}, ${what}`;
    candidate.objection = { kind: 'margin', text, missed };
    return false;
  }

  private aboveBaseline(candidate: Candidate, cpu: number, bound: string): Objection | null {
    const { plan } = this.evaluator;
    const credits = setupOf(candidate).machine.instance?.cpuCredits;
    if (!credits || burstableOf(plan, candidate)?.reason === 'listed') return null;

    const { isStated, cpu: target } = plan.margin;
    const spent = cpu / breakEvenPeak(credits, plan.peaks[0]?.demand.meanShare);
    if (spent <= (isStated ? target : 1)) return null;

    const use = `it would spend ${bound}${formatPercent(spent)} of the CPU credits that it earns`;
    const text = isStated
      ? `it is burstable, and ${use}, where the margin allows ${formatPercent(target)}`
      : `it is burstable, and with a slower CPU ${use}`;
    return { kind: 'burstable', text, missed: [] };
  }

  private conditions(candidate: Candidate): string {
    const { days, tables } = this.growth;
    return conditionsText(
      cpuSlowdown(this.evaluator.plan, candidate),
      tables.length > 0 ? days : 0,
    );
  }
}

/** Describes the worse conditions. `days` is 0 if the data is that of today. */
export function conditionsText(slowdown: number, days: number): string {
  const data = days > 0 ? ` and the data after ${days} days` : '';
  if (slowdown === 1) return days > 0 ? `with the data after ${days} days` : 'at its peak load';
  return `with a CPU ${slowdown} times slower${data}`;
}
