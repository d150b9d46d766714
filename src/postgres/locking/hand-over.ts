/**
 * Transfers a transaction's locks to a separate owner when it is prepared (lock.c:
 * PostPrepare_Locks), and reacquires them after a restart (twophase.c:
 * RecoverPreparedTransactions). Waiters keep waiting.
 */
import type { LockManager } from './lock-manager.ts';
import type { LockMode } from './lock-modes.ts';
import type { Lock, LockOwner } from './lock-table.ts';
import type { RowLock } from './row-locks.ts';

/** Transfers all locks except session-level advisory locks. */
export function handOver(from: LockOwner, to: LockOwner): void {
  for (const lock of from.rows.splice(0)) {
    replaceHolder(lock, from, to);
    to.rows.push(lock);
  }
  [from.fastPath, to.fastPath] = [to.fastPath, from.fastPath];
  for (const lock of from.locks.splice(0)) {
    if (from.advisory.afterTransaction(lock) !== 0) from.locks.push(lock);
    else {
      lock.holders.set(to, lock.holders.get(from)!);
      lock.holders.delete(from);
      to.locks.push(lock);
    }
  }
  to.strong.push(...from.strong.splice(0));
  [to.hasTransactionId, from.hasTransactionId] = [from.hasTransactionId, false];
  [to.transaction, from.transaction] = [from.transaction, null];
  [to.ended, from.ended] = [from.ended, null];
}

function replaceHolder(lock: RowLock<LockOwner>, from: LockOwner, to: LockOwner): void {
  if (lock.holder === from) lock.holder = to;
  if (lock.updater === from) lock.updater = to;
  lock.others =
    lock.others?.map((each) => (each.owner === from ? { ...each, owner: to } : each)) ?? null;
}

/** Reacquires the locks of `before` for `owner` in a restarted server's lock table. */
export function reacquireLocks(locks: LockManager, before: LockOwner, owner: LockOwner): void {
  for (const lock of before.rows) {
    const own = lock.holder === before ? lock : lock.others!.find((each) => each.owner === before)!;
    locks.lockRow(owner, lock.row, own.mode);
    if (lock.updater === before) locks.updateRow(owner, lock.row);
  }
  owner.fastPath = before.fastPath;
  for (const lock of before.locks) {
    for (const mode of modesOf(lock, before)) {
      if (lock.kind === 'relation') locks.lockRelation(owner, lock.id, mode);
    }
  }
}

function modesOf(lock: Lock, holder: LockOwner): LockMode[] {
  const mask = lock.holders.get(holder) ?? 0;
  const modes: LockMode[] = [1, 2, 3, 4, 5, 6, 7, 8];
  return modes.filter((mode) => (mask & (1 << mode)) !== 0);
}
