/**
 * Advisory locks (lockfuncs.c, lock.c): numbers that applications lock by agreement. They are
 * entries of the lock table as any other, Exclusive or Share. Those of a transaction go with it,
 * those of a session stay until it unlocks them as often as it has locked them, or ends.
 *
 * A key of two numbers arrives here as one, their hash.
 */
import type { LockManager, LockOutcome } from './lock-manager.ts';
import { EXCLUSIVE, type LockMode, SHARE } from './lock-modes.ts';
import type { Lock, LockOwner } from './lock-table.ts';

/** Which of the functions is called: `pg_try_advisory_xact_lock_shared` and its like. */
export interface AdvisoryCall {
  readonly does: 'lock' | 'try' | 'unlock' | 'unlock all';
  readonly isShared: boolean;
  /** Of the transaction, not the session. */
  readonly isOfTransaction: boolean;
}

/** Who holds one lock: how often the session in each mode, and the modes of the transaction. */
interface Hold {
  readonly session: number[];
  transaction: number;
}

const NONE: ReadonlyMap<Lock, number> = new Map();

function sessionModes({ session }: Hold): number {
  return session.reduce((mask, count, mode) => mask | (count > 0 ? 1 << mode : 0), 0);
}

/** The advisory locks of one backend. */
export class AdvisoryHolds {
  private readonly holds = new Map<Lock, Hold>();

  /** It has locked it once more. */
  add(lock: Lock, mode: LockMode, isOfTransaction: boolean): void {
    let hold = this.holds.get(lock);
    if (hold === undefined) {
      hold = { session: new Array<number>(9).fill(0), transaction: 0 };
      this.holds.set(lock, hold);
    }
    if (isOfTransaction) hold.transaction |= 1 << mode;
    else hold.session[mode]!++;
  }

  /** The session unlocks it once: whether it had it at all, and nobody needs the mode any more. */
  remove(lock: Lock, mode: LockMode): boolean {
    const hold = this.holds.get(lock);
    if (!hold || hold.session[mode] === 0) return false; // Postgres warns
    hold.session[mode]!--;
    if (hold.transaction === 0 && hold.session.every((count) => count === 0)) {
      this.holds.delete(lock);
    }
    return hold.session[mode] === 0 && !(hold.transaction & (1 << mode));
  }

  /** The transaction ends: which modes of a lock stay with the session. */
  afterTransaction(lock: Lock): number {
    const hold = this.holds.get(lock);
    if (hold === undefined) return 0;
    hold.transaction = 0;
    const kept = sessionModes(hold);
    if (kept === 0) this.holds.delete(lock);
    return kept;
  }

  /** The modes of each lock that are the transaction's. */
  ofTransaction(): ReadonlyMap<Lock, number> {
    if (this.holds.size === 0) return NONE;
    return new Map([...this.holds].map(([lock, { transaction }]) => [lock, transaction]));
  }

  /** ROLLBACK TO: the transaction has no more than it had; the modes to release of each lock. */
  backTo(before: ReadonlyMap<Lock, number>): [lock: Lock, modes: number][] {
    return [...this.holds].map(([lock, hold]) => {
      const since = hold.transaction & ~(before.get(lock) ?? 0);
      hold.transaction &= ~since;
      const ofSession = sessionModes(hold);
      if (hold.transaction === 0 && ofSession === 0) this.holds.delete(lock);
      return [lock, since & ~ofSession];
    });
  }

  /** pg_advisory_unlock_all(), and the end of the session; the modes to release of each lock. */
  removeAll(): [lock: Lock, modes: number][] {
    return [...this.holds].map(([lock, { session, transaction }]) => {
      session.fill(0);
      if (transaction === 0) this.holds.delete(lock);
      return [lock, ~transaction];
    });
  }
}

/** Calls the function; 'wait' is the answer of one that tries, and does not get the lock. */
export function* callAdvisory(
  locks: LockManager,
  owner: LockOwner,
  { does, isShared, isOfTransaction }: AdvisoryCall,
  key: number,
): Generator<undefined, LockOutcome | 'wait', undefined> {
  const mode = isShared ? SHARE : EXCLUSIVE;
  if (does === 'unlock all') {
    for (const [lock, modes] of owner.advisory.removeAll()) locks.release(lock, owner, modes);
    return 'granted';
  }
  if (does === 'unlock') {
    const lock = locks.table.find('advisory', key);
    if (lock && owner.advisory.remove(lock, mode)) locks.release(lock, owner, 1 << mode);
    return 'granted';
  }
  const request = locks.lockInTable(owner, 'advisory', key, mode, does === 'lock');
  const outcome = does === 'lock' ? yield* locks.finish(owner, request) : request;
  if (outcome !== 'granted') return outcome;
  owner.advisory.add(locks.table.find('advisory', key)!, mode, isOfTransaction);
  return 'granted';
}
