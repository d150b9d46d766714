/** An Aurora cluster volume: its copies, its epoch, its size and its counters. */
import type { Host } from '../../hardware/host.ts';
import { type Network, roundTripOf } from '../../hardware/network.ts';
import { type Nanoseconds, type Process, type Random, SECOND } from '../../kernel/index.ts';
import type { StorageBackend, StorageTraits } from '../backend.ts';
import { Copy, isWorking, mostAdvanced } from './copy.ts';
import { AuroraLog } from './log.ts';
import { AuroraPages } from './pages.ts';
import { SegmentRepair } from './repair.ts';
import type { AuroraSettings } from './settings.ts';

const TRAITS: StorageTraits = { isSeparated: true, localCacheBytes: 0 };

/** How often the health of the copies is sampled. */
export const CHECK_INTERVAL = SECOND;

/** Totals since the start of the run. */
export class VolumeCounts {
  /** Billable requests: pages read, and 4 KB units of each batch of WAL. */
  readIos = 0;
  writeIos = 0;
  /** The parts of those that jobs cause, and by which jobs exceed their long-term mean. */
  jobReadIos = 0;
  jobWriteIos = 0;
  excessReadIos = 0;
  excessWriteIos = 0;
  batches = 0;
  /** Messages and bytes from the writer to storage nodes, over all copies. */
  networkWrites = 0;
  bytesSent = 0;
  repairs = 0;
  recoveries = 0;
  withoutWriteQuorum: Nanoseconds = 0;
  withoutReadQuorum: Nanoseconds = 0;
}

export interface VolumeOptions {
  readonly name: string;
  readonly settings: AuroraSettings;
  /** For each copy, its node and the node in the same zone to which a repair moves it. */
  readonly nodes: readonly { readonly home: Host; readonly spare: Host }[];
  readonly bytes: number;
  readonly lsn: number;
}

export class AuroraVolume {
  readonly name: string;
  readonly network: Network;
  readonly settings: AuroraSettings;
  readonly copies: readonly Copy[];
  readonly counts = new VolumeCounts();
  /** Draws the point of a node's write round at which a batch arrives. */
  readonly arrivals: Random;
  /** The size of the tables. */
  bytes: number;
  /** Incremented by every recovery. */
  epoch = 0;
  /** The volume durable LSN (VDL): the end of the WAL that a write quorum has. */
  durableLsn: number;
  /** The log of the server that opened the volume last. */
  writer: AuroraLog | null = null;
  /** The only server that a control plane lets open the volume; null if any may. */
  grantedTo: string | null = null;
  /** The number of usable copies at the last check. */
  healthyCopies: number;

  constructor(network: Network, { name, settings, nodes, bytes, lsn }: VolumeOptions) {
    this.name = name;
    this.network = network;
    this.settings = settings;
    this.arrivals = network.sim.random(`aurora/${name}/rounds`);
    this.bytes = bytes;
    this.durableLsn = lsn;
    this.copies = nodes.map(({ home, spare }) => new Copy(network, home, spare, lsn));
    this.healthyCopies = nodes.length;
    network.sim.spawn(this.monitor());
  }

  /** Connects the server named `server`, which runs on `host`. */
  attach(server: string, host: Host, traits = TRAITS): StorageBackend {
    const wal = new AuroraLog(this, server, host);
    return { wal, pages: new AuroraPages(this, wal), traits };
  }

  /** The number of segments that the tables need. */
  get segments(): number {
    return Math.max(1, Math.ceil(this.bytes / this.settings.segmentBytes));
  }

  /** Returns the copies that answer `host`, nearest first. */
  reachedFrom(host: Host): Copy[] {
    const reached = this.copies.filter((copy) => copy.answers(host));
    return reached.sort((a, b) => this.roundTrip(host, a) - this.roundTrip(host, b));
  }

  roundTrip(host: Host, { host: node }: Copy): Nanoseconds {
    return roundTripOf(this.network.path(host, node), this.network.path(node, host));
  }

  /**
   * Starts a new epoch on `reached`, which must be both a read and a write quorum. The read quorum
   * shares a copy with every write quorum, so it shows all acknowledged WAL. The copies are
   * truncated or filled to that position, and the former writer can no longer form a quorum.
   */
  recover(reached: readonly Copy[]): void {
    for (const copy of this.copies) copy.settle();
    const end = mostAdvanced(reached.slice(0, this.settings.readQuorum)).completeLsn;
    this.epoch++;
    this.durableLsn = end;
    this.counts.recoveries++;
    for (const copy of reached) {
      copy.epoch = copy.logEpoch = this.epoch;
      copy.completeLsn = end;
    }
  }

  /** Makes the WAL end at `lsn`, as it does in the primary region of a global database. */
  receive(lsn: number): void {
    this.writer = null;
    this.durableLsn = lsn;
    for (const copy of this.copies) {
      if (!isWorking(copy.host)) continue;
      copy.settle();
      copy.epoch = copy.logEpoch = this.epoch;
      copy.completeLsn = lsn;
    }
  }

  /** Adds a line to the run's event log. */
  note(text: string): void {
    this.network.sim.trace.note('storage', `Aurora volume of ${this.name}: ${text}`);
  }

  private *monitor(): Process {
    const repairs = this.copies.map((copy) => new SegmentRepair(this, copy));
    for (;;) {
      yield this.network.sim.hold(CHECK_INTERVAL);
      for (const repair of repairs) repair.check();
      this.checkQuorums();
    }
  }

  /** Counts the copies that the writer reaches, or without a writer those that work. */
  private checkQuorums(): void {
    const { copies, counts, writer } = this;
    const { writeQuorum, readQuorum } = this.settings;
    let healthy = 0;
    for (const copy of copies) {
      if (writer?.isOpen ? copy.answers(writer.host) : isWorking(copy.host)) healthy++;
    }
    if (healthy < writeQuorum) counts.withoutWriteQuorum += CHECK_INTERVAL;
    if (healthy < readQuorum) counts.withoutReadQuorum += CHECK_INTERVAL;
    if (healthy === this.healthyCopies) return;
    this.healthyCopies = healthy;
    const effect = healthy < writeQuorum ? `; commits wait for a quorum of ${writeQuorum}` : '';
    this.note(`${healthy} of ${copies.length} copies are reachable${effect}`);
  }
}
