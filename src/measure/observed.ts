import type { Cache } from '../caching/cache.ts';
import type { DeferredWrite } from '../caching/node.ts';
import type { FaultEvents } from '../faults/events.ts';
import type { HaEvents } from '../ha/events.ts';
import type { DiskUsage } from '../hardware/disk.ts';
import type { HostState } from '../hardware/host.ts';
import type { Nanoseconds } from '../kernel/time.ts';
import type { Detail } from '../postgres/detail.ts';
import type { PostgresEvents, ServerState } from '../postgres/events.ts';
import type { Lsn } from '../postgres/lsn.ts';
import type { HolderKind, HorizonObserver } from '../postgres/procarray/ordered-xids.ts';
import type { StatementMeter } from '../postgres/protocol/statement-meter.ts';
import type { WalStatus } from '../postgres/wal/retention.ts';
import type { Branch } from '../postgres/wal/timeline.ts';
import type { ShardedDatabase } from '../sharding/nodes.ts';
import type { ClientGroupOptions, Progress } from '../workload/clients.ts';
import type { WorkloadEvents } from '../workload/events.ts';
import type { Script } from '../workload/script.ts';
import type { Session } from '../workload/session.ts';
import type { Charge } from './charges.ts';
import type { KnownDelays } from './uncertainty/known-delays.ts';

/*
 * Read-only views of a run for measurement: its events and the readable state of its components.
 * The model's classes satisfy these interfaces structurally.
 */

export interface ObservedHost {
  readonly name: string;
  readonly cores: number;
  readonly state: HostState;
  readonly cpu: {
    readonly servers: number;
    readonly served: Nanoseconds;
    readonly idle: Nanoseconds;
    /** Total core time available so far, if the number of cores can change. */
    readonly offered?: Nanoseconds;
    /** The number of context switches; `switchTime` is their total cost. */
    readonly switches?: number;
    readonly switchTime?: Nanoseconds;
  };
  /** `kills` counts processes ended by the OOM killer. */
  readonly memory: { readonly kills: number };
  readonly disk: {
    readonly totalOccupiedBytes: number;
    usage(): DiskUsage;
    utilization(since: DiskUsage): number;
  };
  onReachabilityChange(listener: (reachable: boolean) => void): void;
}

export interface ObservedPath {
  readonly from: ObservedHost & { readonly zone: string };
  readonly to: ObservedHost & { readonly zone: string };
  /** The time that sending has taken; 0 if the path's bandwidth is not limited. */
  readonly busyTime: Nanoseconds;
}

export interface ObservedNetwork {
  /** Returns the network card of the host's machine, which its containers share. */
  cardOf(host: ObservedHost): {
    readonly bitsPerSecond: number;
    readonly burstBitsPerSecond: number;
    readonly sentBits: number;
    creditBits(now: Nanoseconds): number;
  };
  usedPaths(): readonly ObservedPath[];
}

export interface ObservedTable {
  readonly definition: {
    readonly name: string;
    readonly parent?: string;
    readonly isColumnar?: boolean;
    readonly relation: number;
    readonly indexes: readonly { readonly relation: number }[];
    readonly gins?: readonly { readonly relation: number }[];
  };
  readonly heap: {
    readonly pages: number;
    readonly live: number;
    readonly dead: number;
    /** Row versions ever created; `removed` counts those that pruning and vacuum removed. */
    readonly inserted: number;
    readonly removed: number;
    /** The newest xmax among the removed versions. */
    readonly newestRemovedXid: number;
    /** Live and dead versions, counted page by page. */
    readonly changed: { census(): { readonly live: number; readonly dead: number } };
    readonly deadInStatistics: number;
    readonly rowsPerPage: number;
  };
  readonly indexes: readonly { readonly pages: number }[];
  readonly gins?: readonly { readonly pages: number }[];
  readonly toast?: { readonly table: { readonly pages: number } } | null;
}

/** A heavyweight lock: each holder's modes as a bit mask, and the wait queue in order. */
export interface ObservedLock {
  readonly kind: string;
  readonly id: number;
  readonly holders: ReadonlyMap<object, number>;
  readonly queue: readonly ObservedLockOwner[];
}

export interface ObservedLockOwner {
  readonly locks: readonly ObservedLock[];
  readonly waitLock: ObservedLock | null;
  readonly waitMode: number;
}

/** The hit ratio and its error when only one page in `oneOf` is tracked. */
export interface ObservedSample {
  readonly sample: { readonly oneOf: number; readonly counts: Float64Array };
  hitRatio(since: Float64Array): { readonly share: number; readonly error: number };
}

