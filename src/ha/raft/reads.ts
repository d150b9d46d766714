import type { NodeId } from './messages.ts';
import { committedIndex } from './quorum.ts';

/** A read waiting for a majority to confirm that this node was still leader after it arrived. */
export interface PendingRead {
  readonly from: NodeId;
  readonly context: number;
}

interface NumberedRead extends PendingRead {
  /** The commit index when the read came. */
  readonly index: number;
}

/**
 * Reads by heartbeat round (read_only.go in etcd-io/raft; Ongaro's thesis, 6.4). Reads are numbered
 * in arrival order. A heartbeat carries the last number, and a voter's reply confirms all reads up
 * to it. The queue is discarded when the term ends.
 */
export class ReadQueue {
  private readonly waiting: NumberedRead[] = [];
  private confirmed = 0;
  private readonly acknowledged: number[];

  constructor(voters: number) {
    this.acknowledged = new Array<number>(voters).fill(0);
  }

  /** The number a heartbeat has to carry; 0 if no read waits. */
  get last(): number {
    return this.waiting.length === 0 ? 0 : this.confirmed + this.waiting.length;
  }

  add(read: PendingRead, commit: number): void {
    this.waiting.push({ ...read, index: commit });
  }

  /** Records that voter index `voter` confirmed up to `reads`. Returns newly confirmed reads. */
  acknowledge(voter: number, reads: number): NumberedRead[] {
    if (reads > this.acknowledged[voter]!) this.acknowledged[voter] = reads;
    const confirmed = committedIndex(this.acknowledged);
    if (confirmed <= this.confirmed) return [];
    const released = this.waiting.splice(0, confirmed - this.confirmed);
    this.confirmed = confirmed;
    return released;
  }
}
