/**
 * The DDL that a cluster has committed, with each commit's position in the WAL.
 *
 * Every server sees the column changes that its own WAL holds, so a standby sees one once it has
 * replayed it. Rows are shared by all servers (`database.ts`), so a change of them is undone when a
 * server whose timeline lacks it becomes the primary, and made again if its timeline returns.
 */
import type { ColumnChange } from '../heap/changed-columns.ts';
import type { Lsn } from '../lsn.ts';
import type { Server } from '../server.ts';
import { type Branch, contains, wasCut } from '../wal/timeline.ts';
import type { Transaction } from '../xact/transaction.ts';
import type { TransactionChanges } from '../xact/transaction-changes.ts';

/** A session that runs DDL or looks up columns. */
export interface SchemaSession {
  readonly server: Server;
  readonly transaction: Transaction;
  readonly changes: TransactionChanges;
}

export interface CommitPosition {
  readonly branch: Branch;
  readonly lsn: Lsn;
  /** The length of `branch.cuts` at the commit. */
  readonly cuts: number;
}

/** Exchanges the shared state with the one that it last replaced, for a new primary. */
export type Exchange = (primary: Server) => void;

/** A column's type, or the column of the original schema whose type it has. Null if dropped. */
export type ColumnType = string | { readonly of: string } | null;

interface ColumnVersion {
  readonly type: ColumnType;
  /** The transaction that makes the change; only it sees the change until `commit` is set. */
  readonly author: Transaction;
  commit: CommitPosition | null;
}

/** The latest changes that can be undone. Each may keep a whole table in memory. */
const KEPT_CHANGES = 256;

/** Views and foreign keys are versioned as the columns of this table, which does not exist. */
const OBJECTS = -1;

export class SchemaHistory {
  /** The versions of each changed column, oldest first, by table index and column name. */
  readonly columns = new Map<number, Map<string, ColumnVersion[]>>();
  private readonly shared: { commit: CommitPosition; exchange: Exchange; isUndone: boolean }[] = [];

  /** Records a change of shared state. Call it when the session's transaction has committed. */
  committed(session: SchemaSession, exchange: Exchange): void {
    this.shared.push({ commit: positionOf(session), exchange, isUndone: false });
    if (this.shared.length > KEPT_CHANGES) this.shared.shift();
  }

  /** Undoes the changes that the primary's timeline lacks, and makes again those that it has. */
  follow(primary: Server): void {
    const lacks = this.shared.map(({ commit }) => !hasCommit(primary, commit));
    const first = this.shared.findIndex(({ isUndone }, at) => isUndone !== lacks[at]);
    if (first < 0) return;
    // Each change builds on those before it, so all later ones are unwound first.
    for (const change of this.shared.slice(first).reverse()) {
      if (!change.isUndone) change.exchange(primary);
    }
    for (let at = first; at < this.shared.length; at++) {
      const change = this.shared[at]!;
      change.isUndone = lacks[at]!;
      if (!change.isUndone) change.exchange(primary);
    }
  }

  /** Changes a column in the session's transaction. */
  changeColumn(session: SchemaSession, table: number, change: ColumnChange): void {
    const { adds, drops, retypes, type } = change;
    const name = adds ?? retypes;
    const renamed = drops === null ? null : this.typeOf(session, table, drops);
    if (drops !== null) this.addVersion(session, table, drops, null);
    if (name !== undefined) this.addVersion(session, table, name, type ?? renamed ?? { of: name });
  }

  /** The type of a column as the session sees it. */
  typeOf({ server, transaction }: SchemaSession, table: number, column: string): ColumnType {
    const versions = this.columns.get(table)?.get(column);
    const version = versions?.findLast(({ author, commit }) => {
      return commit === null ? author === transaction : hasCommit(server, commit);
    });
    return version === undefined ? { of: column } : version.type;
  }

  /** Creates or drops a view or a foreign key in the session's transaction. */
  changeObject(session: SchemaSession, object: string, exists: boolean): void {
    this.addVersion(session, OBJECTS, object, exists ? object : null);
  }

  /** Whether the session sees a view or a foreign key as the schema defines it. */
  stateOf(session: SchemaSession, object: string): 'original' | 'replaced' | 'dropped' {
    const version = this.typeOf(session, OBJECTS, object);
    return version === null ? 'dropped' : typeof version === 'string' ? 'replaced' : 'original';
  }

  private addVersion(session: SchemaSession, table: number, name: string, type: ColumnType): void {
    const columns = this.columns.get(table) ?? new Map<string, ColumnVersion[]>();
    const versions = columns.get(name) ?? [];
    const version: ColumnVersion = { type, author: session.transaction, commit: null };
    this.columns.set(table, columns.set(name, versions));
    versions.push(version);
    const commit = () => {
      version.commit = positionOf(session);
    };
    session.changes.define(commit, 0, () => versions.splice(versions.lastIndexOf(version), 1));
  }
}

/** The position of the commit that ends now. COMMIT PREPARED is taken to end the WAL. */
export function positionOf({ server: { wal }, transaction }: SchemaSession): CommitPosition {
  const lsn = transaction.hasCommitted ? transaction.commit.recordEnd : wal.insertLsn;
  return { branch: wal.branch, lsn, cuts: wal.branch.cuts.length };
}

/** Whether a server has written or replayed a commit. */
export function hasCommit(server: Server, { branch, lsn, cuts }: CommitPosition): boolean {
  const end = server.inRecovery ? server.replayPosition() : Number.POSITIVE_INFINITY;
  return contains(server.wal.branch, end, branch, lsn) && !wasCut(branch, lsn, cuts);
}

/** The object that stands for all functions and triggers; a script that changes one replaces it. */
export const STORED_ROUTINES = 'routines';
