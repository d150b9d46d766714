/**
 * CPU costs of server processes as plain data: a `CostProfile` per host, which a scenario sets with
 * `hardware.X.profile`, and the lookup tables that a running server uses.
 *
 * The defaults were measured on PostgreSQL 15.18, one core of a 2.6 GHz AMD EPYC, pgbench scale 10
 * with fillfactor 80, everything cached and one client on the same core, using the kernel's
 * accounting of backend CPU time. Per transaction with the prepared protocol: select-only 10.3 us,
 * simple-update 44.8, tpcb-like 66.7, BEGIN and END alone 10.7. Statement costs are the
 * differences. Parsing and planning are fitted to the ratios between the protocols on PostgreSQL 15
 * and 18 (`validation/fidelity/protocols`).
 *
 * Each step of a process has one fixed cost. `load-costs.ts` adds terms for remote clients, TLS and
 * large tables. The host's cores then add cold caches and apply their speed (`hardware/cores/`).
 */
import { MICROSECOND, MILLISECOND, type Nanoseconds } from '../kernel/index.ts';
import { DEFAULT_IO_COSTS, type IoCosts } from './io-costs.ts';
import { type LoadCosts, NO_LOAD } from './load-costs.ts';
import type { MeasuredVerb, Verb } from './protocol/statement.ts';

/** CPU time of one kind of statement on cached pages, beyond that of its message. */
export interface StatementCost {
  /** Parsing, analysing and planning: paid again for each execution in the simple protocol. */
  readonly plan: Nanoseconds;
  /** Execution, including cached page accesses and WAL insertion. */
  readonly execute: Nanoseconds;
}

/** The costs of parsing and planning beyond a statement's `plan`, on the reference host. */
export interface PlanningCosts {
  /** Multiplies `PlanningWork`, whose terms give the proportions between a statement's parts. */
  readonly workFactor: number;
  /** Reading both ends of a joined column's index (selfuncs.c: get_actual_variable_range). */
  readonly joinedIndex: Nanoseconds;
  readonly writtenColumn: Nanoseconds;
  /** A clause such as FOR UPDATE. */
  readonly rowLock: Nanoseconds;
  /**
   * An unnamed statement of the extended protocol has more messages, and its trees are copied into
   * the plan cache. That takes a fixed time, and a share of its further planning.
   */
  readonly unnamed: Nanoseconds;
  readonly unnamedShare: number;
}

