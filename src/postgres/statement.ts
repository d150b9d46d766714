import type { Nanoseconds } from '../kernel/time.ts';
import type { Access } from './access.ts';
import type { VacuumStatement } from './autovacuum/command.ts';
import type { CursorCommand } from './cursors.ts';
import type { ForeignKeyCheck } from './foreign-keys.ts';
import type { AdvisoryCall } from './locking/advisory-locks.ts';
import type { RowLockMode } from './locking/lock-modes.ts';
import type { Lsn } from './lsn.ts';
import type { PartitionCommand } from './partitioning/command.ts';
import type { PartitionJob } from './partitioning/jobs.ts';
import type { Opens } from './partitioning/opening.ts';
import type { Routing } from './partitioning/routing.ts';
import type { RowKey } from './partitioning/strays.ts';
import type { NodeUsage } from './plan/node-usage.ts';
import type { QueryPlan } from './plan/plan-work.ts';
import type { Isolation } from './procarray/entry.ts';
import type { ResultRow } from './result-row.ts';
import type { StatementRoutines } from './routines.ts';
import type { SessionEffects } from './session-effects.ts';
import type { SessionValues } from './session-settings.ts';
import type { TableCommand } from './table-command.ts';
import type { Branch } from './timeline.ts';

/** The statements whose processor time a machine's profile tells. */
export type MeasuredVerb = 'begin' | 'select' | 'update' | 'insert' | 'commit' | 'rollback';

/** What a statement does. Issue by issue the planner takes this over; the messages stay. */
export type Verb =
  | MeasuredVerb
  | 'delete'
  | 'set'
  | 'savepoint'
  | 'release'
  | 'rollback to'
  /** SELECT pg_last_wal_replay_lsn() */
  | 'replay position'
  | 'alter'
  | 'lock'
  | 'vacuum'
  | 'checkpoint'
  /** Of cursors. */
  | 'declare'
  | 'fetch'
  | 'close'
  | 'prepare transaction'
  | 'commit prepared'
  | 'rollback prepared';

/** A table as statements name it: its place among the database's, and what updates change. */
export interface Relation {
  readonly index: number;
  readonly name: string;
  /** From the first to the last byte of the row that an update changes. */
  readonly changedBytes: number;
  readonly isPartition?: boolean;
}

/** The fate of one transaction's commit, filled in by the server: the simulator's own knowledge. */
export class CommitRecord {
  branch: Branch | null = null;
  lsn: Lsn = 0;
  /** The wait for synchronous standbys ended without them: committed here, perhaps nowhere else. */
  unreplicated = false;
}

/** Keys of several rows: from one to another, both included, one by one, or of no number yet. */
export type Keys =
  | { readonly kind: 'range'; readonly first: number; readonly last: number }
  | { readonly kind: 'list'; readonly list: readonly number[] }
  /** New ones, by COPY. */
  | { readonly kind: 'copy'; readonly count: number };

/** What SET, SET LOCAL, SET TRANSACTION and BEGIN's options set. */
export interface TransactionSettings extends Partial<SessionValues> {
  readonly isolation?: Isolation;
  /** RESET, or SET ... TO DEFAULT: the settings that get their value of the session's start. */
  readonly resets?: readonly (keyof SessionValues)[];
  /** SET without LOCAL: it goes on holding if the transaction commits. */
  readonly isForSession?: boolean;
}

