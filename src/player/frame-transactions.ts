/** Finds the clients' long transactions, what they block, and how they end. */
import { formatSeconds } from '../kernel/format.ts';
import { type Nanoseconds, SECOND, toSeconds } from '../kernel/time.ts';
import { groupsOfSessions } from '../measure/observed.ts';
import type { RunEvent } from '../measure/result.ts';
import { CONFLICTS } from '../postgres/locking/lock-modes.ts';
import type { LockOwner } from '../postgres/locking/lock-table.ts';
import type { Backend } from '../postgres/protocol/backend.ts';
import { CLIENT_READ_IN_TRANSACTION } from '../postgres/waits.ts';
import type { Instance } from '../replication/instance.ts';
import type { World } from '../run/build/world.ts';
import { ageOf } from '../run/views/activity.ts';
import type { Frame, LongTransactionFrame } from './frame-model.ts';

/** A transaction is long from this age on. A statement outside a block is a transaction too. */
const LONG = SECOND;
/** The most transactions of one client group on one server that get events. */
const MOST_LOGGED = 20;

const ENDINGS = {
  completed: 'ends',
  failed: 'is cancelled by an error',
  conflict: 'is cancelled by a recovery conflict',
  terminated: 'is terminated with its session',
} as const;

/** A transaction whose start has been logged. */
interface Logged {
  readonly backend: Backend;
  readonly startedAt: Nanoseconds;
  readonly subject: string;
  end: { readonly at: Nanoseconds; readonly how: keyof typeof ENDINGS } | null;
}

/** Events follow the oldest long transaction of each client group on each server. */
export class LongTransactions {
  private readonly world: World;
  private readonly groupOf: Int32Array;
  /** The index of the latest transaction that each session began. */
  private readonly scripts = new Map<number, number>();
  /** Both maps are keyed by server and client group. */
  private readonly logged = new Map<string, Logged>();
  private readonly loggedCounts = new Map<string, number>();

  constructor(world: World) {
    const { workload, postgres, groups } = world.observed;
    this.world = world;
    this.groupOf = groupsOfSessions(groups);
    workload.invoked.observe((_at, session, script) => this.scripts.set(session, script));
    workload.began.observe((_at, session, script) => this.scripts.set(session, script));
    postgres.recoveryConflict.observe(() =>
      this.markEnd('conflict', ({ process }) => process === world.sim.running),
    );
    postgres.connections.observe(() => this.markEnd('terminated', isGone));
    postgres.statementProbes.push({
      begin: () => {},
      end: (executor, _statement, succeeded) => {
        if (this.logged.size === 0 || (succeeded && executor.transaction.inBlock)) return;
        this.markEnd(succeeded ? 'completed' : 'failed', (each) => each.executor === executor);
      },
    });
  }

  poll(): Pick<Frame, 'longTransactions' | 'events'> {
    const events = this.takeEnds();
    const longTransactions: LongTransactionFrame[] = [];
    for (const instance of this.world.cluster.instances.values())
      for (const [group, backends] of this.longOn(instance)) {
        const frame = this.frameOf(instance, group, backends);
        longTransactions.push(frame);
        events.push(...this.logStart(frame, backends[0]!));
      }
    return { longTransactions: longTransactions.sort((a, b) => b.age - a.age), events };
  }

  /** Returns the backends by client group, oldest first. Waiting commits are left out. */
  private longOn({ server }: Instance): Map<number, Backend[]> {
    const long = [...server.backends]
      .filter((each) => this.isLong(each) && !each.transaction.hasCommitted)
      .sort((a, b) => a.transaction.startedAt - b.transaction.startedAt);
    return Map.groupBy(long, ({ transaction }) => this.groupOf[transaction.session]!);
  }

  private isLong(backend: Backend): boolean {
    const { session, isAborted, inBlock } = backend.transaction;
    const isOpen = inBlock ? !isAborted : backend.proc.entry.executing;
    if (!isOpen || ageOf(backend, this.world) < LONG) return false;
    return session >= 0 && this.scripts.has(session) && !isGone(backend);
  }