/** A host's CPU costs in nanoseconds. Per-byte costs may be fractional. */
export interface CostProfile extends IoCosts {
  /** The terms for remote clients, TLS and large tables; `NO_LOAD` if absent. */
  readonly load?: LoadCosts;
  /** Multipliers for the reference host's per-row and planning costs; see `FURTHER_ROWS`. */
  readonly rowScale?: number | undefined;
  readonly planningScale?: number | undefined;
  /** Receiving a message, answering it, and the dispatch between. */
  readonly message: Nanoseconds;
  readonly statements: Readonly<Record<MeasuredVerb, StatementCost>>;
  readonly planning: PlanningCosts;
  /** Ending a transaction that wrote: commit record, commit log, ProcArray, locks. */
  readonly commit: Nanoseconds;
  /** Rechecking a row after waiting for its lock. */
  readonly recheck: Nanoseconds;
  /** The postmaster's fork, one at a time. */
  readonly fork: Nanoseconds;
  /** Backend initialization, which the client waits for. */
  readonly backendStart: Nanoseconds;
  /** Extra cost of a backend's first query, which fills the catalog caches. */
  readonly firstQuery: Nanoseconds;
  /** Backend exit, which no client waits for. */
  readonly backendExit: Nanoseconds;
  /** The system calls of a WAL flush, before the device's time. */
  readonly flush: Nanoseconds;
  /** Work of kernel threads during a flush, on any core. */
  readonly flushInKernel: Nanoseconds;
  /** Waking a process that sleeps on its semaphore; charged to the lock's releaser. */
  readonly wake: Nanoseconds;
  /** Sleeping and resuming (a system call and two context switches); charged to the sleeper. */
  readonly sleep: Nanoseconds;
  /** Waking a process that sleeps on its latch (a signal); charged to the setter. */
  readonly latch: Nanoseconds;
  /** Writing WAL to the OS cache: the call, and each 8 KiB page that it copies. */
  readonly walWrite: Nanoseconds;
  readonly walPageWrite: Nanoseconds;
  /** One walsender iteration: waking, reading WAL from the cache, sending. */
  readonly walSender: Nanoseconds;
  /** One walsender iteration that processes pending replies. */
  readonly walSenderReply: Nanoseconds;
  /** One walreceiver iteration: waking, receiving, writing to the file, the first reply. */
  readonly walReceiver: Nanoseconds;
  /** A walreceiver's status report after an fsync or a wake-up. */
  readonly walReceiverReply: Nanoseconds;
  /** Waking the startup process for a batch of records. */
  readonly redoWake: Nanoseconds;
  /** Replaying a record whose page is in shared buffers: per record, and per byte. */
  readonly replayRecord: Nanoseconds;
  readonly replayPerByte: number;
  /** Extra replay cost of a new page that comes whole from WAL and is not in shared buffers. */
  readonly replayNewPage: Nanoseconds;
  /** Crash recovery per WAL byte, including first touches of the new shared memory. */
  readonly redoPerByte: number;
  /** A full-page image: finding its hole, its checksum and its copy. */
  readonly fullPageImage: Nanoseconds;
  /** A backend's first touch of 64 kB of shared buffers; not charged with huge pages. */
  readonly pageFault: Nanoseconds;
  /** Finding and pinning a cached page in a scan, beyond the statement's base cost. */
  readonly pageHit: Nanoseconds;
  /** Reading a page from the OS cache: system call, copy and eviction of the victim buffer. */
  readonly pageRead: Nanoseconds;
  /** Writing a page to the OS cache in the checkpointer or bgwriter. */
  readonly pageWrite: Nanoseconds;
}

/**
 * Measured on PostgreSQL 15.18 with primary and standby on one dedicated core that never idles, one
 * simple-update client, and scheduler accounting per process and context switch. The walsender
 * takes 16.5 us to send, 5.7 to process a reply and 5.6 more per backend it wakes. The walreceiver
 * takes 17 to receive, write and report, 18.5 after the fsync (excluding its system calls) and 15
 * to report replay. The startup process takes 16.5. The cold-cache slowdown (1.15 to 1.75 times,
 * from the model in `hardware/cores/`) is divided out. An asynchronous simple-update took 52 us on
 * that host and 44.8 on the reference host.
 *
 * Replaying a cached backlog took 0.9 us per simple-update record, 0.5 per INSERT and 4 to 10 per
 * full-page image, on a host half as fast at simple-update. Bulk-load pages took 6.4 ns per byte,
 * over half of it in the kernel, because the file grows and memory is touched for the first time,
 * as after a crash (`redoPerByte`).
 */
const REPLICATION = {
  latch: 4 * MICROSECOND,
  walSender: 9 * MICROSECOND,
  walSenderReply: 4 * MICROSECOND,
  walReceiver: 9 * MICROSECOND,
  walReceiverReply: 12 * MICROSECOND,
  redoWake: 6.2 * MICROSECOND,
  replayRecord: 0.45 * MICROSECOND,
  replayPerByte: 0.4,
  replayNewPage: 46 * MICROSECOND,
} as const;

/** The revision of `DEFAULT_COSTS`, which a fit and a calibration record as `cost_model`. */
export const COST_MODEL = 2;

