/**
 * A WAL archive, filled by archive_command and read by restore_command. Both commands are modelled
 * by a latency, a throughput and periods of failure. One archive serves all servers of a cluster;
 * its files are identified by timeline and segment.
 *
 * Left out: expiry of files, and the commands' use of shared network and CPU.
 */
import { MILLISECOND, type Nanoseconds, SECOND } from '../../kernel/index.ts';
import { type Branch, writerOf } from './timeline.ts';

/** The performance of an archive, which is the same in both directions. */
export interface ArchiveTarget {
  /** The time to start the command, connect and confirm; also the time to report a missing file. */
  readonly latency: Nanoseconds;
  readonly bytesPerSecond: number;
  /** Periods during which every attempt fails, after its latency. */
  readonly failures: readonly { readonly from: Nanoseconds; readonly until: Nanoseconds }[];
}

/**
 * The default: a tool that compresses on one core and sends the result to an object store over an
 * open connection.
 */
export const ORDINARY_ARCHIVE: ArchiveTarget = {
  latency: 100 * MILLISECOND,
  bytesPerSecond: 100e6,
  failures: [],
};

export class WalArchive {
  private readonly target: ArchiveTarget;
  private readonly segments = new Map<Branch, Set<number>>();
  private readonly histories = new Set<Branch>();

  constructor(target: ArchiveTarget) {
    this.target = target;
  }

  isReachable(at: Nanoseconds): boolean {
    return !this.target.failures.some(({ from, until }) => from <= at && at < until);
  }

  /** The duration of a command that transfers `bytes`. */
  duration(bytes: number): Nanoseconds {
    const { latency, bytesPerSecond } = this.target;
    return Math.round(latency + (bytes / bytesPerSecond) * SECOND);
  }

  store(branch: Branch, segment: number): void {
    const stored = this.segments.get(branch) ?? new Set();
    this.segments.set(branch, stored.add(segment));
  }

  has(branch: Branch, segment: number): boolean {
    return this.segments.get(branch)?.has(segment) ?? false;
  }

  /** Whether the archive has `segment` from this timeline or the ancestor that wrote it. */
  hasBefore(branch: Branch, segment: number, segmentBytes: number): boolean {
    return this.has(writerOf(branch, (segment + 1) * segmentBytes), segment);
  }

  /** Stores a timeline's history file, which names its ancestors. */
  storeHistory(branch: Branch): void {
    this.histories.add(branch);
  }

  /** The timeline with this number if its history file is archived; otherwise null. */
  historyOf(timeline: number): Branch | null {
    for (const branch of this.histories) if (branch.timeline === timeline) return branch;
    return null;
  }
}
