import type { Topic, Trace } from '../../kernel/index.ts';

/** Trace topics for subscriptions, which are identified by index. */
export class LogicalEvents {
  /**
   * All publisher commits up to `end` have just been applied. The transaction that ends there
   * committed at `committedAt`.
   */
  readonly applied: Topic<[subscription: number, end: number, committedAt: number]>;
  /** The publisher has no further changes for this subscription up to `lsn`. */
  readonly heard: Topic<[subscription: number, lsn: number]>;
  /** A worker exited with an error. `kind` is 0 while applying, 1 while copying a table. */
  readonly failed: Topic<[subscription: number, kind: number]>;
  /** A table finished its initial synchronization and is now ready. */
  readonly synchronized: Topic<[subscription: number, table: number]>;

  constructor(trace: Trace) {
    this.applied = trace.topic('subscription.applied', ['subscription', 'end', 'committedAt']);
    this.heard = trace.topic('subscription.heard', ['subscription', 'lsn']);
    this.failed = trace.topic('subscription.failed', ['subscription', 'kind']);
    this.synchronized = trace.topic('subscription.synchronized', ['subscription', 'table']);
  }
}
