/** Fits how many rows the parameters of each statement select. */

import type { Changes } from '../simulator.ts';
import { loadShares } from './load-shares.ts';
import { meanOf, type Sample, type Samples, sumOf } from './samples.ts';
import { SelectivitySearch, witnessOf } from './selectivity.ts';
import type { Trials } from './trials.ts';

export interface FittedWork {
  /** The factors other than 1, by statement. */
  readonly factors: ReadonlyMap<string, number>;
  /** The `found_share` of the statements that still find too many rows. */
  readonly foundShares: ReadonlyMap<string, number>;
  /** The calls that were simulated with those factors. */
  readonly samples: Samples;
}

/** Each round has Postgres plan the statements again. */
const MOST_ROUNDS = 4;
/** Another round is not worth errors below these shares of the load. */
const NEGLIGIBLE = { each: 0.01, together: 0.08 } as const;

/** `changesFor` writes factors as scenario values. */
export async function fitWork(
  trials: Trials,
  changesFor: (factors: FittedWork['factors'], foundShares?: FittedWork['foundShares']) => Changes,
  onStep: (step: string) => void,
): Promise<FittedWork> {
  const { statements } = trials.measured;
  const { seed } = trials.run.scenario;
  const own = new Map(
    [...statements.keys()].map((key) => [key, new SelectivitySearch(trials, key)]),
  );
  // A statement with a witness takes that one's factor.
  const searches = new Map(
    [...own.keys()].map((key) => [key, own.get(witnessOf(trials, key) ?? key)!]),
  );
  const factors = () =>
    new Map([...searches].flatMap(([key, { factor }]) => (factor === 1 ? [] : [[key, factor]])));
  const tried = new Map<string, Sample>();
  const sampleOf = (key: string) => tried.get(`${key} ${searches.get(key)!.factor}`);
  const shares = loadShares(statements);
  let open = [...statements.keys()];
  for (let round = 1; round <= MOST_ROUNDS && open.length > 0; round++) {
    onStep(`fitting rows and buffers, round ${round}`);
    const samples = await trials.probe(changesFor(factors()), seed + round, open, 'cold');
    const errors = new Map<string, number>();
    for (const [key, { factor }] of searches) {
      const sample = sumOf([samples.get(key), sampleOf(key)]);
      if (sample !== undefined) tried.set(`${key} ${factor}`, sample);
    }
    for (const [key, search] of searches) {
      const sample = sampleOf(key);
      if (search !== own.get(key)) errors.set(key, 0);
      else if (sample !== undefined)
        errors.set(key, Math.abs(search.observe(meanOf(sample)) - 1) * (shares.get(key) ?? 0));
    }
    open = [...searches].flatMap(([key, { isDone }]) => (isDone || !errors.has(key) ? [] : key));
    const left = open.map((key) => errors.get(key) ?? 0);
    const together = left.reduce((sum, each) => sum + each, 0);
    if (Math.max(...left) < NEGLIGIBLE.each && together < NEGLIGIBLE.together) break;
  }
  for (const search of searches.values()) search.finish();
  const samples = [...searches.keys()].flatMap((key): [string, Sample][] => {
    const sample = sampleOf(key);
    // The probes began with empty shared buffers, so their reads say nothing.
    const reads = statements.get(key)?.reads ?? 0;
    return sample ? [[key, { ...sample, reads: sample.calls * reads }]] : [];
  });
  const foundShares = new Map<string, number>();
  for (const [key, sample] of samples) {
    const share = own.get(key)?.foundShare(meanOf(sample)) ?? null;
    if (share !== null) foundShares.set(key, share);
  }
  const again = await trials.probe(changesFor(factors(), foundShares), seed + MOST_ROUNDS + 1, [
    ...foundShares.keys(),
  ]);
  const changed = [...again].filter(([key]) => foundShares.has(key));
  return { factors: factors(), foundShares, samples: new Map([...samples, ...changed]) };
}

export function hasParameters({ statements }: Trials, key: string): boolean {
  return statements.some((each) => each.key === key && /\$\d/.test(each.sql));
}
