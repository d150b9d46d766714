import type { Nanoseconds } from '../../kernel/time.ts';
import { readFacts, type SettingFact } from '../../postgres/guc/settings.ts';

/**
 * Settings of pg_auto_failover by their own names: the monitor's (`pgautofailover.*` in its
 * postgresql.conf), the keepers' (pg_autoctl config, section timeout), and the formation's.
 *
 * Source: pg_auto_failover 2.2 and its main branch: monitor/pg_auto_failover.c, docs/ref.
 */
export interface AutoFailoverSettings {
  readonly health_check_period: Nanoseconds;
  readonly health_check_timeout: Nanoseconds;
  readonly health_check_max_retries: number;
  readonly health_check_retry_delay: Nanoseconds;
  /** A node is unhealthy if it fails its checks and has not reported for this long. */
  readonly node_considered_unhealthy_timeout: Nanoseconds;
  /** For this long after the monitor starts, a missing report does not make a node unhealthy. */
  readonly startup_grace_period: Nanoseconds;
  /** How long an old primary that does not answer is given to stop. */
  readonly primary_demote_timeout: Nanoseconds;
  /** The primary stops waiting after this long without a standby; null up to 2.2. */
  readonly replication_stall_timeout: Nanoseconds | null;
  /**
   * A failover waits for every node of the quorum that may have commits that others lack. Always
   * true up to 2.2.
   */
  readonly guard_data_loss: boolean;
  /** Bytes behind the primary within which a standby counts as caught up. */
  readonly enable_sync_wal_log_threshold: number;
  /** Bytes behind the primary within which a standby may be promoted. */
  readonly promote_wal_log_threshold: number;
  /** A primary stops after this long without contact with the monitor or a standby. */
  readonly network_partition_timeout: Nanoseconds;
  readonly number_sync_standbys: number;
}

/** Columns: name, type, default, then unit, minimum and maximum. */
export const AUTO_FAILOVER_FACTS: readonly SettingFact[] = readFacts(`
health_check_period|integer|5000|ms|1|
health_check_timeout|integer|5000|ms|1|
health_check_max_retries|integer|2||1|100
health_check_retry_delay|integer|2000|ms|1|
node_considered_unhealthy_timeout|integer|20000|ms|1|
startup_grace_period|integer|10000|ms|1|
primary_demote_timeout|integer|30000|ms|1|
replication_stall_timeout|integer|10000|ms|1|
guard_data_loss|bool|on
enable_sync_wal_log_threshold|integer|16777216|B|1|
promote_wal_log_threshold|integer|16777216|B|1|
network_partition_timeout|integer|20|s|1|
number_sync_standbys|integer|0||0|
`);

/** Parameters that pg_autoctl sets on each server (primary_standby.c). */
export const AUTO_FAILOVER_PARAMETERS = {
  max_wal_senders: 12,
  max_replication_slots: 12,
  wal_log_hints: true,
  wal_sender_timeout: 30_000_000_000,
  hot_standby_feedback: true,
  wal_keep_size: 8 * 1024 * 1024 * 1024,
} as const;
