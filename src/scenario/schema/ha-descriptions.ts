/** Descriptions of the settings of HA managers, DCSs and the fence agent. */
import type { Descriptions } from './values.ts';

export const PATRONI: Descriptions = {
  ttl: 'the lifetime of the leader key after its last renewal',
  loop_wait: 'the pause between two cycles of the HA loop',
  retry_timeout: 'how long DCS requests are retried before a leader demotes itself',
  maximum_lag_on_failover:
    "a standby further than this behind the leader's last published LSN is not promoted",
  maximum_lag_on_syncnode:
    'a synchronous standby that lags more than this is replaced, unless the value is 0 or less',
  primary_start_timeout:
    'how long a crashed primary may take to start before Patroni fails over, where 0 fails over ' +
    'at once',
  primary_stop_timeout:
    'in synchronous mode: how long Postgres may take to stop before it is killed, where 0 means ' +
    'no limit',
  primary_race_backoff: 'how long standbys postpone the leader race while they still receive WAL',
  synchronous_mode: 'let Patroni manage synchronous standbys, and promote only those',
  synchronous_mode_strict: 'block commits when no synchronous standby is available',
  synchronous_node_count: 'the number of synchronous standbys',
  failsafe_mode: 'keep the primary running during a DCS outage if it can reach all members',
  check_timeline: 'do not promote a standby that is on an older timeline',
  member_slots_ttl: 'how long the replication slot of an absent member is kept',
  use_pg_rewind: 'rejoin a diverged former primary with pg_rewind',
  use_slots: 'give each member a physical replication slot',
  remove_data_directory_on_rewind_failure: 'rebuild a member from a base backup if pg_rewind fails',
  remove_data_directory_on_diverged_timelines:
    'rebuild a diverged member from a base backup if pg_rewind cannot be used',
};

export const WATCHDOG: Descriptions = {
  mode: 'whether the watchdog is used, and whether a leader must have one',
  safety_margin:
    'how long before the leader key expires the watchdog fires, where -1 means half of ttl',
};

/** The settings of etcd (also behind Kubernetes), Consul and ZooKeeper. */
export const DCS: Descriptions = {
  'heartbeat-interval': 'how often the etcd leader sends heartbeats',
  'election-timeout':
    'how long an etcd follower waits for a heartbeat before it starts an election',
  'pre-vote': 'check that an election can be won before starting it; default on from etcd 3.5',
  'initial-election-tick-advance': 'shorten the first election timeout after a member starts',
  raft_multiplier: "scales Raft's timeouts, where 1 is the value advised for production",
  rpc_hold_timeout: 'how long a server holds a request while there is no leader',
  session_ttl_min: 'the shortest session TTL; Patroni requests half of its ttl',
  lock_delay: 'how long a lock stays unavailable after its session expires',
  tickTime: "ZooKeeper's basic time unit",
  initLimit:
    'the ticks that a follower may take to join the leader; it has no effect on the simulation',
  syncLimit: 'the ticks of silence after which a follower gives up on the leader',
  minSessionTimeout: 'the shortest session timeout that is granted; default 2 ticks',
  maxSessionTimeout: 'the longest session timeout that is granted; default 20 ticks',
};

export const STONITH: Descriptions = {
  delay: 'the wait before fencing starts',
  power_wait: 'the wait between a power command and the first status check',
  power_timeout: 'how long the agent waits for the power state to change',
  ipmitool_timeout: 'the timeout of each ipmitool attempt',
  action: 'whether a fenced host boots again or stays off',
  network: 'whether a power controller has its own network, or is partitioned with its host',
  power: 'whether a power controller has its own supply, or loses power with its host',
};

