/** Walks the scaling ladder on today's hardware, up to the first step that meets `slo`. */

import { quotedName } from '../../measure/names.ts';
import { problemText } from '../../scenario/problem.ts';
import type { Run } from '../../scenario/variants.ts';
import { prepare } from '../experiments/executor.ts';
import { unlessLimited } from '../experiments/work-meter.ts';
import type { Changes, Simulator } from '../simulator.ts';
import { cache } from './cache.ts';
import { improves, type StepOutcome } from './outcome.ts';
import { partition } from './partition.ts';
import { pool } from './pool.ts';
import { replicate } from './replicate.ts';
import { shard } from './shard.ts';
import type { LadderStep, Proposal, StepName } from './step.ts';
import { tune } from './tune.ts';

export const STEPS: readonly LadderStep[] = [tune, pool, replicate, cache, partition, shard];

/** A step that was simulated, at the first size that suffices or else at its best size. */
export interface TriedRung extends Proposal {
  readonly step: StepName;
  readonly status: 'suffices' | 'helps' | 'does not help';
  /** The earlier steps whose changes the simulated scenario also has. */
  readonly buildsOn: readonly StepName[];
  /** Set if a limit of work left it open whether the step needs all of those. */
  readonly mayNeedFewer?: true;
  readonly outcome: StepOutcome;
}

export interface SkippedRung {
  readonly step: StepName;
  readonly status: 'does not apply' | 'not needed' | 'left out';
  readonly reason: string;
}

export type Rung = TriedRung | SkippedRung;

export interface Ladder {
  readonly today: StepOutcome;
  /** One entry for each step, in order. */
  readonly rungs: readonly Rung[];
  /** The first step that suffices; `today` if none is needed, and null if none was found. */
  readonly first: StepName | 'today' | null;
  /** All changes from today's scenario to the one that suffices; null if there is none. */
  readonly changes: Changes | null;
  /** The requirements that the review of the last step that was kept could not decide. */
  readonly unchecked: readonly string[];
}

/** One of a step's proposals, by its position in the step's offer. */
interface Choice {
  readonly step: LadderStep;
  readonly series: number;
  readonly size: number;
}

/** Today's run after a list of choices. `proposal` is that of the last choice. */
interface Configuration {
  readonly choices: readonly Choice[];
  readonly run: Run;
  readonly changes: Changes;
  readonly proposal: Proposal | null;
}

interface Trial extends Configuration, Pick<TriedRung, 'mayNeedFewer'> {
  readonly outcome: StepOutcome;
}

/** Returns the outcome of a configuration. `today` is null for the unchanged scenario. */
export type Judge = (configuration: Run, today: StepOutcome | null) => Promise<StepOutcome>;

export async function walkLadder(run: Run, simulator: Simulator, judge: Judge): Promise<Ladder> {
  const outcome = await judge(run, null);
  const today = { choices: [], run, changes: {}, proposal: null, outcome };
  const walk = new Walk(today, simulator, judge);
  const rungs: Rung[] = [];
  let first: Ladder['first'] = outcome.suffices ? 'today' : null;
  let kept: Trial = today;
  for (const step of STEPS) {
    if (first !== null) {
      const earlier = first === 'today' ? "today's configuration" : first;
      rungs.push({ step: step.name, status: 'not needed', reason: `${earlier} suffices` });
      continue;
    }
    const trial = await unlessLimited(walk.take(step, kept));
    if (trial === null) {
      const reason = 'the ladder has reached its limit of work';
      for (const { name } of STEPS.slice(rungs.length))
        rungs.push({ step: name, status: 'left out', reason });
      break;
    }
    if (typeof trial === 'string') {
      rungs.push({ step: step.name, status: 'does not apply', reason: trial });
      continue;
    }
    const helps = improves(trial.outcome, kept.outcome);
    rungs.push(rungOf(step, trial, helps));
    if (helps) kept = trial;
    if (trial.outcome.suffices) first = step.name;
  }
  const changes = first === null ? null : kept.changes;
  const unchecked = run.scenario.slo
    .map(({ text }) => text)
    .filter((text) => !kept.outcome.slo.some((judged) => judged.text === text));
  return { today: outcome, rungs, first, changes, unchecked };
}

