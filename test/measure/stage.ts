import { FaultEvents } from '../../src/faults/events.ts';
import { HaEvents } from '../../src/ha/events.ts';
import type { DiskUsage } from '../../src/hardware/disk.ts';
import type { HostState } from '../../src/hardware/host.ts';
import { SECOND, Trace } from '../../src/kernel/index.ts';
import { Measures } from '../../src/measure/measures.ts';
import type {
  Observed,
  ObservedBackend,
  ObservedLockOwner,
  ObservedSlot,
  ObservedTable,
} from '../../src/measure/observed.ts';
import { Detail } from '../../src/postgres/detail.ts';
import { PostgresEvents, SERVER_STATES, type ServerState } from '../../src/postgres/events.ts';
import type { HolderKind } from '../../src/postgres/procarray/index.ts';
import { CPU, WAIT_EVENTS } from '../../src/postgres/waits.ts';
import { type Branch, History } from '../../src/postgres/wal/timeline.ts';
import { WorkloadEvents } from '../../src/workload/events.ts';

const IDLE_CARD = { bitsPerSecond: 1e9, burstBitsPerSecond: 1e9, sentBits: 0, creditBits: () => 0 };

const NO_USE: DiskUsage = {
  at: 0,
  reads: 0,
  writes: 0,
  fsyncs: 0,
  bytesRead: 0,
  bytesWritten: 0,
  busyTime: 0,
  served: 0,
  waitTime: 0,
  taken: [],
  balances: [],
};

/** A host as plain numbers. */
class StageHost {
  readonly name: string;
  readonly cores = 2;
  state: HostState = 'up';
  readonly cpu = { servers: 2, served: 0, idle: 0, switches: 0, switchTime: 0 };
  readonly memory = { kills: 0 };
  diskShare = 0;
  readonly disk = { totalOccupiedBytes: 0, usage: () => NO_USE, utilization: () => this.diskShare };
  private readonly listeners: ((reachable: boolean) => void)[] = [];

  constructor(name: string) {
    this.name = name;
  }

  onReachabilityChange(listener: (reachable: boolean) => void): void {
    this.listeners.push(listener);
  }

  become(state: HostState): void {
    this.state = state;
    for (const listener of this.listeners) listener(state === 'up');
  }
}

/** A server as plain numbers that a test sets directly. */
export class StageServer {
  readonly name: string;
  readonly index: number;
  readonly host: StageHost;
  readonly group = { frozen: false };
  state: ServerState = 'shut down';
  stateSince = 0;
  readonly settings = { default_transaction_read_only: false };
  readonly wal: {
    branch: Branch;
    insertLsn: number;
    written: number;
    flushed: { value: number };
    lostUpTo: number;
    records: number;
    bytes: number;
    flushes: number;
    images: number;
    imageBytes: number;
    buffersFull: number;
    segments: { bytes: number };
    archiver: { archived: number; failed: number };
  };
  readonly waits = { total: new Float64Array(WAIT_EVENTS.length + 1) };
  readonly procArray = {
    snapshotTime: 0,
    parents: { hits: 0, reads: 0 },
    array: { snapshots: 0, observers: [], holder: (): Holder => null },
  };
  readonly memory = { used: 0 };
  readonly checkpointer = { timed: 0, requested: 0 };
  readonly storage = {
    tables: [] as ObservedTable[],
    database: {
      nextXid: 3,
      multixacts: { age: 0, members: 0, nextId: 0, nextOffset: 0 },
      catalog: [],
      partitions: { isAttached: () => true },
      compressed: new Map(),
    },
    pool: {
      hits: 0,
      reads: 0,
      extensions: 0,
      accesses: 0,
      pagesByFile: () => new Map<number, number>(),
    },
    cache: { oneOf: 1 },
    fileOf: (relation: number) => relation,
    sampled: null,
    written: { checkpointer: 0, bgwriter: 0, backend: 0 },
  };
  readonly autovacuum = { statistics: [], limits: { refusals: 0 }, multixactRefusals: 0 };
  readonly temporary = { files: 0, pages: 0 };
  lockWaits = 0;
  slots: Observed['instances'][number]['server']['slots'] = {
    all: [],
    find: () => undefined,
    statusOf: () => null,
    safeBytesOf: () => null,
  };
  deadlocks = 0;
  readonly backends: ObservedBackend[] = [];
  readonly locks = { owners: [] as ObservedLockOwner[] };

