/*
 * The default parameter groups of RDS for PostgreSQL and Aurora PostgreSQL, as Amazon writes them:
 * numbers count each setting's own unit. Sources: RDS User Guide ("Quotas and constraints",
 * "Working with parameters", "Working with read replicas") and Aurora User Guide ("Amazon Aurora
 * PostgreSQL parameters", version 14), June 2023; RDS's shared_buffers, autovacuum, worker and WAL
 * values are from public copies of its default group.
 *
 * Left out: settings that the model does not use, and planner settings.
 */

export type ParameterGroup = Readonly<Record<string, string | number>>;

const COMMON: ParameterGroup = {
  max_connections: 'LEAST({DBInstanceClassMemory/9531392},5000)',
  maintenance_work_mem: 'GREATEST({DBInstanceClassMemory/63963136*1024},65536)',
  autovacuum_max_workers: 'GREATEST({DBInstanceClassMemory/64371566592},3)',
  autovacuum_vacuum_cost_limit: 'GREATEST({log(DBInstanceClassMemory/21474836480)*600},200)',
  autovacuum_vacuum_scale_factor: 0.1,
  autovacuum_analyze_scale_factor: 0.05,
  max_replication_slots: 20,
  max_parallel_workers: 'GREATEST({DBInstanceVCPU/2},8)',
  max_worker_processes: 'GREATEST({DBInstanceVCPU*2},8)',
  ssl: 'on',
};

/** RDS archives WAL for its automated backups. */
export const RDS_ARCHIVING: ParameterGroup = {
  archive_mode: 'on',
  archive_command: 'rds',
  archive_timeout: 300,
};

/** Returns the default parameter group of RDS for a major version of PostgreSQL. */
export function rdsParameterGroup(version: number): ParameterGroup {
  return {
    ...COMMON,
    shared_buffers: '{DBInstanceClassMemory/32768}',
    autovacuum_naptime: 15,
    // 2 GB is documented for version 14; the value from 16 on is an estimate.
    max_wal_size: version >= 16 ? 6144 : 2048,
    // Postgres requires at least two segments.
    min_wal_size: 192,
    wal_keep_size: 2048,
    wal_segment_size: '64MB',
    max_wal_senders: version >= 16 ? 35 : 20,
  };
}

export const AURORA_PARAMETER_GROUP: ParameterGroup = {
  ...COMMON,
  shared_buffers: 'SUM({DBInstanceClassMemory/12038},-50003)',
  autovacuum_naptime: 5,
  autovacuum_vacuum_cost_delay: 5,
  autovacuum_work_mem: 'GREATEST({DBInstanceClassMemory/32768},131072)',
  vacuum_cost_page_miss: 0,
  hot_standby_feedback: 'on',
  max_standby_streaming_delay: 14_000,
  wal_receiver_timeout: 30_000,
};
