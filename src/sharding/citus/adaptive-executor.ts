/**
 * Runs the tasks of one statement on pools of connections (adaptive_executor.c). Each connection
 * takes its worker's next task when it becomes free, and slow start adds connections while tasks
 * wait. Within a transaction, a shard stays with the connection that first used it.
 */
import type { Nanoseconds } from '../../kernel/index.ts';
import type { Statement } from '../../postgres/protocol/statement.ts';
import type { Transaction } from '../../postgres/xact/transaction.ts';
import { NODE_FAILED, OUTCOME_UNKNOWN } from '../commands.ts';
import type { CommitStep } from '../commit-protocols.ts';
import { isWorking, type NodeConnection } from '../node-connections.ts';
import type { RouterSession, Task } from '../router-session.ts';
import type { CitusCluster } from './cluster.ts';
import type { WorkerConnections } from './worker-connections.ts';
import { WorkerPool } from './worker-pool.ts';

/** The coordinator's backend, whose statement may be cancelled. */
export interface Cancellable {
  readonly cancellation: Transaction['cancellation'];
  readonly cancelAt: Nanoseconds;
}

export class AdaptiveExecutor {
  /** The commands that open the transaction on a connection: BEGIN and any savepoints. */
  opening: Statement[] = [];
  /** Set after DDL, whose locks only its own connection passes. Limits each pool to one. */
  isSequential = false;
  private readonly cluster: CitusCluster;
  private readonly router: RouterSession;
  private readonly workers: WorkerConnections;
  private readonly backend: Cancellable;
  /** The connection that has used each placement in the open transaction. */
  private readonly affinity = new Map<number, NodeConnection>();
  /** The pools of the current statement, by worker. */
  private readonly pools = new Map<number, WorkerPool>();
  /** The time that the last connection to each worker took to establish. */
  private readonly connectTimes = new Map<number, Nanoseconds>();
  private unfinished = 0;
  private readonly connecting = new Set<NodeConnection>();

  constructor(
    cluster: CitusCluster,
    router: RouterSession,
    workers: WorkerConnections,
    backend: Cancellable,
  ) {
    this.cluster = cluster;
    this.router = router;
    this.workers = workers;
    this.backend = backend;
  }

  /** Runs the tasks. Returns at the first error, after cancelling the others. */
  *run(tasks: readonly Task[]): CommitStep {
    const { connections } = this.router;
    if (this.router.hasLostParticipant()) return NODE_FAILED;
    this.unfinished = tasks.length;
    for (const task of tasks) this.enqueue(task);
    for (const pool of this.pools.values()) {
      for (const connection of pool.connections) this.dispatch(pool, connection);
    }
    let error = yield* this.drive();
    this.workers.waitForSharedPool(false);
    for (const pool of error === null ? [] : this.pools.values()) {
      for (const connection of pool.connections.filter(isWorking)) {
        // An autocommit write may commit before its cancel request arrives.
        if (connection.current?.commit && !connection.inBlock)
          error = yield* this.abandon(connection);
        connections.close(connection);
      }
    }
    while (connections.next() !== undefined);
    this.pools.clear();
    this.connecting.clear();
    return error;
  }

  endTransaction(): void {
    if (this.affinity.size > 0) this.affinity.clear();
    this.isSequential = false;
  }

  /** Cancels an autocommit write on its worker and returns its outcome. */
  private *abandon(connection: NodeConnection): CommitStep {
    const { cancellation } = this.backend;
    this.router.connections.cancel(connection);
    yield* this.router.connections.settle([connection]);
    const { error } = connection;
    return error === null || error === OUTCOME_UNKNOWN ? error : (cancellation ?? error);
  }

  /** Waits for all tasks, and for all connections that are being established. */
  private *drive(): CommitStep {
    const { connections } = this.router;
    let hasWaited = false;
    for (;;) {
      for (let done = connections.next(); done !== undefined; done = connections.next()) {
        const error = this.finished(done);
        if (error !== null) return error;
      }
      if (this.unfinished === 0 && this.connecting.size === 0) return null;
      if (this.backend.cancellation !== null) return this.backend.cancellation;
      let deadline = this.backend.cancelAt;
      let isStarved = false;
      for (const pool of this.pools.values()) {
        this.grow(pool);
        isStarved ||= pool.connections.length === 0;
        deadline = Math.min(deadline, pool.nextRoundAt(this.cluster.sim.now));
      }
      if (isStarved && !hasWaited) this.cluster.counters.shared_pool_waits++;
      hasWaited ||= isStarved;
      if (hasWaited) this.workers.waitForSharedPool(isStarved);
      if (!connections.hasFinished) yield connections.wait(deadline);
    }
  }

  private enqueue(task: Task): void {
    const { settings } = this.cluster;
    let pool = this.pools.get(task.node);
    if (pool === undefined) {
      pool = new WorkerPool(task.node, settings, this.isSequential ? 1 : settings.poolSize);
      this.pools.set(task.node, pool);
    }
    const connection = this.affinity.get(placementOf(task));
    if (connection === undefined) pool.ready.push(task);
    else if (pool.bound.has(connection)) pool.bound.get(connection)!.push(task);
    else {
      pool.bound.set(connection, [task]);
      pool.connections.push(connection);
    }
  }

  private grow(pool: WorkerPool): void {
    const { now } = this.cluster.sim;
    const count = pool.connectionsToAdd(now, this.connectTimes.get(pool.worker) ?? 0);
    for (let i = 0; i < count; i++) {
      const connection = this.workers.acquire(pool.worker, pool.connections);
      if (connection === null) break;
      pool.connections.push(connection);
      if (connection.state === 'connecting') this.connecting.add(connection);
      else this.dispatch(pool, connection);
    }
    if (count > 0 && pool.connections.length > 0) pool.endRound(now);
  }

  /** Handles a connection that has connected, finished a task or failed. Returns a fatal error. */
  private finished(connection: NodeConnection) {
    const { now } = this.cluster.sim;
    const pool = this.pools.get(connection.node);
    if (!pool?.connections.includes(connection)) return null;
    if (this.connecting.delete(connection)) {
      if (connection.error !== null) {
        pool.hasFailed = true;
        const hasOthers = pool.connections.some(({ state }) => state !== 'closed');
        return hasOthers ? null : connection.error;
      }
      this.connectTimes.set(connection.node, now - connection.startedAt);
    } else if (connection.error !== null) return connection.error;
    else this.unfinished--;
    pool.finishTask(connection, now);
    this.dispatch(pool, connection);
    return null;
  }

  private dispatch(pool: WorkerPool, connection: NodeConnection): void {
    const { router } = this;
    const task = pool.take(connection);
    if (task === undefined) return;
    pool.running.set(connection, this.cluster.sim.now);
    if (router.isOpen) this.affinity.set(placementOf(task), connection);
    if (router.isOpen && !connection.inBlock) {
      connection.inBlock = true;
      router.participants.push(connection);
      for (const statement of this.opening) router.connections.send(connection, statement);
    }
    router.send(connection, task);
  }
}

/** Identifies a shard, or by a negative number a worker's copy of the reference tables. */
function placementOf({ shard, node }: Task): number {
  return shard >= 0 ? shard : -1 - node;
}
