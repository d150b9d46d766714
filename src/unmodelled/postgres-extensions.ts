/** The effect of ignoring the libraries that PostgreSQL loads, and their settings. */
import { type Effect, type GapEffect, gapWhen, harmless } from './effects.ts';
import { type KeyGroup, whenOn } from './key-table.ts';

/**
 * A line in the log took 14 to 30 µs of CPU time on PostgreSQL 15, with pgbench's select-only
 * script and the logging collector. The factor allows for statements that take only 20 µs.
 */
export const LOGS_EACH_STATEMENT: GapEffect = {
  gap: 'work',
  secondsPerStatement: 40e-6,
  factor: 3,
};

const OBSERVERS = `
  auto_explain bg_mon pg_auth_mon pg_buffercache pg_mon pg_profile pg_qs pg_qualstats pg_show_plans
  pg_stat_kcache pg_stat_monitor pg_stat_statements pg_store_plans pg_track_settings
  pg_wait_sampling pgaudit pgauditlogtofile pgms_stats pgms_wait_sampling pgnodemx powa`;

const GUARDS = `
  auth_delay credcheck passwordcheck pg_tle pgaadauth pgextwlist pgsodium set_user supabase_vault
  supautils`;

const IDLE_UNTIL_USED = `
  age anon citus decoderbufs pg_bigm pg_cron pg_failover_slots pg_hint_plan pg_net pg_partman_bgw
  pg_prewarm pg_repack pg_search pg_squeeze pg_trgm pgautofailover pglogical pgoutput plpgsql
  plpgsql_check plugin_debugger postgis repmgr test_decoding timescaledb vchord vector vectors
  wal2json`;

const OF_SERVICES = 'aiven alloydb apg azure cloudsql neon rds rds_casts rdsutils';

const LIBRARIES: ReadonlySet<string> = new Set(
  [OBSERVERS, GUARDS, IDLE_UNTIL_USED, OF_SERVICES].join(' ').match(/\S+/g),
);

/** Returns the effect of loading a list of libraries, such as `$libdir/pg_cron, vectors.so`. */
function effectOfLibraries(value: unknown): Effect {
  const files = typeof value === 'string' ? (value.match(/[^\s,"']+/g) ?? []) : null;
  const isKnown = (file: string): boolean =>
    LIBRARIES.has(file.replace(/^.*\/|(?:-[\d.]+)?(?:\.so)?$/g, ''));
  return files?.every(isKnown)
    ? harmless('these libraries do little until a statement or a setting uses them')
    : { gap: 'work' };
}

/** Returns the effect of pgaudit's list of classes, from which a leading `-` removes one. */
function effectOfAudit(value: unknown): Effect {
  const classes: string[] =
    String(value ?? 'all')
      .toLowerCase()
      .match(/-?\w+/g) ?? [];
  const logs = (name: string): boolean =>
    ['all', name].includes(classes.findLast((each) => /all/.test(each) || each.endsWith(name))!);
  if (logs('read') || logs('function') || logs('misc')) return LOGS_EACH_STATEMENT;
  if (logs('write')) return { ...LOGS_EACH_STATEMENT, ...gapWhen('work', 'writes') };
  return harmless('it adds few lines to the log');
}

const settingsOf = (libraries: string): string => libraries.replace(/\S+/g, '$&.*');

export const EXTENSION_SETTINGS: readonly KeyGroup[] = [
  [effectOfLibraries, 'shared_preload_libraries session_preload_libraries local_preload_libraries'],
  [harmless('it only changes what an extension records'), settingsOf(OBSERVERS)],
  [
    harmless('it only concerns passwords and privileges'),
    `${settingsOf(GUARDS)} extwlist.* vault.*`,
  ],
  [
    harmless('it applies only to SQL of that extension, which has its own warning'),
    `${settingsOf(IDLE_UNTIL_USED)} cron.* squeeze.* timescaledb_telemetry.*`,
  ],
  [
    harmless('it is one of those by which a service runs its servers'),
    `${settingsOf(OF_SERVICES)} apg_* aurora_* google_* metrics.* connection_throttle.*`,
  ],
  [
    harmless("it is a variable that only the application's SQL reads"),
    'app.* custom.* jwt.* myapp.* pgrst.* request.*',
  ],
  [{ gap: 'waits' }, 'citus.*'],
  [{ gap: 'management' }, 'pgautofailover.* repmgr.*'],
  [effectOfAudit, 'pgaudit.log'],
  [
    (value) =>
      /^0\D*$/.test(String(value ?? 0)) ? { gap: 'work' } : harmless('it explains few statements'),
    'auto_explain.log_min_duration',
  ],
  // These instrument every statement, also those that are not logged.
  [whenOn({ gap: 'work' }), 'auto_explain.log_analyze'],
  // Logical decoding logs at most a second copy of each row.
  [
    whenOn({ ...gapWhen('work', 'writes'), factor: 2 }),
    'rds.logical_replication cloudsql.logical_decoding alloydb.logical_decoding',
  ],
  [
    (value) => (Number(value) < 0 ? harmless('it is turned off') : { gap: 'waits' }),
    'rds.global_db_rpo',
  ],
  [whenOn({ gap: 'waits' }), 'pgbouncer.enabled'],
  [harmless('it applies only with pgbouncer.enabled'), 'pgbouncer.*'],
  [{ gap: 'plan' }, 'hnsw.* ivfflat.*'],
];
