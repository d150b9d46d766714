import { HeldXid, NO_XID, type Xid } from './ordered-xids.ts';
import { Snapshot } from './snapshot.ts';

export type Isolation = 'read committed' | 'repeatable read' | 'serializable';

/** A backend's entry in the ProcArray: its state as others see it (proc.h: PGPROC). */
export class ProcEntry {
  readonly own: HeldXid;
  readonly oldestSeen: HeldXid;
  /** The snapshot taken last; READ COMMITTED takes one for each statement. */
  readonly snapshot = new Snapshot();
  /** The database it is connected to, by number. */
  readonly database: number;
  isolation: Isolation = 'read committed';
  /** The number of transactions ended, which serves as a virtual transaction ID. */
  transactions = 0;
  /** The newest id of its transaction's subtransactions. */
  lastSubxid: Xid = NO_XID;
  /** The number of subtransaction IDs. */
  subxids = 0;
  /** Its snapshots do not hold back the horizon, as for lazy VACUUM and logical decoding. */
  ignored = false;
  connected = false;
  /** A statement is being executed with the snapshot. */
  executing = false;
  /** The transaction has taken a snapshot that lasts until its end. */
  hasTransactionSnapshot = false;
  /** The xmin of each open cursor's snapshot, in the order of opening; most never have one. */
  cursors: Xid[] | null = null;

  constructor(name: string | number, database = 0) {
    this.own = new HeldXid('backend', name);
    this.oldestSeen = new HeldXid('backend', name);
    this.database = database;
  }

  /** Its transaction's id, `NO_XID` before the first write. */
  get xid(): Xid {
    return this.own.xid;
  }

  /** The oldest ID that its snapshots may see as running, which holds back cleanup. */
  get xmin(): Xid {
    return this.oldestSeen.xid;
  }

  get hasXid(): boolean {
    return this.own.xid !== NO_XID;
  }
}
