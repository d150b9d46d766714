/** Converts a server's planner settings to SET syntax. */

import { KIB } from '../../hardware/sizes.ts';
import { findSetting, measureOf, type PostgresSettings } from '../../postgres/guc/settings.ts';

/** Version 18's planner settings, except those that no simulated plan needs (JIT, GEQO tuning). */
export const PLANNER_SETTINGS: readonly string[] = [
  'constraint_exclusion',
  'cpu_index_tuple_cost',
  'cpu_operator_cost',
  'cpu_tuple_cost',
  'cursor_tuple_fraction',
  'effective_cache_size',
  'enable_async_append',
  'enable_bitmapscan',
  'enable_distinct_reordering',
  'enable_gathermerge',
  'enable_group_by_reordering',
  'enable_hashagg',
  'enable_hashjoin',
  'enable_incremental_sort',
  'enable_indexonlyscan',
  'enable_indexscan',
  'enable_material',
  'enable_memoize',
  'enable_mergejoin',
  'enable_nestloop',
  'enable_parallel_append',
  'enable_parallel_hash',
  'enable_partition_pruning',
  'enable_partitionwise_aggregate',
  'enable_partitionwise_join',
  'enable_presorted_aggregate',
  'enable_self_join_elimination',
  'enable_seqscan',
  'enable_sort',
  'enable_tidscan',
  'from_collapse_limit',
  'geqo',
  'geqo_threshold',
  'hash_mem_multiplier',
  'join_collapse_limit',
  'max_parallel_workers',
  'max_parallel_workers_per_gather',
  'min_parallel_index_scan_size',
  'min_parallel_table_scan_size',
  'parallel_leader_participation',
  'parallel_setup_cost',
  'parallel_tuple_cost',
  'random_page_cost',
  'recursive_worktable_factor',
  'seq_page_cost',
  'work_mem',
];

/** The simulator applies this setting itself, so it is not part of the request. */
export const PLAN_CACHE_MODE = 'plan_cache_mode';

const VERSION_THAT_PLANS = 18;
/** PGlite is a 32-bit server, whose `work_mem` ends 1kB short of this many bytes. */
export const PLANNER_WORK_MEM_LIMIT = 2 * 1024 * 1024 * KIB;

/**
 * Returns each planner setting with its value. A feature that the simulated version lacks
 * (`enable_memoize` before 14) is switched off; other missing settings keep their defaults. Version
 * 18 features without a switch stay on, such as one index scan for `a = 1 OR a = 2`.
 */
export function plannerSettings(settings: PostgresSettings): (readonly [string, string])[] {
  return PLANNER_SETTINGS.flatMap((name) => {
    const fact = findSetting(name, VERSION_THAT_PLANS);
    const value = settings[name] ?? (fact?.type === 'bool' ? false : undefined);
    if (value === undefined || fact === undefined) return [];
    if (typeof value === 'boolean') return [[name, value ? 'on' : 'off'] as const];
    if (measureOf(fact) !== 'bytes') return [[name, String(value)] as const];
    const most = name === 'work_mem' ? PLANNER_WORK_MEM_LIMIT - KIB : Number.POSITIVE_INFINITY;
    return [[name, `${Math.round(Math.min(Number(value), most) / KIB)}kB`] as const];
  });
}
