import { PAGE_BYTES } from '../../hardware/sizes.ts';
import type { Scenario } from '../../scenario/model.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import type { CacheSpec } from './section.ts';

/** An assumed size for the key and Redis's bookkeeping. */
const ENTRY_OVERHEAD = 64;

/** Returns the default memory for the entry of one row. */
export function entryBytesOf(rowsPerPage: number): number {
  return ENTRY_OVERHEAD + Math.round(PAGE_BYTES / rowsPerPage);
}

/** Returns the cache that lists a group, or else the nearest of those that list no groups. */
export function cacheOf({ caches, network }: Scenario, group: ClientGroup): CacheSpec | undefined {
  const all = [...caches.values()];
  const open = all.filter(({ clients }) => clients === null);
  const regionOf = (zone: string) => network.zones.get(zone)?.region;
  return (
    all.find(({ clients }) => clients?.includes(group.name)) ??
    open.find(({ zone }) => zone === group.zone) ??
    open.find(({ zone }) => regionOf(zone) === regionOf(group.zone)) ??
    open[0]
  );
}

/** Whether a cache holds the rows of a table, which may be a partition of a listed table. */
export function holds(
  { tables }: CacheSpec,
  { name, parent }: { readonly name: string; readonly parent?: string },
): boolean {
  return tables === null || tables.includes(name) || tables.includes(parent ?? name);
}

/** Returns the changes that remove the caches which `after` lacks, and keep the others' clients. */
export function removeLostCaches(before: Scenario, after: Scenario): Record<string, unknown> {
  const lost = [...before.caches.keys()].filter((name) => !after.caches.has(name));
  if (lost.length === 0) return {};
  if (after.caches.size === 0) return { cache: null };
  return Object.fromEntries([
    ...lost.map((name) => [`cache.${name}`, null]),
    ...[...after.caches].map(([name, { clients }]) => [`cache.${name}.clients`, clients]),
  ]);
}