  constructor(name: string, index: number, branch: Branch) {
    this.name = name;
    this.index = index;
    this.host = new StageHost(name);
    const flushed = { value: 0 };
    const counts = { records: 0, bytes: 0, flushes: 0, images: 0, imageBytes: 0, buffersFull: 0 };
    const files = { segments: { bytes: 0 }, archiver: { archived: 0, failed: 0 } };
    this.wal = {
      branch,
      insertLsn: 0,
      written: 0,
      flushed,
      lostUpTo: 0,
      ...counts,
      ...files,
    };
  }

  /** Sets the end of its WAL, all of it flushed. */
  stand(lsn: number): void {
    this.wal.insertLsn = this.wal.written = this.wal.flushed.value = lsn;
  }
}

type Holder = { readonly since: number; readonly kind: HolderKind } | null;

interface StageInstance {
  readonly server: StageServer;
  readonly senders: { standby: number; sent: number }[];
  readonly syncRep: Observed['instances'][number]['syncRep'];
  readonly replay: {
    readonly position: { value: number };
    readonly redo: { readonly time: StageStartup };
  };
}

/** A startup process that gains a second of CPU time on every sample. */
class StageStartup {
  readonly total = new Float64Array(32);
  readonly wait = {
    settle: () => {
      this.total[CPU]! += SECOND;
    },
  };
  coreDelay = 0;
}

export interface StageOptions {
  readonly servers?: number;
  readonly managed?: boolean;
  readonly warmup?: number;
  readonly duration?: number;
  readonly victims?: readonly (readonly number[])[];
  readonly rate?: number | null;
  readonly prices?: readonly (number | null)[];
  readonly version?: number;
}

/** Reads are transaction 0, writes 1; sessions 0 to 3 are of `app`, 4 and 5 of `batch`. */
const TRANSACTIONS = [
  {
    name: 'lookup',
    index: 0,
    writes: false,
    statements: 1,
    execution: () => ({ start: () => {}, next: () => null }),
  },
  {
    name: 'transfer',
    index: 1,
    writes: true,
    statements: 5,
    execution: () => ({ start: () => {}, next: () => null }),
  },
] as const;

/** A run that a test scripts in seconds. The first server is primary, the others standbys. */
export class Stage {
  readonly clock = { now: 0 };
  readonly trace = new Trace(this.clock);
  readonly postgres = new PostgresEvents(this.trace);
  readonly workload = new WorkloadEvents(this.trace);
  readonly ha = new HaEvents(this.trace);
  readonly faults = new FaultEvents(this.trace);
  readonly history = new History();
  readonly instances: StageInstance[];
  readonly groups: (Observed['groups'][number] & { queueLength: number })[];
  readonly addresses: Observed['addresses'][number][] = [];
  readonly packets = { sent: 0, delivered: 0, dropped: 0, waiting: 0 };
  readonly observed: Observed;

  constructor(options: StageOptions = {}) {
    const { servers = 2, managed = true, warmup = 0, duration = 100, rate = null } = options;
    const first = this.history.begin('pg1');
    this.instances = Array.from({ length: servers }, (_, index) => ({
      server: new StageServer(`pg${index + 1}`, index, first),
      senders: [],
      syncRep: { released: new Detail(), waitingSince: null, configuredAt: 0 },
      replay: { position: { value: 0 }, redo: { time: new StageStartup() } },
    }));
    this.instances.forEach(({ server }, index) => {
      server.state = index === 0 ? 'primary' : 'hot standby';
    });
    const mix = TRANSACTIONS.map((script) => ({ script, weight: 1 }));
    const group = (name: string, index: number, firstSession: number, sessions: number) => ({
      options: { name, index, firstSession, sessions, rate, connectionPerTransaction: false, mix },
      queueLength: 0,
      lentTimes: [0],
    });
    this.groups = [group('app', 0, 0, 4), group('batch', 1, 4, 2)];
    this.observed = {
      clock: this.clock,
      postgres: this.postgres,
      workload: this.workload,
      ha: this.ha,
      faults: this.faults,
      instances: this.instances,
      clusterOf: this.instances.map(() => 0),
      branches: this.history.branches,
      groups: this.groups,
      transactions: TRANSACTIONS,
      hosts: this.instances.map(({ server }) => server.host),
      addresses: this.addresses,
      isProxied: true,
      packets: this.packets,
      network: { cardOf: () => IDLE_CARD, usedPaths: () => [] },
      faultVictims: options.victims ?? [],
      initialLeader: managed ? 0 : -1,
      leaderTtl: managed ? 30 * SECOND : null,
      leaderCycle: 10 * SECOND,
      recoveryBound: 60 * SECOND,
      postgresVersion: options.version ?? 18,
      warmup: warmup * SECOND,
      duration: duration * SECOND,
      charges: (options.prices ?? []).map((dollars) => ({
        category: 'instances',
        subject: 'pg',
        item: 'host',
        price: { key: 'host', unit: 'month', dollars, source: null, date: null, isEstimate: true },
        usage: { kind: 'fixed', quantity: 1 },
      })),
    };
  }

