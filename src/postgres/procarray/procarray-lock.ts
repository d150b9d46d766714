/**
 * ProcArrayLock. Snapshots take it in shared mode; ending a transaction with an ID, and entering or
 * leaving the array, take it exclusively.
 *
 * A committing backend takes the lock if it is free and otherwise joins a group. The group's leader
 * waits for the lock, ends all members' transactions and wakes them (procarray.c:
 * ProcArrayEndTransaction, ProcArrayGroupClearXid).
 *
 * Backends that arrive at the same instant were woken by the same flush. With enough cores they
 * would form a group, and with fewer they would arrive in turn. Here their holds are placed end to
 * end and none waits; the wait would be under a microsecond.
 */
import type { Nanoseconds, ProcessId, Simulation } from '../../kernel/index.ts';
import type { ProcArrayCosts } from './costs.ts';
import type { ProcEntry } from './entry.ts';
import { LWLock } from './lwlock.ts';
import type { ProcArray } from './procarray.ts';

interface Member {
  readonly entry: ProcEntry;
  readonly process: ProcessId;
  readonly ticket: number;
}

/** Whether the transaction has ended, or its backend must lead or join a group. */
export type Ending = 'ended' | 'lead' | 'join';

export class ProcArrayLock {
  readonly lock: LWLock;
  /** Groups cleared by a leader, and how many members they had, leaders included. */
  groups = 0;
  grouped = 0;
  private readonly sim: Simulation;
  private readonly array: ProcArray;
  private readonly costs: ProcArrayCosts;
  private group: Member[] | null = null;
  private grantedAt: Nanoseconds = -1;

  constructor(sim: Simulation, array: ProcArray, costs: ProcArrayCosts) {
    this.sim = sim;
    this.array = array;
    this.costs = costs;
    this.lock = new LWLock(sim, costs.wake);
  }

  /** The current duration of a snapshot. A new one scans all connections. */
  snapshotTime(isNew: boolean): Nanoseconds {
    const { snapshot, perConnection } = this.costs;
    return isNew ? snapshot + Math.round(perConnection * this.array.connections) : snapshot;
  }

  /** Takes the lock for a snapshot. Returns 0 if granted, otherwise the retry delay. */
  snapshot(duration: Nanoseconds): Nanoseconds {
    return this.lock.shared(duration);
  }

  /**
   * Ends a transaction with an ID. On `join` the running process must yield, and the transaction
   * has ended when it resumes. On `lead` it must call `lead()` until that returns 0.
   */
  end(entry: ProcEntry): Ending {
    const { clear } = this.costs;
    const { now } = this.sim;
    if (this.group !== null) {
      this.group.push({ entry, process: this.sim.running, ticket: this.sim.park() });
      return 'join';
    }
    if (this.grantedAt === now && this.lock.exclusiveUntil > now) this.lock.occupy(clear);
    else if (this.lock.exclusive(clear) > 0) {
      this.group = [];
      return 'lead';
    } else this.grantedAt = now;
    this.array.endTransaction(entry, true);
    return 'ended';
  }

  /** Tries to end the group's transactions. Returns 0 on success, otherwise the retry delay. */
  lead(leader: ProcEntry): Nanoseconds {
    const members = this.group!;
    const hold = this.costs.clear + members.length * this.costs.clearMember;
    const wait = this.lock.exclusive(hold);
    if (wait > 0) return wait;
    this.group = null;
    this.groups++;
    this.grouped += 1 + members.length;
    this.array.endTransaction(leader, true);
    for (const { entry, process, ticket } of members) {
      this.array.endTransaction(entry, true);
      this.sim.wakeAt(process, ticket, this.sim.now + hold + this.costs.wake);
    }
    return 0;
  }

  /** Occupies the lock for the rollback of a transaction with an ID; the caller does not wait. */
  abort(): void {
    this.lock.occupy(this.costs.clear);
  }

  /** Takes the lock to enter the array. Returns 0 if granted, otherwise the retry delay. */
  enter(): Nanoseconds {
    return this.lock.exclusive(this.resizeTime());
  }

  /** Occupies the lock to leave the array; the exiting process does not wait. */
  leave(): void {
    this.lock.occupy(this.resizeTime());
  }

  private resizeTime(): Nanoseconds {
    const { resize, shiftPerConnection } = this.costs;
    return resize + Math.round(shiftPerConnection * this.array.connections);
  }
}
