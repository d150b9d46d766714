/** The outcome of failures and of a year, as plain data. Times are in seconds. */
import type { FailureKind } from '../../components/failures/catalog.ts';
import type { Values } from '../../components/wiring/values.ts';
import type { Range } from './range.ts';
import type { DelayedStandby } from './review-row.ts';

/**
 * What brings the service back. `waits`: the end of the cause, such as the return of a zone.
 * `never`: the data is gone.
 */
export type Recovery = 'automatic' | 'waits' | 'person' | 'never';

export interface DrilledFailure {
  /** Such as `host:pg1`. */
  readonly id: string;
  readonly kind: FailureKind;
  readonly title: string;
  /** The number of symmetric cases that it stands for, after any first failure. */
  readonly cases: number;
  /** `second` happens while another part is down. */
  readonly scope: 'single' | 'second' | 'disaster';
  /** The simulated moments; 0 if the outcome follows from the topology and the backups. */
  readonly moments: number;
  readonly isHarmless: boolean;
  /**
   * The downtime of the worst client group, with the assumed time until the cause is gone if the
   * service waits for that. Null if no client reads or writes, or if the data is gone.
   */
  readonly writes: Range | null;
  readonly reads: Range | null;
  /** The client groups that have a downtime, or whose data is gone. */
  readonly affected: readonly AffectedGroup[];
  /** The mean of the writes' downtime, or of the reads' if nothing writes. */
  readonly meanDowntime: number;
  /** The worst of all moments. */
  readonly recovery: Recovery;
  /** Whether some requests still succeed during the downtime. */
  readonly isPartial: boolean;
  /** Null if all data is lost. */
  readonly lostCommits: Range | null;
  readonly lostSeconds: Range | null;
  /** The share of moments that lose a commit. */
  readonly lossShare: number;
  /** Set if no moment lost a commit, but one is lost if it is on its way when the primary stops. */
  readonly canLoseCommits?: true;
  readonly hasSplitBrain: boolean;
  /** Also set for a split brain that lasts until a person ends it. */
  readonly needsPerson: boolean;
  /** Why the service stays down, if a run says so. */
  readonly cause: string | null;
  /** How a person ends the outage, without further loss, if the part takes longer to return. */
  readonly shortenedBy?: 'repair' | 'promotion' | 'restore';
  /** The other way to end a wait for the part: a person promotes a standby that lacks commits. */
  readonly ifPromoted?: { readonly downtime: Range; readonly lostSeconds: Range };
  /** The synchronous standbys with which it is worst, if the HA manager's choice matters. */
  readonly worstWithSynchronous?: readonly string[];
  /** Present if a backup is restored. */
  readonly restore?: RestoreBasis;
  /** Present for a mistake, if there is such a standby. It is promoted if there is no `restore`. */
  readonly delayedStandby?: DelayedStandby;
  /** Present if the failure makes a server keep its WAL. */
  readonly backlog?: Backlog;
  /** A scenario that repeats the worst moment; null if there is none to run. */
  readonly scenario: Values | null;
}

/** One client group's part in a failure. Its `writes` or `reads` are null if it has none. */
export interface AffectedGroup extends Pick<DrilledFailure, 'writes' | 'reads' | 'recovery'> {
  readonly group: string;
}

/** The facts that decide the time and the loss of a restore. */
export interface RestoreBasis {
  /** The size of the largest cluster. */
  readonly dataBytes: number;
  readonly isSizeAssumed: boolean;
  /** False if only base backups can be restored. */
  readonly hasWal: boolean;
  /** Whether commits are lost because no archive_timeout closes their segment. */
  readonly waitsForFullSegment: boolean;
  /** The worst loss of a quiet server. Present if it exceeds that at the scenario's load. */
  readonly quietLostSeconds?: number;
  /** How far the copy in another region may be behind; 0 if the restore does not use it. */
  readonly copyLagSeconds: number;
  /** Set if only the copy in another region is left. */
  readonly isFromCopy?: true;
  /** The zone of the repository, if the restore uses one that has a zone. */
  readonly zone?: string;
  /** Present if the link to the new server is slower than the restore would otherwise be. */
  readonly linkBytesPerSecond?: number;
}

/** The WAL that piles up behind a failing archive or an abandoned slot. */
export interface Backlog {
  readonly server: string;
  readonly freeBytes: number;
  /** The growth of pg_wal, where a segment that archive_timeout closes counts in full. */
  readonly bytesPerSecond: number;
  /** Whether those two rest on an assumed size of the data or rate of WAL. */
  readonly isAssumed: boolean;
  /** Null if the disk never fills. */
  readonly secondsUntilFull: number | null;
  /** The HA manager or the setting that releases the WAL in time; null if none does. */
  readonly limitedBy: 'manager' | 'max_slot_wal_keep_size' | 'idle_replication_slot_timeout' | null;
  /** The share of these failures that last until the disk is full. A year counts only those. */
  readonly fillShare: number;
}

/** `least` and `worst` take every rate and duration at one end of its range. */
export interface Year {
  readonly downtime: Range;
  /** Here `least` is the lowest availability. */
  readonly availability: {
    readonly least: number;
    readonly typical: number;
    readonly most: number;
  };
  /** The chance of losing at least one acknowledged commit, and that of losing all data. */
  readonly lossChance: Range;
  readonly totalLossChance: Range;
  /** By downtime, the largest first. */
  readonly shares: readonly YearShare[];
}

export interface YearShare {
  readonly id: string;
  /** The expected number in a year, of all its symmetric cases. */
  readonly perYear: number;
  readonly downtime: number;
  readonly downtimeRange: Range;
  readonly downtimeShare: number;
  readonly lossShare: number;
}
