/**
 * The three positions of a logical slot (logical.c: LogicalIncreaseXminForSlot,
 * LogicalIncreaseRestartDecodingForSlot, LogicalConfirmReceivedLocation).
 *
 * `confirmedFlushLsn` follows the subscriber's flush reports. `restartLsn`, from which WAL is
 * retained, and `catalogXmin` advance only when decoding reaches a running-transactions record,
 * written every 15 s and at checkpoints. The new value is a candidate until the subscriber confirms
 * that record's LSN, and a pending candidate is not replaced.
 */
import type { Lsn } from '../../postgres/lsn.ts';
import { NO_XID, type Xid } from '../../postgres/procarray/ordered-xids.ts';

interface Candidate {
  /** The candidate takes effect once this LSN is confirmed. */
  readonly from: Lsn;
  readonly value: number;
}

export class SlotProgress {
  restartLsn: Lsn;
  confirmedFlushLsn: Lsn;
  catalogXmin: Xid;
  private xmin: Candidate | null = null;
  private restart: Candidate | null = null;

  constructor(restartLsn: Lsn, confirmedFlushLsn: Lsn, catalogXmin: Xid = NO_XID) {
    this.restartLsn = restartLsn;
    this.confirmedFlushLsn = confirmedFlushLsn;
    this.catalogXmin = catalogXmin;
  }

  /** Proposes `value` as catalog_xmin, from a running-transactions record that ends at `from`. */
  offerXmin(from: Lsn, value: Xid): void {
    if (value <= this.catalogXmin) return;
    if (from <= this.confirmedFlushLsn || this.xmin === null) this.xmin = { from, value };
    if (from <= this.confirmedFlushLsn) this.confirm(this.confirmedFlushLsn);
  }

  /** Proposes `value` as restart_lsn, from a running-transactions record that ends at `from`. */
  offerRestart(from: Lsn, value: Lsn): void {
    if (value <= this.restartLsn) return;
    if (from <= this.confirmedFlushLsn || this.restart === null) this.restart = { from, value };
    if (from <= this.confirmedFlushLsn) this.confirm(this.confirmedFlushLsn);
  }

  /** Copies the positions of another slot. Returns whether either LSN changed. */
  take({ restartLsn, confirmedFlushLsn, catalogXmin }: SlotProgress): boolean {
    const wasThere = this.restartLsn === restartLsn && this.confirmedFlushLsn === confirmedFlushLsn;
    this.restartLsn = restartLsn;
    this.confirmedFlushLsn = confirmedFlushLsn;
    this.catalogXmin = catalogXmin;
    return !wasThere;
  }

  /** Records the subscriber's flush position, which never moves backwards. */
  confirm(lsn: Lsn): void {
    if (lsn > this.confirmedFlushLsn) this.confirmedFlushLsn = lsn;
    if (this.xmin !== null && this.xmin.from <= lsn) {
      this.catalogXmin = this.xmin.value;
      this.xmin = null;
    }
    if (this.restart !== null && this.restart.from <= lsn) {
      this.restartLsn = this.restart.value;
      this.restart = null;
    }
  }
}
