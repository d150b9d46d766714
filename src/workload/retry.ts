/**
 * Retries transactions after transient errors, like pgbench's --max-tries. Latency counts from the
 * first attempt. A transaction with an unknown outcome is never retried. Unlike pgbench, which
 * replays the same random numbers, a retry here draws new ones.
 */
import type { Distribution, Random } from '../kernel/index.ts';

export interface Retrying {
  /** The number of retries after the first attempt. */
  readonly attempts: number;
  /** The delay between an error and the next attempt. */
  readonly wait: Distribution;
  /** SQLSTATEs to retry. If empty, serialization failures and deadlocks. */
  readonly on: readonly string[];
}

const WORTH_ANOTHER_TRY = ['40001', '40P01'];

/** Tracks one session's attempts at its current transaction. */
export class Attempts<Transaction> {
  /** The transaction to retry, or null. */
  pending: Transaction | null = null;
  /** The number of retries of the current transaction so far. */
  again = 0;
  private readonly policy: Retrying | null;
  private readonly random: Random;

  constructor(policy: Retrying | null, random: Random) {
    this.policy = policy;
    this.random = random;
  }

  /** Removes and returns the transaction to retry, or null if there is none. */
  take(): Transaction | null {
    const { pending } = this;
    if (pending === null) this.again = 0;
    this.pending = null;
    return pending;
  }

  /** Records a failure and returns whether the transaction will be retried. */
  retries(transaction: Transaction, failure: string): boolean {
    const { policy } = this;
    if (policy === null || this.again >= policy.attempts) return false;
    const on = policy.on.length > 0 ? policy.on : WORTH_ANOTHER_TRY;
    if (!on.includes(failure.split(' ')[0]!)) return false;
    this.again++;
    this.pending = transaction;
    return true;
  }

  drawWait(): number {
    return this.policy!.wait.draw(this.random);
  }
}
