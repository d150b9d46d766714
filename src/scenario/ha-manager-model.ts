import type { HealthCheckSettings } from '../ha/aws/settings.ts';
import type { ManagerOptions } from '../ha/cloudnative-pg/instance-manager.ts';
import type { AutoFailoverSettings } from '../ha/pg-auto-failover/settings.ts';
import type { RepmgrSettings } from '../ha/repmgr/settings.ts';
import type { Nanoseconds } from '../kernel/time.ts';
import type { DurationSpec } from './law.ts';

/**
 * An HA manager other than Patroni, with the settings from its scenario section. To add one, add a
 * type here and an entry in the `ha-managers.ts` of `resolve/`, `build/` and `schema/`.
 */
export type HaManagerSpec = HaManagerNeeds &
  (OnCallSpec | AutoFailoverSpec | CloudNativePgSpec | RepmgrSpec | RdsSpec | AuroraSpec);

/** The resources and capabilities that an HA manager declares besides its settings. */
export interface HaManagerNeeds {
  /** Cost-free hosts to create, one per purpose and zone. */
  readonly machines?: readonly { readonly use: string; readonly zone: string }[];
  /** Servers on which Postgres is not running in normal operation. */
  readonly idle?: readonly string[];
  /** The name of its per-server daemon, as used in fault targets such as `pg1.repmgrd`. */
  readonly agent?: string;
  /** Whether it supports the `switchover` fault. */
  readonly switchesOver?: boolean;
}

/** The endpoints (`SECTION.NAME`) that each HA manager maintains for clients. */
export const HA_MANAGER_ADDRESSES: Readonly<Record<string, readonly string[]>> = {
  cloudnative_pg: ['rw', 'ro', 'r'],
};

/** An on-call operator who is paged and fails over by hand. */
export interface OnCallSpec extends HaManagerNeeds {
  readonly kind: 'on_call';
  /** The zone where monitoring runs. */
  readonly zone: string;
  readonly interval: Nanoseconds;
  readonly holdsFor: Nanoseconds;
  readonly response: DurationSpec;
}

/** pg_auto_failover: a monitor, and a keeper on each server. */
export interface AutoFailoverSpec extends HaManagerNeeds {
  readonly kind: 'pg_auto_failover';
  /** The host of the monitor. */
  readonly monitor: string;
  readonly settings: AutoFailoverSettings;
  /** Settings by server name. */
  readonly nodes: ReadonlyMap<string, NodeSettings>;
}

export interface NodeSettings {
  /** A node with priority 0 is never promoted. */
  readonly candidatePriority: number;
  /** Whether the node can be a synchronous standby. */
  readonly replicationQuorum: boolean;
}

/** The CloudNativePG operator, in a Kubernetes cluster with one server per node. */
export interface CloudNativePgSpec extends HaManagerNeeds, ManagerOptions {
  readonly kind: 'cloudnative_pg';
  /** The host of the API server and the operator. */
  readonly host: string;
}

/** repmgr: a repmgrd on each server, and an optional witness. */
export interface RepmgrSpec extends HaManagerNeeds {
  readonly kind: 'repmgr';
  /** The host of the witness. */
  readonly witness: string | null;
  readonly settings: RepmgrSettings;
  /** Ordered by node id, with the witness last. */
  readonly nodes: ReadonlyMap<string, RepmgrNodeSettings>;
}

export interface RepmgrNodeSettings {
  /** A node with priority 0 is never promoted. */
  readonly priority: number;
  /** A node does not fail over if it sees no other node in the primary's location. */
  readonly location: string;
}

/** The AWS control plane, with one host in each of `zones`. */
interface AwsSpec extends HaManagerNeeds {
  readonly zones: readonly string[];
  readonly health: HealthCheckSettings;
}

export interface RdsSpec extends AwsSpec {
  readonly kind: 'rds';
  /** Multi-AZ DB instance or Multi-AZ DB cluster. */
  readonly deployment: 'instance' | 'cluster';
  /** Time from the failover decision until Postgres starts on the volume's other copy. */
  readonly attachment: DurationSpec;
}

export interface AuroraSpec extends AwsSpec {
  readonly kind: 'aurora';
  /** Failover tiers, 0 to 15, of each server. */
  readonly tiers: ReadonlyMap<string, number>;
  /** Time from the failover decision until a reader has restarted as the writer. */
  readonly restart: DurationSpec;
  /** Time to replace the host of a failed writer that has no reader. */
  readonly hostReplacement: DurationSpec;
  /** The zones of the storage nodes. */
  readonly storageZones: readonly string[];
}
