import type { Nanoseconds } from '../../kernel/time.ts';
import { readFacts, type SettingFact } from '../../postgres/guc/settings.ts';

/**
 * Settings of repmgr.conf, with repmgr's names and defaults. By default, failover is manual.
 *
 * Source: repmgr, development after 5.5: configdata.c, repmgr.h.
 */
export interface RepmgrSettings {
  readonly failover: 'manual' | 'automatic';
  readonly monitor_interval_secs: Nanoseconds;
  readonly connection_check_type: 'ping' | 'connection' | 'query';
  readonly reconnect_attempts: number;
  readonly reconnect_interval: Nanoseconds;
  /** How long a node that lost an election waits for the new primary's notification. */
  readonly primary_notification_timeout: Nanoseconds;
  /** If true, no standby is promoted while another node still sees the primary. */
  readonly primary_visibility_consensus: boolean;
  /**
   * If true, each standby stops replication before an election and waits for the others to stop.
   */
  readonly standby_disconnect_on_failover: boolean;
  readonly sibling_nodes_disconnect_timeout: Nanoseconds;
  readonly child_nodes_check_interval: Nanoseconds;
  /** The primary runs the command after the timeout with fewer standbys than this (-1 means 1). */
  readonly child_nodes_connected_min_count: number;
  readonly child_nodes_disconnect_timeout: Nanoseconds;
  /** The script's effect: `none` if there is no script, or `stop` to stop the primary. */
  readonly child_nodes_disconnect_command: 'none' | 'stop';
}

/** Columns: name, type, default, then either unit, minimum and maximum, or the enum values. */
export const REPMGR_FACTS: readonly SettingFact[] = readFacts(`
failover|enum|manual|manual,automatic
monitor_interval_secs|integer|2|s|1|
connection_check_type|enum|ping|ping,connection,query
reconnect_attempts|integer|6||0|
reconnect_interval|integer|10|s|0|
primary_notification_timeout|integer|60|s|0|
primary_visibility_consensus|bool|off
standby_disconnect_on_failover|bool|off
sibling_nodes_disconnect_timeout|integer|30|s|0|
child_nodes_check_interval|integer|5|s|1|
child_nodes_connected_min_count|integer|-1||-1|
child_nodes_disconnect_timeout|integer|30|s|0|
child_nodes_disconnect_command|enum|none|none,stop
`);
