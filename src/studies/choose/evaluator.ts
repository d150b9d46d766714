/** Runs candidates in each kind of run, and records the verdicts on them. */

import type { Run } from '../../scenario/variants.ts';
import { conduct, samplesOf } from '../experiments/executor.ts';
import { standardFailure } from '../failover/standard-failure.ts';
import { type Testbed, testbedOf } from '../failover/testbed.ts';
import { inLockstep } from '../lockstep.ts';
import type { Derived } from '../simulator.ts';
import { CannotStudy, problemsText, type Sample, type Simulator } from '../simulator.ts';
import type { Judgement } from '../verdicts/judge.ts';
import { missedOf } from '../verdicts/judge.ts';
import { NEAR_MISS, worstShortfall } from '../verdicts/noise.ts';
import { type Candidate, decide, fail } from './candidate.ts';
import {
  failureResults,
  impliedResults,
  isScreeningFinal,
  screeningResults,
  wholeResults,
} from './checks.ts';
import { topologyOf } from './choice.ts';
import { eventsBehind } from './common/deciding-events.ts';
import { Forecasts } from './forecasts.ts';
import { deriveChoice, type Plan } from './plan.ts';

export class Evaluator {
  readonly plan: Plan;
  /** In order of fixed charges. */
  readonly candidates: Candidate[];
  /** Whether every candidate gets its own runs, whatever its forecast. */
  readonly isExhaustive: boolean;
  /** The forecasts under today's conditions, which the screening runs correct. */
  readonly forecasts: Forecasts;
  private readonly byTopology = new Map<string, Candidate[]>();
  private readonly testbeds = new Map<Candidate, Testbed>();
  readonly announce: (step: string) => void;

  constructor(
    plan: Plan,
    candidates: Candidate[],
    isExhaustive: boolean,
    announce: (step: string) => void,
  ) {
    this.plan = plan;
    this.candidates = candidates;
    this.isExhaustive = isExhaustive;
    this.announce = announce;
    this.forecasts = new Forecasts(plan);
  }

  get open(): Candidate[] {
    return this.candidates.filter(({ status }) => status === null);
  }

  get needsFailure(): boolean {
    return this.plan.requirements.some(({ isAboutFailure }) => isAboutFailure);
  }

  /** Returns the candidates that differ from `candidate` only in hardware, and itself. */
  relativesOf(candidate: Candidate): readonly Candidate[] {
    const key = topologyOf(candidate);
    return this.byTopology.getOrInsertComputed(key, () =>
      this.candidates.filter((each) => topologyOf(each) === key),
    );
  }

  /** Adds a priced candidate at its place in the order. */
  add(candidate: Candidate): void {
    const next = this.candidates.findIndex(
      ({ fixed }) => fixed === null || fixed > candidate.fixed!,
    );
    this.candidates.splice(next < 0 ? this.candidates.length : next, 0, candidate);
    this.byTopology.delete(topologyOf(candidate));
  }

  /** Screens the unscreened. A candidate fails if it does not keep up or clearly misses a check. */
  async screen(candidates: readonly Candidate[]): Promise<void> {
    const { plan } = this;
    const tolerance = this.isExhaustive ? Number.POSITIVE_INFINITY : NEAR_MISS;
    const unscreened = candidates.filter(({ screened }) => !screened);
    const all = await this.runEach('screening', unscreened, (each) => this.atPeaks(each));
    for (const [candidate, samples] of all) {
      candidate.screened = samples;
      const stated = missedOf(screeningResults(plan, samples));
      const implied = missedOf(impliedResults(plan, samples));
      if (implied.length > 0 || worstShortfall(stated) > (isScreeningFinal(plan) ? 0 : tolerance))
        fail(candidate, [...stated, ...implied], eventsBehind(samples));
      this.forecasts.record(candidate, samples, candidate.missed);
    }
  }

  /** Returns a candidate's screening run at each peak. */
  async atPeaks({ choice }: Candidate): Promise<Derived[]> {
    const runs: Derived[] = [];
    for (const { screening } of this.plan.peaks)
      runs.push(await deriveChoice(this.plan, screening, choice));
    return runs;
  }

  /** Runs the faults for the candidates that have not had them, and judges loss and downtime. */
  async runFailures(candidates: readonly Candidate[]): Promise<void> {
    const { plan } = this;
    const due = candidates.filter(({ screened, failure }) => screened && !failure);
    if (due.length > 0) this.announce('injecting faults');
    await inLockstep(plan.simulator, due, async (candidate, own) => {
      try {
        candidate.failure = await this.failureOf(candidate, plan.seed, own);
      } catch (thrown) {
        if (!(thrown instanceof CannotStudy)) throw thrown;
        if (plan.hasFaults || this.needsFailure)
          decide(candidate, 'unavailable', problemsText(thrown.problems));
        return;
      }
      if (plan.hasFaults) candidate.confirmed = [candidate.failure];
      fail(candidate, missedOf(this.judgeFailure(candidate, candidate.failure)));
    });
  }

  /** Simulates the scenario's own faults, or else the standard failure. Throws `CannotStudy`. */
  async failureOf(candidate: Candidate, seed: number, simulator: Simulator): Promise<Sample> {
    const { plan } = this;
    if (!plan.hasFaults)
      return standardFailure({ ...(await this.testbedOf(candidate, simulator)), seed }, simulator);
    const derived = await deriveChoice(plan, plan.whole, candidate.choice);
    if (!derived.ok) throw new CannotStudy(derived.problems);
    return (await samplesOf(simulator, [derived.run], seed))[0]!;
  }

  judgeFailure({ screened }: Candidate, failure: Sample): Judgement[] {
    const { plan } = this;
    return plan.hasFaults ? wholeResults(plan, failure, screened!) : failureResults(plan, failure);
  }

  async testbedOf(candidate: Candidate, simulator: Simulator): Promise<Testbed> {
    const known = this.testbeds.get(candidate);
    const testbed = known ?? (await testbedOf(this.plan.baseline, simulator, candidate.screened));
    this.testbeds.set(candidate, testbed);
    return testbed;
  }

  /** Simulates the runs of all candidates in one batch. One with an invalid run is unavailable. */
  async runEach(
    step: string,
    candidates: readonly Candidate[],
    runsOf: (candidate: Candidate) => Promise<Derived[]>,
    seed = this.plan.seed,
  ): Promise<Map<Candidate, Sample[]>> {
    const planned = new Map<Candidate, Run[]>();
    for (const candidate of candidates) {
      const derived = await runsOf(candidate);
      const invalid = derived.find((each) => !each.ok);
      if (!invalid)
        planned.set(
          candidate,
          derived.flatMap((each) => (each.ok ? [each.run] : [])),
        );
      else decide(candidate, 'unavailable', problemsText(invalid.problems));
    }
    const samples = await this.simulate(step, [...planned.values()].flat(), seed);
    return new Map([...planned].map(([each, runs]) => [each, samples.splice(0, runs.length)]));
  }

  /** Simulates runs without faults. A clear miss ends one, unless the search is exhaustive. */
  async simulate(step: string, runs: readonly Run[], seed = this.plan.seed): Promise<Sample[]> {
    if (runs.length === 0) return [];
    this.announce(step);
    const stop = this.isExhaustive ? undefined : { missesBy: NEAR_MISS };
    return conduct(
      this.plan.simulator,
      runs.map((run) => ({ run, seed, stop })),
    );
  }
}
