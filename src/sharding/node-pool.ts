/**
 * An application's pool of connections to one node. A session borrows a connection from its first
 * statement on the node until the end of its transaction. Waiting sessions are served in order.
 */
import type { Endpoint, Packet } from '../hardware/tcp.ts';
import { Mailbox, type Nanoseconds, type ProcessId, type Simulation } from '../kernel/index.ts';
import { Queue } from '../kernel/queue.ts';
import type { WireMessage } from '../postgres/protocol/statement.ts';
import type { Serving } from '../routing/libpq.ts';

export interface NodePoolOptions {
  /** The most connections. */
  readonly size: number;
  /** How long a session waits for one. */
  readonly timeout: Nanoseconds;
}

export interface IdleConnection {
  readonly endpoint: Endpoint<WireMessage>;
  readonly serving: Serving | null;
}

interface Waiter {
  readonly process: ProcessId;
  readonly ticket: number;
  isServed: boolean;
}

export class NodePool {
  private readonly sim: Simulation;
  private readonly options: NodePoolOptions;
  private readonly idle: IdleConnection[] = [];
  private readonly waiters = new Queue<Waiter>();
  private lent = 0;

  constructor(sim: Simulation, options: NodePoolOptions) {
    this.sim = sim;
    this.options = options;
  }

  /** Waits for the right to use one connection. Returns false after the timeout. */
  *acquire(): Generator<undefined, boolean, undefined> {
    const { sim, options } = this;
    if (this.lent < options.size) {
      this.lent++;
      return true;
    }
    const ticket = sim.park(sim.now + options.timeout);
    const waiter: Waiter = { process: sim.running, ticket, isServed: false };
    this.waiters.push(waiter);
    yield;
    return waiter.isServed;
  }

  /** After `acquire`, returns the latest idle connection that is alive; null to open a new one. */
  takeIdle(): IdleConnection | null {
    for (let found = this.idle.pop(); found; found = this.idle.pop()) {
      // A server sends nothing on an idle connection unless it ends it.
      if (found.endpoint.inbox.take() === undefined) return found;
      found.endpoint.close();
    }
    return null;
  }

  /** Ends a loan. `connection` is null if it has been closed or was never opened. */
  release(connection: IdleConnection | null): void {
    const { sim, waiters } = this;
    if (connection !== null) {
      connection.endpoint.moveTo(new Mailbox<Packet<WireMessage>>(sim));
      this.idle.push(connection);
    }
    for (let waiter = waiters.shift(); waiter; waiter = waiters.shift()) {
      if (!sim.isWaiting(waiter.process, waiter.ticket)) continue;
      waiter.isServed = true;
      sim.wake(waiter.process, waiter.ticket);
      return;
    }
    this.lent--;
  }
}
