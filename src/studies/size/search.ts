/**
 * Finds the cheapest candidate that meets the requirements: a best-first search in order of cost.
 * Every run has the same seed, and batches have fixed sizes, whatever the number of workers.
 */

import { read } from '../../measure/reading.ts';
import type { ComparisonResult, RunResult } from '../../measure/result.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Derived } from '../simulator.ts';
import { overloadBound, staticObjection } from './bounds.ts';
import {
  type Candidate,
  cents,
  decide,
  machineOf,
  problemsText,
  topologyOf,
  USAGE,
} from './candidate.ts';
import {
  confirmationResults,
  failureResults,
  impliedResults,
  isScreeningFinal,
  missedOf,
  screeningResults,
  sustainedResult,
} from './judge.ts';
import { deriveChoice, deriveFailure, type Plan } from './plan.ts';
import { worstShortfall } from './requirements.ts';
import { canStartSteady, imageShare, overstatesTraffic } from './traffic.ts';

const SCREENING_BATCH = 8;
const CONFIRMATION_BATCH = 2;
/** A result within this factor of its limit may be noise, so a further run decides. */
const NEAR_MISS = 1.25;
/** The search gives up after this many confirmation runs. */
export const MOST_CONFIRMATIONS = 24;
/** The costlier candidates that are screened only to draw the frontier. */
const FRONTIER_SAMPLES = 8;
/** Without requirements on them, the scenario's faults are run for at most this many topologies. */
const MOST_OPTIONAL_FAULT_RUNS = 6;
/** The usage charges of a confirmation run are taken to be at least this share of the estimate. */
const USAGE_MARGIN = 0.9;

export class Search {
  readonly plan: Plan;
  readonly candidates: readonly Candidate[];
  /** The candidate with the largest hardware of each topology. */
  readonly pilots = new Map<string, Candidate>();
  private readonly announce: (step: string) => void;

  constructor(plan: Plan, candidates: readonly Candidate[], announce: (step: string) => void) {
    this.plan = plan;
    this.candidates = candidates;
    this.announce = announce;
  }

  /** The cheapest candidate that has passed; of equally cheap ones, the first. */
  get best(): Candidate | undefined {
    const passed = this.candidates.filter(({ status }) => status === 'passed');
    return passed.sort((a, b) => confirmedCost(a) - confirmedCost(b))[0];
  }

  private get open(): Candidate[] {
    return this.candidates.filter(({ status }) => status === null);
  }

  private get needsFailure(): boolean {
    return this.plan.requirements.some(({ isAboutFailure }) => isAboutFailure);
  }

  /** Gives every candidate that keeps up with the load its confirmation run and its own faults. */
  async exhaust(): Promise<void> {
    this.applyStaticBounds();
    await this.screen(this.open, Number.POSITIVE_INFINITY);
    await this.runFailures(this.open);
    await this.confirm(this.open);
  }

  async search(): Promise<void> {
    this.applyStaticBounds();
    await this.runPilots();
    const confirmedSoFar = () => this.candidates.filter(({ confirmed }) => confirmed).length;
    const ofPilots = confirmedSoFar();
    for (;;) {
      const hopeful = this.open.filter((each) => this.canWin(each));
      const unscreened = hopeful.filter(({ screened }) => !screened);
      const contenders = hopeful
        .filter(({ screened }) => screened)
        .sort((a, b) => this.leastCost(a) - this.leastCost(b));
      const lead = contenders[0] ? this.leastCost(contenders[0]) : Number.POSITIVE_INFINITY;
      const confirmations = confirmedSoFar() - ofPilots;
      if (unscreened[0] && unscreened[0].fixed! < lead)
        await this.screen(unscreened.slice(0, SCREENING_BATCH));
      else if (contenders.length === 0) break;
      else if (confirmations < MOST_CONFIRMATIONS) await this.confirm(this.leaders(contenders));
      else for (const each of hopeful) decide(each, 'undecided', 'the search gave up before it');
    }
    await this.sampleFrontier();
    if (this.best) await this.runFailures([this.best]);
  }

  /** A pilot far down the list is not worth a confirmation run beside the leading contender. */
  private leaders(contenders: readonly Candidate[]): Candidate[] {
    const most = NEAR_MISS * this.leastCost(contenders[0]!);
    return contenders.slice(0, CONFIRMATION_BATCH).filter((each) => this.leastCost(each) <= most);
  }