export const DEFAULT_COSTS: CostProfile = {
  message: 4 * MICROSECOND,
  statements: {
    begin: { plan: 0, execute: 1 * MICROSECOND },
    select: { plan: 14 * MICROSECOND, execute: 6.5 * MICROSECOND },
    update: { plan: 19 * MICROSECOND, execute: 8 * MICROSECOND },
    insert: { plan: 10 * MICROSECOND, execute: 5 * MICROSECOND },
    commit: { plan: 0, execute: 1 * MICROSECOND },
    rollback: { plan: 0, execute: 1 * MICROSECOND },
  },
  planning: {
    workFactor: 1.55,
    joinedIndex: 10 * MICROSECOND,
    writtenColumn: 1 * MICROSECOND,
    rowLock: 7 * MICROSECOND,
    unnamed: 5 * MICROSECOND,
    unnamedShare: 0.15,
  },
  commit: 5 * MICROSECOND,
  recheck: 3 * MICROSECOND,
  fork: 500 * MICROSECOND,
  // Reconnecting for each select (local trust, one client) took 1.78 to 1.87 ms to connect, 0.56 to
  // 0.58 ms for the first select, and 3.76 to 3.85 ms of CPU time in all.
  backendStart: 1.25 * MILLISECOND,
  firstQuery: 0.55 * MILLISECOND,
  backendExit: 1.5 * MILLISECOND,
  flush: 10 * MICROSECOND,
  flushInKernel: 0, // included in the device's time unless calibrated
  wake: 2 * MICROSECOND, // half of a message's 4 us (a wake-up, a sleep and the dispatch)
  sleep: 2 * MICROSECOND,
  walWrite: 2 * MICROSECOND,
  walPageWrite: 1 * MICROSECOND, // pg_test_fsync: 1 us for a write of 8 kB
  ...REPLICATION,
  redoPerByte: 6.1, // 96 MB took 0.59 s on one core (PostgreSQL 15, image-rich WAL)
  fullPageImage: 12 * MICROSECOND, // after a checkpoint 10 us more for 0.72 images (PostgreSQL 15)
  pageFault: 0, // virtual machines took 4 to 11 us; zero unless calibrated
  pageHit: 100,
  pageRead: 1.5 * MICROSECOND, // pread of 8 kB from the cache: 1.47 us in the mean
  ...DEFAULT_IO_COSTS,
  // CHECKPOINT of 40,817 pages took the checkpointer 62.7 ms twice; 113 with a cold OS cache.
  pageWrite: 1.5 * MICROSECOND,
};

/**
 * Marginal CPU costs in nanoseconds, mostly per row after a statement's first. Measured on
 * PostgreSQL 15 (one EPYC core, 1,000,000 cached accounts, EXPLAIN ANALYZE without timing, minimum
 * of twelve) as the slope from 1 to 1,001 rows. Adjacent rows (BETWEEN): 80 ns read, 410 locked,
 * 2,770 updated, 320 deleted. Scattered rows (IN): 4,500 read. count(*): 45 ms. On other hosts,
 * `PLANNING_COSTS` follow the profile's `planningScale`, `STATEMENT_COSTS` the cost of a prepared
 * single-row SELECT with its message, and the rest `rowScale`. That SELECT also stands in for a
 * scale that the profile lacks.
 */