export interface ObservedSlot {
  readonly name: string;
  readonly kind?: 'physical' | 'logical';
  readonly isTemporary: boolean;
  readonly restartLsn: Lsn;
  readonly owner: object | null;
  /** A logical slot's catalog_xmin; 0 if it has none. */
  readonly catalogXmin: { readonly xid: number };
}

export interface ObservedSlots {
  /** Every slot ever created, by index. */
  readonly all: readonly ObservedSlot[];
  find(name: string): ObservedSlot | undefined;
  statusOf(slot: ObservedSlot): WalStatus | null;
  safeBytesOf(slot: ObservedSlot): number | null;
}

export interface ObservedServer {
  readonly name: string;
  readonly index: number;
  readonly host: ObservedHost;
  readonly group: { readonly frozen: boolean };
  readonly state: ServerState;
  readonly stateSince: Nanoseconds;
  /** The numbers of the clients' sessions for which it has run a statement. */
  readonly servedSessions?: ReadonlySet<number>;
  readonly settings: {
    readonly default_transaction_read_only: boolean;
    readonly max_standby_streaming_delay?: Nanoseconds;
    readonly recovery_min_apply_delay?: Nanoseconds;
  };
  /** The fraction of a table's dead rows that exists on this server's timeline. */
  deadShare?(table: number): number;
  readonly wal: {
    readonly branch: Branch;
    readonly insertLsn: Lsn;
    readonly written: Lsn;
    readonly flushed: { readonly value: Lsn };
    readonly lostUpTo: Lsn;
    /** Set if the WAL goes to a log service instead of the server's disk. */
    readonly remote?: object | null;
    readonly records: number;
    readonly bytes: number;
    readonly flushes: number;
    readonly images: number;
    readonly imageBytes: number;
    readonly buffersFull: number;
    readonly segments: { readonly bytes: number };
    readonly archiver: {
      readonly archived: number;
      readonly failed: number;
      /** Whether an attempt to archive would fail now. */
      readonly isCutOff?: boolean;
    };
  };
  readonly waits: { readonly total: ArrayLike<number> };
  readonly procArray: {
    readonly snapshotTime: Nanoseconds;
    readonly parents: { readonly hits: number; readonly reads: number };
    readonly array: {
      readonly observers: HorizonObserver[];
      readonly snapshots: number;
      holder(): { readonly since: Nanoseconds; readonly kind: HolderKind } | null;
    };
  };
  readonly memory: { readonly used: number };
  readonly checkpointer: { readonly timed: number; readonly requested: number };
  readonly storage: {
    /** Whether pages and WAL are on storage nodes instead of the host's disk. */
    readonly isSeparated?: boolean;
    readonly tables: readonly ObservedTable[];
    readonly database: {
      /** The cluster-wide value; a standby's own view lags behind it. */
      readonly nextXid: number;
      readonly multixacts: Readonly<Record<'age' | 'members' | 'nextId' | 'nextOffset', number>>;
      /** By table index. */
      readonly catalog: readonly { readonly relfrozenxid: number }[];
      readonly partitions: { isAttached(table: number, inSchema: boolean): boolean };
      readonly compressed: ReadonlyMap<number, { readonly rows: number }>;
    };
    readonly pool: {
      readonly hits: number;
      readonly reads: number;
      readonly extensions: number;
      /** Page accesses, counted independently by the callers. */
      readonly accesses: number;
      pagesByFile(): ReadonlyMap<number, number>;
    };
    /** One page in `oneOf` is tracked. */
    readonly cache: { readonly oneOf: number };
    fileOf(relation: number): number;
    /** Null if all pages are tracked. */
    readonly sampled: ObservedSample | null;
    readonly written: {
      readonly checkpointer: number;
      readonly bgwriter: number;
      readonly backend: number;
    };
  };
  readonly autovacuum: {
    readonly statistics: readonly {
      readonly analyzes: number;
      readonly autoanalyzes: number;
      readonly vacuumedPages: number;
    }[];
    readonly limits: { readonly refusals: number };
    readonly multixactRefusals: number;
  };
  /** Temporary files created beyond work_mem, and the pages written to them. */
  readonly temporary: { readonly files: number; readonly pages: number };
  readonly slots: ObservedSlots;
  readonly lockWaits: number;
  readonly deadlocks: number;
  /** Connections rejected at max_connections. */
  readonly refusedConnections?: number;
  readonly locks: { readonly owners: Iterable<ObservedLockOwner> };
  readonly backends: Iterable<ObservedBackend>;
}

