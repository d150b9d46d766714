/**
 * How long replay waits for conflicting queries (standby.c: GetStandbyLimitTime, xlogrecovery.c:
 * WaitForWALToBecomeAvailable, GetXLogReceiptTime).
 *
 * The receipt time advances only when the startup process reaches the latest chunk, that is, the
 * WAL of the walreceiver's last flush. It stands still while replay is behind, so
 * max_standby_streaming_delay is one budget for the whole backlog, renewed when replay catches up.
 * From version 15 the process reads up to 512 kB ahead of replay (recovery_prefetch,
 * wal_decode_buffer_size). WAL read from files gets max_standby_archive_delay from the opening of
 * each segment.
 */
import type { WallClock } from '../hardware/clock.ts';
import { type Nanoseconds, NEVER } from '../kernel/index.ts';
import type { PostgresSettings } from '../postgres/guc/settings.ts';
import type { Lsn } from '../postgres/lsn.ts';
import { segmentOf } from '../postgres/wal/retention.ts';

/** The standby state that `Receipt` reads. */
export interface ReceivingStandby {
  readonly clock: Pick<WallClock, 'now' | 'instantOf'>;
  readonly settings: PostgresSettings;
  /** The end of the WAL available for replay. */
  readonly flushed: Lsn;
  readonly isStreaming: boolean;
}

export class Receipt {
  /** The wall-clock receipt time of the WAL being replayed. */
  at: Nanoseconds;
  fromStream = true;
  private readonly standby: ReceivingStandby;
  /** The start of the last chunk flushed. */
  private chunkStart: Lsn = 0;
  /** The end of the WAL that the startup process knows about. */
  private seen: Lsn;
  private segment = -1;
  private readonly aheadBytes: number;
  private readonly segmentBytes: number;

  constructor(standby: ReceivingStandby, position: Lsn) {
    const { settings, clock } = standby;
    this.standby = standby;
    this.segmentBytes = settings.wal_segment_size;
    this.seen = position;
    this.at = clock.now;
    const prefetches = (settings['recovery_prefetch'] || 'off') !== 'off'; // 15 and later
    this.aheadBytes = prefetches ? settings.wal_decode_buffer_size : 0;
  }

  /** Resets for a server start with WAL replayed up to `position`. */
  restart(position: Lsn): void {
    this.seen = this.chunkStart = position;
    this.segment = -1;
    this.fromStream = true;
    this.at = this.standby.clock.now;
  }

  /** Records that the walreceiver flushed a chunk starting at `from`. */
  recordFlush(from: Lsn): void {
    this.chunkStart = from;
  }

  /** Updates the receipt time before replaying the WAL after `position`. */
  update(position: Lsn): void {
    const read = Math.min(this.seen, position + this.aheadBytes);
    if (this.segment >= 0) this.open(segmentOf(read, this.segmentBytes)); // the next file
    if (read < this.seen) return;
    const { flushed, isStreaming, clock } = this.standby;
    if (!isStreaming) this.open(segmentOf(position, this.segmentBytes));
    else {
      if (flushed > read && this.chunkStart <= read) {
        this.at = clock.now;
        this.fromStream = true;
      }
      this.segment = -1;
    }
    this.seen = flushed;
  }

  private open(segment: number): void {
    if (this.segment === segment) return;
    this.segment = segment;
    this.at = this.standby.clock.now;
    this.fromStream = false;
  }

  /** The time at which replay cancels conflicting queries; `NEVER` if it waits indefinitely. */
  get limit(): Nanoseconds {
    const { max_standby_streaming_delay, max_standby_archive_delay } = this.standby.settings;
    const delay = this.fromStream ? max_standby_streaming_delay : max_standby_archive_delay;
    return delay < 0 ? NEVER : this.standby.clock.instantOf(this.at + delay);
  }
}
