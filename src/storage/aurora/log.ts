/**
 * The writer's side of the log. WAL goes to all copies in batches, without waiting for earlier
 * ones, and is durable once a write quorum has confirmed it.
 */
import { RTO_MIN } from '../../hardware/congestion.ts';
import type { Host } from '../../hardware/host.ts';
import {
  type Nanoseconds,
  NEVER,
  type Process,
  Signal,
  type Simulation,
} from '../../kernel/index.ts';
import type { LogWriter, RemoteWalStore, WriteQuorum } from '../wal-store.ts';
import { isWorking } from './copy.ts';
import { Link } from './link.ts';
import { ALLOCATION_LIMIT, BILLED_WRITE_BYTES } from './settings.ts';
import type { AuroraVolume } from './volume.ts';

/** Recovery reads the copies' positions, then writes the epoch and the truncation point. */
const RECOVERY_ROUND_TRIPS = 2;

const FENCED = 'another instance has opened the volume with a later epoch';

export class AuroraLog implements RemoteWalStore {
  readonly isRemote = true;
  readonly sent = { bytes: 0, requests: 0 };
  readonly server: string;
  readonly host: Host;
  private readonly volume: AuroraVolume;
  private readonly sim: Simulation;
  private readonly work: Signal;
  private readonly progress: Signal;
  /** One value per copy, reused to find the quorum's. */
  private readonly ranked: Float64Array;
  private writer: LogWriter | null = null;
  private links: readonly Link[] = [];
  /** Invariant: durableLsn <= sentLsn <= wantedLsn. */
  private durableLsn = 0;
  private sentLsn = 0;
  private wantedLsn = 0;
  private nextBatchAt: Nanoseconds = 0;
  private retryAt: Nanoseconds = 0;

  constructor(volume: AuroraVolume, server: string, host: Host) {
    this.volume = volume;
    this.server = server;
    this.host = host;
    this.sim = volume.network.sim;
    this.work = new Signal(this.sim);
    this.progress = new Signal(this.sim);
    this.ranked = new Float64Array(volume.copies.length);
  }

  get isOpen(): boolean {
    return this.writer !== null;
  }

  get quorum(): WriteQuorum {
    const { copies, settings } = this.volume;
    return { hosts: copies.map(({ host }) => host), needed: settings.writeQuorum, isWorking };
  }

  begin(writer: LogWriter, lsn: number): void {
    const { volume, host } = this;
    volume.writer = this;
    this.writer = writer;
    this.durableLsn = this.sentLsn = this.wantedLsn = lsn;
    this.links = volume.copies.map((copy) => new Link(volume, copy, host));
    host.spawn(this.run(writer), writer.group);
  }

  *open(writer: LogWriter): Generator<undefined, number, undefined> {
    const { volume, host, sim } = this;
    const needed = Math.max(volume.settings.readQuorum, volume.settings.writeQuorum);
    for (;;) {
      const slowest = volume.reachedFrom(host)[needed - 1];
      yield sim.hold(slowest ? RECOVERY_ROUND_TRIPS * volume.roundTrip(host, slowest) : RTO_MIN);
      const reached = volume.reachedFrom(host);
      if (slowest === undefined || reached.length < needed) continue;
      if ((volume.grantedTo ?? this.server) !== this.server) {
        writer.fence(FENCED);
        yield;
      }
      const former = volume.writer;
      volume.recover(reached);
      const { epoch, durableLsn } = volume;
      volume.note(`${this.server} opened it in epoch ${epoch}, with ${reached.length} copies`);
      if (former && former !== this && reached.some((copy) => copy.answers(former.host))) {
        former.writer?.fence(FENCED);
        // The former writer crashes in a process of its own, which must run first.
        yield sim.hold(0);
      }
      this.begin(writer, durableLsn);
      return durableLsn;
    }
  }

  flush(lsn: number): void {
    if (this.wantedLsn === this.sentLsn) this.work.fire();
    this.wantedLsn = Math.max(this.wantedLsn, lsn);
  }

  close(): void {
    this.writer = null;
  }

  throttles(lsn: number): boolean {
    return lsn - this.durableLsn > ALLOCATION_LIMIT;
  }

  waitForRoom(): undefined {
    return this.progress.wait();
  }

  /** Wakes twice for a batch, to send it and when its quorum has answered, not for each copy. */
  private *run(writer: LogWriter): Process {
    const { sim, links } = this;
    while (this.writer === writer) {
      for (const link of links) link.collect();
      this.acknowledge(writer);
      if (links.some(({ isRejected }) => isRejected)) return writer.fence(FENCED);
      if (this.wantedLsn > this.sentLsn && sim.now >= this.nextBatchAt) this.sendBatch(writer);
      else if (sim.now >= this.retryAt) this.transmit();
      yield this.work.wait(this.nextDeadline());
    }
  }

  private acknowledge(writer: LogWriter): void {
    const { links, ranked, volume } = this;
    for (let i = 0; i < links.length; i++) ranked[i] = links[i]!.confirmedLsn;
    const lsn = ranked.sort()[links.length - volume.settings.writeQuorum]!;
    if (lsn <= this.durableLsn) return;
    this.durableLsn = lsn;
    if (volume.writer === this) volume.durableLsn = lsn;
    writer.acknowledge(lsn);
    this.progress.fire();
  }

  private sendBatch(writer: LogWriter): void {
    const { counts, settings } = this.volume;
    counts.batches++;
    const bytes = this.wantedLsn - this.sentLsn;
    const jobs = writer.jobBytes(this.sentLsn, this.wantedLsn);
    const writes = Math.ceil(bytes / BILLED_WRITE_BYTES);
    counts.writeIos += writes;
    const ofJobs = writes - Math.ceil((bytes - jobs.bytes) / BILLED_WRITE_BYTES);
    counts.jobWriteIos += ofJobs;
    if (ofJobs > 0) counts.excessWriteIos += ofJobs * (1 - jobs.weighted / jobs.bytes);
    this.sentLsn = this.wantedLsn;
    this.nextBatchAt = this.sim.now + settings.batchInterval;
    this.transmit();
  }

  /** Sends each copy the WAL that it lacks, which also repeats lost batches. */
  private transmit(): void {
    const { counts } = this.volume;
    for (const link of this.links) {
      const bytes = link.send(this.sentLsn, this.durableLsn);
      if (bytes === 0) continue;
      counts.networkWrites++;
      counts.bytesSent += bytes;
      this.sent.requests++;
      this.sent.bytes += bytes;
    }
    this.retryAt = this.sim.now + RTO_MIN;
  }

  /** Returns the time of the next quorum, batch or retransmission. */
  private nextDeadline(): Nanoseconds {
    const { links, ranked, durableLsn, sentLsn } = this;
    let deadline = this.wantedLsn > sentLsn ? this.nextBatchAt : NEVER;
    for (let i = 0; i < links.length; i++) {
      ranked[i] = links[i]!.passes(durableLsn);
      if (links[i]!.confirmedLsn < sentLsn) deadline = Math.min(deadline, this.retryAt);
    }
    return Math.min(deadline, ranked.sort()[this.volume.settings.writeQuorum - 1]!);
  }
}
