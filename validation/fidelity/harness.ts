/** Plans the experiments of a directory of measurements, and turns their runs into rows. */
import { readdirSync } from 'node:fs';
import { naturalCompare } from '../../src/scenario/natural-order.ts';
import { ABLATIONS } from './ablations.ts';
import { type Calibration, calibrate } from './calibrate.ts';
import { readCalibrationData } from './calibration-data.ts';
import { plainDisk, withDefaults } from './defaults.ts';
import type { Experiment, Point } from './experiment.ts';
import { EXPERIMENTS } from './experiments/index.ts';
import type { Planned } from './jobs/job.ts';
import { labelOf } from './labels.ts';
import { BadMeasurements, has } from './measurements.ts';
import { planPoint } from './predict.ts';
import { type Row, withNoiseFloor } from './row.ts';

export interface Options {
  readonly folder: string;
  /** Names of experiments; null selects all in the directory. */
  readonly only: readonly string[] | null;
  readonly ablations: boolean;
  /** Use default settings instead of the calibrated profile; there are no ablations then. */
  readonly defaults: boolean;
}

export interface AblationResult {
  readonly name: string;
  readonly rows: readonly Row[];
}

export interface ExperimentResult {
  readonly experiment: Experiment;
  readonly rows: readonly Row[];
  /** The reason for each point that has no prediction. */
  readonly refused: ReadonlyMap<string, string>;
  readonly ablations: readonly AblationResult[];
}

export interface Fidelity {
  readonly calibration: Calibration;
  readonly results: readonly ExperimentResult[];
  /** Experiments of the directory that have no scenarios yet. */
  readonly without: readonly string[];
}

/** Throws `BadMeasurements` for a directory that cannot be used. */
export function planFidelity(options: Options): Planned<Fidelity> {
  const { folder, defaults } = options;
  const data = readCalibrationData(folder);
  const calibration = calibrate(data);
  const disk = plainDisk(data);
  const plans = chosen(options).map((experiment) => {
    const points = experiment
      .points(folder, calibration)
      .map((point) => (defaults ? withDefaults(point, disk) : point));
    const isAblated = options.ablations && !defaults;
    const ablated = points.filter((_, i) => isAblated && i % experiment.ablatedEvery === 0);
    const section = `${experiment.name}${defaults ? ' with defaults' : ''}`;
    return planExperiment(experiment, section, points, ablated);
  });
  const without = options.only === null ? unknownTo(folder) : [];
  return {
    jobs: plans.flatMap(({ jobs }) => jobs),
    finish(outcomeOf) {
      return { calibration, results: plans.map((plan) => plan.finish(outcomeOf)), without };
    },
  };
}

function chosen({ folder, only }: Options): Experiment[] {
  const present = EXPERIMENTS.filter(({ name }) => has(folder, name));
  if (only === null) {
    const isResult = ({ name }: Experiment) => name.startsWith('V');
    if (present.some(isResult)) return present;
    const names = EXPERIMENTS.filter(isResult).map(({ name }) => `${name}.json`);
    throw unusable(folder, `has none of ${names.join(', ')}`);
  }
  return only.map((wanted) => {
    const found = EXPERIMENTS.find(({ name }) => name === wanted);
    const known = EXPERIMENTS.map(({ name }) => labelOf(name)).join(', ');
    if (!found) throw unusable(wanted, `is not an experiment; use one of ${known}`);
    if (!present.includes(found)) throw unusable(folder, `has no ${wanted}.json`);
    return found;
  });
}

function unknownTo(folder: string): string[] {
  const known = new Set(EXPERIMENTS.map(({ name }) => name));
  return readdirSync(folder)
    .flatMap((file) => /^(V\d+)\.json$/.exec(file)?.[1] ?? [])
    .filter((name) => !known.has(name))
    .sort(naturalCompare);
}

function unusable(file: string, why: string): BadMeasurements {
  return new BadMeasurements([{ file, line: 1, column: 1, what: 'the directory', why }]);
}

function planExperiment(
  experiment: Experiment,
  section: string,
  points: readonly Point[],
  ablated: readonly Point[],
): Planned<ExperimentResult> {
  const whole = points.map((point) => planPoint(experiment.name, section, point));
  // Ablations are many and coarse, so they use one seed.
  const changed = ABLATIONS.map(({ name, changes }) => ({
    name,
    plans: ablated.flatMap((point) => {
      const set = changes(point.scenario);
      return set === null ? [] : [planPoint(experiment.name, section, { ...point, seeds: 1 }, set)];
    }),
  }));
  return {
    jobs: [...whole, ...changed.flatMap(({ plans }) => plans)].flatMap(({ jobs }) => jobs),
    finish(outcomeOf) {
      const refused = new Map<string, string>();
      const rows = whole.flatMap((plan, i) => {
        const prediction = plan.finish(outcomeOf);
        if (prediction.refused !== null) refused.set(points[i]!.name, prediction.refused);
        return prediction.rows;
      });
      const ablations = changed.flatMap(({ name, plans }): AblationResult[] => {
        const all = plans.flatMap((plan) => plan.finish(outcomeOf).rows);
        const runnable = all.filter(({ point }) => !refused.has(point));
        return runnable.length === 0 ? [] : [{ name, rows: runnable }];
      });
      return { experiment, rows: withNoiseFloor(rows), refused, ablations };
    },
  };
}
