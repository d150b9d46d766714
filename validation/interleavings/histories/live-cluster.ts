/** Three real servers that take one step at a time, and come to rest after each. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Step } from '../interleaving.ts';
import { RealSession } from '../real-session.ts';
import type { Answer } from '../transcripts/transcript.ts';
import {
  DEADLOCK_TIMEOUT_MS,
  findServerName,
  type Operation,
  READ_CONFLICTS,
  SERVERS,
} from './history.ts';
import { describeSleep, isNapping, signalAll } from './processes.ts';
import { RealServer } from './real-server.ts';

const POLL_MS = 3;
const TIMEOUT_MS = 120_000;
/** One attempt to fetch a timeline's history, one to stream it, and one for a cascade. */
const CONNECTION_ATTEMPTS = 3;

const IS_BLOCKED = `SELECT EXISTS (
  SELECT FROM pg_stat_get_activity($1) WHERE wait_event_type IN ('Lock', 'BufferPin'))`;
const READ_REPLAY = `SELECT concat(
  (SELECT wait_event FROM pg_stat_get_activity($1)), ' ', pg_last_wal_replay_lsn())`;
const FLUSH_WITHOUT_XID = `SELECT pg_logical_emit_message(false, '', '', true)
  WHERE NOT pg_is_in_recovery()`;

export class LiveCluster {
  private readonly folder: string;
  private readonly servers: RealServer[];
  /** In the order of their last statements. */
  private readonly sessions = new Map<string, RealSession>();
  /** Where each standby without a stream has tried to connect since the last change. */
  private readonly attempts = new Map<RealServer, { state: string; count: number }>();
  private readonly deadline = Date.now() + TIMEOUT_MS;

  constructor(folder: string) {
    this.folder = folder;
    this.servers = SERVERS.map((name) => new RealServer(join(folder, name)));
  }

  async start(template: RealServer): Promise<void> {
    await Promise.all(this.servers.map((server) => server.copy(template)));
    const primary = this.findServer('pg1');
    primary.start();
    await this.awaitSleep();
    for (const server of this.servers) if (server !== primary) server.follow(primary);
    await this.settle();
  }

