/**
 * One session through HAProxy in TCP mode: a client connection, a server connection, and a process
 * that relays messages between them.
 *
 * Modelled: server selection, the queue and its timeout, retries with a one-second pause after a
 * refusal, redispatch, and closing both connections when either closes, on idle timeout, or when
 * the server is marked down. Any message restarts both sides' timers, so the shorter of `timeout
 * client` and `timeout server` applies (stconn.h, without independent-streams), unless `timeout
 * tunnel` overrides them. Left out: half-closed connections, buffers (a slow reader does not slow
 * the other side). Source: HAProxy src/backend.c: back_try_conn_req, back_handle_st_cer,
 * back_handle_st_req; include/haproxy/stream.h: stream_choose_redispatch; src/stream.c:
 * stream_shutdown_self.
 */
import type { Relay, RelayState } from '../hardware/observation.ts';
import { connect, Endpoint, LINUX_SOCKET, type Packet, splice } from '../hardware/tcp.ts';
import { type Mailbox, type Nanoseconds, NEVER, type Process, SECOND } from '../kernel/index.ts';
import type { WireMessage } from '../postgres/protocol/statement.ts';
import type { HaproxyBackend } from './haproxy-backend.ts';
import type { HaproxyClients } from './haproxy-clients.ts';
import type { HaproxyServer } from './haproxy-server.ts';
import { hasRoom } from './haproxy-state.ts';
import type { StickTable } from './stick-table.ts';

/** The wait before the same server is tried again; `timeout connect` if that is shorter. */
const TURN_AROUND = SECOND;

export class HaproxySession implements Relay<WireMessage> {
  /** HAProxy's end of the client's connection; both ends of the session share its inbox. */
  readonly client: Endpoint<WireMessage>;
  /** The client counts of the process that accepted the session; null until it is accepted. */
  clients: HaproxyClients | null = null;
  private server: Endpoint<WireMessage> | null = null;
  private assigned: HaproxyServer | null = null;
  /** The server from the stick table, which is used unless the session is redispatched. */
  private pinned: HaproxyServer | null = null;
  /** The stick table in which an entry is reserved, to be stored once connected. */
  private stickTable: StickTable<HaproxyServer> | null = null;
  private readonly backend: HaproxyBackend;
  private readonly inbox: Mailbox<Packet<WireMessage>>;
  private dead = false;

  constructor(backend: HaproxyBackend, client: Endpoint<WireMessage>) {
    this.backend = backend;
    this.client = client;
    this.inbox = client.inbox;
    client.relay = this;
  }

  relayState(): RelayState<WireMessage> {
    const { host, sessions } = this.backend;
    const name = `HAProxy on ${host.name}`;
    if (this.assigned !== null)
      return { kind: 'forwarded', name, onward: this.server, to: this.assigned.target.host };
    return { kind: 'queued', name, holders: [...sessions].flatMap(({ server }) => server ?? []) };
  }

  /**
   * Relays messages until either side closes or the idle timeout expires. With no relay cost and no
   * timeout, the connections are spliced instead (`option splice-auto`).
   */
  *run(): Process {
    const { inbox, backend } = this;
    const { sim, host, relayCost, idleLimit } = backend;
    this.server = yield* this.open();
    this.writeDown();
    if (this.server && relayCost === 0 && idleLimit === NEVER) {
      splice(this.client, this.server, backend.group);
    }
    let silentAt = sim.now + idleLimit;
    while (this.server && !this.dead) {
      const packet = inbox.take();
      if (packet === undefined) {
        if (sim.now >= silentAt) {
          backend.reportTimeout(this.client.peer.host);
          break;
        }
        yield inbox.receive(silentAt);
      } else if (packet.ending) break;
      else {
        if (relayCost > 0) yield host.cpu.serve(relayCost);
        const other = packet.endpoint === this.client ? this.server : this.client;
        other.send(packet.message!, packet.bytes ?? 0);
        silentAt = sim.now + idleLimit;
      }
    }
    this.closeBoth();
    this.leaveServer();
    backend.ended(this);
  }