export const FURTHER_ROWS = {
  select: 80,
  lock: 410,
  update: 2_770,
  insert: 2_770,
  delete: 320,
  /**
   * Passing over a row's old versions: one index entry, and each version in its chain, in addition
   * to `pageHit`. PostgreSQL 15.18, EXPLAIN of a SELECT after 12,000 updates under a held snapshot,
   * 1 to 180 versions per page: 448 to 651 us, or 118 to 190 with long chains.
   */
  staleEntry: 30,
  staleVersion: 12,
  /** Extra cost of a row that needs its own index descent and heap page. */
  scattered: 4_400,
  /**
   * A COPY row, and one of its index entries: 600,000 rows of three integers took 356 and 403 ms,
   * 200,000 with a primary key 406 and 428 (PostgreSQL 15.18 on a busy host).
   */
  copied: 630,
  entered: 1_450,
  /**
   * PostgreSQL 15.18, CPU time by log_statement_stats. A key that is extracted for a GIN index, or
   * sorted when the pending list is cleaned up: 128,000 keys took 35 ms to insert. A row of the
   * pending list, for each key of a search: 3 ms for 8,000 rows and two keys. A byte that pglz
   * compresses, and a fetched byte of an out-of-line value: 150 ms and 10 ms for 7.2 MB of text.
   */
  ginKey: 270,
  pendingRow: 175,
  compressedByte: 19,
  fetchedByte: 1.4,
  scanned: 45,
  /**
   * Planning with partitions: the partitioned table, each partition after the first, each of its
   * indexes, and each index that matches a condition. Inequalities cost a histogram lookup, and an
   * index probe at the histogram's ends. PostgreSQL 15.18 on a similar host (prepared SELECT: 10.8
   * us; planning a plain SELECT: 4 us), minimum of 20 to 40 EXPLAIN planning times, 1 to 200
   * partitions with 0, 1, 2 and 4 indexes.
   */
  partitionedPlanned: 4_000,
  partitionPlanned: 2_100,
  indexPlanned: 450,
  pathPlanned: 700,
  rangePlanned: 2_400,
  extremePlanned: 2_800,
  /**
   * Reopening a file to get its size: 1,000 to 2,500 files each took 3.1 to 4.3 us longer with
   * max_files_per_process 1,000 than with 19,000.
   */
  fileOpened: 4_000,
  /**
   * Initializing and ending the scan of one more partition (same server, 10 to 100 partitions, a
   * fixed key). In the extended protocol each execution returns the scans' memory to the kernel,
   * which costs 1.75 page faults of 1.9 us per partition.
   */
  partition: 1_900,
  partitionMemory: 3_300,
  /**
   * A page missing from the CPU caches: 100 rows on 100 pages of a 270 MB table took 182 us in
   * pgbench with random keys and 42 with fixed keys; 170 to 260 and 30 in EXPLAIN with pauses.
   */
  coldPage: 1_400,
  /**
   * Nodes above scans, per row: filtering, aggregating, finding a hash group, creating one, and
   * ending a sorted group. From differences between queries on 1,000,000 and 100,000 rows of 96
   * bytes (PostgreSQL 15, two runs on a shared host).
   */
  filtered: 40,
  aggregated: 10,
  hashed: 20,
  newGroup: 550,
  sortedGroup: 90,
  /** Joins, per row: hash build, hash probe, merge, and output. */
  hashBuilt: 95,
  hashProbed: 65,
  merged: 25,
  joined: 10,
  /** A rescan of the inner side, and a Memoize hit. */
  rescan: 170,
  memoized: 95,
  /** A numeric key comparison, copying a row into a sort, and returning a row from memory. */
  compared: 11,
  collected: 40,
  given: 15,
  /** Writing a tuple to a temporary file and reading it back, excluding page I/O. */
  spilled: 100,
  /** A tuple that a worker sends to its leader. */
  sent: 100,
  /**
   * Compressing and decompressing one column value. Delta Simple-8b takes 1 to 8 ns and 1 to 1.3;
   * floating-point XOR takes 2.5 and 1.7 (C implementations of the papers, -O2, 1,000 values, same
   * host). TimescaleDB's own code was not measured.
   */
  compressed: 5,
  decompressed: 1.5,
  /** Forking, initializing and ending a parallel worker. One with no work took 6.6 ms. */
  worker: 6_600_000,
  /** Locking and releasing one table or index of a cached plan. */
  relationLocked: 90,
  /**
   * A backend's first opening of a table, and of an index: the difference between a session's first
   * and second EXPLAIN, 100 partitions with 0, 1, 2 and 4 indexes.
   */
  tableOpened: 38_000,
  indexOpened: 16_000,
  /** ATTACH, DETACH and DROP, per sibling partition: 0.61 ms with 500, 0.16 with 10. */
  siblingRead: 900,
  /** A foreign key's query for one row (`foreign-keys.ts`); with partitions it is also planned. */
  foreignKey: 2_700,
  referenced: 4_200,
  foreignKeyPlanned: 16_600, // in addition to `partitionedPlanned`
  /**
   * Inside PL/pgSQL (`routines.ts`): a step without SQL, a call, and a query or a change of one row
   * by its key. Backend CPU time of loops on PostgreSQL 15, least of four runs, per iteration:
   * 53 ns with one assignment (six steps here), 298 with a call, 2,500 with a SELECT and 5,300 with
   * an UPDATE.
   */
  routineStep: 9,
  routineCall: 225,
  routineQuery: 2_400,
  routineChange: 5_250,
  /**
   * Logical decoding, per WAL byte, record and writing transaction, plus per published row and sent
   * transaction. Then the apply worker's insert (excluding index entries), update and delete.
   * Measured on 15.18 pairs, minimum of five runs of 2,000 to 8,000 rows, normalized to a scan's 45
   * ns per row: rows of 30 to 1,500 bytes, with and without an index, singly and batched.
   */
  decodedByte: 1.2,
  decodedRecord: 900,
  decodedCommit: 3_500,
  published: 2_100,
  sentTransaction: 6_000,
  appliedInsert: 1_500,
  appliedUpdate: 3_300,
  appliedDelete: 2_950,
  /** A row that COPY TO writes: four columns of 97 bytes, five runs of 200,000: 190 to 330 ns. */
  copiedOut: 250,
} as const;

