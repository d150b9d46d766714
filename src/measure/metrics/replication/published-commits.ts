import {
  ABORTED,
  COMMIT_TIME,
  COMMITTED,
  type ContentKind,
  WalContentsReader,
} from '../../../postgres/wal/contents.ts';
import * as rows from '../../../postgres/wal/decodable.ts';
import type { Branch } from '../../../postgres/wal/timeline.ts';
import type { ObservedServer } from '../../observed.ts';

export interface ObservedPublication {
  publishes(change: { readonly kind: rows.RowChangeKind; readonly relation: number }): boolean;
}

/** Identifies a commit by LSN and time, because diverging histories can reuse an LSN. */
export type CommitKey = string;

export function commitKey(lsn: number, at: number): CommitKey {
  return `${lsn}/${at}`;
}

export interface PublishedCommit {
  readonly lsn: number;
  readonly at: number;
  readonly isPublished: boolean;
}

/**
 * Reads the commits of a publisher's surviving history from WAL after the run, to find what a
 * subscriber should have received. It decodes independently, so it can catch omissions in the
 * model's decoder.
 */
export class PublishedCommits {
  private readonly reader: WalContentsReader;
  private readonly publication: ObservedPublication;
  /** For each open transaction, whether each of its changes is published. */
  private readonly open = new Map<number, boolean[]>();
  private xid = 0;
  private at = 0;

  constructor(branch: Branch, publication: ObservedPublication) {
    this.reader = new WalContentsReader(branch, 'decodable');
    this.publication = publication;
  }

  /** Registers a new branch, which may become the surviving history. */
  noticeFork(branch: Branch): void {
    this.reader.noticeFork(branch);
  }

  *read({ wal }: ObservedServer): Iterable<PublishedCommit> {
    const { reader } = this;
    reader.follow(wal.branch);
    while (reader.next(wal.flushed.value)) {
      const commit = this.take(reader.kind, reader.value, reader.lsn);
      reader.advance();
      if (commit !== null) yield commit;
    }
  }

  private take(kind: ContentKind, value: number, lsn: number): PublishedCommit | null {
    if (kind === rows.OF_TRANSACTION) this.xid = value;
    else if (kind === rows.ROW_INSERTED) this.change('insert', value);
    else if (kind === rows.ROW_UPDATED) this.change('update', value);
    else if (kind === rows.ROW_DELETED) this.change('delete', value);
    else if (kind === rows.ROWS_KEPT) this.changesOf(this.xid).length = value;
    else if (kind === COMMIT_TIME) this.at = value;
    else if (kind === ABORTED) this.open.delete(value);
    else if (kind === COMMITTED) {
      const isPublished = this.open.get(value)?.includes(true) ?? false;
      this.open.delete(value);
      return { lsn, at: this.at, isPublished };
    }
    return null;
  }

  private change(kind: rows.RowChangeKind, value: number): void {
    const relation = rows.relationOf(value);
    const about = { kind, relation, row: rows.rowIn(value) };
    this.changesOf(this.xid).push(this.publication.publishes(about));
  }

  private changesOf(xid: number): boolean[] {
    const changes = this.open.get(xid) ?? [];
    this.open.set(xid, changes);
    return changes;
  }
}