  private frameOf(
    instance: Instance,
    group: number,
    backends: readonly Backend[],
  ): LongTransactionFrame {
    const { groups, transactions } = this.world.observed;
    const oldest = backends[0]!;
    const isIdle = oldest.wait.is(CLIENT_READ_IN_TRANSACTION);
    return {
      group: groups[group]!.options.name,
      server: instance.server.name,
      count: backends.length,
      name: transactions[this.scripts.get(oldest.transaction.session)!]!.name,
      age: ageOf(oldest, this.world),
      state: oldest.owner.waitLock
        ? 'waiting for a lock'
        : isIdle
          ? 'idle in transaction'
          : 'running',
      blockedSessions: countBlocked(instance, backends),
      blocksReplay: backends.some((each) => instance.replay.redo?.conflicts.waitsFor(each)),
      holdsHorizonOn: horizonHeldBy(instance, backends),
    };
  }

  private logStart({ server, group, name }: LongTransactionFrame, backend: Backend): RunEvent[] {
    const key = `${server} ${group}`;
    const count = this.loggedCounts.get(key) ?? 0;
    if (this.logged.has(key) || count === MOST_LOGGED) return [];
    const { startedAt } = backend.transaction;
    const subject = `${server}: long transaction "${name}" of ${group}`;
    this.logged.set(key, { backend, startedAt, subject, end: null });
    this.loggedCounts.set(key, count + 1);
    const rest = count + 1 === MOST_LOGGED ? '; later ones are not logged' : '';
    return [eventAt(startedAt, `${subject} starts${rest}`)];
  }

  /** Keeps the first end, except that a conflict or termination explains a simultaneous error. */
  private markEnd(how: keyof typeof ENDINGS, matches: (backend: Backend) => boolean): void {
    const at = this.world.sim.now;
    for (const each of this.logged.values()) {
      const { end } = each;
      const isUnknown = !end || (end.at === at && (how === 'conflict' || end.how === 'failed'));
      if (isUnknown && matches(each.backend)) each.end = { at, how };
    }
  }

  private takeEnds(): RunEvent[] {
    this.markEnd('terminated', isGone);
    return [...this.logged].flatMap(([key, logged]) => {
      const { backend, startedAt, subject, end } = logged;
      if (end === null) return [];
      // A rollback to a savepoint continues the transaction after an error.
      if (this.isLong(backend) && backend.transaction.startedAt === startedAt) {
        logged.end = null;
        return [];
      }
      this.logged.delete(key);
      const age = formatSeconds(toSeconds(end.at - startedAt));
      return [eventAt(end.at, `${subject} ${ENDINGS[end.how]} after ${age}`)];
    });
  }
}

function eventAt(at: Nanoseconds, text: string): RunEvent {
  return { t: toSeconds(at), kind: 'transaction', text };
}

function isGone(backend: Backend): boolean {
  return !backend.server.backends.has(backend);
}

/** Counts the other backends that wait for `backends`, by the rule of pg_blocking_pids. */
function countBlocked({ server }: Instance, backends: readonly Backend[]): number {
  const owners = [...server.backends].map(({ owner }) => owner);
  const locks = new Set(owners.flatMap(({ waitLock }) => waitLock ?? []));
  const running = backends.filter(({ owner }) => owner.waitLock === null);
  const roots = running.length > 0 ? running : backends;
  const chain = new Set<LockOwner>(roots.map(({ owner }) => owner));
  for (let size = 0; size < chain.size;) {
    size = chain.size;
    for (const { holders, queue } of locks) {
      let modes = 0;
      for (const [holder, held] of holders) if (chain.has(holder)) modes |= held;
      for (const waiter of queue) {
        if (CONFLICTS[waiter.waitMode]! & modes) chain.add(waiter);
        if (chain.has(waiter)) modes |= 1 << waiter.waitMode;
      }
    }
  }
  return owners.filter((owner) => chain.has(owner)).length - roots.length;
}

/**
 * Returns the primary whose horizon is the xmin of one of `backends`, or null. A standby's xmin
 * arrives with its next hot_standby_feedback message; until then the primary holds an earlier one.
 */
function horizonHeldBy(instance: Instance, backends: readonly Backend[]): string | null {
  const held = instance.server.procArray.array.holder();
  if (!backends.some(({ proc: { entry } }) => entry.own === held || entry.oldestSeen === held))
    return null;
  const path = new Set([instance]);
  for (const { server, upstream, receiver } of path) {
    if (!server.inRecovery)
      return held && server.procArray.array.holder()?.xid === held.xid ? server.name : null;
    if (upstream && receiver?.connected && server.settings.hot_standby_feedback) path.add(upstream);
  }
  return null;
}