  private applyStaticBounds(): void {
    for (const candidate of this.open) {
      const objection = staticObjection(this.plan, candidate);
      if (objection !== null) decide(candidate, 'pruned', objection);
    }
  }

  /** Runs the largest hardware of each topology, and prunes the others by its results. */
  private async runPilots(): Promise<void> {
    const { plan } = this;
    const power = ({ run }: Candidate) => {
      const { cores, speed } = machineOf(run!, plan.current.primary.name);
      return cores * speed;
    };
    for (const candidate of this.open) {
      const known = this.pilots.get(topologyOf(candidate));
      if (!known || power(candidate) >= power(known))
        this.pilots.set(topologyOf(candidate), candidate);
    }
    const pilots = [...this.pilots.values()];
    await this.screen(pilots);
    const isCheap = !plan.hasFaults || pilots.length <= MOST_OPTIONAL_FAULT_RUNS;
    if (this.needsFailure || isCheap) await this.runFailures(pilots);
    for (const candidate of this.open.filter(({ screened }) => !screened)) {
      const { run, screened, failure } = this.pilots.get(topologyOf(candidate))!;
      const overload = overloadBound(plan, { run: run!, result: screened! }, candidate);
      const missed = failure ? missedOf(failureResults(plan, failure)) : [];
      if (overload !== null) decide(candidate, 'pruned', overload);
      else if (worstShortfall(missed) > NEAR_MISS) {
        decide(candidate, 'pruned', 'even the largest hardware of this topology misses');
        candidate.missed = missed;
      }
    }
  }

  /** A candidate fails if it does not keep up, or misses a check by more than `tolerance`. */
  private async screen(batch: readonly Candidate[], tolerance = NEAR_MISS): Promise<void> {
    const { plan } = this;
    const results = await this.simulate(
      'screening',
      batch.map(({ run }) => run!),
    );
    batch.forEach((candidate, index) => {
      const result = results[index]!;
      candidate.screened = result;
      const stated = missedOf(screeningResults(plan, result));
      const implied = missedOf(impliedResults(plan, candidate.run!, result));
      if (implied.length > 0 || worstShortfall(stated) > (isScreeningFinal(plan) ? 0 : tolerance))
        fail(candidate, [...stated, ...implied]);
    });
  }

  /** Runs the faults for the candidates that have not had them, and judges loss and downtime. */
  private async runFailures(candidates: readonly Candidate[]): Promise<void> {
    const { plan } = this;
    const batch = await this.derive(
      candidates.filter(({ failure }) => !failure),
      ({ choice, run }) => deriveFailure(plan, choice, run!),
      plan.hasFaults || this.needsFailure,
    );
    const results = await this.simulate(
      'injecting faults',
      batch.map(({ run }) => run),
    );
    batch.forEach(({ candidate, run }, index) => {
      const result = results[index]!;
      candidate.failure = result;
      if (plan.hasFaults) this.judgeConfirmation(candidate, run, result);
      else fail(candidate, missedOf(failureResults(plan, result)));
    });
  }

  private async confirm(candidates: readonly Candidate[]): Promise<void> {
    const { plan } = this;
    if (plan.hasFaults || this.needsFailure) await this.runFailures(candidates);
    const batch = await this.derive(
      candidates.filter(({ status }) => status === null),
      ({ choice }) => deriveChoice(plan, plan.confirmation, choice),
      true,
    );
    const results = await this.simulate(
      'confirming',
      batch.map(({ run }) => run),
    );
    batch.forEach(({ candidate, run }, i) => {
      candidate.confirmed = { run, result: results[i]! };
    });
    const confirmed = batch.map(({ candidate }) => candidate);
    if (canStartSteady(plan)) await this.repeatSteady(confirmed);
    for (const each of confirmed)
      this.judgeConfirmation(each, each.confirmed!.run, each.confirmed!.result);
  }

  /** Repeats from a steady start the confirmation runs that would bill too much WAL traffic. */
  private async repeatSteady(candidates: readonly Candidate[]): Promise<void> {
    const { plan } = this;
    const batch = await this.derive(
      candidates.filter(({ confirmed }) =>
        overstatesTraffic(plan, confirmed!.run, confirmed!.result),
      ),
      ({ confirmed }) => plan.simulator.derive(confirmed!.run, { 'start.steady': true }),
      false,
    );
    const results = await this.simulate(
      'confirming from a steady start',
      batch.map(({ run }) => run),
    );
    batch.forEach(({ candidate, run }, i) => {
      candidate.confirmed = { run, result: results[i]! };
    });
  }

