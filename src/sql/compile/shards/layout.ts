/** How a scenario's tables are divided among servers. */
export interface DataLayout {
  /** Whose rules apply to schemas and statements: Citus's, or an application's router's. */
  readonly rules: 'citus' | 'application';
  /** The distribution column of each table, or `reference` for a copy on every node. */
  readonly distribute: ReadonlyMap<string, string>;
  /** Distributes the tables that `distribute` omits and that have this column. */
  readonly key?: string;
  /** The number of shards of each distributed table. */
  readonly shardCount: number;
  /** The number of nodes over which the rows are divided at the start. */
  readonly nodeCount: number;
  /** The primaries that hold no shard, such as a coordinator. Their standbys hold none either. */
  readonly withoutShards: readonly string[];
}
