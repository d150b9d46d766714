/** Runs the scenario of a point, if the simulator can, and compares. */
import { formatProblem, loadScenario, simulate } from '../../src/index.ts';
import { knownMetric } from '../../src/measure/catalog.ts';
import type { Metrics, Point } from './experiment.ts';
import { keptPlans, lacksPlans } from './plans.ts';
import { type Predicted, type Row, rowsOf } from './row.ts';
import { leastShare, mean, median } from './statistics.ts';

export interface Outcome {
  readonly rows: readonly Row[];
  /** Why nothing was predicted; null if it was. */
  readonly refused: string | null;
  readonly seconds: number;
}

/** The rows of one point, with changes of the scenario as `--set` takes them. */
export function predict(experiment: string, point: Point, set: readonly string[] = []): Outcome {
  const started = performance.now();
  const runs = runSeeds(point, set);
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
  return {
    rows,
    refused,
    seconds: (performance.now() - started) / 1000,
  };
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

/** Returns the prediction of each seed, or the reason why the point cannot be run. */
function runSeeds(point: Point, set: readonly string[]): readonly Predicted[] | string {
  if (point.missing !== undefined) return point.missing;
  const missing = point.needs.filter((name) => !knownMetric(name));
  if (missing.length > 0) return `${missing.join(', ')}: not measured by the simulator yet`;
  const loaded = loadScenario(JSON.stringify(point.scenario), {
    ...{ set, file: point.name, plans: keptPlans },
  });
  if (!loaded.ok) throw new Error(loaded.problems.map(formatProblem).join('\n'));
  if (lacksPlans(loaded.scenario)) return 'its plans have not been made: see plans.ts';
  const key = JSON.stringify([point.scenario, set]);
  if (last.key !== key) last = { key, runs: [] };
  const { runs } = last;
  for (let seed = runs.length + 1; seed <= point.seeds; seed++) {
    const result = simulate(loaded.runs[0]!, { seed });
    if ('refused' in result) {
      return result.refused.map(({ what, why }) => `${what}: ${why}`).join('; ');
    }
    if (result.lawsBroken.length > 0) {
      throw new Error(`${point.name}: ${JSON.stringify(result.lawsBroken)}`);
    }
    runs.push(result.metrics as Metrics);
  }
  return runs.slice(0, point.seeds).map((metrics) => point.predict(metrics));
}

/** The last scenario's metrics by seed, cached because the next point may share the scenario. */
let last: { readonly key: string; readonly runs: Metrics[] } = { key: '', runs: [] };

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