export interface ObservedBackend {
  readonly wait: { readonly name: string; settle(): void };
  readonly meter?: Readonly<Pick<StatementMeter, 'statement' | 'startedAt'>>;
  readonly proc: {
    readonly entry: {
      readonly executing: boolean;
      readonly hasTransactionSnapshot: boolean;
      /** The latest snapshot; `oldestSeen.since` is when the backend began holding one. */
      readonly snapshot: { readonly xmin: number };
      readonly oldestSeen: { readonly since: Nanoseconds };
    };
  };
}

/** A startup process's time accounting (`replication/startup-time.ts`). */
export interface ObservedStartup {
  readonly wait: { settle(): void };
  readonly total: ArrayLike<Nanoseconds>;
  readonly coreDelay: Nanoseconds;
}

/** A member of a replicated cluster with the walsenders that serve its standbys. */
export interface ObservedInstance {
  readonly server: ObservedServer;
  /** `restoringFrom` is the time of the snapshot that the server is being restored from. */
  readonly data?: { readonly restoringFrom: Nanoseconds | null; readonly isEmpty: boolean };
  readonly replay: {
    /** The replay position, if the server is a standby. */
    readonly position: { readonly value: Lsn };
    /** Null on a server that has never been a standby and never had one. */
    readonly redo: { readonly time: ObservedStartup } | null;
  };
  /** Whether it is a standby that can never again stream from its upstream server. */
  readonly isStranded?: boolean;
  readonly senders: readonly { readonly standby: number; readonly sent: Lsn }[];
  readonly syncRep: {
    readonly released: Detail<[since: Nanoseconds, until: Nanoseconds]>;
    readonly waitingSince: Nanoseconds | null;
    readonly configuredAt: Nanoseconds;
  };
}

/** A component's state and the metric family that reads it. `ComponentFamily.of` creates it. */
export interface ObservedComponent {
  readonly family: object;
  readonly state: unknown;
}

export interface ObservedAddress {
  /** Since when this address has routed primary traffic to `host`; null if it does not. */
  leadsSince(host: ObservedHost): Nanoseconds | null;
}

export interface ObservedGroup {
  /** The total time for which shared pools have lent connections, by the index of their target. */
  readonly lentTimes: readonly Nanoseconds[];
  readonly options: Pick<
    ClientGroupOptions,
    | 'name'
    | 'index'
    | 'sessions'
    | 'firstSession'
    | 'rate'
    | 'schedule'
    | 'connectionPerTransaction'
    | 'limits'
    | 'retry'
    | 'mix'
    | 'pool'
  > &
    Partial<
      Pick<ClientGroupOptions, 'reconnect' | 'starts' | 'ends' | 'every' | 'think' | 'reread'>
    >;
  readonly sessions?: readonly Session[];
  /** The factor with which bills count a job's usage; null for steady load. */
  readonly jobWeight?: number | null;
  readonly openExecutions?: number;
  readonly timeAtWork?: Nanoseconds;
  readonly progress?: Progress;
  readonly queueLength: number;
}

/** A fault as the scenario has planned it. */
export interface ScheduledFault {
  /** What it does, as in the event log: `pg1 loses power`. */
  readonly text: string;
  /** The event that starts it; null if a time does. */
  readonly trigger: string | null;
  /** The time after which it is undone; null if it never is. */
  readonly lasts: Nanoseconds | null;
  /** Whether `for` can undo it. */
  readonly canEnd: boolean;
  /** Returns the time by which it has had its full effect. */
  completeAt(began: Nanoseconds): Nanoseconds;
  /** Whether it is over once it has begun. */
  readonly isMomentary: boolean;
  /** Whether it stops processes without ending them. */
  readonly freezes?: boolean;
  /** Whether it only gives servers additional work. */
  readonly isOnlyLoad?: boolean;
  /** Whether it asks the HA manager for another primary. */
  readonly asksForPrimary?: boolean;
  /** Whether an HA manager could take it for the failure of a server. */
  readonly mayCauseFailover: boolean;
}

/** The server that takes over from a publisher which a logical cutover has shut down. */
export interface Successor {
  readonly server: ObservedServer;
  /** It has every change up to this position in the publisher's WAL. */
  readonly lsn: Lsn;
}

