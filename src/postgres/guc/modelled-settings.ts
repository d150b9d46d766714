/** The dimension of a setting's value, which determines how it is resolved. */
export type SettingMeasure = 'time' | 'bytes' | 'number' | 'boolean' | 'string';

/**
 * The settings that the model uses, with their dimensions. Any other known setting draws a warning,
 * so list a setting here only if a mechanism reads it.
 */
export const MODELLED = {
  shared_buffers: 'bytes',
  huge_pages: 'string',
  max_files_per_process: 'number',
  max_connections: 'number',
  ssl: 'boolean',
  superuser_reserved_connections: 'number',
  reserved_connections: 'number',
  synchronous_commit: 'string',
  synchronous_standby_names: 'string',
  wal_writer_delay: 'time',
  wal_writer_flush_after: 'bytes',
  commit_delay: 'time',
  commit_siblings: 'number',
  fsync: 'boolean',
  hot_standby: 'boolean',
  full_page_writes: 'boolean',
  wal_level: 'string',
  wal_compression: 'string',
  wal_buffers: 'bytes',
  wal_sync_method: 'string',
  wal_init_zero: 'boolean',
  wal_recycle: 'boolean',
  archive_mode: 'string',
  archive_timeout: 'time',
  archive_command: 'string',
  archive_library: 'string',
  restore_command: 'string',
  temp_tablespaces: 'string',
  recovery_target_timeline: 'string',
  gin_pending_list_limit: 'bytes',
  max_wal_size: 'bytes',
  min_wal_size: 'bytes',
  checkpoint_timeout: 'time',
  checkpoint_completion_target: 'number',
  checkpoint_flush_after: 'bytes',
  bgwriter_delay: 'time',
  bgwriter_lru_maxpages: 'number',
  bgwriter_lru_multiplier: 'number',
  bgwriter_flush_after: 'bytes',
  recovery_prefetch: 'string',
  maintenance_io_concurrency: 'number',
  effective_io_concurrency: 'number',
  io_combine_limit: 'bytes',
  io_method: 'string',
  io_workers: 'number',
  wal_sender_timeout: 'time',
  wal_receiver_timeout: 'time',
  wal_receiver_status_interval: 'time',
  wal_retrieve_retry_interval: 'time',
  wal_keep_size: 'bytes',
  max_wal_senders: 'number',
  max_replication_slots: 'number',
  primary_slot_name: 'string',
  max_slot_wal_keep_size: 'bytes',
  idle_replication_slot_timeout: 'time',
  sync_replication_slots: 'boolean',
  synchronized_standby_slots: 'string',
  logical_decoding_work_mem: 'bytes',
  max_logical_replication_workers: 'number',
  max_sync_workers_per_subscription: 'number',
  max_worker_processes: 'number',
  autovacuum: 'boolean',
  track_counts: 'boolean',
  autovacuum_max_workers: 'number',
  autovacuum_worker_slots: 'number',
  autovacuum_naptime: 'time',
  autovacuum_vacuum_threshold: 'number',
  autovacuum_vacuum_scale_factor: 'number',
  autovacuum_vacuum_max_threshold: 'number',
  autovacuum_vacuum_insert_threshold: 'number',
  autovacuum_vacuum_insert_scale_factor: 'number',
  autovacuum_analyze_threshold: 'number',
  autovacuum_analyze_scale_factor: 'number',
  autovacuum_freeze_max_age: 'number',
  autovacuum_multixact_freeze_max_age: 'number',
  autovacuum_vacuum_cost_delay: 'time',
  autovacuum_vacuum_cost_limit: 'number',
  autovacuum_work_mem: 'bytes',
  maintenance_work_mem: 'bytes',
  max_parallel_maintenance_workers: 'number',
  work_mem: 'bytes',
  vacuum_buffer_usage_limit: 'bytes',
  vacuum_cost_delay: 'time',
  vacuum_cost_limit: 'number',
  vacuum_cost_page_hit: 'number',
  vacuum_cost_page_miss: 'number',
  vacuum_cost_page_dirty: 'number',
  vacuum_freeze_min_age: 'number',
  vacuum_freeze_table_age: 'number',
  vacuum_failsafe_age: 'number',
  vacuum_multixact_freeze_min_age: 'number',
  vacuum_multixact_freeze_table_age: 'number',
  vacuum_multixact_failsafe_age: 'number',
  vacuum_max_eager_freeze_failure_rate: 'number',
  vacuum_truncate: 'boolean',
  default_statistics_target: 'number',
  data_checksums: 'boolean',
  wal_segment_size: 'bytes',
  default_transaction_read_only: 'boolean',
  default_transaction_isolation: 'string',
  wal_log_hints: 'boolean',
  max_prepared_transactions: 'number',
  max_locks_per_transaction: 'number',
  max_pred_locks_per_transaction: 'number',
  max_pred_locks_per_relation: 'number',
  max_pred_locks_per_page: 'number',
  deadlock_timeout: 'time',
  lock_timeout: 'time',
  client_connection_check_interval: 'time',
  statement_timeout: 'time',
  idle_in_transaction_session_timeout: 'time',
  idle_session_timeout: 'time',
  authentication_timeout: 'time',
  pre_auth_delay: 'time',
  post_auth_delay: 'time',
  password_encryption: 'string',
  transaction_timeout: 'time',
  subtransaction_buffers: 'bytes',
  tcp_keepalives_idle: 'time',
  tcp_keepalives_interval: 'time',
  tcp_keepalives_count: 'number',
  tcp_user_timeout: 'time',
  recovery_min_apply_delay: 'time',
  max_standby_streaming_delay: 'time',
  max_standby_archive_delay: 'time',
  hot_standby_feedback: 'boolean',
  wal_decode_buffer_size: 'bytes',
  restart_after_crash: 'boolean',
} as const satisfies Record<string, SettingMeasure>;

interface Measured {
  time: number;
  bytes: number;
  number: number;
  boolean: boolean;
  string: string;
}

/** The modelled settings with their types: times in nanoseconds, sizes in bytes. */
export type ModelledSettings = {
  readonly [Name in keyof typeof MODELLED]: Measured[(typeof MODELLED)[Name]];
};

/** Whether routine vacuums run, which needs the statistics (autovacuum.c: AutoVacuumingActive). */
export function isAutovacuumActive(settings: ModelledSettings): boolean {
  return settings.autovacuum && settings.track_counts;
}

/** The number of connection slots open to unprivileged users (postinit.c: InitPostgres). */
export function connectionsForAll(settings: ModelledSettings): number {
  const { max_connections, superuser_reserved_connections, reserved_connections } = settings;
  return max_connections - superuser_reserved_connections - (reserved_connections ?? 0);
}
