/**
 * ProxySQL's monitor: for each server a ping, a read-only check that moves it between the writer
 * and reader hostgroups, and a replication lag check. Each check keeps one connection.
 * Source: lib/PgSQL_Monitor.cpp; lib/PgSQL_HostGroups_Manager.cpp (read_only_action_v2,
 * replication_lag_action_inner).
 */
import type { Endpoint, Packet } from '../../hardware/tcp.ts';
import { Mailbox, type Nanoseconds, type Process, SECOND } from '../../kernel/index.ts';
import {
  STATEMENT_BYTES,
  type Statement,
  type WireMessage,
} from '../../postgres/protocol/statement.ts';
import type { Instance } from '../../replication/instance.ts';
import { open } from '../libpq.ts';
import type { ProxysqlServer } from './context.ts';
import type { Proxysql } from './proxysql.ts';

type Outcome = 'answered' | 'failed' | 'timed out';

/** monitor_replication_lag_timeout. */
const LAG_TIMEOUT = SECOND;

/** A query that reads no table, as each of the monitor's does. */
const QUERY: Statement = {
  type: 'statement',
  verb: 'replay position',
  relation: null,
  key: 0,
  prepared: false,
  commit: null,
  details: null,
  usage: null,
  session: -1,
  origin: null,
};

export class ServerMonitor {
  private readonly proxy: Proxysql;
  private readonly server: ProxysqlServer;
  private readonly endpoints = new Set<Endpoint<WireMessage>>();
  private isStopped = false;
  private missedPings = 0;
  private readOnlyTimeouts = 0;

  /** Starts the checks. `isUnderWay` starts each at a random point of its interval. */
  constructor(proxy: Proxysql, server: ProxysqlServer, isUnderWay: boolean) {
    const { host, settings, random } = proxy.context;
    this.proxy = proxy;
    this.server = server;
    const every = (interval: Nanoseconds, timeout: Nanoseconds, act: (is: Outcome) => void) => {
      const delay = isUnderWay ? random.integer(0, interval) : 0;
      // Outside ProxySQL's group, so that a check outlives a crash and can close its socket.
      host.spawn(this.repeat(delay, interval, timeout, act));
    };
    every(settings.monitor_ping_interval, settings.monitor_ping_timeout, (is) => this.pinged(is));
    const { instance, hostgroups } = server;
    if (instance === null) return;
    const isPaired = hostgroups.some((id) => id === proxy.writers.id || id === proxy.readers.id);
    if (isPaired && server.followsRole) {
      const { monitor_read_only_interval: interval, monitor_read_only_timeout: timeout } = settings;
      every(interval, timeout, (is) => this.checkedRole(is, instance));
    }
    if (settings.max_replication_lag === 0) return;
    instance.server.wal.branch.contents.hasTimes = true;
    every(settings.monitor_replication_lag_interval, LAG_TIMEOUT, (is) => {
      if (is === 'answered') this.checkedLag(instance);
    });
  }

  stop(): void {
    this.isStopped = true;
    if (this.proxy.host.state !== 'off') for (const endpoint of this.endpoints) endpoint.close();
  }

  private *repeat(
    delay: Nanoseconds,
    interval: Nanoseconds,
    timeout: Nanoseconds,
    act: (outcome: Outcome) => void,
  ): Process {
    const { sim, group } = this.proxy.context;
    let endpoint: Endpoint<WireMessage> | null = null;
    for (let next = sim.now + delay; ; next = Math.max(next + interval, sim.now)) {
      yield sim.holdUntil(next);
      if (this.isStopped) return;
      if (group.frozen) continue;
      const deadline = sim.now + timeout;
      endpoint ??= yield* this.connect(timeout);
      const isAnswered = endpoint !== null && (yield* this.query(endpoint, deadline));
      if (endpoint !== null && (!isAnswered || this.isStopped)) {
        endpoint.close();
        this.endpoints.delete(endpoint);
        endpoint = null;
      }
      if (this.isStopped) return;
      act(isAnswered ? 'answered' : sim.now >= deadline ? 'timed out' : 'failed');
    }
  }

  private *connect(loginTimeout: Nanoseconds) {
    const { sim, network, host, random } = this.proxy.context;
    const inbox = new Mailbox<Packet<WireMessage>>(sim);
    const options = { ...this.server.connection(), loginTimeout };
    const opened = yield* open(network, host, inbox, options, random);
    if ('failure' in opened) return null;
    this.endpoints.add(opened);
    return opened;
  }

  /** Returns whether the server answers a query by the deadline. */
  private *query(endpoint: Endpoint<WireMessage>, deadline: Nanoseconds) {
    const { sim } = this.proxy.context;
    endpoint.send(QUERY, STATEMENT_BYTES);
    for (;;) {
      const packet = endpoint.inbox.take();
      if (packet?.endpoint === endpoint) return packet.message?.type === 'complete';
      if (sim.now >= deadline) return false;
      yield endpoint.inbox.receive(deadline);
    }
  }

  private pinged(outcome: Outcome): void {
    const { sim, settings } = this.proxy.context;
    this.missedPings = outcome === 'answered' ? 0 : this.missedPings + 1;
    if (this.missedPings < settings.monitor_ping_max_failures) return;
    for (const member of this.proxy.membersOf(this.server)) {
      // The server stays shunned at least until the next ping can renew the verdict.
      const nextVerdict = sim.now + settings.monitor_ping_interval + settings.monitor_ping_timeout;
      member.shun(nextVerdict, `${this.missedPings} missed pings`);
      member.dropConnections();
    }
  }

  private checkedRole(outcome: Outcome, { server }: Instance): void {
    const { monitor_read_only_max_timeout_count: limit } = this.proxy.context.settings;
    this.readOnlyTimeouts = outcome === 'timed out' ? this.readOnlyTimeouts + 1 : 0;
    if (outcome === 'answered') this.proxy.assignRole(this.server, server.inRecovery);
    else if (this.readOnlyTimeouts >= limit) this.proxy.assignRole(this.server, true);
  }

  private checkedLag(instance: Instance): void {
    const { context } = this.proxy;
    const seconds = Math.floor(queriedLag(instance) / SECOND);
    const isLagging = seconds * SECOND > context.settings.max_replication_lag;
    for (const member of this.proxy.membersOf(this.server)) {
      if (member.isLagging === isLagging) continue;
      member.isLagging = isLagging;
      if (isLagging) context.statistics.shuns++;
      const what = `${this.server.name} in hostgroup ${member.hostgroup.id}`;
      context.note(`${isLagging ? 'shuns' : 're-enables'} ${what} at a lag of ${seconds} s`);
    }
  }
}

/**
 * Returns the result of REPLICATION_LAG_QUERY: the age of the last replayed commit, by the
 * standby's clock. It is 0 if all received WAL is replayed, also when no WAL arrives any more.
 */
function queriedLag({ server, replay }: Instance): Nanoseconds {
  const committedAt = replay.redo?.lastCommitTime ?? null;
  const isBehind = server.inRecovery && replay.position.value < server.wal.flushed.value;
  return isBehind && committedAt !== null ? Math.max(0, server.host.clock.now - committedAt) : 0;
}
