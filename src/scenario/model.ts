import type { PatroniSettings, PatroniTags, WatchdogSettings } from '../ha/patroni-settings.ts';
import type { StonithSettings } from '../ha/stonith-settings.ts';
import type { StoreName } from '../ha/stores/catalog.ts';
import type { DiskSpec } from '../hardware/disk.ts';
import type { Instance } from '../hardware/presets/instances.ts';
import type { Nanoseconds } from '../kernel/time.ts';
import type { Promised } from '../measure/invariants/watches.ts';
import type { HbaLine } from '../postgres/host-based-authentication.ts';
import type { PostgresSettings, SettingValue } from '../postgres/settings.ts';
import type { ArchiveTarget } from '../postgres/wal/archive.ts';
import type { SemiSyncSettings } from '../replication/semi-sync.ts';
import type { HaproxySettings } from '../routing/haproxy-settings.ts';
import type { BrainSpec } from './brain-model.ts';
import type { Comparison } from './expression.ts';
import type { Fault } from './faults.ts';
import type { DurationLaw } from './law.ts';
import type { LogicalSpec } from './logical-model.ts';
import type { Profile } from './profile-model.ts';
import type { FaultKind } from './schema/faults.ts';
import type { ScenarioFile } from './schema/root.ts';
import type { Workload } from './workload-model.ts';

/**
 * A scenario with everything looked up and every default applied: plain data, the same for files
 * that say the same. Times are nanoseconds, sizes bytes, rates per second, shares between 0 and 1.
 * Maps are in natural order of their names (pg2 before pg10), in which components are created.
 * Settings of the tools keep the tools' names.
 */
export interface Scenario {
  readonly name: string;
  readonly title: string;
  /** Markdown. */
  readonly lesson: string;
  readonly seed: number;
  readonly duration: Nanoseconds;
  readonly warmup: Nanoseconds;
  readonly network: Network;
  /** Named machines of the file. */
  readonly hardware: ReadonlyMap<string, Machine>;
  /** Every machine that runs, named by the file or made for one server, pooler or member. */
  readonly hosts: ReadonlyMap<string, HostSpec>;
  readonly postgresVersion: number;
  /** How much of a pool is followed page by page, in bytes; `auto`: 1 GB of those above 16 GB. */
  readonly bufferSample: 'auto' | 'off' | number;
  readonly servers: ReadonlyMap<string, Server>;
  /** Servers that a name stands for: each server for itself, and X for X-1..X-N. */
  readonly groups: ReadonlyMap<string, readonly string[]>;
  /** Where finished WAL segments go, on servers that archive; null: the file does not say. */
  readonly archive: ArchiveTarget | null;
  readonly patroni: Patroni | null;
  /** Who leads where it is not Patroni; null: nobody. */
  readonly brain: BrainSpec | null;
  /** The store that agents keep their keys in. */
  readonly store: Store | null;
  /** What keeps a former leader from writing; none of it without Patroni. */
  readonly fencing: readonly FencingLayer[];
  readonly stonith: StonithSpec;
  readonly haproxy: Haproxy | null;
  readonly pgbouncer: ReadonlyMap<string, Pooler>;
  readonly routing: ReadonlyMap<string, Route>;
  readonly dns: ReadonlyMap<string, DnsSpec>;
  readonly vip: ReadonlyMap<string, VipSpec>;
  /** Publications, each with its subscriptions. */
  readonly logical: ReadonlyMap<string, LogicalSpec>;
  /** Sections that are read and checked, and not yet part of any model. */
  readonly other: OtherSections;
  readonly workload: Workload;
  /** In the order of the file. */
  readonly faults: readonly Fault[];
  readonly observe: readonly Comparison[];
  readonly expect: readonly Comparison[];
  /** Checks on the base, every variant and every sweep point. */
  readonly slo: readonly Comparison[];
  readonly sweepExpect: readonly Comparison[];
  readonly claims: readonly Claim[];
  readonly invariants: readonly Promised[];
  readonly alerts: readonly Alert[];
  readonly hunt: Hunt | null;
}

/**
 * `lease`: its agent demotes it when it cannot renew the leader key; `watchdog`: the machine is
 * reset if nobody feeds its device; `stonith`, `storage`: before somebody else promotes, the
 * machine is switched off and on, or its volume is taken away.
 */
