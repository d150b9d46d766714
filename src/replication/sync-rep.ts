/**
 * Synchronous replication (syncrep.c): commits wait, per level, until the standbys that
 * `synchronous_standby_names` asks for have written, flushed or replayed their record.
 *
 * A commit joins the queue of its level, ordered by position, after its own local flush. Each reply
 * of a standby moves the released positions: FIRST n, the least position of the n connected
 * candidates with the highest priority; ANY n, the n-th largest of all connected candidates, for
 * each level by itself. Only replies of those standbys release anything, and none does with fewer
 * than n candidates. There is no time-out.
 */
import { type Nanoseconds, type Simulation, Watermark } from '../kernel/index.ts';
import { Detail } from '../postgres/detail.ts';
import type { Lsn } from '../postgres/lsn.ts';
import type { SynchronousReplication } from '../postgres/server.ts';
import { parseStandbyNames, priorityOf, type StandbyNames } from './standby-names.ts';

/** What the rule needs to know of a connected standby. */
export interface Candidate {
  readonly applicationName: string;
  /** Standbys that are still catching up do not count. */
  readonly streaming: boolean;
  readonly write: Lsn;
  readonly flush: Lsn;
  readonly apply: Lsn;
}

export interface Positions {
  readonly write: Lsn;
  readonly flush: Lsn;
  readonly apply: Lsn;
}

/**
 * The positions up to which commits are released by a reply of one standby; null if it is not
 * synchronous, or if too few candidates are connected (SyncRepReleaseWaiters).
 */
export function releasedPositions(
  names: StandbyNames,
  standbys: readonly Candidate[],
  replied?: Candidate,
  priority = prioritiesBy(names),
): Positions | null {
  const candidates = standbys.filter(
    (each) => each.streaming && each.flush > 0 && priority(each) > 0,
  );
  if (candidates.length < names.count) return null;
  if (names.method === 'first' && candidates.length > names.count) {
    candidates.sort((a, b) => priority(a) - priority(b));
    candidates.length = names.count;
  }
  if (replied && !candidates.includes(replied)) return null;
  return {
    write: nthLargest(
      names.count,
      candidates.map(({ write }) => write),
    ),
    flush: nthLargest(
      names.count,
      candidates.map(({ flush }) => flush),
    ),
    apply: nthLargest(
      names.count,
      candidates.map(({ apply }) => apply),
    ),
  };
}

/** A standby's priority is looked up once for each setting, as in SyncRepInitConfig. */
function prioritiesBy(names: StandbyNames): (standby: Candidate) => number {
  const known = new Map<string, number>();
  return ({ applicationName: name }) => {
    if (!known.has(name)) known.set(name, priorityOf(names, name));
    return known.get(name)!;
  };
}

/** Brings the n largest to the front, one after the other: n is small, and each reply asks. */
function nthLargest(n: number, positions: Lsn[]): Lsn {
  for (let front = 0; front < n; front++) {
    for (let i = front + 1; i < positions.length; i++) {
      const position = positions[i]!;
      if (position <= positions[front]!) continue;
      positions[i] = positions[front]!;
      positions[front] = position;
    }
  }
  return positions[n - 1]!;
}

/** The three queues of one primary. */
export class SyncRep implements SynchronousReplication {
  /** Another rule by which the server commits instead. */
  instead: { release(): void; forget(): void } | null = null;
  names: StandbyNames | null = null;
  /** The setting as it stands, for `SHOW synchronous_standby_names`. */
  setting = '';
  /** Commits go on, of which none had for so long; who listens cannot change the run. */
  readonly released = new Detail<[since: Nanoseconds, until: Nanoseconds]>();
  /** Since when commits have waited and none has gone on; null: none waits. */
  waitingSince: Nanoseconds | null = null;
  /** Since when the setting has been what it is. */
  configuredAt: Nanoseconds = 0;
  private priority: (standby: Candidate) => number = () => 0;
  private write: Watermark;
  private flush: Watermark;
  private apply: Watermark;
  private readonly sim: Simulation;
  private readonly standbys: () => readonly Candidate[];

  constructor(sim: Simulation, standbys: () => readonly Candidate[]) {
    this.sim = sim;
    this.write = new Watermark(sim);
    this.flush = new Watermark(sim);
    this.apply = new Watermark(sim);
    this.standbys = standbys;
  }

  /**
   * The server's shared memory is gone, and with it what was released: after a rewind its WAL goes
   * on from a lower position, and commits there must wait anew.
   */
  forget(): void {
    this.instead?.forget();
    this.goneOn(0);
    this.write = new Watermark(this.sim);
    this.flush = new Watermark(this.sim);
    this.apply = new Watermark(this.sim);
  }

  /**
   * A reload with a new setting; emptied, it releases all who wait. Whom a new list would release
   * waits for the next reply: measured, up to wal_receiver_status_interval (16.14, 18.6).
   */
  configure(setting: string): void {
    const parsed = parseStandbyNames(setting);
    if (!parsed.ok) throw new Error(`synchronous_standby_names: ${parsed.why}`);
    this.setting = setting;
    this.names = parsed.value;
    this.configuredAt = this.sim.now;
    if (parsed.value) {
      this.priority = prioritiesBy(parsed.value);
      return;
    }
    for (const queue of [this.write, this.flush, this.apply]) queue.abandon();
    this.goneOn(0);
  }

  below(level: string, lsn: Lsn): boolean {
    if (!this.names) return false;
    if (!this.queueOf(level)?.below(lsn)) return false;
    this.waitingSince ??= this.sim.now;
    return true;
  }

  reached(level: string, lsn: Lsn): boolean {
    const queue = this.names && this.queueOf(level);
    return !queue || lsn <= queue.value;
  }

  private queueOf(level: string): Watermark | null {
    switch (level) {
      case 'remote_write':
        return this.write;
      case 'on':
        return this.flush;
      case 'remote_apply':
        return this.apply;
      default:
        return null;
    }
  }

  /**
   * A standby has replied: those who have waited long enough go on. Nobody calls this when a
   * standby goes: whom its successor could release waits for the successor's next reply. How many
   * it were: each is woken by a system call.
   */
  release(replied: Candidate): number {
    this.instead?.release();
    if (!this.names) return 0;
    const released = releasedPositions(this.names, this.standbys(), replied, this.priority);
    if (!released) return 0;
    const before = this.waiters;
    this.write.advance(released.write);
    this.flush.advance(released.flush);
    this.apply.advance(released.apply);
    const after = this.waiters;
    if (after < before) this.goneOn(after);
    return before - after;
  }

  /** Some or all of those who waited do not any more. */
  private goneOn(waiters: number): void {
    const { now } = this.sim;
    if (this.waitingSince !== null) this.released.emit(this.waitingSince, now);
    this.waitingSince = waiters > 0 ? now : null;
  }

  private get waiters(): number {
    return this.write.waiters + this.flush.waiters + this.apply.waiters;
  }
}
