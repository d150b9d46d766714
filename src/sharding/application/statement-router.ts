/** Decides which nodes run a statement of an application's sharded database. */
import type { ShardRoute } from '../../postgres/protocol/shard-route.ts';
import { type ErrorResponse, errorOf, type Statement } from '../../postgres/protocol/statement.ts';
import type { Task } from '../router-session.ts';
import type { Sharding } from '../shard-map.ts';
import type { ShardSet } from './shard-set.ts';

const OUTSIDE_REGION = errorOf('42501', 'the rows may not be queried from this region');
const ON_ANOTHER_SERVER = errorOf('42P01', 'relation does not exist: it is on another server');

export interface RoutingRules {
  readonly shards: ShardSet;
  readonly sharding: Sharding;
  /** The node of each table that is not sharded; node 0 for the tables that it omits. */
  readonly tables: ReadonlyMap<string, number>;
  /** The node whose copy of a reference table this router reads. */
  readonly nearest: number;
  /** The router's region, if it may query only the rows that may be stored there; else null. */
  readonly confinedTo: string | null;
}

export class StatementRouter {
  readonly shards: ShardSet;
  private readonly rules: RoutingRules;
  private readonly allShards: readonly number[];

  constructor(rules: RoutingRules) {
    this.rules = rules;
    this.shards = rules.shards;
    this.allShards = [...rules.shards.placement.keys()];
  }

  /** Returns the shards that a statement needs; none for tables that are not sharded. */
  shardsOf({ kind, values, range }: ShardRoute): readonly number[] {
    const { sharding } = this.rules;
    if (kind === 'values') return values.map(sharding.shardOf);
    if (kind !== 'all') return [];
    return (range && sharding.shardsBetween?.(range.first, range.last)) ?? this.allShards;
  }

  /**
   * Returns one task for each node that has some of `shards` now, or the error that the statement
   * gets. `joined` is a node on which the transaction is open already.
   */
  tasksOf(
    statement: Statement,
    shards: readonly number[],
    joined?: number,
  ): Task[] | ErrorResponse {
    const route = statement.route!;
    const { tables, confinedTo, sharding } = this.rules;
    const isForbidden = (shard: number) =>
      !this.shards.homeOf(shard).allowedRegions.includes(confinedTo!);
    if (confinedTo !== null && shards.some(isForbidden)) return OUTSIDE_REGION;
    const nodes = this.nodesOf(route, shards, joined);
    if (route.kind === 'local' && nodes.length > 1) return ON_ANOTHER_SERVER;
    const isElsewhere = (table: string) =>
      tables.has(table) && nodes.some((node) => node !== tables.get(table));
    if (route.tables.some(isElsewhere)) return ON_ANOTHER_SERVER;
    return nodes.map((node, shard) => {
      const isOwn = (_: number, i: number) => this.shards.placement[shards[i]!] === node;
      const isSplit = route.kind === 'values' && nodes.length > 1;
      const task = {
        shard,
        among: nodes.length,
        holds: (value: number) => this.shards.placement[sharding.shardOf(value)] === node,
        ...(isSplit && { values: route.values.filter(isOwn) }),
      };
      const isCopy = route.kind === 'reference';
      return { node, shard: isCopy ? -1 : node, statement: route.task(statement, task) };
    });
  }

  private nodesOf(
    route: ShardRoute,
    shards: readonly number[],
    joined?: number,
  ): readonly number[] {
    const { nodes, holders, placement } = this.shards;
    const { tables, nearest } = this.rules;
    if (route.kind === 'reference') return route.writes ? [...nodes.keys()] : [joined ?? nearest];
    if (route.kind === 'local') return [...new Set(route.tables.map((t) => tables.get(t) ?? 0))];
    if (shards === this.allShards) return holders;
    return [...new Set(shards.map((shard) => placement[shard]!))];
  }
}