export interface Observed {
  readonly clock: { readonly now: Nanoseconds };
  readonly postgres: PostgresEvents;
  readonly workload: WorkloadEvents;
  readonly ha: HaEvents;
  readonly faults: FaultEvents;
  /** The optional components that have metrics of their own. */
  readonly components?: readonly ObservedComponent[];
  /** By index. */
  readonly instances: readonly ObservedInstance[];
  /** The cluster (one primary and its standbys) of each server, by index; both count from 0. */
  readonly clusterOf: readonly number[];
  /** Every branch of the run; grows with each promotion. */
  readonly branches: readonly Branch[];
  readonly groups: readonly ObservedGroup[];
  /** By index. */
  readonly transactions: readonly Pick<Script, 'name' | 'index' | 'writes'>[];
  readonly hosts: readonly ObservedHost[];
  readonly network?: ObservedNetwork;
  /** Names and addresses that clients connect to. */
  readonly addresses: readonly ObservedAddress[];
  /** Returns the writes that were accepted on behalf of Postgres, to be committed later. */
  readonly deferredWrites?: () => readonly DeferredWrite[];
  readonly caches?: readonly Cache[];
  /** The failed health checks on which an HA manager may act much later. */
  readonly failedChecks?: readonly { server: string; from: Nanoseconds; until: Nanoseconds }[];
  /** Returns a lookup of why a durable commit's writes were discarded; it gives null if kept. */
  readonly discardedCommits?: () => (branch: number, lsn: number) => string | null;
  /** The nodes and distributed commits of a sharded database. */
  readonly sharded?: ShardedDatabase;
  /** The index of each shard's current node. It changes as shards move. */
  readonly shardPlacement?: readonly number[];
  /** Whether any client group connects through HAProxy. */
  readonly isProxied: boolean;
  /** Whether a server, by index, is stopped for inactivity, which is not an outage. */
  readonly isScaledToZero?: (server: number) => boolean;
  /** Returns the running successor of a server, by index; null if it has none. */
  readonly successorOf?: (server: number) => Successor | null;
  /** Packet counts over all connections; `waiting` packets await retransmission. */
  readonly packets: {
    readonly sent: number;
    readonly delivered: number;
    readonly dropped: number;
    readonly waiting: number;
  };
  /**
   * For each scheduled fault, the servers it affects, directly or through their hosts, agents,
   * zones or network links.
   */
  readonly faultVictims: readonly (readonly number[])[];
  /** By the index of the fault. */
  readonly schedule?: readonly ScheduledFault[];
  /** The index of the initial leader; -1 without an HA manager. */
  readonly initialLeader: number;
  /** The initial leaders of the second and later clusters that the HA manager runs. */
  readonly otherLeaders?: readonly number[];
  /** The leader key's TTL; null for an HA manager that detects failure without a lease. */
  readonly leaderTtl: Nanoseconds | null;
  /** The period at which the HA manager renews its leader key; null without a lease. */
  readonly leaderCycle: Nanoseconds | null;
  /** The time allowed after the last fault for writes and replication to recover. */
  readonly recoveryBound: Nanoseconds;
  /** The part of it in which the old primary may still run undisturbed; by default all of it. */
  readonly reactionBound?: Nanoseconds;
  /** The time after a fault in which a lost server may still be restarted or replaced. */
  readonly repairBound?: Nanoseconds;
  readonly postgresVersion: number;
  readonly warmup: Nanoseconds;
  readonly duration: Nanoseconds;
  /** Whether the offered load changes after the warm-up. */
  readonly loadVaries?: boolean;
  /** The same without rare jobs. */
  readonly usualLoadVaries?: boolean;
  /** Without them, transactions' times are not divided into their parts. */
  readonly delays?: KnownDelays;
  /** Everything that the run is billed for. */
  readonly charges: readonly Charge[];
}

/** The group of each session, by the session's number. */
export function groupsOfSessions(groups: readonly ObservedGroup[]): Int32Array {
  const end = Math.max(0, ...groups.map(({ options: o }) => o.firstSession + o.sessions));
  const groupOf = new Int32Array(end).fill(-1);
  groups.forEach(({ options }, group) => {
    groupOf.fill(group, options.firstSession, options.firstSession + options.sessions);
  });
  return groupOf;
}

/** `app/3` for the third session of the group `app`, as reports name it. */
export function sessionName(groups: readonly ObservedGroup[], session: number): string {
  const own = groups.find(({ options }) => {
    const place = session - options.firstSession;
    return place >= 0 && place < options.sessions;
  });
  return own ? `${own.options.name}/${session - own.options.firstSession + 1}` : `${session}`;
}
