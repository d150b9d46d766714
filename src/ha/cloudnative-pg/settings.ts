import type { Nanoseconds } from '../../kernel/time.ts';
import { readFacts, type SettingFact } from '../../postgres/settings.ts';

/**
 * What a Cluster's `spec` says about failovers, by its own names and with its defaults.
 *
 * Source: CloudNativePG 1.30, api/v1/cluster_types.go; docs/src/failover.md, instance_manager.md.
 */
export interface CloudNativePgSettings {
  /** How long a primary has to be unwell before anything is done. */
  readonly failoverDelay: Nanoseconds;
  /** What a former primary is given for a fast shutdown before the immediate one. */
  readonly switchoverDelay: Nanoseconds;
  /** What a pod is given to stop before it is killed. */
  readonly stopDelay: Nanoseconds;
  /** How long of that the sessions that are there may go on. */
  readonly smartShutdownTimeout: Nanoseconds;
  readonly livenessProbeTimeout: Nanoseconds;
  /** kube-controller-manager's: how long a node may be silent. */
  readonly nodeMonitorGracePeriod: Nanoseconds;
}

export interface IsolationCheckSettings {
  readonly enabled: boolean;
  readonly requestTimeout: Nanoseconds;
  readonly connectionTimeout: Nanoseconds;
}

/** How the kubelet asks whether a pod is ready, or alive. */
export interface ProbeSettings {
  readonly periodSeconds: Nanoseconds;
  /** So many failures in a row. */
  readonly failureThreshold: number;
}

/** Who may promote itself; from 1.30 on. */
export interface PrimaryLeaseSettings {
  readonly leaseDurationSeconds: Nanoseconds;
  /** Nobody gives up by it: the primary goes on. It has to fit, or the Cluster is refused. */
  readonly renewDeadlineSeconds: Nanoseconds;
  readonly retryPeriodSeconds: Nanoseconds;
}

export interface SynchronousSettings {
  readonly method: 'any' | 'first';
  readonly number: number;
  readonly dataDurability: 'required' | 'preferred';
  readonly failoverQuorum: boolean;
}

/** `replicationSlots`, and its `highAvailability`. */
export interface SlotSettings {
  /** How often standbys copy the primary's slots. */
  readonly updateInterval: Nanoseconds;
  readonly enabled: boolean;
  readonly slotPrefix: string;
}

/** Columns: name, type, default, then unit, minimum and maximum, or the words. */
export const CLOUDNATIVE_PG_FACTS: readonly SettingFact[] = readFacts(`
failoverDelay|integer|0|s|0|
switchoverDelay|integer|3600|s|1|
stopDelay|integer|1800|s|1|
smartShutdownTimeout|integer|180|s|0|
livenessProbeTimeout|integer|30|s|1|
nodeMonitorGracePeriod|integer|50|s|1|
`);

export const ISOLATION_CHECK_FACTS: readonly SettingFact[] = readFacts(`
enabled|bool|on
requestTimeout|integer|1000|ms|1|
connectionTimeout|integer|1000|ms|1|
`);

/** Of the liveness probe livenessProbeTimeout says how many failures it takes. */
export const PROBE_FACTS: readonly SettingFact[] = readFacts(`
periodSeconds|integer|10|s|1|
failureThreshold|integer|3||1|
`);

const PROBE_UNUSED: readonly string[] = [
  ...['initialDelaySeconds', 'successThreshold', 'terminationGracePeriodSeconds', 'timeoutSeconds'],
];

export const PRIMARY_LEASE_FACTS: readonly SettingFact[] = readFacts(`
leaseDurationSeconds|integer|15|s|1|
renewDeadlineSeconds|integer|10|s|1|
retryPeriodSeconds|integer|2|s|1|
`);

export const SYNCHRONOUS_FACTS: readonly SettingFact[] = readFacts(`
method|enum|any|any,first
number|integer|1||1|
dataDurability|enum|required|required,preferred
failoverQuorum|bool|off
`);

export const REPLICATION_SLOTS_FACTS: readonly SettingFact[] = readFacts(`
updateInterval|integer|30|s|1|
`);

export const HA_SLOTS_FACTS: readonly SettingFact[] = readFacts(`
enabled|bool|on
slotPrefix|string|_cnpg_
`);

/** Other parts of the spec; known, and left out. */
export const CLOUDNATIVE_PG_UNUSED: readonly string[] = [
  ...['instances', 'imageName', 'bootstrap', 'storage', 'walStorage', 'resources', 'affinity'],
  ...['backup', 'monitoring', 'managed', 'plugins', 'superuserSecret', 'enableSuperuserAccess'],
  ...['startDelay', 'primaryUpdateStrategy', 'primaryUpdateMethod', 'enablePDB', 'tablespaces'],
  ...['minSyncReplicas', 'maxSyncReplicas', 'replica', 'externalClusters', 'certificates'],
  ...['description', 'inheritedMetadata', 'imageCatalogRef', 'imagePullPolicy', 'schedulerName'],
  ...['imagePullSecrets', 'postgresUID', 'postgresGID', 'nodeMaintenanceWindow', 'logLevel'],
  ...['topologySpreadConstraints', 'priorityClassName', 'serviceAccountTemplate', 'env', 'envFrom'],
  ...['projectedVolumeTemplate', 'ephemeralVolumeSource', 'ephemeralVolumesSizeLimit'],
  ...['seccompProfile', 'podSecurityContext', 'securityContext'],
  ...['podSelectorRefs', 'serviceAccountName'],
];

/** Fields within modelled parts of the spec that the model does not use, by their parent's path. */
export const CLUSTER_NESTED_UNUSED: Readonly<Record<string, readonly string[]>> = {
  probes: ['startup'],
  'probes.liveness': PROBE_UNUSED,
  'probes.readiness': [...PROBE_UNUSED, 'type', 'maximumLag'],
  primaryLease: ['releasedLeaseDurationSeconds'],
  'replicationSlots.highAvailability': ['synchronizeLogicalDecoding'],
  'postgresql.synchronous': [
    ...['maxStandbyNamesFromCluster', 'standbyNamesPre', 'standbyNamesPost'],
    ...['nodeFailureDomainKeys', 'podFailureDomainKeys'],
  ],
};

/** The same of its `postgresql`. */
export const CLUSTER_POSTGRESQL_UNUSED: readonly string[] = [
  ...['parameters', 'pg_hba', 'pg_ident', 'syncReplicaElectionConstraint', 'ldap', 'extensions'],
  ...['shared_preload_libraries', 'promotionTimeout', 'enableAlterSystem'],
];

/** What the operator sets in each server's configuration (pkg/postgres/configuration.go). */
export const CLOUDNATIVE_PG_PARAMETERS = {
  max_replication_slots: 32,
  wal_keep_size: 512 * 1024 * 1024,
  wal_log_hints: true,
  wal_sender_timeout: 5_000_000_000,
  wal_receiver_timeout: 5_000_000_000,
} as const;
