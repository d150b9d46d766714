/**
 * The timeout at either end of a replication connection (walsender.c: WalSndCheckTimeOut,
 * WalSndKeepaliveIfNecessary; walreceiver.c, worker.c). A silent peer is pinged after half the
 * timeout and disconnected after all of it.
 */
import type { Nanoseconds } from '../../kernel/index.ts';

export class PeerWatch {
  private heardAt: Nanoseconds;
  private hasAsked = false;
  private readonly timeout: Nanoseconds;

  /** `timeout` is wal_sender_timeout or wal_receiver_timeout; 0 disables it. */
  constructor(timeout: Nanoseconds, now: Nanoseconds) {
    this.timeout = timeout;
    this.heardAt = now;
  }

  hears(now: Nanoseconds): void {
    this.heardAt = now;
    this.hasAsked = false;
  }

  /** The time of the next ping, or of the timeout if a ping has been sent. */
  get deadline(): Nanoseconds {
    if (this.timeout <= 0) return Number.POSITIVE_INFINITY;
    return this.heardAt + (this.hasAsked ? this.timeout : this.timeout / 2);
  }

  /** Call at the deadline. Returns true to send a ping, false if the connection has timed out. */
  asks(): boolean {
    if (this.hasAsked) return false;
    this.hasAsked = true;
    return true;
  }
}