  async remove(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.abort()));
    await rm(this.folder, { recursive: true });
  }

  isBlocked(session: string): boolean {
    return Boolean(this.sessions.get(session)?.running);
  }

  async ask({ session: name, sql }: Step, onAnswer: (answer: Answer) => void): Promise<void> {
    const server = this.findServer(findServerName(name));
    const session = this.sessions.get(name) ?? new RealSession(server);
    this.sessions.delete(name);
    this.sessions.set(name, session);
    if (sql === READ_CONFLICTS) await this.flushStatistics(server);
    if (sql.includes('pg_reload_conf')) this.attempts.clear();
    const text = sql.replace(/host=(\w+)/, (_, host: string) => this.findServer(host).conninfo);

    // Replay stands still meanwhile, or it could cancel the very statement that releases it.
    const { replayers } = server;
    const waiters = replayers.length > 0 ? [] : this.listWaiters(server);
    signalAll([...replayers, ...waiters], 'SIGSTOP');
    session.ask(text, onAnswer);
    await this.awaitSession(server, session);
    signalAll(replayers, 'SIGCONT');

    // A primary's waiters go on one by one, so they race neither each other nor a standby's.
    for (const pid of waiters) {
      await this.awaitReplay();
      signalAll([pid], 'SIGCONT');
    }
    await this.settle();
  }

  async operate([verb, target, source]: Operation): Promise<void> {
    const server = this.findServer(target);
    if (verb !== 'start' && verb !== 'promote' && verb !== 'follow')
      await this.halt(server, verb === 'crash' ? 'SIGQUIT' : 'SIGINT');

    if (verb === 'start' || verb === 'restart') server.start();
    if (verb === 'follow') server.follow(this.findServer(source));
    if (verb === 'rewind' || verb === 'rebuild')
      await this.resynchronize(verb, server, this.findServer(source));
    if (verb === 'promote' && server.replayers.length > 0) {
      server.append('promote');
      server.signal('SIGUSR1');
    }

    this.attempts.clear();
    await this.settle();
  }

  /** Every process has its signal before any exits, so no waiter gets a released lock. */
  private async halt(server: RealServer, signal: NodeJS.Signals): Promise<void> {
    const children = server.pids.slice(1);
    signalAll(children, 'SIGSTOP');
    server.signal(signal);
    await this.awaitSleep();
    signalAll(children, 'SIGCONT');
    while (server.isRunning) await this.pause();
    await this.awaitSessions();
  }

  private async resynchronize(
    verb: 'rewind' | 'rebuild',
    server: RealServer,
    source: RealServer,
  ): Promise<void> {
    if (verb === 'rewind') {
      await server.run('pg_rewind', '-R', '-N', '--source-server', source.conninfo);
      // The target is consistent only at the source's insert position.
      await (await source.connectMonitor())?.execute(FLUSH_WITHOUT_XID);
    } else {
      await rm(server.data, { recursive: true });
      await server.run('pg_basebackup', '-R', '-N', '-cfast', '-Xfetch', '-d', source.conninfo);
    }
    server.start();
  }

  /** Waits until nothing would change however long the next step took to come. */
  private async settle(): Promise<void> {
    await this.awaitReplay();
    const waiters = [...this.sessions.values()].filter(({ running }) => running);
    if (waiters.length === 0) return;

    // A sleeping process may still have its check for a deadlock before it.
    await sleep(DEADLOCK_TIMEOUT_MS + POLL_MS);
    await this.awaitReplay();
    await this.awaitSessions();
    if (waiters.some(({ running }) => !running)) await this.settle();
  }

  private async awaitReplay(): Promise<void> {
    for (let hasMoved = true; hasMoved;) {
      await this.awaitSleep();
      hasMoved = false;
      for (const server of this.servers) hasMoved ||= await this.advanceReplay(server);
    }
  }

  /** Wakes a startup process that waits for a timer. Returns whether it may have made progress. */
  private async advanceReplay(server: RealServer): Promise<boolean> {
    const [pid] = server.replayers;
    // A primary's crash recovery may nap until its checkpointer has started.
    if (pid === undefined) return server.isRunning && (await server.connectMonitor()) === null;
    const { isPromotionPending } = server;

    // Replay polls for the end of a conflicting transaction. This signal only ends the nap.
    if (isNapping(pid)) {
      signalAll([pid], 'SIGUSR1');
      await this.awaitSleep();
      if (!isNapping(pid)) return true;
    }

    const monitor = await server.connectMonitor();
    // SHOW takes no snapshot, so it cannot become a conflict of its own.
    if (isNapping(pid))
      return (await monitor?.readValue('SHOW max_standby_streaming_delay')) !== '-1';
    const state = (await monitor?.readValue<string>(READ_REPLAY, pid)) ?? 'starting';
    // Paused replay looks for a promotion once a second, and cannot be woken for it.
    if (state.startsWith('RecoveryPause') && isPromotionPending) return sleep(100, true);
    if (!/^starting|^RecoveryRetrieveRetryInterval/.test(state)) return state.startsWith(' ');

    const last = this.attempts.get(server);
    const count = last?.state === state ? last.count : 0;
    if (count === CONNECTION_ATTEMPTS) return false;
    if (count === 0 && last !== undefined) this.attempts.clear();
    this.attempts.set(server, { state, count: count + 1 });
    signalAll([pid], 'SIGHUP');
    return true;
  }

  private async awaitSessions(): Promise<void> {
    for (const [name, session] of this.sessions)
      await this.awaitSession(this.findServer(findServerName(name)), session);
  }

  /** Waits until a session is idle or blocked. */
  private async awaitSession(server: RealServer, session: RealSession): Promise<void> {
    while (session.running) {
      await Promise.race([session.running, sleep(3 * POLL_MS)]);
      if (session.running) await this.awaitSleep();
      const monitor = session.running && (await server.connectMonitor());
      if (await monitor?.readValue<boolean>(IS_BLOCKED, session.pid)) return;
    }
  }

  /** Signals and Unix sockets wake a process at once, so nothing is under way if all are asleep. */
  private async awaitSleep(): Promise<void> {
    const look = (): string | null => describeSleep(this.servers.flatMap(({ pids }) => pids));
    for (;;) {
      await this.pause();
      const first = look();
      if (first !== null && first === look()) return;
    }
  }

  /** A backend keeps the count of its conflicts to itself for up to ten seconds. */
  private async flushStatistics(server: RealServer): Promise<void> {
    for (const session of this.sessions.values()) {
      if (session.server !== server || session.running) continue;
      await session.execute('SELECT pg_stat_force_next_flush()').catch(() => null);
    }
  }

  private async pause(): Promise<void> {
    if (Date.now() < this.deadline) return sleep(POLL_MS);
    const logs = this.servers.map(({ log }) => log.slice(-1000));
    throw new Error(`The servers did not come to rest:\n${logs.join('\n')}`);
  }

  private listWaiters(server: RealServer): number[] {
    const { pids } = server;
    const waiters = [...this.sessions.values()].filter(({ running }) => running);
    return waiters.map(({ pid }) => pid).filter((pid) => pids.includes(pid));
  }

  private findServer(name: string): RealServer {
    return this.servers[SERVERS.indexOf(name)]!;
  }
}
