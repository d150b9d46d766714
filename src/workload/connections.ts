/**
 * A session's connections: just one, or with a route one per server used so far, of which one is
 * active. Also models the driver's timeouts. After `query_timeout` it asks the server to cancel the
 * statement (JDBC's setQueryTimeout). After `socket_timeout` it closes the connection, which leaves
 * the outcome of a commit unknown. A request's deadline acts like `socket_timeout`.
 */
import type { Host } from '../hardware/host.ts';
import type { Endpoint, Packet } from '../hardware/tcp.ts';
import { Mailbox, type Nanoseconds, NEVER, type Process, type Random } from '../kernel/index.ts';
import type { Lsn } from '../postgres/lsn.ts';
import type { Batch } from '../postgres/protocol/batch.ts';
import {
  STATEMENT_BYTES,
  type Statement,
  type WireMessage,
} from '../postgres/protocol/statement.ts';
import { requestBytes } from '../postgres/protocol/wire-sizes.ts';
import { type ConnectionOptions, cancel, open, type Serving } from '../routing/libpq.ts';
import type { ClientGroupOptions, WorkloadContext } from './clients.ts';
import { statement } from './script.ts';

interface Connection {
  readonly options: ConnectionOptions;
  /** The number of failed attempts and broken connections so far. */
  failed: number;
  /** Whether its next attempt stands for a connection that was opened before the run began. */
  isOld: boolean;
  endpoint: Endpoint<WireMessage> | null;
  serving: Serving | null;
  /** The replay position last reported on this connection; 0 if there is none. */
  replayed: Lsn;
}

const TERMINATE: WireMessage = { type: 'terminate' };

/** The outcome of a successful statement. */
export const SUCCESS = '';

export class Connections {
  /** Whether a proxy rejected the last request without passing it on to a server. */
  wasUnsent = false;
  /** When connecting and waiting for a reply end at the latest; null for no such limit. */
  deadline: Nanoseconds | null = null;
  /** For observers: the socket that is being opened, and the host that it tries, if it has one. */
  opening: { readonly endpoint: Endpoint<WireMessage>; readonly to: Host | null } | null = null;
  /** The weight with which bills count the traffic of logging in; null for steady load. */
  jobWeight: number | null = null;
  private inbox: Mailbox<Packet<WireMessage>>;
  private all: readonly Connection[];
  private used: Connection;
  private cancelsAt: Nanoseconds = NEVER;
  private closesAt: Nanoseconds = NEVER;
  private readonly context: WorkloadContext;
  private readonly options: ClientGroupOptions;
  private readonly random: Random;

  /** `isInitial` is false for those that a pool adds to the ones with which it begins. */
  constructor(
    context: WorkloadContext,
    options: ClientGroupOptions,
    random: Random,
    isInitial = true,
  ) {
    this.context = context;
    this.options = options;
    this.random = random;
    this.inbox = new Mailbox(context.sim);
    const replicas = options.router?.options.replicas ?? [];
    const { tls = null, socket, connectTimeout, loginTimeout = NEVER } = options.connection;
    const shared = { tls, socket, connectTimeout, loginTimeout };
    const others = replicas.map(({ connection }) => ({ ...connection, ...shared }));
    const all = [options.connection, ...others];
    const isBrief = options.connectionPerTransaction || options.transactionsPerConnection != null;
    this.all = all.map((each) => ({
      options: each,
      failed: 0,
      isOld: isInitial && options.starts === 0 && !isBrief,
      endpoint: null,
      serving: null,
      replayed: 0,
    }));
    this.used = this.all[0]!;
  }

  /** Whether the active connection is open. */
  get isOpen(): boolean {
    return this.used.endpoint !== null;
  }

  /** The client's end of the active connection; null if it is closed. */
  get endpoint(): Endpoint<WireMessage> | null {
    return this.used.endpoint;
  }

  /** The replay position last reported on the active connection; 0 if there is none. */
  get replayed(): Lsn {
    return this.used.replayed;
  }

  use(place: number): void {
    this.used = this.all[place]!;
  }

  /** Swaps the connections of two owners, as when a pool lends one or takes it back. */
  exchange(other: Connections): void {
    const { inbox, all, used } = this;
    this.inbox = other.inbox;
    this.all = other.all;
    this.used = other.used;
    other.inbox = inbox;
    other.all = all;
    other.used = used;
  }

  /** Opens the active connection. Returns the failure, or null on success. */
  *open(): Generator<undefined, string | null, undefined> {
    const { inbox, random, used } = this;
    const { network } = this.context;
    const onReady = (serving: Serving) => {
      used.serving = serving;
    };
    const next = this.withinDeadline(nextOptions(used));
    const options: ConnectionOptions = used.isOld ? { ...next, isOld: true } : next;
    used.isOld = false;
    const onAttempt = (endpoint: Endpoint<WireMessage>, to: Host | null) => {
      this.opening = { endpoint, to };
      endpoint.jobWeight = this.jobWeight;
    };
    const { host } = this.options;
    const opened = yield* open(network, host, inbox, options, random, onReady, onAttempt);
    this.opening = null;
    if ('failure' in opened) {
      used.failed++;
      // A pool connects in the background, where no transaction sees the failure.
      if (this.options.pool) this.excludeFromReads();
      return opened.failure;
    }
    used.replayed = 0;
    used.endpoint = opened;
    return null;
  }