  /** Adds a backend to the first server, with its snapshot state and wait accounting callback. */
  addBackend(entry: Partial<ObservedBackend['proc']['entry']>, settle = () => {}): void {
    const idle = { executing: false, hasTransactionSnapshot: false };
    const none = { snapshot: { xmin: 0 }, oldestSeen: { since: 0 } };
    const proc = { entry: { ...idle, ...none, ...entry } };
    this.server(0).backends.push({ wait: { settle }, proc });
  }

  /** Adds a table with the given row counts to the first server. */
  addTable(name: string, heap: Partial<ObservedTable['heap']>): void {
    const none = { pages: 0, live: 0, dead: 0, inserted: 0, removed: 0, newestRemovedXid: 0 };
    const statistics = { deadInStatistics: 0, rowsPerPage: 1 };
    const changed = { census: () => ({ live: 0, dead: 0 }) };
    this.server(0).storage.tables.push({
      definition: { name, relation: 0, indexes: [] },
      heap: { ...none, ...statistics, changed, ...heap },
      indexes: [],
    });
  }

  /** Gives the first server its only replication slot. */
  addSlot(given: Partial<ObservedSlot> & Pick<ObservedSlot, 'name' | 'restartLsn'>): void {
    const slot = { isTemporary: false, owner: null, catalogXmin: { xid: 0 }, ...given };
    const server = this.server(0);
    server.slots = { ...server.slots, all: [slot], find: () => slot };
    this.postgres.slot.emit(0, 0, slot.owner === null ? 0 : 1);
  }

  server(index: number): StageServer {
    return this.instances[index]!.server;
  }

  /** Sets the clock for the steps that follow. */
  at(seconds: number): this {
    this.clock.now = Math.round(seconds * SECOND);
    return this;
  }

  state(index: number, state: ServerState): void {
    this.server(index).state = state;
    this.postgres.state.emit(index, SERVER_STATES.indexOf(state));
  }

  /** A commit record is inserted, ending at the position. */
  insert(index: number, lsn: number): void {
    const { wal } = this.server(index);
    wal.insertLsn = lsn;
    this.postgres.committed.emit(index, wal.branch.index, lsn);
  }

  flush(index: number, lsn: number): void {
    const { wal } = this.server(index);
    wal.written = wal.flushed.value = lsn;
    wal.insertLsn = Math.max(wal.insertLsn, lsn);
    this.postgres.flushed.emit(index, lsn);
  }

  /** Inserts, flushes and acknowledges a commit on the server's timeline. */
  commit(index: number, lsn: number, session = 0): void {
    this.insert(index, lsn);
    this.flush(index, lsn);
    this.tell(index, lsn, session);
  }

  tell(index: number, lsn: number, session = 0, unreplicated = 0): void {
    const { branch } = this.server(index).wal;
    this.workload.commitAcknowledged.emit(session, branch.index, lsn, unreplicated);
  }

  /** The standby has received, flushed and replayed everything up to here. */
  replicate(standby: number, lsn: number): void {
    this.server(standby).stand(lsn);
    this.instances[standby]!.replay.position.value = lsn;
  }

  crash(index: number, keeps: number, power = false): void {
    const server = this.server(index);
    if (power) server.host.state = 'off';
    server.stand(keeps);
    this.state(index, 'crashed');
    if (power) server.host.become('off');
  }

  promote(index: number): Branch {
    const { server } = this.instances[index]!;
    const branch = this.history.fork(server.wal.branch, server.wal.insertLsn, server.name);
    server.wal.branch = branch;
    this.postgres.promoted.emit(index, branch.index, branch.forkLsn);
    this.state(index, 'primary');
    return branch;
  }

  /** A closed-loop transaction from its start to its answer. */
  transact(session: number, transaction: number, starts: number, ends: number): void {
    this.at(starts).workload.invoked.emit(session, transaction);
    const latency = Math.round((ends - starts) * SECOND);
    this.at(ends).workload.acknowledged.emit(session, transaction, latency, latency);
  }
}

/** Runs a scripted run and measures it. */
export function play(options: StageOptions, steps: (stage: Stage, measures: Measures) => void) {
  const stage = new Stage(options);
  const measures = new Measures(stage.observed);
  steps(stage, measures);
  const { metrics, series } = measures.finish();
  const get = (name: string) => {
    if (!metrics.has(name)) throw new Error(`no metric is called ${name}`);
    return metrics.get(name)!;
  };
  return { get, metrics, series };
}
