/**
 * Gives the caches of a built-in workload a hit ratio. Its keys are equally popular and stand for
 * no real ones, so following them would tell nothing about an application's hits.
 */
import { entryFor } from '../../scenario/assumptions/stored.ts';
import { type Expansion, isMap } from '../../scenario/expand/expansion.ts';
import { entriesAt, type Values, valueAt } from '../wiring/values.ts';
import { WORKLOADS } from '../workloads/catalog.ts';

/**
 * Below this ratio, "a significant amount of keys are evicted, expired, or don't exist": Amazon
 * ElastiCache User Guide, Metrics for Valkey and Redis OSS, `CacheHitRate`.
 */
const USUAL_HIT_RATIO = '80%';

/**
 * Returns the keys that a cache needs in order to answer the read requests of a built-in workload;
 * none for another workload. Reports and the user's own transactions stay with Postgres.
 */
export function keysForBuiltIn(values: Readonly<Values>): Values {
  const schema = String(valueAt(values, ['workload', 'schema']));
  const kind = Object.values(WORKLOADS).find((each) => schema.startsWith(each.schema));
  if (kind === undefined) return {};
  const scripts = valueAt(values, ['workload', 'transactions']);
  const names = Object.keys(isMap(scripts) ? scripts : {});
  const reads = names.filter((name) => Object.hasOwn(kind.readScripts, name));
  if (reads.length === 0) return {};
  const others = names.filter((name) => !Object.hasOwn(kind.writeScripts, name));
  return {
    hit_ratio: USUAL_HIT_RATIO,
    ...(others.length > reads.length && { transactions: reads }),
  };
}

/** Completes the caches of a file with `builtin`, except those that list tables of rows. */
export function completeCaches(expansion: Expansion): void {
  const keys = keysForBuiltIn(expansion.value);
  for (const [name, given] of expansion.entries(['cache'])) {
    if (!isMap(given) || ('tables' in given && !('hit_ratio' in given))) continue;
    expansion.set(['cache', name], { ...keys, ...given });
    const written = expansion.get(['assumptions']) ?? [];
    if ('hit_ratio' in given || !('hit_ratio' in keys) || !Array.isArray(written)) continue;
    const entry = entryFor(expansion.value, 'hit-ratio', `cache.${name}.hit_ratio`, 'default');
    expansion.set(['assumptions'], [...written, entry]);
  }
}

/**
 * Gives the cache that a design has added the hit ratio of the scenario that it is compared for.
 * That is the ratio of the scenario's own cache, or else the default of its built-in workload.
 */
export function inheritHitRatio(design: Values, scenario: Readonly<Values>): void {
  const stated = entriesAt(scenario, 'cache').find(([, own]) => 'hit_ratio' in own)?.[1];
  const { hit_ratio, transactions } = stated ?? keysForBuiltIn(scenario);
  if (hit_ratio === undefined) return;
  for (const [, cache] of entriesAt(design, 'cache'))
    Object.assign(
      cache,
      { hit_ratio },
      transactions && { transactions: structuredClone(transactions) },
    );
}
