import type { Nanoseconds } from '../../kernel/index.ts';
import type { Lsn } from '../../postgres/lsn.ts';
import type { ClusterView } from './cluster.ts';
import { RetainedSlots } from './member-slots.ts';

/** An agent's state between cycles, lost when its process exits. */
export class Memory {
  /** The last view that had a leader. */
  lastHealthyCluster: ClusterView | null = null;
  /** When the cluster was first seen without a leader. */
  unlockedSince: Nanoseconds | null = null;
  /** This member's WAL position as published in the previous cycle. */
  previousLsn: Lsn | null = null;
  /** True after an attempt to start Postgres. */
  recovering = false;
  crashRecoveryDone = false;
  rewindFailed = false;
  prePromoteFailed = false;
  keyReleasedAt: Nanoseconds | null = null;
  /** True if this member is about to stop and should not be a synchronous standby. */
  wantsNoSync = false;
  readonly retainedSlots = new RetainedSlots();
}
