/** Makes the runs that a confirmation adds to the windows, each with the seeds that it needs. */

import { conduct } from '../experiments/executor.ts';
import type { Experiment } from '../experiments/experiment.ts';
import type { Sample, Simulator } from '../simulator.ts';
import { type Checks, type Stated, typicalRuns } from '../verdicts/seeds.ts';
import type { AddedRun, AtLimit, Stage } from './options.ts';

/** An experiment for the peak or the clock at a position. */
export type Planned = Omit<Experiment, 'seed'> & Pick<AddedRun, 'position'>;

/** The runs with the first seed, and the experiments that repeat them. */
interface Series {
  readonly stage: Stage;
  readonly first: readonly Sample[];
  readonly again: readonly Planned[];
}

/** At a limit, a run of more CPU seconds gets a third seed only if the second leaves doubt. */
const MOST_WORK_FOR_ALL_SEEDS = 1.5;
/** At a limit, a whole scenario of more CPU seconds gets no other seed. */
const MOST_WORK_OF_REPEATED_WHOLE = 3;

export class AddedRuns {
  /** Every run with every seed, in order. */
  readonly all: AddedRun[] = [];
  /** For each check that is close to its limit, its result with each seed. */
  readonly close: Checks[] = [];
  private readonly waiting: { sample: AddedRun; again: Planned }[] = [];
  private readonly stated: Stated;
  private readonly simulator: Simulator;
  private readonly limit: AtLimit | undefined;

  constructor(stated: Stated, simulator: Simulator, limit: AtLimit | undefined) {
    this.stated = stated;
    this.simulator = simulator;
    this.limit = limit;
  }

  wants(stage: Stage): boolean {
    return !this.hasEnded && (this.limit?.stages.includes(stage) ?? true);
  }

  record(stage: Stage, position: number, sample: Sample): void {
    this.all.push({ ...sample, stage, position });
  }

  /**
   * Returns the samples of the seed that agrees with most. At a limit every run is close, so other
   * seeds wait for `repeatTightest`. Throws `CannotStudy`.
   */
  async run(stage: Stage, planned: readonly Planned[]): Promise<readonly Sample[]> {
    if (!this.wants(stage) || planned.length === 0) return [];
    const first = await this.conduct(stage, planned, this.stated.seed);
    const again = planned.map((each, i): Planned => {
      const { position, isMixEven, pilotSeed } = each;
      const { run, isStopped } = first[i]!;
      const stop = this.limit && each.stop;
      // A stopped run is shorter than its experiment.
      return isStopped ? { ...each, stop } : { run, position, stop, isMixEven, pilotSeed };
    });
    if (this.limit === undefined) return this.repeat({ stage, first, again });
    for (const [i, sample] of first.entries())
      this.waiting.push({
        sample: { ...sample, stage, position: again[i]!.position },
        again: again[i]!,
      });
    return first;
  }

  /** Gives other seeds to the run that is nearest to a limit. Throws `CannotStudy`. */
  async repeatTightest(): Promise<void> {
    const { limit } = this;
    if (limit === undefined || limit.seeds === 'one') return;
    const [tightest] = this.waiting
      .map((each) => ({
        ...each,
        margin: limit.marginOf(each.sample),
        work: limit.seeds === 'all' ? 0 : (each.sample.result.work ?? 0),
      }))
      .filter(({ sample, work }) => sample.stage !== 'whole' || work <= MOST_WORK_OF_REPEATED_WHOLE)
      .sort((a, b) => (a.margin ?? 1) - (b.margin ?? 1));
    if (tightest === undefined) return;
    const { sample, again, margin, work } = tightest;
    // Without a margin, two seeds cannot show how near the run is to failing.
    const leastSeeds = margin !== null && work > MOST_WORK_FOR_ALL_SEEDS ? 2 : 3;
    await this.repeat({ stage: sample.stage, first: [sample], again: [again] }, leastSeeds);
  }

  private async repeat(
    { stage, first, again }: Series,
    leastSeeds = 1,
  ): Promise<readonly Sample[]> {
    const found = await typicalRuns({ ...this.stated, leastSeeds }, first, (seed) =>
      this.hasEnded ? null : this.conduct(stage, again, seed),
    );
    this.close.push(...found.close);
    return found.samples;
  }

  private async conduct(
    stage: Stage,
    planned: readonly Planned[],
    seed: number,
  ): Promise<Sample[]> {
    const experiments = planned.map((each) => ({ ...each, seed }));
    const samples = await conduct(this.simulator, experiments);
    for (const [i, sample] of samples.entries()) this.record(stage, planned[i]!.position, sample);
    return samples;
  }

  /** At a limit, one run that fails decides. */
  private get hasEnded(): boolean {
    return this.all.some((each) => this.limit?.fails(each));
  }
}