export type FencingLayer = 'lease' | 'watchdog' | 'stonith' | 'storage';

export interface StonithSpec {
  readonly settings: StonithSettings;
  /** Servers that are given the controller of another one. */
  readonly hostMap: ReadonlyMap<string, string>;
  /** The share of calls that a controller does not answer. */
  readonly silence: number;
}

/** Zones and what lies between each two of them. */
export interface Network {
  readonly zones: ReadonlyMap<string, Zone>;
  /** Every unordered pair, also of a zone with itself, by `pathKey`. */
  readonly paths: ReadonlyMap<string, NetworkPath>;
}

export interface Zone {
  readonly name: string;
  readonly region: string;
}

export interface NetworkPath {
  readonly zones: readonly [string, string];
  readonly rtt: DurationLaw;
  /** Of one direction; null: only the hosts' own limits. */
  readonly bandwidthBitsPerSecond: number | null;
  /** Share of packets lost, each direction. */
  readonly loss: number;
}

/** What a machine is. */
export interface Machine {
  readonly name: string;
  readonly instance: Instance | null;
  /** What was measured of it, or is usual. */
  readonly profile: Profile;
  readonly cores: number;
  /** Hardware threads that share a core: 2 where a vCPU is half of one. */
  readonly threadsPerCore: 1 | 2;
  readonly memoryBytes: number;
  readonly networkBitsPerSecond: number;
  readonly networkBurstBitsPerSecond: number;
  readonly disk: DiskSpec;
  /** US dollars a month, instance and volume; null if nothing tells it. */
  readonly priceMonthly: number | null;
  /** The same of a managed database's server (`rds`, `aurora`). */
  readonly managedPriceMonthly: number | null;
}

export interface HostSpec {
  readonly name: string;
  readonly zone: string;
  readonly machine: Machine;
  /** The host that it runs on; its own name unless it is a container. */
  readonly host: string;
  /** False for a host that was made for a single server, pooler or member. */
  readonly named: boolean;
}

export interface Server {
  readonly name: string;
  /** The X of X-1..X-N; null for a server of its own. */
  readonly group: string | null;
  readonly zone: string;
  readonly host: string;
  readonly standbyOf: string | null;
  /** The primary at the head of its cluster; itself if it is one. */
  readonly primary: string;
  readonly storage: Storage;
  /** Streams through a physical slot on its upstream. */
  readonly slot: boolean;
  /** What `synchronous_standby_names` knows it by. */
  readonly applicationName: string;
  /** Its commits wait by MySQL's rule; null: by Postgres's. */
  readonly semiSync: SemiSyncSettings | null;
  /** pg_hba.conf; null: everybody may connect. */
  readonly hba: readonly HbaLine[] | null;
  readonly tags: PatroniTags;
  readonly settings: PostgresSettings;
  readonly version: number;
  readonly start: StartState;
}

export interface StartState {
  readonly buffers: 'warm' | 'cold';
  readonly osCache: 'warm' | 'cold';
  /** Transaction ids given out since the tables were last frozen; its primary's counts. */
  readonly xidAge: number;
  /** The multixact IDs and members in use; absent if not given. */
  readonly multixactAge?: number;
  readonly multixactMembers?: number;
  /** Present if no page needs a full-page image until the first checkpoint. */
  readonly areImagesLogged?: true;
}

export type Storage = NonNullable<ScenarioFile['servers'][string]['storage']>;

export interface Patroni {
  readonly version: string;
  readonly settings: PatroniSettings;
  readonly watchdog: WatchdogSettings;
}

export interface Store {
  readonly name: StoreName;
  readonly version: string;
  readonly members: readonly StoreMember[];
  /** Those of its kind. */
  readonly settings: object;
}

export interface StoreMember {
  readonly name: string;
  readonly zone: string;
  readonly host: string;
}

export interface Haproxy {
  readonly zone: string;
  /** Null: it costs nothing. */
  readonly host: string | null;
  readonly settings: HaproxySettings;
  /** Servers that have `backup` on their lines, behind both ports. */
  readonly backups: readonly string[];
  /** What `weight` on their lines says; 1 where there is none, and nobody is sent where it is 0. */
  readonly weights: ReadonlyMap<string, number>;
  /** The line that the agent of each server answers; null: nobody is asked. */
  readonly agentLine: string | null;
}

