/**
 * Gives the caches of a built-in workload a hit ratio. Its keys are equally popular and stand for
 * no real ones, so following them would tell nothing about an application's hits.
 */
import { type Assumption, assumption } from '../../scenario/assumptions/catalog.ts';
import { assumptionsIn, entryFor } from '../../scenario/assumptions/stored.ts';
import { type Expansion, isMap } from '../../scenario/expand/expansion.ts';
import { parseFraction } from '../../scenario/units.ts';
import { entriesAt, type Values, valueAt } from '../wiring/values.ts';
import { WORKLOADS } from '../workloads/catalog.ts';

/**
 * Below this ratio, "a significant amount of keys are evicted, expired, or don't exist": Amazon
 * ElastiCache User Guide, Metrics for Valkey and Redis OSS, `CacheHitRate`.
 */
export const USUAL_HIT_RATIO = '80%';
/** The name of the cache that `+cache` adds. */
export const ADDED_NAME = 'rows';

/**
 * Returns the keys that a cache needs in order to answer the read requests of a built-in workload;
 * none for another workload. Reports and the user's own transactions stay with Postgres.
 */
export function keysForBuiltIn(values: Readonly<Values>): Values {
  const kind = workloadIn(values);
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

function workloadIn(values: Readonly<Values>) {
  const schema = String(valueAt(values, ['workload', 'schema']));
  return Object.values(WORKLOADS).find((each) => schema.startsWith(each.schema));
}

/** Whether a cache has no hit ratio, and lists tables or other than built-in read requests. */
function followsKeys(cache: Readonly<Values>, values: Readonly<Values>): boolean {
  const reads = workloadIn(values)?.readScripts ?? {};
  const listed = [cache['transactions'] ?? []].flat();
  const listsOwn = listed.some((name) => !Object.hasOwn(reads, String(name)));
  return !('hit_ratio' in cache) && ('tables' in cache || listsOwn);
}

/** Completes the caches of a file with `builtin`, except those that follow keys. */
export function completeCaches(expansion: Expansion): void {
  const keys = keysForBuiltIn(expansion.value);
  for (const [name, given] of expansion.entries(['cache'])) {
    if (!isMap(given) || followsKeys(given, expansion.value)) continue;
    expansion.set(['cache', name], { ...keys, ...given });
    const written = expansion.get(['assumptions']) ?? [];
    if ('hit_ratio' in given || !('hit_ratio' in keys) || !Array.isArray(written)) continue;
    const entry = entryFor(expansion.value, 'hit-ratio', `cache.${name}.hit_ratio`, 'default');
    expansion.set(['assumptions'], [...written, entry]);
  }
}

/**
 * Gives the cache that a design has added the hit ratio of the scenario that it is compared for.
 * That is the default of a built-in workload, or the ratio of the scenario's own cache. The design
 * then also takes that cache's name, so that checks and `--set` reach it.
 */
export function inheritHitRatio(design: Values, scenario: Readonly<Values>): void {
  const [added] = entriesAt(design, 'cache');
  if (added === undefined) return;
  const own = entriesAt(scenario, 'cache').find(([, each]) => 'hit_ratio' in each);
  const [name, { hit_ratio, transactions }] = own ?? [added[0], keysForBuiltIn(scenario)];
  if (hit_ratio === undefined) return;
  const listed = transactions === undefined ? {} : { transactions: structuredClone(transactions) };
  design['cache'] = { [name]: { ...added[1], hit_ratio, ...listed } };
}

/** Returns the hit ratio of the first cache; 0 if none is stated, or if it is malformed. */
export function hitRatioIn(values: Readonly<Values>): number {
  const parsed = parseFraction(String(entriesAt(values, 'cache')[0]?.[1]['hit_ratio']));
  return parsed.ok ? parsed.value : 0;
}

/** Returns the assumption that a design's cache rests on; none if its ratio is stated. */
export function assumedHitRatios(scenario: Readonly<Values>): Assumption[] {
  if (entriesAt(scenario, 'cache').some(([, each]) => 'hit_ratio' in each))
    return assumptionsIn(scenario).filter(({ code }) => code === 'hit-ratio');
  if (!('hit_ratio' in keysForBuiltIn(scenario))) return [];
  return [assumption('hit-ratio', `cache.${ADDED_NAME}.hit_ratio`, USUAL_HIT_RATIO, 'design')];
}

/** Makes every read miss, for probes. A hit that is drawn at random would hide an outage. */
export function forceMisses(values: Values): void {
  for (const [, cache] of entriesAt(values, 'cache'))
    if ('hit_ratio' in cache) cache['hit_ratio'] = 0;
}
