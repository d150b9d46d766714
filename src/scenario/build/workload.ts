/** Builds the client groups and their connection targets. */
import type { Host } from '../../hardware/host.ts';
import { LINUX_SOCKET, type SocketOptions } from '../../hardware/tcp.ts';
import { NEVER, SECOND } from '../../kernel/index.ts';
import type { Instance } from '../../replication/instance.ts';
import type { Address, Target } from '../../routing/address.ts';
import type { FrontendName, Haproxy } from '../../routing/haproxy.ts';
import {
  type ConnectionOptions,
  effectiveConnectTimeout,
  type TargetSessionAttrs,
} from '../../routing/libpq.ts';
import { type ReadReplica, ReadRouter } from '../../routing/read-routing.ts';
import { ClientGroup, type WorkloadContext } from '../../workload/clients.ts';
import { REREAD } from '../../workload/reread.ts';
import type { Script } from '../../workload/script.ts';
import { toDistribution } from '../law.ts';
import type { ConnectTarget, LibpqTarget, Scenario } from '../model.ts';
import type { ClientGroup as ClientGroupSpec } from '../workload-model.ts';
import { freeHostName } from './machines.ts';

/** The endpoints that clients can connect to. */
export interface Destinations {
  readonly instances: ReadonlyMap<string, Instance>;
  readonly haproxy: Haproxy | null;
  /** Addresses that follow the primary: `dns.NAME`, `vip.NAME`, `cloudnative_pg.rw`. */
  readonly addresses: ReadonlyMap<string, Address>;
}

interface VersionedDestinations extends Destinations {
  /** The clients' libpq is taken to have the version of the newest server. */
  readonly libpqVersion: number;
}

export function buildClients(
  context: WorkloadContext,
  scenario: Scenario,
  hosts: ReadonlyMap<string, Host>,
  targets: Destinations,
  scripts: ReadonlyMap<string, Script>,
): ClientGroup[] {
  const { routing: routes } = scenario;
  const libpqVersion = Math.max(...[...scenario.servers.values()].map(({ version }) => version));
  const destinations = { ...targets, libpqVersion };
  const reread = scripts.get(REREAD);
  let firstSession = 0;
  return [...scenario.workload.clients.values()].map((spec, index) => {
    const host = hosts.get(spec.host ?? freeHostName('clients', spec.zone))!;
    const { settings, database } = spec;
    const group = new ClientGroup(context, {
      name: spec.name,
      index,
      host,
      sessions: spec.count,
      firstSession,
      rate: spec.rate,
      think: spec.think && toDistribution(spec.think),
      every: spec.every,
      mix: spec.run.map(({ transaction, weight }) => ({
        script: scripts.get(transaction)!,
        weight,
      })),
      connection: {
        ...connectionOptions(spec.connect, destinations, routes),
        loginTimeout: spec.loginTimeout || NEVER,
        settings,
        database,
      },
      router: routerOf(context, spec, host, destinations, routes),
      connectionPerTransaction: spec.connection === 'per-transaction',
      pool: spec.pool,
      prepared: spec.protocol === 'prepared',
      queryTimeout: spec.queryTimeout || NEVER,
      socketTimeout: spec.socketTimeout || NEVER,
      starts: spec.starts,
      ends: spec.ends ?? NEVER,
      reconnect: toDistribution(spec.reconnect),
      cpu: spec.cpu && toDistribution(spec.cpu),
      threads: spec.threads,
      reread: reread && spec.reread > 0 ? { probability: spec.reread, script: reread } : null,
      retry: spec.retry && { ...spec.retry, wait: toDistribution(spec.retry.wait) },
    });
    firstSession += spec.count;
    return group;
  });
}

function plain(targets: readonly (Target | Address)[]): ConnectionOptions {
  return {
    targets,
    targetSessionAttrs: 'any',
    loadBalanceHosts: false,
    connectTimeout: 0,
    socket: LINUX_SOCKET,
  };
}

type Routes = Scenario['routing'];

function connectionOptions(
  target: ConnectTarget,
  to: VersionedDestinations,
  routes: Routes,
): ConnectionOptions {
  switch (target.kind) {
    case 'server':
      return plain([targetOf(to.instances.get(target.server)!)]);
    case 'group':
      return plain(target.servers.map((name) => targetOf(to.instances.get(name)!)));
    case 'haproxy':
      return plain([to.haproxy!.target(target.frontend)]);
    case 'dns':
    case 'vip':
      return plain([to.addresses.get(`${target.kind}.${target.name}`)!]);
    case 'service':
      return plain([to.addresses.get(target.name)!]);
    case 'hosts':
      return {
        targets: target.hosts.map((name) => hostOf(name, to)),
        targetSessionAttrs: target.target_session_attrs as TargetSessionAttrs,
        loadBalanceHosts: target.load_balance_hosts === 'random',
        oneHostPerAttempt: target.one_host_per_attempt,
        connectTimeout: effectiveConnectTimeout(target.connect_timeout ?? 0, to.libpqVersion),
        socket: socketOf(target),
      };
    case 'routing':
      return connectionOptions(routes.get(target.route)!.writes, to, routes);
    default:
      throw new Error(`${target.kind} is not built`);
  }
}

/** Returns the group's read/write router, or null if reads and writes use the same target. */
function routerOf(
  { sim, network }: WorkloadContext,
  { name, connect, settings, database, loginTimeout }: ClientGroupSpec,
  host: Host,
  { instances }: Destinations,
  routes: Routes,
): ReadRouter | null {
  if (connect.kind !== 'routing') return null;
  const { reads, balance, readYourWrites, maxLag } = routes.get(connect.route)!;
  const replicas = reads.map((each): ReadReplica => {
    const instance = instances.get(each)!;
    const there = network.path(host, instance.server.host).meanDelay;
    const back = network.path(instance.server.host, host).meanDelay;
    const connection = {
      ...plain([targetOf(instance)]),
      loginTimeout: loginTimeout || NEVER,
      settings,
      database,
    };
    return { connection, distance: there + back, lag: () => instance.reportedLag };
  });
  const options = { replicas, balance, readYourWrites, maxLag };
  return new ReadRouter(sim, sim.random(`clients/${name}/routing`), options);
}

/** Resolves a host name from a connection string. */
function hostOf(name: string, { instances, haproxy, addresses }: Destinations): Target | Address {
  const instance = instances.get(name);
  if (instance) return targetOf(instance);
  const [section, own] = name.split('.');
  return section === 'haproxy' ? haproxy!.target(own as FrontendName) : addresses.get(name)!;
}

function targetOf({ server }: Instance): Target {
  return { host: server.host, listener: () => server.listener };
}

/** libpq enables keepalives by default; unset intervals use the kernel's defaults. */
function socketOf(target: LibpqTarget): SocketOptions {
  return {
    userTimeout: target.tcp_user_timeout ?? 0,
    keepaliveIdle: target.keepalives
      ? (target.keepalives_idle ?? LINUX_SOCKET.keepaliveIdle)
      : NEVER_PROBED,
    keepaliveInterval: target.keepalives_interval ?? LINUX_SOCKET.keepaliveInterval,
    keepaliveCount: target.keepalives_count ?? LINUX_SOCKET.keepaliveCount,
  };
}

/** A year: longer than any run. */
const NEVER_PROBED = 365 * 24 * 3600 * SECOND;