/** What a statement is beyond its verb, its table and one key. */
export interface StatementDetails {
  /**
   * Its rows, if it does not stop at the one of its key: several, all in a sequential scan, those
   * of the entries that its access names, those of several partitions, or what a plan finds.
   */
  readonly rows: Keys | 'all' | 'entries' | 'parts' | 'plan' | null;
  readonly plan: QueryPlan | null;
  /** The same for each of several partitions, in the order of the plan. */
  readonly parts: readonly Statement[];
  /** On partitions: all that its plan opens before it begins; null: its table alone. */
  readonly opens: Opens | null;
  /** ALTER TABLE ... ATTACH or DETACH PARTITION, DROP TABLE: of the statement's table. */
  readonly command: PartitionCommand | null;
  /** VACUUM: of which tables, and how. */
  readonly vacuum: VacuumStatement | null;
  /** LOCK TABLE, or ALTER TABLE where it leaves the rows as they are: of the statement's table. */
  readonly tableCommand: TableCommand | null;
  /** SELECT pg_advisory_lock(key) and its like; the statement has no table. */
  readonly advisory: AdvisoryCall | null;
  /** What foreign keys want to know, or to do, of each row that it changes. */
  readonly foreignKeys: readonly ForeignKeyCheck[];
  /** The functions, triggers and rules that it runs. */
  readonly routines: StatementRoutines | null;
  /** What of an extension is called: of pg_partman or TimescaleDB. */
  readonly job: PartitionJob | null;
  /** INSERT into a partitioned table: to which partition its rows go. */
  readonly routing: Routing | null;
  /** UPDATE of the partition key: to which partition its rows go. */
  readonly movesTo: Routing | null;
  /** DELETE: the rows go to another partition. */
  readonly isMove: boolean;
  /** INSERT into a default partition: the row's key. */
  readonly strayKey: RowKey;
  /** By which index it finds them; null: by the first one, that of the key. */
  readonly access: Access | null;
  /** SELECT ... FOR: the lock that it takes of its rows; UPDATE: if it is not the usual one. */
  readonly rowLock: RowLockMode | null;
  /** UPDATE: from the first to the last byte of the row that changes. */
  readonly changedBytes: number;
  /** UPDATE: the numbers of the indexes whose columns it sets. */
  readonly changedIndexes: readonly number[];
  /** UPDATE: the numbers of the out-of-line columns that it sets. */
  readonly changedValues?: readonly number[];
  /** The numbers of the out-of-line columns that it needs of its one row. */
  readonly fetchedValues?: readonly number[];
  /** INSERT: the key is the new row's own, where there may be such a row already. */
  readonly isKeyGiven: boolean;
  /** ON CONFLICT DO NOTHING, or DO UPDATE; an error without it. */
  readonly onConflict: 'error' | 'nothing' | 'update';
  /** What SELECT ... FOR does about a row that somebody else has: also NOWAIT, SKIP LOCKED. */
  readonly lockedRows: 'wait' | 'error' | 'skip';
  /** ORDER BY without an index: the sorted columns' bytes of each row; 0: nothing is sorted. */
  readonly sortedBytes: number;
  readonly settings: TransactionSettings | null;
  /** pg_sleep, set_config, NOTIFY and the like. */
  readonly effects: SessionEffects | null;
  /** Where the server reports the row that it returned; null: the client does not read it. */
  readonly result: ResultRow | null;
  /** SAVEPOINT, RELEASE, ROLLBACK TO: of which name. */
  readonly savepoint: string | null;
  /** DECLARE, whose query is the plan, FETCH and CLOSE. */
  readonly cursor: CursorCommand | null;
  /** The name of a prepared transaction. */
  readonly gid: string | null;
}

/** What a statement has used, filled in by the server: the simulator's own knowledge. */
export interface StatementUsage {
  /** Accesses to pages that were in shared buffers, and pages read into them. */
  hits: number;
  reads: number;
  /** Partitions that it has looked into. */
  partitions: number;
  /** From the first lock of the planner to its plan, with what it read of the catalogs. */
  planning: Nanoseconds;
  /** From there to the answer, without the receiving and sending of messages. */
  execution: Nanoseconds;
  /** EXPLAIN (ANALYZE): each node of its plan, and the time from its first step to its last. */
  analyzed?: AnalyzedUsage;
}

export interface AnalyzedUsage {
  nodes: readonly NodeUsage[];
  time: Nanoseconds;
}

/** A statement as the client sends it. */
export interface Statement {
  readonly type: 'statement';
  readonly verb: Verb;
  readonly relation: Relation | null;
  readonly key: number;
  readonly prepared: boolean;
  /** With what may end in a commit: COMMIT, and outside of a block what may write. */
  readonly commit: CommitRecord | null;
  /** Null for one row with nothing special about it. */
  readonly details: StatementDetails | null;
  /** Null where nobody asks. */
  readonly usage: StatementUsage | null;
  /** The session that says it, by its number over all groups; the simulator's own knowledge. */
  session: number;
}

export * from './errors.ts';
export * from './messages.ts';