export interface Pooler {
  readonly name: string;
  readonly zone: string;
  readonly host: string;
  readonly target: ConnectTarget;
  readonly processes: number;
  readonly settings: Readonly<Record<string, SettingValue | null>>;
}

export interface Route {
  readonly name: string;
  readonly writes: ConnectTarget;
  /** Servers, in the order of the file. */
  readonly reads: readonly string[];
  readonly balance: 'random' | 'round-robin' | 'nearest' | 'least-lag';
  readonly readYourWrites:
    | { readonly kind: 'none' }
    | { readonly kind: 'lsn' }
    | { readonly kind: 'window'; readonly window: Nanoseconds };
  readonly maxLag: Nanoseconds | null;
}

/** A name in the DNS. */
export interface DnsSpec {
  /** The server that it names for good; null: whoever is primary. */
  readonly target: string | null;
  readonly ttl: Nanoseconds;
  readonly resolverCache: Nanoseconds;
  readonly update: Nanoseconds;
}

/** An address that moves with the primary. */
export interface VipSpec {
  readonly interval: Nanoseconds;
  readonly takeover: Nanoseconds;
}

/** What a client, a pooler or a route connects to. */
export type ConnectTarget =
  | { readonly kind: 'server'; readonly server: string }
  | { readonly kind: 'group'; readonly group: string; readonly servers: readonly string[] }
  | { readonly kind: 'haproxy'; readonly frontend: 'primary' | 'replica' }
  | { readonly kind: 'pgbouncer'; readonly pool: string }
  | { readonly kind: 'routing'; readonly route: string }
  | { readonly kind: 'proxysql'; readonly name: string }
  | { readonly kind: 'dns'; readonly name: string }
  | { readonly kind: 'vip'; readonly name: string }
  /** What `BRAIN_ADDRESSES` lists: `cloudnative_pg.rw`. */
  | { readonly kind: 'service'; readonly name: string }
  | LibpqTarget;

/** A connection string with libpq's names; null: libpq's default, which is not to bound it. */
export interface LibpqTarget {
  readonly kind: 'hosts';
  /** Servers, and what leads to one (`haproxy.PORT`, `dns.NAME`), as libpq tries them in order. */
  readonly hosts: readonly string[];
  readonly target_session_attrs: string;
  readonly load_balance_hosts: 'disable' | 'random';
  /** Not libpq's: of a program that goes through its hosts by itself. */
  readonly one_host_per_attempt: boolean;
  readonly connect_timeout: Nanoseconds | null;
  readonly tcp_user_timeout: Nanoseconds | null;
  readonly keepalives: boolean;
  readonly keepalives_idle: Nanoseconds | null;
  readonly keepalives_interval: Nanoseconds | null;
  readonly keepalives_count: number | null;
  readonly sslmode: string;
  readonly sslnegotiation: 'postgres' | 'direct';
}

/** A statement of a book, vendor or post, as data. */
export interface Claim {
  readonly id: string;
  readonly says: string;
  readonly source: string;
  /** The variant that it speaks of; null for the base. */
  readonly variant: string | null;
  readonly expect: readonly Comparison[];
}

/** A rule that is evaluated at intervals while the scenario runs; it names gauges as they are. */
export interface Alert {
  readonly name: string;
  readonly when: Comparison;
  readonly holdsFor: Nanoseconds;
  readonly every: Nanoseconds;
}

/** What a hunt may draw: what the topology promises to survive. */
export interface Hunt {
  /** Null: what the topology promises by itself. */
  readonly faults: readonly HuntedKind[] | null;
  /** Faults in one schedule. */
  readonly atMost: number;
  /** Of one schedule, recovery included; null: as long as it takes. */
  readonly duration: Nanoseconds | null;
}

export interface HuntedKind {
  readonly kind: FaultKind;
  /** What it may strike; null: whatever it can. */
  readonly targets: readonly string[] | null;
}

export type OtherSections = Pick<
  ScenarioFile,
  'proxysql' | 'cache' | 'citus' | 'shards' | 'multi_primary'
>;