/** Names what a limit of work left out. `ladder` is null if it ended the first runs. */
export function stepsLeftOut(ladder: Ladder | null): string[] {
  if (ladder === null) return ["the scaling steps on today's hardware"];
  const steps = ladder.rungs.flatMap(({ step, status }) =>
    status === 'left out' ? quotedName(step) : [],
  );
  const kept = ladder.rungs.some((each) => each.status === 'suffices' && each.mayNeedFewer);
  if (kept) return ['the sufficient scaling step without the earlier ones'];
  return steps.slice(0, 1).map((first) => `the scaling steps from ${first} on`);
}

function rungOf(
  { name }: LadderStep,
  { choices, proposal, outcome, mayNeedFewer }: Trial,
  helps: boolean,
): TriedRung {
  const status = outcome.suffices ? 'suffices' : helps ? 'helps' : 'does not help';
  const buildsOn = choices.slice(0, -1).map(({ step }) => step.name);
  return {
    step: name,
    status,
    buildsOn,
    ...proposal!,
    outcome,
    ...(mayNeedFewer && { mayNeedFewer }),
  };
}

class Walk {
  private readonly today: Trial;
  private readonly simulator: Simulator;
  private readonly judge: Judge;

  constructor(today: Trial, simulator: Simulator, judge: Judge) {
    this.today = today;
    this.simulator = simulator;
    this.judge = judge;
  }

  /** Tries a step on top of the steps kept so far. A string says why it does not apply. */
  async take(step: LadderStep, kept: Trial): Promise<Trial | string> {
    const earlier = kept.choices.filter((each) => !step.replaces?.includes(each.step.name));
    const base = earlier.length === kept.choices.length ? kept : await this.build(earlier);
    if (typeof base === 'string') return base;
    const offer = step.propose(base.run);
    if (typeof offer === 'string') return offer;
    let refusal: string | undefined;
    for (const [series, sizes] of offer.entries()) {
      const choices = sizes.map((_, size) => ({ step, series, size }));
      const trial = await this.grow(base, choices);
      if (typeof trial !== 'string') return trial.outcome.suffices ? this.simplify(trial) : trial;
      refusal ??= trial;
    }
    return refusal!;
  }

  /** Tries larger sizes until one suffices or is no better than the one before. */
  private async grow(base: Configuration, choices: readonly Choice[]): Promise<Trial | string> {
    let best: Trial | undefined;
    for (const choice of choices) {
      const next = await this.extend(base, choice);
      if (typeof next === 'string') return best ?? next;
      const trial = await this.simulate(next);
      if (trial.outcome.suffices) return trial;
      if (best !== undefined && !improves(trial.outcome, best.outcome)) break;
      best = trial;
    }
    return best!;
  }

  /** Drops each earlier step without which the last one still suffices, latest first. */
  private async simplify(sufficient: Trial): Promise<Trial> {
    let simplest = sufficient;
    for (const choice of sufficient.choices.slice(0, -1).reverse()) {
      const without = await this.build(simplest.choices.filter((each) => each !== choice));
      if (typeof without === 'string') continue;
      const trial = await unlessLimited(this.simulate(without));
      if (trial === null) return { ...simplest, mayNeedFewer: true };
      if (trial.outcome.suffices) simplest = trial;
    }
    return simplest;
  }

  private async build(choices: readonly Choice[]): Promise<Configuration | string> {
    let built: Configuration | string = this.today;
    for (const choice of choices) {
      built = await this.extend(built, choice);
      if (typeof built === 'string') break;
    }
    return built;
  }

  private async extend(base: Configuration, choice: Choice): Promise<Configuration | string> {
    const offer = choice.step.propose(base.run);
    if (typeof offer === 'string') return offer;
    const proposal = offer[choice.series]?.[choice.size];
    if (proposal === undefined) return `${choice.step.name} depends on a step that was left out`;
    const derived = await prepare(this.simulator, { run: base.run, changes: proposal.changes });
    if (!derived.ok) return `${proposal.summary} is rejected: ${problemText(derived.problems[0]!)}`;
    const changes = { ...base.changes, ...proposal.changes };
    return { choices: [...base.choices, choice], run: derived.run, changes, proposal };
  }

  private async simulate({ choices, run, changes, proposal }: Configuration): Promise<Trial> {
    const outcome = await this.judge(run, this.today.outcome);
    return { choices, run, changes, proposal, outcome };
  }
}
