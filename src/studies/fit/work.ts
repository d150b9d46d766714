/** Fits how many rows the parameters of each statement select. */
import type { MeasuredStatement } from '../../scenario/measured-model.ts';
import type { Changes } from '../simulator.ts';
import { meanOf, type Sample, type Samples, sumOf } from './samples.ts';
import { FactorSearch, type SearchRange } from './search.ts';
import type { Trials } from './trials.ts';

export interface FittedWork {
  /** The factors other than 1, by statement. */
  readonly factors: ReadonlyMap<string, number>;
  /** The calls that were simulated with those factors. */
  readonly samples: Samples;
}

const RANGE: SearchRange = {
  least: 0.001,
  most: 1e6,
  tolerance: 1.06,
  elasticity: 0.8,
  // Under a LIMIT, a huge factor gains a buffer or two, and sends every call to the hottest key.
  leastElasticity: 0.05,
};
/** Each round has Postgres plan the statements again. */
const MOST_ROUNDS = 4;
/** The model's B-trees may have a level more or less, which no parameter should make up for. */
const BUFFER_SLACK = 3;
/** Another round is not worth a statement whose error is below this share of the load. */
const NEGLIGIBLE = 0.01;
const WRITING_SQL = /\b(?:(?:insert|merge)\s+into|delete\s+from|update\s[^;]*?\bset)\s/i;

/** `changesFor` writes factors as scenario values. */
export async function fitWork(
  trials: Trials,
  changesFor: (factors: ReadonlyMap<string, number>) => Changes,
  onStep: (step: string) => void,
): Promise<FittedWork> {
  const { statements } = trials.measured;
  const { seed } = trials.run.scenario;
  const searches = new Map([...statements.keys()].map((key) => [key, new FactorSearch(RANGE)]));
  const factors = () =>
    new Map([...searches].flatMap(([key, { factor }]) => (factor === 1 ? [] : [[key, factor]])));
  const tried = new Map<string, Sample>();
  const sampleOf = (key: string) => tried.get(`${key} ${searches.get(key)!.factor}`);
  let open = [...statements.keys()];
  for (let round = 1; round <= MOST_ROUNDS && open.length > 0; round++) {
    onStep(`fitting rows and buffers, round ${round}`);
    const samples = await trials.probe(changesFor(factors()), seed + round, open);
    const errors = new Map<string, number>();
    for (const [key, search] of searches) {
      const sample = sumOf([samples.get(key), sampleOf(key)]);
      if (sample === undefined) continue;
      tried.set(`${key} ${search.factor}`, sample);
      const { ratio, slack, byRows } = compareWork(trials, key, meanOf(sample));
      search.observe(ratio, slack, byRows);
      errors.set(key, Math.abs(ratio - 1) * shareOf(key, statements));
    }
    open = [...searches].flatMap(([key, { isDone }]) => (isDone || !errors.has(key) ? [] : key));
    if (open.every((key) => errors.get(key)! < NEGLIGIBLE)) break;
  }
  for (const search of searches.values()) search.finish();
  const samples = [...searches.keys()].flatMap((key): [string, Sample][] => {
    const sample = sampleOf(key);
    return sample ? [[key, sample]] : [];
  });
  return { factors: factors(), samples: new Map(samples) };
}

export function hasParameters({ statements }: Trials, key: string): boolean {
  return statements.some((each) => each.key === key && /\$\d/.test(each.sql));
}

/** WAL is no sign of a write: readers log too, when they prune pages or set hint bits. */
function isWrite({ statements }: Trials, key: string): boolean {
  return statements.some((each) => each.key === key && WRITING_SQL.test(each.sql));
}

/** The model's work divided by the server's. A write is judged by the rows that it changes. */
function compareWork(
  trials: Trials,
  key: string,
  model: Sample,
): { ratio: number; slack?: number; byRows?: number } {
  if (!hasParameters(trials, key)) return { ratio: 1 };
  const { buffers, rows } = trials.measured.statements.get(key)!;
  const writes = isWrite(trials, key);
  const slack = BUFFER_SLACK + (model.plans * trials.plannerBuffers(key)) / 2;
  const byRows = rows && model.rows >= 0 ? model.rows / rows : 1;
  if (buffers === null || (writes && model.rows > 0 && Math.max(model.rows, rows ?? 0) > 1.5))
    return { ratio: byRows };
  const target = Math.max(1, buffers);
  return {
    ratio: model.buffers / target,
    slack: slack / target,
    byRows: (model.rows + 1) / ((rows ?? model.rows) + 1) || 1,
  };
}

/** A statement's share of the buffers or of the time, whichever is larger. */
function shareOf(key: string, statements: ReadonlyMap<string, MeasuredStatement>): number {
  const shares = (['buffers', 'executionTime'] as const).map((figure) => {
    const of = (each: MeasuredStatement) => each.rate * (each[figure] ?? 0);
    return of(statements.get(key)!) / [...statements.values()].reduce((sum, s) => sum + of(s), 0);
  });
  const known = shares.filter((share) => !Number.isNaN(share));
  return known.length > 0 ? Math.max(...known) : 1;
}
