/** Runs the scenario of a point, if the simulator can, and compares. */
import { knownMetric } from '../../src/measure/catalog.ts';
import type { Metrics, Point, ScenarioFile } from './experiment.ts';
import { attempt, failure, type Job, type Planned } from './jobs/job.ts';
import { keptPlans, lacksPlans } from './plans.ts';
import { type Predicted, type Row, rowsOf } from './row.ts';
import { formatProblem, loadScenario, simulate } from './simulator.ts';
import { leastShare, mean, median } from './statistics.ts';

export interface Prediction {
  readonly rows: readonly Row[];
  /** Why nothing was predicted; null if it was. */
  readonly refused: string | null;
}

/** The metrics of each seed, or the reason why the scenario cannot be run. */
type Runs = readonly Metrics[] | string;

/** Simulates one point in this thread, with consecutive seeds from `firstSeed`. */
export function predict(experiment: string, point: Point, firstSeed: number = 1): Prediction {
  return predictionOf(
    experiment,
    point,
    obstacleTo(point) ?? runSeeds(point.scenario, [], point.seeds, firstSeed),
  );
}

/** Plans one point, with changes of the scenario as `--set` takes them. */
export function planPoint(
  experiment: string,
  section: string,
  point: Point,
  set: readonly string[] = [],
): Planned<Prediction> {
  const without = (reason: string) => predictionOf(experiment, point, reason);
  const obstacle = obstacleTo(point);
  if (obstacle !== null) return { jobs: [], finish: () => without(obstacle) };
  const { name, scenario, seeds } = point;
  const given = [scenario, set, seeds];
  const job: Job = { section, name, cost: costOf(point), task: 'runSeeds', given };
  return {
    jobs: [job],
    finish(outcomeOf) {
      const runs = outcomeOf<Runs>(job);
      const made =
        'error' in runs ? runs : attempt(() => predictionOf(experiment, point, runs.value));
      return 'error' in made ? without(failure(made.error)) : made.value;
    },
  };
}

/** Guesses CPU seconds from the number of transactions; an unknown rate counts as a low one. */
function costOf({ scenario, measured, seeds }: Point): number {
  const duration = String(scenario['duration']);
  const seconds = Number.parseFloat(duration) / (duration.endsWith('ms') ? 1000 : 1);
  return (seeds * seconds * Math.max(500, measured['tps']?.[0] ?? 0)) / 30_000;
}

function obstacleTo({ missing, needs }: Point): string | null {
  const unknown = needs.filter((name) => !knownMetric(name));
  if (unknown.length === 0) return missing ?? null;
  return missing ?? `${unknown.join(', ')}: not measured by the simulator yet`;
}

function predictionOf(experiment: string, point: Point, simulated: Runs): Prediction {
  const runs =
    typeof simulated === 'string' ? simulated : simulated.map((metrics) => point.predict(metrics));
  const refused = typeof runs === 'string' ? runs : null;
  const predicted = typeof runs === 'string' ? null : average(runs);
  const { name, measured, ranged } = point;
  const rows = rowsOf(experiment, name, measured, predicted);
  if (ranged && typeof runs !== 'string') {
    const in_range = mean(ranged.flatMap((metric) => inside(measured[metric] ?? [], runs, metric)));
    const repeats = Math.max(...ranged.map((metric) => measured[metric]?.length ?? 0));
    const isMany = repeats >= MANY;
    const [row] = rowsOf(experiment, name, { in_range: [isMany ? 0.9 : 1] }, { in_range });
    rows.push(isMany ? { ...row!, interval: [leastShare(0.9, repeats), 1] } : row!);
  }
  return { rows, refused };
}

/** From this many repeats on, one in ten may lie outside the 90% range of the runs. */
const MANY = 10;

/** For each repeat 1 if it lies between the 5th and the 95th percentile of the runs, else 0. */
function inside(repeats: readonly number[], runs: readonly Predicted[], metric: string): number[] {
  const values = runs.flatMap((run) => run[metric] ?? []).sort((a, b) => a - b);
  const cut = Math.floor(0.05 * values.length);
  const [low, high] = [values[cut]!, values[values.length - 1 - cut]!];
  return repeats.map((value) => (value >= low && value <= high ? 1 : 0));
}

/** Simulates a scenario with `seeds` consecutive seeds from `firstSeed`. */
export function runSeeds(
  scenario: ScenarioFile,
  set: readonly string[],
  seeds: number,
  firstSeed: number = 1,
): Runs {
  const loaded = loadScenario(JSON.stringify(scenario), { set, plans: keptPlans });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  if (lacksPlans(loaded.scenario)) return 'its plans have not been made: see plans.ts';
  const runs: Metrics[] = [];
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const result = simulate(loaded.runs[0]!, { seed });
    if ('refused' in result) {
      return result.refused.map(({ what, why }) => `${what}: ${why}`).join('; ');
    }
    if (result.lawsBroken.length > 0) throw new Error(JSON.stringify(result.lawsBroken));
    runs.push(result.metrics as Metrics);
  }
  return runs;
}

/** One more disk stall changes a p99 a lot, so the median over seeds is used for it. */
const TAIL = 'p99_ms';

function average(runs: readonly Predicted[]): Predicted {
  const names = Object.keys(runs[0] ?? {});
  return Object.fromEntries(
    names.map((name) => {
      const values = runs.flatMap((run) => run[name] ?? []);
      return [name, values.length === 0 ? null : (name === TAIL ? median : mean)(values)];
    }),
  );
}