  /** Ends the session because its server was marked down. */
  shutDown(): void {
    this.dead = true;
    this.inbox.nudge();
  }

  /** Closes both connections, as the kernel does when the process exits. */
  closeBoth(): void {
    this.client.close();
    this.server?.close();
  }

  /** Connects to a server. Returns null if the client must be turned away. */
  private *open() {
    const { sim, network, host, settings } = this.backend;
    const timeout = settings['timeout connect'] ?? NEVER;
    this.lookUp();
    if (!(yield* this.choose(null))) return null;
    for (let retry = 0; !this.dead; retry++) {
      const target = this.assigned!.target;
      const endpoint = new Endpoint(host, this.inbox, LINUX_SOCKET);
      endpoint.jobWeight = this.client.jobWeight;
      const deadline = sim.now + timeout;
      const result = yield* connect(network, endpoint, target.host, target.listener, deadline);
      this.backend.observe(this.assigned!, typeof result !== 'string');
      if (typeof result !== 'string') return result;
      if (this.dead || retry >= settings.retries) return null;
      if (!(yield* this.prepareRetry(retry + 1, result === 'refused', timeout))) return null;
    }
    return null;
  }

  /** Chooses again where redispatch says so, and pauses before the same server after a refusal. */
  private *prepareRetry(retry: number, refused: boolean, timeout: Nanoseconds) {
    const { sim, settings, serversUp } = this.backend;
    const anyWillDo = serversUp > 1 && !this.pinned && settings.balance !== 'source';
    const again =
      settings.redispatch && (!this.assigned!.up || retry === settings.retries || anyWillDo);
    if (refused && (!again || serversUp <= 1)) yield sim.hold(Math.min(TURN_AROUND, timeout));
    if (!again) return true;
    const failed = this.assigned;
    this.leaveServer();
    this.pinned = null;
    return yield* this.choose(failed);
  }

  /** Assigns a server. False if none is up, or none had capacity within `timeout queue`. */
  private *choose(failed: HaproxyServer | null) {
    const { backend } = this;
    const { sim } = backend;
    const deadline = sim.now + backend.queueLimit;
    for (let hasWaited = false; ; hasWaited = true) {
      const choice =
        this.pinnedWithRoom() ?? backend.choose(this.client.peer.host, failed, hasWaited);
      if (choice === 'no server') return false;
      if (choice !== 'queue') {
        this.assigned = choice;
        choice.sessions.add(this);
        return true;
      }
      if (sim.now >= deadline) return false;
      yield backend.room.wait(deadline);
    }
  }

  /** Looks up the stick table. A server that is down is used only with `option persist`. */
  private lookUp(): void {
    const { stickTable, sim, settings } = this.backend;
    if (!stickTable) return;
    const server = stickTable.find(this.key, sim.now);
    if (server && (server.up || settings.persist)) this.pinned = server;
    if (stickTable.reserve(sim.now)) this.stickTable = stickTable;
  }

  private writeDown(): void {
    if (!this.stickTable) return;
    if (this.server) this.stickTable.store(this.key, this.assigned!, this.backend.sim.now);
    else this.stickTable.release();
  }

  /** The stick table key: the client's address for `src`, or a constant for `dst`. */
  private get key(): number {
    return this.backend.settings.stick?.on === 'src' ? this.client.peer.host.index : 0;
  }

  private pinnedWithRoom(): HaproxyServer | 'queue' | null {
    const { settings } = this.backend;
    const isGone = this.pinned && !this.pinned.up && settings.redispatch && !settings.persist;
    if (isGone) this.pinned = null;
    if (!this.pinned) return null;
    return hasRoom(this.pinned) ? this.pinned : 'queue';
  }

  private leaveServer(): void {
    if (!this.assigned?.sessions.delete(this)) return;
    this.assigned = null;
    this.backend.room.fire();
  }
}