  private withinDeadline(options: ConnectionOptions): ConnectionOptions {
    if (this.deadline === null) return options;
    const timeLeft = Math.max(0, this.deadline - this.context.sim.now);
    return { ...options, loginTimeout: Math.min(timeLeft, options.loginTimeout ?? NEVER) };
  }

  /** Returns `time`, or the deadline if that comes first. */
  byDeadline(time: Nanoseconds): Nanoseconds {
    return this.deadline === null ? time : Math.min(time, this.deadline);
  }

  send(message: Statement | Batch): void {
    const { now } = this.context.sim;
    const { queryTimeout = NEVER, socketTimeout = NEVER } = this.options;
    this.wasUnsent = false;
    this.cancelsAt = now + queryTimeout;
    this.closesAt = this.byDeadline(now + socketTimeout);
    this.used.endpoint!.send(message, requestBytes(message, this.options.isSimple));
  }

  /** Sends an empty query to check that the server replies within the timeout. */
  ping(timeout: Nanoseconds = this.options.socketTimeout ?? NEVER): void {
    this.send(statement('set', null, 0, this.options.prepared));
    this.closesAt = this.byDeadline(this.context.sim.now + timeout);
  }

  /** `yield connections.wait()` blocks until a message arrives or a timeout expires. */
  wait(): undefined {
    this.inbox.receive(Math.min(this.cancelsAt, this.closesAt));
  }

  /** Returns the outcome of the last statement, or null if no reply has arrived yet. */
  takeOutcome(): string | null {
    for (let packet = this.inbox.take(); packet; packet = this.inbox.take()) {
      const { endpoint, message, ending } = packet;
      if (endpoint !== this.used.endpoint) {
        if (ending) this.dropInactive(endpoint);
        continue;
      }
      this.cancelsAt = this.closesAt = NEVER;
      if (message?.type === 'complete') {
        if (message.replayed !== undefined) this.used.replayed = message.replayed;
        return SUCCESS;
      }
      if (message?.type === 'error') {
        const { rejected } = this.context.events;
        rejected.emit(
          this.options.index,
          message.sqlstate,
          message.message,
          endpoint.peer.host.name,
          message.fatal === true,
        );
      }
      this.wasUnsent = message?.type === 'error' && message.isUnsent === true;
      // A pooler accepts connections although its server is down, and then rejects each request.
      if (this.wasUnsent) this.excludeFromReads();
      if (message?.type !== 'error' || message.fatal) this.lose();
      return message?.type === 'error' ? message.sqlstate : `08006 ${ending}`;
    }
    return this.timeOut();
  }

  private timeOut(): string | null {
    const { sim, network } = this.context;
    if (sim.now >= this.closesAt) {
      if (this.options.cancelsAbandoned) this.abandon();
      this.lose();
      return '08006 timed out';
    }
    if (sim.now >= this.cancelsAt) {
      this.cancelsAt = NEVER;
      sim.spawn(cancel(network, this.options.host, this.used.serving!));
    }
    return null;
  }

  /** Cancels the active connection's statement in the background, and then closes it. */
  private abandon(): void {
    const { sim, network } = this.context;
    const { host } = this.options;
    const { endpoint, serving } = this.used;
    this.used.endpoint = null;
    // A pooler drops the cancel request of a client that has already left.
    function* cancelAndClose(): Process {
      yield* cancel(network, host, serving!);
      endpoint?.close();
    }
    sim.spawn(cancelAndClose());
  }

  /** Makes the route, if there is one, avoid the target of the active connection for a while. */
  private excludeFromReads(): void {
    this.options.router?.failed(this.all.indexOf(this.used));
  }

  private lose(): void {
    this.used.failed++;
    this.closeActive();
  }

  /** Drops an inactive connection that its server has closed. */
  private dropInactive(endpoint: Endpoint<WireMessage>): void {
    const connection = this.all.find((each) => each.endpoint === endpoint);
    if (connection === undefined) return;
    endpoint.close();
    connection.endpoint = null;
  }

  /** Closes the active connection without sending Terminate. */
  closeActive(): void {
    this.cancelsAt = this.closesAt = NEVER;
    this.used.endpoint?.close();
    this.used.endpoint = null;
  }

  /** Closes all sockets without sending Terminate, as the kernel does for a killed process. */
  crash(): void {
    // A socket has no peer until its handshake is complete.
    if (this.opening?.endpoint.peer) this.opening.endpoint.close();
    this.opening = this.deadline = null;
    this.cancelsAt = this.closesAt = NEVER;
    for (const connection of this.all) {
      connection.endpoint?.close();
      connection.endpoint = null;
    }
  }

  /** Sends Terminate on all connections and closes them. */
  closeAll(): void {
    for (const connection of this.all) {
      connection.endpoint?.send(TERMINATE, STATEMENT_BYTES);
      connection.endpoint?.close();
      connection.endpoint = null;
    }
  }
}

/** Returns the hosts to try: all of them, or a single one that advances after each failure. */
function nextOptions(connection: Connection): ConnectionOptions {
  const { options } = connection;
  if (!options.oneHostPerAttempt) return options;
  const { targets } = options;
  return { ...options, targets: [targets[connection.failed % targets.length]!] };
}
