/**
 * Deadlock detection (deadlock.c, and "The Deadlock Detection Algorithm" in storage/lmgr/README). A
 * has a hard edge to B if B holds a conflicting lock, and a soft edge if B is merely ahead in the
 * queue with a conflicting request. A cycle of hard edges needs an error; one with soft edges may
 * be resolved by reordering a queue. The search recursively tries reversing each soft edge. Only
 * cycles through the checking backend count, and relation extension locks are exempt.
 *
 * Left out: lock groups of parallel workers, and the search's memory bounds, which a server reaches
 * only with more cycles than backends.
 */
import { CONFLICTS } from './lock-modes.ts';
import type { Lock, LockOwner } from './lock-table.ts';

/** The result of a check. For 'soft', the caller installs `orders` and wakes eligible waiters. */
export type Verdict =
  | { readonly kind: 'no deadlock'; readonly autovacuum: LockOwner | null }
  | { readonly kind: 'soft'; readonly orders: ReadonlyMap<Lock, LockOwner[]> }
  | { readonly kind: 'hard'; readonly cycle: readonly LockOwner[] };

/** A constraint that moves `waiter` ahead of `blocker` in the lock's queue. */
interface Reversal {
  readonly waiter: LockOwner;
  readonly blocker: LockOwner;
  readonly lock: Lock;
}

/** Checks whether the waiting `owner` is part of a cycle. */
export function checkDeadlock(owner: LockOwner): Verdict {
  const search = new Search(owner);
  if (!search.isResolved()) return { kind: 'hard', cycle: search.firstCycle() };
  if (search.orders.size > 0) return { kind: 'soft', orders: search.orders };
  return { kind: 'no deadlock', autovacuum: search.autovacuum };
}

class Search {
  /** The queues reordered by the current reversals. */
  orders: Map<Lock, LockOwner[]> = new Map();
  /** A cancellable autovacuum that directly blocks the owner, if any. */
  autovacuum: LockOwner | null = null;
  private readonly owner: LockOwner;
  private readonly reversals: Reversal[] = [];
  /** A token that marks the backends visited in this traversal, so none is searched twice. */
  private walk = {};
  private start: LockOwner;
  private members: LockOwner[] = [];

  constructor(owner: LockOwner) {
    this.owner = owner;
    this.start = owner;
  }

  /** The cycle with the original queue orders, for the error message. */
  firstCycle(): readonly LockOwner[] {
    this.orders = new Map();
    this.cycleFrom(this.owner);
    return this.members;
  }

  /** deadlock.c: DeadLockCheckRecurse. Whether further reversals can remove all cycles. */
  isResolved(): boolean {
    const soft = this.tryReversals();
    if (soft === null) return false;
    if (soft.length === 0) return true;
    for (const reversal of soft) {
      this.reversals.push(reversal);
      if (this.isResolved()) return true;
      this.reversals.pop();
    }
    return false;
  }

  /**
   * deadlock.c: TestConfiguration. Returns the soft edges of a cycle that remains after the current
   * reversals: empty if there is none, null if one cannot be resolved. The owner's own cycle has
   * priority, so it is checked last.
   */
  private tryReversals(): Reversal[] | null {
    const orders = rearrange(this.reversals);
    if (orders === null) return null;
    this.orders = orders;
    const starts = this.reversals.flatMap(({ waiter, blocker }) => [waiter, blocker]);
    let found: Reversal[] = [];
    for (const start of [...starts, this.owner]) {
      const soft = this.cycleFrom(start);
      if (soft === null) continue;
      if (soft.length === 0) return null;
      found = soft;
    }
    return found;
  }

  /** deadlock.c: FindLockCycle: the soft edges of a cycle through the start; null without one. */
  private cycleFrom(start: LockOwner): Reversal[] | null {
    this.start = start;
    this.walk = {};
    this.members = [];
    const soft: Reversal[] = [];
    return this.leadsBack(start, soft) ? soft : null;
  }

  private leadsBack(waiter: LockOwner, soft: Reversal[]): boolean {
    if (waiter.visitedBy === this.walk) return waiter === this.start;
    waiter.visitedBy = this.walk;
    const lock = waiter.waitLock;
    if (lock === null || lock.kind === 'extend') return false;
    const isCycle = this.hardEdgeLeadsBack(waiter, lock, soft) || this.softEdge(waiter, lock, soft);
    if (isCycle) this.members.unshift(waiter);
    return isCycle;
  }

  private hardEdgeLeadsBack(waiter: LockOwner, lock: Lock, soft: Reversal[]): boolean {
    const conflicts = CONFLICTS[waiter.waitMode]!;
    for (const [holder, held] of lock.holders) {
      if (holder === waiter || !(held & conflicts)) continue;
      if (this.leadsBack(holder, soft)) return true;
      if (waiter === this.owner && holder.client.cancelAutovacuum) this.autovacuum = holder;
    }
    return false;
  }

  private softEdge(waiter: LockOwner, lock: Lock, soft: Reversal[]): boolean {
    const conflicts = CONFLICTS[waiter.waitMode]!;
    for (const blocker of this.orders.get(lock) ?? lock.queue) {
      if (blocker === waiter) return false;
      if (!(conflicts & (1 << blocker.waitMode)) || !this.leadsBack(blocker, soft)) continue;
      soft.push({ waiter, blocker, lock });
      return true;
    }
    return false;
  }
}

/** deadlock.c: ExpandConstraints. The reordered queues; null if the reversals contradict. */
function rearrange(reversals: readonly Reversal[]): Map<Lock, LockOwner[]> | null {
  const orders = new Map<Lock, LockOwner[]>();
  for (const { lock } of reversals) {
    if (orders.has(lock)) continue;
    const order = sortQueue(
      lock.queue,
      reversals.filter((each) => each.lock === lock),
    );
    if (order === null) return null;
    orders.set(lock, order);
  }
  return orders;
}

/**
 * deadlock.c: TopoSort. Fills the queue from the end, each time with the last waiter that need not
 * precede an unplaced one, which changes the order as little as possible.
 */
function sortQueue(queue: readonly LockOwner[], reversals: readonly Reversal[]) {
  const rest = [...queue];
  const order: LockOwner[] = [];
  while (rest.length > 0) {
    const at = rest.findLastIndex(
      (each) => !reversals.some(({ waiter, blocker }) => waiter === each && rest.includes(blocker)),
    );
    if (at < 0) return null;
    order.unshift(...rest.splice(at, 1));
  }
  return order;
}