type Further = keyof typeof FURTHER_ROWS;

const PLANNING_COSTS: readonly Further[] = [
  'partitionedPlanned',
  'partitionPlanned',
  'indexPlanned',
  'pathPlanned',
  'rangePlanned',
  'extremePlanned',
  'foreignKeyPlanned',
  'tableOpened',
  'indexOpened',
  'siblingRead',
];

/** Work that starts an executor or calls the kernel, as a short statement does. */
const STATEMENT_COSTS: readonly Further[] = [
  'fileOpened',
  'partition',
  'partitionMemory',
  'worker',
  'relationLocked',
  'foreignKey',
  'referenced',
  'routineQuery',
  'routineChange',
  'decodedCommit',
  'sentTransaction',
];

/** The client's 4096 rounds of SCRAM-SHA-256: its own CPU time, 2 to 5 ms. */
export const SCRAM_CLIENT_TIME = 3 * MILLISECOND;

type ByVerb = Readonly<Record<Verb, Nanoseconds>>;

/** A host's costs as a running server uses them: whole statements by command and protocol. */
export interface Costs extends CostProfile {
  readonly load: LoadCosts;
  readonly planningScale: number;
  readonly rowScale: number;
  /** The time of a prepared single-row SELECT, as a multiple of the reference host's. */
  readonly statementScale: number;
  /** CPU time of one statement on an open connection, without that of a commit which writes. */
  statement(verb: Verb, prepared: boolean): Nanoseconds;
  /** The planner's part of `statement` in the simple protocol. */
  planner(verb: Verb): Nanoseconds;
  /** The executor's part of `statement`. */
  executor(verb: Verb): Nanoseconds;
  /** CPU time of one of `FURTHER_ROWS`. It is fractional: round the sum before serving it. */
  furtherRow(kind: Further): number;
  /** CPU time of redo after a crash. */
  redo(bytes: number): Nanoseconds;
  /** CPU time of replaying `records` WAL records on a standby. */
  replay(records: number, bytes: number): Nanoseconds;
}

