/**
 * The keys of repmgr.conf that the model does not read.
 *
 * Source: repmgr 5, configdata.c and repmgr.h.
 */
import { gapWhen, harmless } from './effects.ts';
import { KeyTable, type Rule, whenOn } from './key-table.ts';
import {
  ACCESS,
  ADDRESS,
  BASE_BACKUP_OPTIONS,
  FAILOVER,
  FILE,
  LOGGING,
  NAME,
  OF_MANAGER,
  PROMOTION_HOOK,
  REBUILD,
  SLOW_REBUILD,
  unlessDefault,
  whenBelow,
  whenMatching,
} from './tool-rules.ts';

/** Returns the rule of a command that is harmless if it is one call that matches `usual`. */
function unlessPlain(usual: RegExp): Rule {
  return (value) =>
    value === '' || (usual.test(String(value)) && !/[;|]|&&/.test(String(value)))
      ? harmless('it runs only the step that is simulated')
      : gapWhen('failover', 'promotions');
}

export const REPMGR_KEYS = new KeyTable(OF_MANAGER, [
  [NAME, 'node_id node_name cluster'],
  [FILE, 'data_directory config_directory pg_bindir repmgr_bindir repmgrd_pid_file'],
  [ACCESS, 'replication_user passfile use_primary_conninfo_password ssh_options'],
  // A simulated attempt to connect ends after 2 s.
  [whenMatching(/connect_timeout *= *(?!2\b)\d/, FAILOVER, ADDRESS), 'conninfo'],
  [harmless('repmgr has only physical replication'), 'replication_type'],
  [
    LOGGING,
    `log_level log_facility log_file log_status_interval monitoring_history log*
    replication_lag_warning replication_lag_critical archive_ready_warning archive_ready_critical`,
  ],
  [BASE_BACKUP_OPTIONS, 'pg_basebackup_options'],
  [whenOn(SLOW_REBUILD), 'rsync_options'],
  [REBUILD, 'tablespace_mapping'],
  [whenOn(SLOW_REBUILD), 'barman_host barman_server barman_config pg_backupapi_*'],
  [harmless('it only gives a standby another source of WAL'), 'restore_command'],
  [harmless('it only removes files from the archive'), 'archive_cleanup_command'],
  [
    harmless('it only says how a daemon is started or stopped'),
    `pg_ctl_options service_start_command service_stop_command service_restart_command
    service_reload_command repmgrd_service_start_command repmgrd_service_stop_command`,
  ],
  [
    harmless('it acts only through a command that is judged itself'),
    'event_notifications election_rerun_interval',
  ],
  [harmless("it only refreshes the witness's copy of the list of nodes"), 'witness_sync_interval'],
  [harmless('all nodes have the same location'), 'location'],
  [
    (value) => (Number(value) > 0 ? harmless('all nodes have the same priority') : FAILOVER),
    'priority',
  ],
  [unlessPlain(/\bstandby\s+promote\b/), 'promote_command'],
  [unlessPlain(/\bstandby\s+follow\b/), 'follow_command'],
  [unlessPlain(/\bpg_ctl(?:cluster)?\b.*\bpromote\b/), 'service_promote_command'],
  [PROMOTION_HOOK, 'failover_validation_command event_notification_command'],
  // A slot retains WAL only while its standby is away.
  [whenOn(gapWhen('space', 'faults')), 'use_replication_slots'],
  [unlessDefault({ gap: 'lag' }, '', 0, '0s', '0ms', '0min'), 'recovery_min_apply_delay'],
  [
    whenOn(FAILOVER),
    `always_promote standby_follow_restart child_nodes_connected_include_witness
    repmgrd_exit_on_inactive_node`,
  ],
  [unlessDefault(FAILOVER, -1), 'degraded_monitoring_timeout child_nodes_disconnect_min_count'],
  [unlessDefault({ gap: 'delay' }, 1), 'promote_check_interval'],
  [
    (value) => (Number(value) <= 60 ? harmless('it is no longer than its default') : FAILOVER),
    'async_query_timeout',
  ],
  [
    whenBelow(60, FAILOVER),
    `promote_check_timeout primary_follow_timeout standby_reconnect_timeout shutdown_check_timeout
    node_rejoin_timeout`,
  ],
  [whenBelow(30, FAILOVER), 'standby_follow_timeout wal_receive_check_timeout'],
  [
    harmless('it applies only while repmgrd waits for its own server to start'),
    'repmgrd_standby_startup_timeout',
  ],
]);
