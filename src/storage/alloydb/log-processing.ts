/**
 * AlloyDB's log processing service (LPS), which replays the regional log into blocks and serves
 * them. Each zone has its own, with a full copy of the blocks on the host's disk. Replay runs after
 * the commit, so only a read of a page whose last change is not yet replayed waits for it.
 */
import type { Host } from '../../hardware/host.ts';
import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { type Nanoseconds, SECOND } from '../../kernel/index.ts';
import { type PageStore, UNAVAILABLE } from '../page-store.ts';
import { RETRY_INTERVAL, type RegionalLog, reaches, transit } from './regional-log.ts';

/** Pages share this many slots for their last LSN. A collision can only lengthen a wait. */
const LSN_SLOTS = 65_521;

/** One zone's service. It replays at a constant rate while it runs and reaches a log node. */
class LogProcessor {
  readonly host: Host;
  /** The LSN replayed by the time of the last `advance`. */
  replayed: number;
  private readonly log: RegionalLog;
  private readonly bytesPerNanosecond: number;
  private advancedAt: Nanoseconds = 0;

  constructor(log: RegionalLog, host: Host, bytesPerSecond: number) {
    this.log = log;
    this.host = host;
    this.replayed = log.end;
    this.bytesPerNanosecond = bytesPerSecond / SECOND;
    host.onReachabilityChange((isReachable) => {
      if (isReachable) this.advancedAt = log.network.sim.now;
    });
  }

  private get isReplaying(): boolean {
    return !this.host.disk.isDetached && this.log.reachableFrom(this.host) > 0;
  }

  advance(): void {
    const { end, network } = this.log;
    const elapsed = network.sim.now - this.advancedAt;
    this.advancedAt = network.sim.now;
    if (this.replayed >= end || !this.isReplaying) return;
    this.replayed = Math.min(end, this.replayed + elapsed * this.bytesPerNanosecond);
  }

  /** The time until the WAL up to `lsn` is replayed; infinite while replay is stopped. */
  timeToReplay(lsn: number): Nanoseconds {
    if (lsn > this.replayed) this.advance();
    if (lsn <= this.replayed) return 0;
    if (!this.isReplaying) return Number.POSITIVE_INFINITY;
    return Math.ceil((lsn - this.replayed) / this.bytesPerNanosecond);
  }
}

export class LogProcessingService {
  readonly log: RegionalLog;
  readonly processors: readonly LogProcessor[];
  /** The size of the tables. */
  bytes: number;
  private readonly lastChange = new Float64Array(LSN_SLOTS);

  /** `bytesPerSecond` is the replay rate in each zone; `bytes` is the tables' initial size. */
  constructor(log: RegionalLog, hosts: readonly Host[], bytesPerSecond: number, bytes: number) {
    this.log = log;
    this.bytes = bytes;
    this.processors = hosts.map((host) => new LogProcessor(log, host, bytesPerSecond));
    log.beforeAppend = () => {
      for (const processor of this.processors) processor.advance();
    };
  }

  noteChange(page: number, count: number, lsn: number): void {
    for (let i = 0; i < count; i++) {
      const slot = (page + i) % LSN_SLOTS;
      this.lastChange[slot] = Math.max(this.lastChange[slot]!, lsn);
    }
  }

  /** The LSN that must be replayed before these pages can be read. */
  neededFor(page: number, count: number): number {
    let lsn = this.log.openedAt; // a former writer's last changes were never noted
    for (let i = 0; i < count; i++) lsn = Math.max(lsn, this.lastChange[(page + i) % LSN_SLOTS]!);
    return Math.min(lsn, this.log.end);
  }
}

/** One server's reads: from the ultra-fast cache on its own disk, or from the service. */
export class BlockClient implements PageStore {
  /** Read requests, and those of them that waited for replay or went to another zone. */
  reads = 0;
  delayedReads = 0;
  remoteReads = 0;
  private readonly service: LogProcessingService;
  private readonly host: Host;
  /** The server's own zone comes first. */
  private readonly processors: readonly LogProcessor[];

  constructor(service: LogProcessingService, host: Host) {
    this.service = service;
    this.host = host;
    const isRemote = (processor: LogProcessor) => Number(processor.host.zone !== host.zone);
    this.processors = [...service.processors].sort((a, b) => isRemote(a) - isRemote(b));
  }

  /** Reads from the reachable zone that has replayed the pages first. */
  read(page: number, count: number): Nanoseconds {
    const { service, host } = this;
    const { network } = service.log;
    const lsn = service.neededFor(page, count);
    let node: Host | null = null;
    let wait = Number.POSITIVE_INFINITY;
    for (const processor of this.processors) {
      if (wait === 0 || !reaches(network, host, processor.host)) continue;
      const own = processor.timeToReplay(lsn);
      if (own < wait) [node, wait] = [processor.host, own];
    }
    if (node === null) return UNAVAILABLE;
    this.reads++;
    if (wait > 0) this.delayedReads++;
    if (node.zone !== host.zone) this.remoteReads++;
    const { now } = network.sim;
    const bytes = count * PAGE_BYTES;
    const there = transit(network.path(host, node), 0, now);
    const back = transit(network.path(node, host), bytes, now);
    return node.disk.submit('read', bytes) + Math.max(there, wait) + back;
  }

  waitToRetry(): undefined {
    this.service.log.network.sim.hold(RETRY_INTERVAL);
  }

  readCached(_page: number, count: number): Nanoseconds {
    return this.host.disk.submit('read', count * PAGE_BYTES);
  }

  write(page: number, count: number, lsn: number): Nanoseconds {
    this.service.noteChange(page, count, lsn);
    return this.sync();
  }

  sync(): Nanoseconds {
    return this.service.log.network.sim.now;
  }

  extend(bytes: number): boolean {
    this.service.bytes += bytes;
    return true;
  }

  hasRoom(): boolean {
    return true;
  }
}
