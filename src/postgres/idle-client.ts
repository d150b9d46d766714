import type { Nanoseconds } from '../kernel/index.ts';
import type { Backend } from './backend.ts';
import { RESULT_BYTES } from './statement.ts';

/** How long the client of one backend has said nothing, and how long it may. */
export class IdleClient {
  /** Until when the session waits for it. */
  until: Nanoseconds = -1;
  /** When its last statement ended; -1: it is not idle. */
  private since: Nanoseconds = -1;

  get isIdle(): boolean {
    return this.since >= 0;
  }

  /** A statement has come. */
  speaks(): void {
    this.since = -1;
  }

  /** Whether it has kept the session waiting for too long: it is told, and that is it. */
  outstays(backend: Backend): boolean {
    const { server, endpoint, transaction } = backend;
    const { began, conflict, timeouts } = transaction;
    const { now } = server.context.sim;
    if (conflict.isPending) {
      conflict.end(backend);
      return true;
    }
    if (this.since < 0) this.since = now;
    this.until = timeouts.deadline(this.since, began);
    if (now < this.until) return false;
    endpoint.send(timeouts.expired(now, this.since, began), RESULT_BYTES);
    return true;
  }
}
