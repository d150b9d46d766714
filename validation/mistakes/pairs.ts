/** Draws sound clusters with two planted mistakes, and tells whether a hunt has named each. */
import { Random } from '../../src/kernel/random.ts';
import { oneOf } from '../../src/testing/choices.ts';
import type { scenarioUnderTest } from '../../src/testing/promises.ts';
import { BASE, type Configuration, MISTAKES, type Mistake, SOUND } from './catalog.ts';

export interface Pair {
  readonly cluster: Configuration;
  readonly mistakes: readonly Mistake[];
  /** The arguments of `--set` that turn `BASE` into the cluster with both mistakes. */
  readonly set: readonly string[];
}

const changesOf = ({ options, parent }: Mistake) => options.set.slice(parent.options.set.length);

/** Returns the innermost keys that a mistake sets, apart from the names of servers. */
function keysOf(mistake: Mistake): string[] {
  return changesOf(mistake).flatMap((change) => {
    const keys = change.replace(/\[.*/, '').match(/[\w-]+(?==|":)/g) ?? [];
    return keys.filter((key) => !/^pg\d$/.test(key)).slice(-1);
  });
}

/** Whether one of the verified changes corrects the setting that was planted. */
export function isNamed(mistake: Mistake, changes: readonly string[]): boolean {
  return keysOf(mistake).some((key) => changes.some((each) => each.includes(key)));
}

/**
 * Yields distinct pairs. A cluster also gets the mistakes of those that it is like, if their
 * proofs hold for it. Mistakes in code and in invariants are left out, since no setting fixes them.
 */
export function* drawPairs(load: typeof scenarioUnderTest, seed: number): Generator<Pair> {
  const random = new Random(`pairs/${seed}`);
  const clusters = SOUND.filter(({ options }) => !options.agents);
  const candidates = MISTAKES.filter(
    (each) => !each.options.agents && !keysOf(each).includes('invariants'),
  );
  const tryLoading = (set: readonly string[]) => {
    try {
      return load(BASE, { set });
    } catch {
      return null;
    }
  };
  const violates = (set: readonly string[], { proof }: Mistake) => {
    const hunt = tryLoading(set);
    if (!hunt?.subject.read(hunt.with(proof)).ok) return undefined;
    return hunt.subject.attempt(hunt.with(proof)).violation !== null;
  };

  const seen = new Set<string>();
  for (;;) {
    const cluster = oneOf(random, clusters);
    const sound = cluster.options.set;
    const inherited = candidates.filter(({ parent }) =>
      parent.options.set.every((each) => sound.includes(each)),
    );
    if (inherited.length < 2) continue;

    const mistakes = [oneOf(random, inherited), oneOf(random, inherited)];
    const changes = mistakes.flatMap(changesOf);
    const keys = [...mistakes.flatMap(keysOf), ...changes.map((each) => `/${each.split('=')[0]}`)];
    const id = [cluster.name, ...changes.toSorted()].join();
    if (new Set(keys).size < keys.length || seen.has(id)) continue;
    seen.add(id);

    const set = [...sound, ...changes];
    const harms = (each: Mistake) =>
      violates([...sound, ...changesOf(each)], each) && violates(sound, each) === false;
    if (tryLoading(set) && mistakes.every(harms)) yield { cluster, mistakes, set };
  }
}