  private judgeConfirmation(candidate: Candidate, run: Run, result: RunResult): void {
    candidate.confirmed = { run, result };
    fail(candidate, missedOf(confirmationResults(this.plan, result)));
    if (!this.plan.hasFaults && !this.plan.isVarying)
      fail(candidate, missedOf([sustainedResult(run, result)]));
    if (candidate.status !== null) return;
    if (typeof result.metrics['cost.monthly'] === 'number') decide(candidate, 'passed', null);
    else decide(candidate, 'unavailable', 'has no known price');
  }

  /** Screens the cheapest unscreened candidate of each topology, and a spread of all others. */
  private async sampleFrontier(): Promise<void> {
    const rest = this.open.filter(({ screened }) => !screened);
    const topologies = new Map(rest.toReversed().map((each) => [topologyOf(each), each]));
    const cheapest = rest.filter((each) => topologies.get(topologyOf(each)) === each);
    // Denser near the winner, where more money buys the most.
    const spread = Array.from({ length: FRONTIER_SAMPLES }, (_, index) => {
      const share = index / FRONTIER_SAMPLES;
      return rest[Math.floor(share * share * rest.length)] ?? [];
    }).flat();
    await this.screen([...new Set([...cheapest.slice(0, FRONTIER_SAMPLES), ...spread])]);
  }

  private canWin(candidate: Candidate): boolean {
    const { best, candidates } = this;
    if (!best) return true;
    const difference = this.leastCost(candidate) - confirmedCost(best);
    const isEarlier = candidates.indexOf(candidate) < candidates.indexOf(best);
    return difference < 0 || (difference === 0 && isEarlier);
  }

  /**
   * Returns the least that a confirmation run may cost. A short run overstates traffic, so its
   * usage charges are reduced as much as those of the best candidate fell in its longer run.
   * If that one has no traffic to compare, all full-page images may disappear.
   */
  private leastCost({ fixed, screened }: Candidate): number {
    if (!screened) return fixed!;
    const { best } = this;
    const usage = USAGE.map((category) => {
      // A charge that is unknown adds nothing to a lower bound.
      const of = (result?: RunResult) => read(result?.metrics ?? {}).total(`cost.${category}`);
      const before = of(best?.screened);
      const unknown =
        best && category.endsWith('traffic') ? 1 - imageShare(this.plan, screened) : 1;
      const fell = before > 0 ? Math.min(1, of(best?.confirmed?.result) / before) : unknown;
      return USAGE_MARGIN * fell * of(screened);
    });
    return cents(usage.reduce((sum, each) => sum + each, fixed!));
  }

  /** Derives one run for each candidate. If `isNeeded`, one that has none becomes unavailable. */
  private async derive(
    candidates: readonly Candidate[],
    runOf: (candidate: Candidate) => Promise<Derived>,
    isNeeded: boolean,
  ): Promise<{ candidate: Candidate; run: Run }[]> {
    const batch: { candidate: Candidate; run: Run }[] = [];
    for (const candidate of candidates) {
      const derived = await runOf(candidate);
      if (derived.ok) batch.push({ candidate, run: derived.run });
      else if (isNeeded) decide(candidate, 'unavailable', problemsText(derived.problems));
    }
    return batch;
  }

  private async simulate(step: string, runs: readonly Run[]): Promise<RunResult[]> {
    if (runs.length === 0) return [];
    const { simulator, seed } = this.plan;
    this.announce(step);
    return simulator.simulate(runs.map((run) => ({ run, seed })));
  }
}

/** Marks the candidate as failed if it missed anything. */
function fail(candidate: Candidate, missed: readonly ComparisonResult[]): void {
  if (missed.length === 0) return;
  const known = candidate.missed.filter(({ text }) => !missed.some((each) => each.text === text));
  candidate.missed = [...known, ...missed];
  decide(candidate, 'failed', 'misses');
}

export function confirmedCost({ confirmed }: Candidate): number {
  return cents(confirmed!.result.metrics['cost.monthly']!);
}