export function costsOf(profile: CostProfile): Costs {
  const prepared = table(profile, false);
  const simple = table(profile, true);
  const scale = oneSelect(profile) / oneSelect(DEFAULT_COSTS);
  const { rowScale = scale, planningScale = scale } = profile;
  const scaleOf = (kind: Further) => {
    if (PLANNING_COSTS.includes(kind)) return planningScale;
    return STATEMENT_COSTS.includes(kind) ? scale : rowScale;
  };
  const kinds = Object.keys(FURTHER_ROWS) as Further[];
  const further = Object.fromEntries(
    kinds.map((kind) => [kind, FURTHER_ROWS[kind] * scaleOf(kind)]),
  );
  return {
    statement: (verb, isPrepared) => (isPrepared ? prepared[verb] : simple[verb]),
    executor: (verb) => Math.round(prepared[verb] - profile.message),
    planner: (verb) => Math.round((simple[verb] - prepared[verb]) * PLANNER_SHARE),
    furtherRow: (kind) => further[kind]!,
    redo: (bytes) => Math.round(bytes * profile.redoPerByte),
    replay: (records, bytes) =>
      Math.round(records * profile.replayRecord + bytes * profile.replayPerByte),
    ...profile,
    load: profile.load ?? NO_LOAD,
    planningScale,
    rowScale,
    statementScale: scale,
  };
}

/**
 * The planner's share of parsing, analysis, rewriting and planning. EXPLAIN reported 3.5 to 4 us
 * for a single-row SELECT that took 8 to 10 us longer in the simple protocol than prepared.
 */
const PLANNER_SHARE = 0.4;

/** CPU time of a prepared single-row SELECT, the directly measured figure that scales hosts. */
function oneSelect({ message, statements }: CostProfile): Nanoseconds {
  return message + statements.select.execute;
}

/**
 * Cost of a DELETE by key relative to an UPDATE. PostgreSQL 15, 1,000,000 rows in shared buffers,
 * 60,000 asynchronous autocommit statements in one session, backend CPU time, median of three runs:
 * UPDATE 25.8 us and DELETE 22.6; prepared 19.9 and 18.2, of which messages and commit are 9.
 */
const DELETE_OF_UPDATE = 0.82;

/**
 * Cost of a single-row FETCH or a CLOSE relative to BEGIN, excluding messages. PostgreSQL 15.18,
 * backend CPU time over 4,000 transactions, minimum of six runs: BEGIN 9.5 us, a single-row SELECT
 * 49, its DECLARE 44, FETCH 17, CLOSE 17.
 */
const OF_CURSOR = 4;

/*
 * Each two-phase command costs as much as a writing COMMIT. On the same server an UPDATE took 95 us
 * with COMMIT, 143 with PREPARE TRANSACTION and COMMIT PREPARED, and 140 rolled back.
 */

/** Builds a cost table. Commands are always in the same order, so all tables share one shape. */
function table({ message, statements, commit }: CostProfile, plans: boolean): ByVerb {
  const of = (verb: MeasuredVerb, share = 1) => {
    const { plan, execute } = statements[verb];
    return Math.round(message + share * (execute + (plans ? plan : 0)));
  };
  return {
    begin: of('begin'),
    select: of('select'),
    update: of('update'),
    insert: of('insert'),
    commit: of('commit'),
    rollback: of('rollback'),
    delete: of('update', DELETE_OF_UPDATE),
    set: of('begin'),
    savepoint: of('begin'),
    release: of('begin'),
    'rollback to': of('rollback'),
    'replay position': of('select'),
    alter: of('begin'), // plus costs in `table-command.ts`, `partitioning/definition.ts`
    lock: of('begin'),
    vacuum: of('begin'), // plus the cost of its pages
    checkpoint: of('begin'), // it waits for the checkpointer
    declare: of('select'),
    fetch: of('begin', OF_CURSOR), // plus the cost of its plan
    close: of('begin', OF_CURSOR),
    'prepare transaction': of('commit') + commit,
    'commit prepared': of('commit') + commit,
    'rollback prepared': of('commit') + commit,
  };
}
