/**
 * The CPU costs of ProcArray operations.
 *
 * A snapshot costs a + b x connections. Before version 14, b is 4.5 ns: 48 active read-only clients
 * ran 1,032,435, 702,680 and 521,558 transactions per second alongside 0, 5,000 and 10,000 idle
 * connections, or 46.5, 68.3 and 92.0 us each (Freund, "Analyzing the Limits of Connection
 * Scalability in Postgres", 2020). From version 14 the IDs are in a dense array of 4 bytes each,
 * and b is 0.3 to 1 ns (Freund, "Improving Postgres Connection Scalability: Snapshots", 2020). The
 * measured statement costs include a.
 *
 * Lock hold times are estimates of a few cross-core cache misses (100 ns each); no separate
 * measurements are published.
 */
import type { Nanoseconds } from '../../kernel/index.ts';

export interface ProcArrayCosts {
  /** The fixed cost of a snapshot, and the whole cost of a reused one. */
  readonly snapshot: Nanoseconds;
  /** Scanning one connection; may be fractional. */
  readonly perConnection: number;
  /** Clearing a transaction's id under the exclusive lock; each further member of a group. */
  readonly clear: Nanoseconds;
  readonly clearMember: Nanoseconds;
  /** Entering or leaving the array, and shifting each later entry. */
  readonly resize: Nanoseconds;
  readonly shiftPerConnection: number;
  /** Latency from releasing an LWLock until a waiter runs again (a semaphore wake-up). */
  readonly wake: Nanoseconds;
}

const COMMON = {
  snapshot: 150,
  clear: 200,
  clearMember: 50,
  resize: 400,
  shiftPerConnection: 0.5,
  wake: 5_000,
} as const;

const BEFORE_14: ProcArrayCosts = { ...COMMON, perConnection: 4.5 };
const SINCE_14: ProcArrayCosts = { ...COMMON, perConnection: 0.5 };

export function procArrayCosts(version: number): ProcArrayCosts {
  return version >= 14 ? SINCE_14 : BEFORE_14;
}
