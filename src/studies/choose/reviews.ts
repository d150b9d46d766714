/** Asks for the reviews of a search's candidates, and keeps them. Nothing else here simulates. */

import { scopeOf } from '../../run/check-scope.ts';
import type { Run } from '../../scenario/variants.ts';
import { inLockstep } from '../lockstep.ts';
import type { Review } from '../review/result.ts';
import { type Runs, review } from '../review/review.ts';
import { CannotStudy, problemsText, type Simulator } from '../simulator.ts';
import type { Drilled } from '../verdicts/failures.ts';
import type { Candidate } from './candidate.ts';
import { topologyOf } from './choice.ts';
import { Forecasts } from './forecasts.ts';
import { type GrownTable, grownRun } from './grown-data.ts';
import { type Judged, judgeReview } from './judged.ts';
import { deriveChoice, type Plan } from './plan.ts';

export interface Reviewed extends Judged {
  /** The whole scenario with the candidate's configuration. */
  readonly run: Run;
  readonly review: Review;
  readonly runs: Runs;
}

/** `fail` adds a brief recovery to a review of either depth. */
type Step = Review['depth'] | 'fail';

const ANNOUNCED = { screen: 'screening', confirm: 'confirming', fail: 'injecting faults' };

export class Reviews {
  readonly plan: Plan;
  /** The tables that are larger than today in these reviews. */
  readonly grown: readonly GrownTable[];
  /** Whether every candidate is confirmed, whatever its forecast. */
  readonly isExhaustive: boolean;
  readonly announce: (step: string) => void;
  readonly done = new Map<Candidate, Reviewed>();
  /** The reason for each candidate that could not be simulated. */
  readonly refused = new Map<Candidate, string>();
  readonly forecasts: Forecasts;

  constructor(
    plan: Plan,
    isExhaustive: boolean,
    announce: (step: string) => void,
    grown: readonly GrownTable[] = [],
  ) {
    this.plan = plan;
    this.grown = grown;
    this.isExhaustive = isExhaustive;
    this.announce = announce;
    this.forecasts = new Forecasts(plan, grown);
  }

  /** Returns the reviewed candidates that differ from `candidate` only in hardware, and itself. */
  relativesOf(candidate: Candidate): [Candidate, Reviewed][] {
    const topology = topologyOf(candidate);
    return [...this.done].filter(([each]) => topologyOf(each) === topology);
  }

  /** Reviews in shared batches those of `candidates` that have not had this step. */
  async ask(candidates: readonly Candidate[], step: Step): Promise<void> {
    const due = candidates.filter((each) => !this.refused.has(each) && this.lacks(each, step));
    // Each topology is drilled once, before its other candidates ask for that drill.
    const undrilled = due.filter((each) => step !== 'screen' && this.lacksDrill(each));
    const first = [...new Map(undrilled.map((each) => [topologyOf(each), each])).values()];
    for (const batch of [first, due.filter((each) => !first.includes(each))]) {
      if (batch.length === 0) continue;
      const usual = this.grown.length > 0 ? 'testing the margin' : ANNOUNCED[step];
      this.announce(batch === first ? 'estimating availability' : usual);
      await inLockstep(this.plan.simulator, batch, async (candidate, own) => {
        try {
          await this.reviewOne(candidate, step, own);
        } catch (thrown) {
          if (!(thrown instanceof CannotStudy)) throw thrown;
          // A failure that no requirement asks for only supplies figures.
          if (step !== 'fail' || limitsFailures(this.plan))
            this.refused.set(candidate, problemsText(thrown.problems));
        }
      });
    }
  }

  private lacks(candidate: Candidate, step: Step): boolean {
    const runs = this.done.get(candidate)?.runs;
    if (runs === undefined) return true;
    return step === 'fail' ? runs.faults === null : step === 'confirm' && runs.depth !== step;
  }

  private lacksDrill(candidate: Candidate): boolean {
    return limitsAvailability(this.plan) && this.drillOf(candidate) === undefined;
  }

  private drillOf(candidate: Candidate): Drilled | undefined {
    return this.relativesOf(candidate).find(([, { runs }]) => runs.drilled)?.[1].runs.drilled;
  }

  private async reviewOne(candidate: Candidate, step: Step, simulator: Simulator): Promise<void> {
    const { plan, grown } = this;
    const place = async (template: Run, tables = grown): Promise<Run> => {
      const own = await deriveChoice(plan, template, candidate.choice);
      const isGrown = own.ok && tables.length > 0;
      const derived = isGrown ? await grownRun(simulator, own.run, plan.current, tables) : own;
      if (!derived.ok) throw new CannotStudy(derived.problems);
      return derived.run;
    };
    const earlier = this.done.get(candidate);
    const run = earlier?.run ?? (await place(plan.whole, []));
    const options = {
      depth: step === 'fail' ? 'screen' : step,
      seed: plan.baseline.seed,
      recovery: false,
      briefRecovery: step === 'fail' || (step === 'confirm' && limitsFailures(plan)),
      stopsEarly: !this.isExhaustive,
      whole: plan.wholeRun === 'needed',
      defaultLimit: plan.defaultLimit,
      known: { ...plan.known, place, drilled: this.drillOf(candidate) },
    } as const;
    const found = await review(run, options, simulator, earlier?.runs);
    this.done.set(candidate, { run, ...found, ...judgeReview(plan, found.review) });
    if (!earlier) this.forecasts.record(candidate, found.runs.windows);
  }
}

export function limitsAvailability({ whole }: Plan): boolean {
  return whole.scenario.drill?.availability != null;
}

/** Whether the verdict on a candidate depends on runs with faults. */
export function limitsFailures(plan: Plan): boolean {
  const isInSlo = plan.slo.some((check) => scopeOf(check) === 'faults');
  return isInSlo || limitsAvailability(plan) || plan.whole.scenario.faults.length > 0;
}
