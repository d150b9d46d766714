/**
 * Page reads. A read needs no quorum: it goes to one copy that is known to be complete, the one
 * that has answered fastest (2018 paper, section 3.1). Pages are never written.
 */

import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { MICROSECOND, MILLISECOND, type Nanoseconds, NEVER, SECOND } from '../../kernel/index.ts';
import { type PageStore, UNAVAILABLE } from '../page-store.ts';
import type { AuroraLog } from './log.ts';
import { HEADER_BYTES, MOST_BYTES } from './settings.ts';
import type { AuroraVolume } from './volume.ts';

/** A node's time to find a page and apply its outstanding WAL, besides the disk; an estimate. */
const MATERIALIZATION = 300 * MICROSECOND;

/** How long a node's last disk time counts in the choice of a copy. */
const LATENCY_MEMORY = SECOND;

/** A read that is this late is also sent to a second copy; an estimate. */
const HEDGE_AFTER = 2 * MILLISECOND;

const RETRY_INTERVAL = 100 * MILLISECOND;

export class AuroraPages implements PageStore {
  private readonly volume: AuroraVolume;
  private readonly log: AuroraLog;
  /** By copy: the disk time of the last read, and when that read was sent. */
  private readonly lastReads: { diskTime: Nanoseconds; at: Nanoseconds }[];

  constructor(volume: AuroraVolume, log: AuroraLog) {
    this.volume = volume;
    this.log = log;
    this.lastReads = volume.copies.map(() => ({ diskTime: 0, at: 0 }));
  }

  read(_page: number, count: number): Nanoseconds {
    const first = this.fastestCopy(-1);
    if (first < 0) return UNAVAILABLE;
    let done = this.request(first, count);
    if (done === NEVER || this.lastReads[first]!.diskTime > HEDGE_AFTER) {
      const second = this.fastestCopy(first);
      if (second >= 0) done = Math.min(done, HEDGE_AFTER + this.request(second, count));
    }
    if (done === NEVER) return UNAVAILABLE;
    this.volume.counts.readIos += count;
    if (this.log.host.runningJobWeight !== null) this.volume.counts.jobReadIos += count;
    this.volume.counts.excessReadIos += count * (1 - (this.log.host.runningJobWeight ?? 1));
    return done;
  }

  /** Reads from the copy with this index. Returns the completion time; NEVER on packet loss. */
  private request(index: number, count: number): Nanoseconds {
    const { network, copies } = this.volume;
    const node = copies[index]!.host;
    const there = network.path(this.log.host, node);
    const back = network.path(node, this.log.host);
    const bytes = count * PAGE_BYTES;
    if (there.loses() || back.loses(bytes)) return NEVER;
    const last = this.lastReads[index]!;
    last.at = network.sim.now;
    last.diskTime = node.disk.submit('read', bytes) - last.at;
    const request = there.leave(HEADER_BYTES) - last.at + there.draw();
    return request + MATERIALIZATION + last.diskTime + back.leave(bytes) + back.draw();
  }

  /** The tiered cache of Optimized Reads is on the host's local drives. */
  readCached(_page: number, count: number): Nanoseconds {
    return this.log.host.disk.submit('read', count * PAGE_BYTES);
  }

  waitToRetry(): undefined {
    return this.volume.network.sim.hold(RETRY_INTERVAL);
  }

  write(): Nanoseconds {
    return this.volume.network.sim.now;
  }

  sync(): Nanoseconds {
    return this.volume.network.sim.now;
  }

  /** Readers replay the writer's extensions, which must not count again. */
  extend(bytes: number): boolean {
    const { volume } = this;
    if ((volume.writer ?? this.log) !== this.log) return true;
    if (!this.hasRoom(bytes)) return false;
    volume.bytes = Math.max(0, volume.bytes + bytes);
    return true;
  }

  hasRoom(bytes: number): boolean {
    return bytes <= 0 || this.volume.bytes + bytes <= MOST_BYTES;
  }

  /** Returns the index of the fastest complete copy other than `except`, or -1. */
  private fastestCopy(except: number): number {
    const { volume, lastReads } = this;
    const { host } = this.log;
    const { now } = volume.network.sim;
    let best = -1;
    let lowest = NEVER;
    for (let i = 0; i < lastReads.length; i++) {
      const copy = volume.copies[i]!;
      const { diskTime, at } = lastReads[i]!;
      const expected = volume.roundTrip(host, copy) + (now - at < LATENCY_MEMORY ? diskTime : 0);
      if (i === except || expected >= lowest || !copy.answers(host)) continue;
      if (!copy.has(volume.epoch, volume.durableLsn)) continue;
      best = i;
      lowest = expected;
    }
    return best;
  }
}
