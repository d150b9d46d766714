/** What a cache's workers need to know about a database that has several primaries. */
import type { Scenario } from '../../scenario/model.ts';
import { shardOf } from '../../sharding/citus/hash.ts';
import { shardingOf } from '../application-shards/spec.ts';

/** Returns the first primaries of all clusters that take writes; none for an ordinary database. */
export function writablePrimaries({ shards, citus, multiPrimary }: Scenario): string[] {
  const ofCitus = citus ? [citus.coordinator, ...citus.workers] : [];
  return [...new Set([...(shards?.nodes ?? []), ...ofCitus, ...(multiPrimary?.servers ?? [])])];
}

/** Returns the function from a value of the sharding column to its shard. */
export function shardFunction({ shards, citus }: Scenario): (value: number) => number {
  if (citus) return (value) => shardOf(value, citus.settings.shardCount);
  return shards ? shardingOf(shards).shardOf : () => 0;
}
