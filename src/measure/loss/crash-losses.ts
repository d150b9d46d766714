import { type Nanoseconds, NEVER } from '../../kernel/time.ts';
import { SERVER_STATES } from '../../postgres/events.ts';
import type { Lsn } from '../../postgres/lsn.ts';
import type { Observed, ObservedServer } from '../observed.ts';

/** A crash in which commit records were lost. */
export interface Crash {
  readonly server: ObservedServer;
  readonly at: Nanoseconds;
  /** The host lost power, and with it the OS page cache. */
  readonly power: boolean;
}

interface LostRecord {
  readonly crash: Crash;
  /** When a later commit record reused this LSN; `NEVER` if none did. */
  takenAt: Nanoseconds;
}

/** A growable ring buffer of the end LSNs of a server's unflushed commit records, in order. */
class Unflushed {
  private lsn = new Float64Array(256);
  private branch = new Int32Array(256);
  private head = 0;
  private tail = 0;

  push(branch: number, lsn: Lsn): void {
    if (this.tail - this.head === this.lsn.length) this.grow();
    const place = this.tail++ & (this.lsn.length - 1);
    this.lsn[place] = lsn;
    this.branch[place] = branch;
  }

  flushed(upTo: Lsn): void {
    const mask = this.lsn.length - 1;
    while (this.head < this.tail && this.lsn[this.head & mask]! <= upTo) this.head++;
    if (this.head === this.tail) this.head = this.tail = 0; // keeps the counters small
  }

  /** Calls `visit` for each remaining record and empties the buffer. */
  drain(visit: (branch: number, lsn: Lsn) => void): void {
    const mask = this.lsn.length - 1;
    for (let i = this.head; i < this.tail; i++) visit(this.branch[i & mask]!, this.lsn[i & mask]!);
    this.head = this.tail = 0;
  }

  private grow(): void {
    const { lsn, branch } = this;
    const mask = lsn.length - 1;
    this.lsn = new Float64Array(2 * lsn.length);
    this.branch = new Int32Array(2 * lsn.length);
    for (let i = this.head; i < this.tail; i++) {
      this.lsn[i - this.head] = lsn[i & mask]!;
      this.branch[i - this.head] = branch[i & mask]!;
    }
    this.tail -= this.head;
    this.head = 0;
  }
}

const CRASHED = SERVER_STATES.indexOf('crashed');

/**
 * Tracks commit records that a crash lost before they were flushed. A restarted server reuses the
 * lost LSNs on the same timeline, so an LSN alone does not show whether a record survived.
 */
export class CrashLosses {
  private readonly run: Observed;
  private readonly unflushed: readonly Unflushed[];
  /** Keyed by branch index, then by LSN. Each list is in the order of the crashes. */
  private readonly lost = new Map<number, Map<Lsn, LostRecord[]>>();

  constructor(run: Observed) {
    this.run = run;
    this.unflushed = run.instances.map(() => new Unflushed());
    const { postgres } = run;
    postgres.committed.observe((at, server, branch, lsn) => {
      this.unflushed[server]!.push(branch, lsn);
      if (this.lost.size > 0) this.takePlace(at, branch, lsn);
    });
    postgres.flushed.observe((_, server, lsn) => this.unflushed[server]!.flushed(lsn));
    postgres.state.observe((at, server, state) => {
      if (state === CRASHED) this.crashed(at, server);
    });
  }

  /** The crash that lost a commit acknowledged at `acknowledgedAt`, or null. */
  crashOf(branch: number, lsn: Lsn, acknowledgedAt: Nanoseconds): Crash | null {
    const records = this.lost.get(branch)?.get(lsn);
    return records?.find(({ takenAt }) => acknowledgedAt < takenAt)?.crash ?? null;
  }

  private takePlace(at: Nanoseconds, branch: number, lsn: Lsn): void {
    const record = this.lost.get(branch)?.get(lsn)?.at(-1);
    if (record && record.takenAt === NEVER) record.takenAt = at;
  }

  private crashed(at: Nanoseconds, index: number): void {
    const { server } = this.run.instances[index]!;
    const crash = { server, at, power: server.host.state === 'off' };
    const list = this.unflushed[index]!;
    list.flushed(server.wal.insertLsn); // surviving records count as flushed
    list.drain((branch, lsn) => this.lose(branch, lsn, crash));
  }

  private lose(branch: number, lsn: Lsn, crash: Crash): void {
    let ofBranch = this.lost.get(branch);
    if (!ofBranch) {
      ofBranch = new Map();
      this.lost.set(branch, ofBranch);
    }
    ofBranch.set(lsn, [...(ofBranch.get(lsn) ?? []), { crash, takenAt: NEVER }]);
  }
}
