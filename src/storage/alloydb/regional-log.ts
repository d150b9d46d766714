/**
 * AlloyDB's regional log service. Google documents that WAL is written to it synchronously and
 * survives the loss of a zone, but not the protocol. This model assumes one node in each zone, and
 * a commit that waits for a majority of them.
 */
import type { Host } from '../../hardware/host.ts';
import type { Network, Path } from '../../hardware/network.ts';
import { MILLISECOND, type Nanoseconds, NEVER, type Process, Signal } from '../../kernel/index.ts';
import type { LogWriter, RemoteWalStore, WriteQuorum } from '../wal-store.ts';

/** How long a client of the storage waits before it tries unreachable nodes again. */
export const RETRY_INTERVAL = 100 * MILLISECOND;
/** TCP's minimum retransmission timeout on Linux. */
const RETRANSMISSION = 200 * MILLISECOND;

/** Whether `node` has its disk and can exchange messages with `from`. */
export function reaches(network: Network, from: Host, node: Host): boolean {
  return network.path(from, node).open && network.path(node, from).open && !node.disk.isDetached;
}

/** Sends a message now, and returns the time that it takes to arrive. */
export function transit(path: Path, bytes: number, now: Nanoseconds): Nanoseconds {
  return path.leave(bytes) - now + path.draw() + (path.loses(bytes) ? RETRANSMISSION : 0);
}

export class RegionalLog {
  readonly network: Network;
  readonly nodes: readonly Host[];
  readonly quorum: number;
  /** The end of the WAL that a majority has confirmed. */
  end: number;
  /** The end of the WAL when the current writer took over. */
  openedAt: number;
  /** Counts the writers. The nodes reject WAL from an earlier one. */
  epoch = 0;
  /** Called before `end` moves. */
  beforeAppend: () => void = () => {};

  constructor(network: Network, nodes: readonly Host[], lsn: number) {
    this.network = network;
    this.nodes = nodes;
    this.quorum = Math.floor(nodes.length / 2) + 1;
    this.end = this.openedAt = lsn;
  }

  /** The number of nodes that `host` can use now. */
  reachableFrom(host: Host): number {
    let count = 0;
    for (const node of this.nodes) if (reaches(this.network, host, node)) count++;
    return count;
  }
}

/** One write to all nodes. */
interface Append {
  readonly lsn: number;
  readonly sentAt: Nanoseconds;
  /** When each node's confirmation arrives; NEVER for a node that was unreachable. */
  readonly confirmedAt: readonly Nanoseconds[];
}

/** One server's connection to the log service. */
export class LogClient implements RemoteWalStore {
  readonly isRemote = true;
  readonly sent = { bytes: 0, requests: 0 };
  private readonly log: RegionalLog;
  private readonly host: Host;
  /** Unconfirmed writes, oldest first. */
  private pending: Append[] = [];
  private appended: Signal;

  constructor(log: RegionalLog, host: Host) {
    this.log = log;
    this.host = host;
    this.appended = new Signal(log.network.sim);
  }

  get quorum(): WriteQuorum {
    return { hosts: this.log.nodes, needed: this.log.quorum };
  }

  begin(writer: LogWriter, lsn: number): void {
    const { log } = this;
    log.end = log.openedAt = lsn;
    this.pending = [];
    this.appended = new Signal(log.network.sim);
    this.host.spawn(this.confirm(writer, ++log.epoch), writer.group);
  }

  /** Records a new epoch on a majority. WAL that no majority had confirmed is discarded. */
  *open(writer: LogWriter): Generator<undefined, number, undefined> {
    const { log } = this;
    while (!(yield* this.confirmed(this.send(log.end, 0)))) {
      yield log.network.sim.hold(RETRY_INTERVAL);
    }
    this.begin(writer, log.end);
    return log.end;
  }

  flush(lsn: number, bytes: number): void {
    this.pending.push(this.send(lsn, bytes));
    this.appended.fire();
  }

  close(): void {
    this.pending = [];
  }

  throttles(): boolean {
    return false;
  }

  waitForRoom(): undefined {
    throw new Error('the log service has no back-pressure');
  }

  private send(lsn: number, bytes: number): Append {
    const { network, nodes } = this.log;
    const { host } = this;
    const { now } = network.sim;
    const confirmedAt = nodes.map((node) => {
      if (!reaches(network, host, node)) return NEVER;
      this.sent.bytes += bytes;
      this.sent.requests++;
      const there = transit(network.path(host, node), bytes, now);
      return node.disk.submit('fsync', bytes) + there + transit(network.path(node, host), 0, now);
    });
    return { lsn, sentAt: now, confirmedAt };
  }

  /** Waits until a majority has confirmed a write. Returns false if it never will. */
  private *confirmed({ sentAt, confirmedAt }: Append): Generator<undefined, boolean, undefined> {
    const { network, nodes, quorum } = this.log;
    const { host } = this;
    for (;;) {
      const times = confirmedAt.filter(
        (_, at) =>
          network.path(host, nodes[at]!).openSince(sentAt) &&
          network.path(nodes[at]!, host).openSince(sentAt),
      );
      const due = times.sort((a, b) => a - b)[quorum - 1] ?? NEVER;
      if (due === NEVER) return false;
      if (due <= network.sim.now) return true;
      yield network.sim.holdUntil(due);
    }
  }

  /** Acknowledges writes in order, and sends again what no majority has confirmed. */
  private *confirm(writer: LogWriter, epoch: number): Process {
    const { log, pending } = this;
    const { sim } = log.network;
    while (pending === this.pending) {
      const append = pending[0];
      if (append === undefined) {
        yield this.appended.wait();
      } else if (!(yield* this.confirmed(append))) {
        yield sim.hold(RETRY_INTERVAL);
        const { lsn } = pending.at(-1)!;
        pending.splice(0, pending.length, this.send(lsn, Math.max(0, lsn - log.end)));
      } else if (epoch !== log.epoch) {
        return writer.fence('another node has become the writer of the regional log');
      } else {
        log.beforeAppend();
        log.end = append.lsn;
        pending.shift();
        writer.acknowledge(append.lsn);
      }
    }
  }
}
