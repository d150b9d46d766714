/** Turns a statement's route into tasks for workers. */
import type { ShardRoute, ShardTask } from '../../postgres/protocol/shard-route.ts';
import type { Statement } from '../../postgres/protocol/statement.ts';
import type { Task } from '../router-session.ts';
import type { CitusCluster } from './cluster.ts';
import { shardOf } from './hash.ts';

/** Returns the shards that remain after pruning, in order. */
export function shardsOf({ kind, values }: ShardRoute, shardCount: number): ShardTask[] {
  if (kind !== 'values') return Array.from({ length: shardCount }, (_, shard) => ({ shard }));
  if (values.length === 1) return [{ shard: shardOf(values[0]!, shardCount) }];
  const byShard = new Map<number, number[]>();
  for (const value of values) {
    const shard = shardOf(value, shardCount);
    if (byShard.has(shard)) byShard.get(shard)!.push(value);
    else byShard.set(shard, [value]);
  }
  return [...byShard].sort((a, b) => a[0] - b[0]).map(([shard, own]) => ({ shard, values: own }));
}

/** Returns the task for one shard, on the worker that holds the shard now. */
export function shardTask(cluster: CitusCluster, statement: Statement, part: ShardTask): Task {
  const route = statement.route!;
  const { shard } = part;
  const node = cluster.placement[shard]!;
  const holds = (value: number) => shardOf(value, cluster.settings.shardCount) === shard;
  const own = route.task(statement, { holds, slot: cluster.slots[shard]!, ...part });
  return { node, shard, statement: unprepared(own), writes: route.writes };
}

/** Returns a task that concerns a whole worker: DDL, or its copy of the reference tables. */
export function workerTask(statement: Statement, node: number, writes: boolean): Task {
  const own = unprepared(statement.route!.task(statement, { shard: node }));
  return { node, shard: -1, statement: own, writes };
}

/** Citus sends each task as query text, which the worker parses and plans. */
function unprepared(statement: Statement): Statement {
  return statement.prepared || statement.isUnnamed
    ? { ...statement, prepared: false, isUnnamed: false }
    : statement;
}
