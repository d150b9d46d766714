/**
 * Decides when a table needs autovacuum (autovacuum.c:relation_needs_vacanalyze) and when the
 * launcher starts workers. The counters are cumulative statistics: they are reported about once a
 * second, and crash recovery discards them, which resets all triggers.
 */

/** A table's cumulative statistics and catalog values. */
export interface TableStatistics {
  /** pg_class.reltuples; null before the first VACUUM or ANALYZE, and then counts as 0. */
  readonly reltuples: number | null;
  readonly deadTuples: number;
  readonly insertedSinceVacuum: number;
  readonly modifiedSinceAnalyze: number;
  readonly frozenXidAge: number;
  readonly multixactAge: number;
  /** The fraction of pages that are not all-frozen. Used since version 18. */
  readonly unfrozenShare?: number;
  /** A partitioned table stores no rows and is never analysed automatically. */
  readonly isPartitionedParent?: boolean;
}

export interface AutovacuumSettings {
  readonly autovacuum: boolean;
  readonly autovacuum_vacuum_threshold: number;
  readonly autovacuum_vacuum_scale_factor: number;
  /** Since version 18; -1 for none. */
  readonly autovacuum_vacuum_max_threshold?: number | undefined;
  readonly autovacuum_vacuum_insert_threshold: number;
  readonly autovacuum_vacuum_insert_scale_factor: number;
  readonly autovacuum_analyze_threshold: number;
  readonly autovacuum_analyze_scale_factor: number;
  readonly autovacuum_freeze_max_age: number;
  readonly autovacuum_multixact_freeze_max_age: number;
}

export interface Thresholds {
  readonly dead: number;
  /** Infinity if the insert trigger is off (-1). */
  readonly inserted: number;
  readonly modified: number;
}

/** The tuple counts above which a table is vacuumed or analysed. */
export function thresholds(
  table: TableStatistics,
  settings: AutovacuumSettings,
  version: number,
): Thresholds {
  const rows = table.reltuples ?? 0;
  const most = settings.autovacuum_vacuum_max_threshold ?? -1;
  const share = settings.autovacuum_vacuum_scale_factor;
  const dead = settings.autovacuum_vacuum_threshold + share * rows;
  const unfrozen = version >= 18 ? (table.unfrozenShare ?? 1) : 1;
  const insertShare = settings.autovacuum_vacuum_insert_scale_factor * unfrozen;
  const inserts = settings.autovacuum_vacuum_insert_threshold;
  const analyzeShare = settings.autovacuum_analyze_scale_factor;
  return {
    dead: version >= 18 && most >= 0 ? Math.min(dead, most) : dead,
    inserted: version < 13 || inserts < 0 ? Number.POSITIVE_INFINITY : inserts + insertShare * rows,
    modified: settings.autovacuum_analyze_threshold + analyzeShare * rows,
  };
}

export interface AutovacuumNeeds {
  readonly vacuum: boolean;
  readonly analyze: boolean;
  /** An anti-wraparound vacuum: it runs even with autovacuum off and never yields its lock. */
  readonly wraparound: boolean;
}

/** Decides whether a worker should vacuum or analyse a table. */
export function autovacuumNeeds(
  table: TableStatistics,
  settings: AutovacuumSettings,
  version: number,
): AutovacuumNeeds {
  const wraparound =
    table.frozenXidAge > settings.autovacuum_freeze_max_age ||
    table.multixactAge > settings.autovacuum_multixact_freeze_max_age;
  if (table.isPartitionedParent) return { vacuum: false, analyze: false, wraparound: false };
  if (!settings.autovacuum) return { vacuum: wraparound, analyze: false, wraparound };
  const { dead, inserted, modified } = thresholds(table, settings, version);
  const vacuum = table.deadTuples > dead || table.insertedSinceVacuum > inserted;
  const analyze = table.modifiedSinceAnalyze > modified;
  return { vacuum: vacuum || wraparound, analyze, wraparound };
}

const MIN_PAUSE_MILLISECONDS = 100;

/** The interval between worker starts, so that each database gets one per autovacuum_naptime. */
export function launcherPauseMilliseconds(naptimeMilliseconds: number, databases: number): number {
  return Math.max(MIN_PAUSE_MILLISECONDS, naptimeMilliseconds / Math.max(1, databases));
}

export interface DatabaseState {
  readonly name: string;
  readonly frozenXidAge: number;
  /** When autovacuum last began there, in ns of simulated time; -1 for never. */
  readonly lastStart: number;
}

/**
 * Picks the database for the next worker (autovacuum.c:do_start_worker): the one closest to
 * wraparound if any is past the limit, otherwise the least recently processed. Returns null if all
 * were processed within the naptime.
 */
export function chooseDatabase(
  databases: readonly DatabaseState[],
  now: number,
  naptime: number,
  freezeMaxAge: number,
): DatabaseState | null {
  let oldest: DatabaseState | null = null;
  for (const database of databases) {
    if (database.frozenXidAge <= freezeMaxAge) continue;
    if (!oldest || database.frozenXidAge > oldest.frozenXidAge) oldest = database;
  }
  if (oldest) return oldest;
  let next: DatabaseState | null = null;
  for (const database of databases) {
    if (database.lastStart >= 0 && now - database.lastStart < naptime) continue;
    if (!next || database.lastStart < next.lastStart) next = database;
  }
  return next;
}