export const AUTO_FAILOVER: Descriptions = {
  health_check_period: 'how often the monitor checks each node',
  health_check_timeout: 'the timeout of a health check',
  health_check_max_retries: 'the retries before a health check counts as failed',
  health_check_retry_delay: 'the pause between those retries',
  node_considered_unhealthy_timeout:
    'a node that fails its checks and has not reported for this long is unhealthy',
  startup_grace_period: 'how long after its start the monitor tolerates nodes that do not report',
  primary_demote_timeout: 'how long an unreachable former primary is given to stop',
  replication_stall_timeout:
    'how long a primary without any standby keeps waiting for one, where 0 means forever',
  guard_data_loss:
    'make a failover wait for every quorum node that may have commits that the others lack',
  enable_sync_wal_log_threshold: 'the lag within which a standby counts as caught up',
  promote_wal_log_threshold: 'the lag within which a standby may be promoted',
  network_partition_timeout:
    'a primary that reaches neither the monitor nor a standby for this long stops',
  number_sync_standbys:
    'the standbys that must confirm a commit; default 1 with two or more quorum standbys, else ' +
    '0',
};

/** The Cluster spec with its probes, lease and synchronous replication. */
export const CLOUDNATIVE_PG: Descriptions = {
  failoverDelay: 'how long the primary must be unhealthy before a failover starts',
  switchoverDelay:
    'the time that a former primary gets for a fast shutdown, before an immediate one',
  stopDelay: 'the time that a pod gets to stop before it is killed',
  smartShutdownTimeout: 'the part of stopDelay in which existing sessions may continue',
  livenessProbeTimeout: 'how long the liveness probe may fail before the pod is restarted',
  nodeMonitorGracePeriod: 'how long a Kubernetes node may be silent before it counts as not ready',
  enabled: 'whether the isolation check runs; off by default before version 1.27',
  requestTimeout: 'the timeout of a request to another instance',
  connectionTimeout: 'the timeout of connecting to another instance',
  periodSeconds: 'how often the probe runs',
  failureThreshold:
    'the consecutive failures after which the probe fails; default 3 for readiness, ' +
    'livenessProbeTimeout / periodSeconds for liveness',
  leaseDurationSeconds: 'how long the lease lasts without renewal',
  renewDeadlineSeconds:
    'only checked to lie between 1.2 times retryPeriodSeconds and leaseDurationSeconds',
  retryPeriodSeconds: 'how often the lease is renewed or requested',
  method: 'quorum-based or priority-based synchronous replication',
  number: 'the standbys that must confirm a commit',
  dataDurability: 'whether commits wait, or proceed, when too few standbys are available',
  failoverQuorum: 'fail over only if a reachable standby is sure to have every acknowledged commit',
  updateInterval: "how often standbys copy the positions of the primary's slots",
};

export const HA_SLOTS: Descriptions = {
  enabled: 'whether each standby gets a slot',
  slotPrefix: 'the prefix of the slot names',
};

export const REPMGR: Descriptions = {
  failover: 'whether repmgrd promotes a standby by itself',
  monitor_interval_secs: 'how often repmgrd checks its upstream server',
  reconnect_attempts: 'the attempts to reach the upstream server before a failover starts',
  reconnect_interval: 'the pause between those attempts',
  primary_notification_timeout:
    'how long a standby that lost the election waits to learn of the new primary',
  primary_visibility_consensus: 'do not promote while another node still sees the primary',
  standby_disconnect_on_failover: 'stop replication on all standbys before the election',
  sibling_nodes_disconnect_timeout: 'how long a standby waits for the others to stop replication',
  child_nodes_check_interval: 'how often the primary counts its connected standbys',
  child_nodes_connected_min_count:
    'with fewer connected standbys than this, the primary runs child_nodes_disconnect_command; ' +
    '-1 means 1',
  child_nodes_disconnect_timeout: 'how long standbys must be missing before that command runs',
  child_nodes_disconnect_command: 'what that command does, where `stop` stops the primary',
};

/** Amazon publishes only total failover times, so the defaults are estimates. */
export const AWS: Descriptions = {
  health_check_interval: 'how often the control plane checks an instance (an estimate)',
  health_check_timeout: 'the timeout of a check (an estimate)',
  unreachable_threshold:
    'the consecutive checks that find no host before a failover starts (an estimate); default ' +
    '10 for an RDS Multi-AZ instance, else 3',
  unresponsive_threshold:
    'the consecutive checks that find a host without Postgres before a failover starts (an ' +
    'estimate)',
};
