/** Reads from a scenario which server gets which part of the load, and by which path. */
import { kindOf } from '../../components/storage/catalog.ts';
import { wiringOf } from '../../components/wiring/apply.ts';
import type { Values } from '../../components/wiring/values.ts';
import { entriesAt } from '../../components/wiring/values.ts';
import type { Connection, Wiring } from '../../components/wiring/wiring.ts';
import type { DurationSpec } from '../../hardware/presets/laws.ts';
import { distributionOf } from '../../hardware/presets/laws.ts';
import { toSeconds } from '../../kernel/time.ts';
import type { HostSpec, Scenario, Server } from '../../scenario/model.ts';
import { parseFraction } from '../../scenario/units.ts';
import type { Run } from '../../scenario/variants.ts';
import { isCoordinator } from '../experiments/instruments/transaction-meter.ts';
import { copyOf, primariesOf } from '../values.ts';
import type { TransactionDemand } from './demand.ts';
import { sumOf } from './demand.ts';
import { LONGEST_ROUTE, namedReaders } from './readers.ts';

/** A design as the estimator sees it. It does not depend on the machines. */
export interface Topology {
  readonly members: readonly Member[];
  /** By client group. */
  readonly routes: ReadonlyMap<string, Route>;
  /** The number of clusters among which the rows are divided. */
  readonly shards: number;
  /** The CPU seconds per second of the HA manager's agent on each server. */
  readonly agentCpu: number;
  /** The direct connections to each server with the idle ones, if the user has stated them. */
  readonly connections?: number;
}

export interface Member {
  readonly name: string;
  readonly primary: string;
  readonly zone: string;
  /** A mirror has a copy of the primary's volume, and runs no Postgres. */
  readonly role: 'primary' | 'standby' | 'mirror';
  readonly isCoordinator: boolean;
  /** The standbys to which it streams WAL. */
  readonly senders: number;
  /** Set if the primary's commits wait for it. */
  readonly isSynchronous: boolean;
  /** Its share of the reads that clients send to standbys without naming one. */
  readonly standbyShare: number;
}

export interface Route {
  readonly zone: string;
  /** The proxies and poolers on other hosts through which a statement passes. */
  readonly relays: number;
  readonly isPooled: boolean;
  readonly poolerProcesses: number;
  /** The share of its read-only transactions that go to standbys. */
  readonly standbyReads: number;
  /** The standbys that share those evenly. It is empty if an endpoint chooses among all. */
  readonly standbys: readonly string[];
}

export function topologyFrom(run: Run): Topology {
  const { scenario } = run;
  const wiring = wiringOf(copyOf(run));
  const primaries = primariesOf(scenario);
  const members = primaries.flatMap((primary) => clusterOf(scenario, wiring, primary));
  const hasReaders = members.some(({ standbyShare }) => standbyShare > 0);
  const routes = entriesAt(wiring.values, 'workload', 'clients').map(([name, owner]) => {
    const zone = scenario.workload.clients.get(name)?.zone ?? wiring.zone;
    const start = { owner, key: 'connect' };
    const route = routeOf(wiring, start, zone);
    // Shards share every group's load evenly, whichever server it names.
    const isSplit = primaries.length === 1 && route.standbyReads > 0;
    const named = isSplit ? namedReaders({ wiring, scenario, zone }, start) : [];
    const standbys = named.flatMap((each) => (each.standbyOf === null ? [] : each.name));
    const share = named.length > 0 ? standbys.length / named.length : Number(hasReaders);
    const standbyReads = share * route.standbyReads;
    return [name, { ...route, standbyReads, standbys }] as const;
  });
  const holders = primaries.filter(({ name }) => !isCoordinator(scenario, name));
  const agentCpu = sumOf(wiring.present, (each) => each.agentCpu?.(scenario) ?? 0);
  return { members, routes: new Map(routes), shards: Math.max(1, holders.length), agentCpu };
}

function clusterOf(scenario: Scenario, wiring: Wiring, primary: Server): Member[] {
  const has = (hook: 'hasMirror' | 'hasSynchronousStandby') =>
    wiring.present.some((each) => each[hook]?.(wiring.values[each.section] as Values));
  const standbys = [...scenario.servers.values()].filter(
    (each) => each.primary === primary.name && each !== primary,
  );
  const local = standbys.filter(({ isRemote }) => !isRemote);
  const readable = wiring.readable(local.map(({ name }) => name));
  const idle = local.find(({ name }) => !readable.includes(name));
  const mirror = has('hasMirror') ? idle : undefined;
  const regionOf = ({ zone }: Server) => scenario.network.zones.get(zone)?.region;
  const near = standbys.filter((each) => each !== idle && regionOf(each) === regionOf(primary));
  const readers = near.length > 0 ? near : local.filter((each) => each !== idle);
  const { synchronous_commit: level, synchronous_standby_names: names } = primary.settings;
  const isAwaited =
    Boolean(names) ||
    has('hasSynchronousStandby') ||
    wiring.present.some((each) => each.synchronous?.isOn(scenario));
  const first = primary.storage.kind === 'local' ? (idle ?? (isAwaited && local[0])) : null;
  const synchronous = mirror ?? (level === 'local' ? null : first);
  return [primary, ...standbys].map((server) => ({
    name: server.name,
    primary: primary.name,
    zone: server.zone,
    role: server === primary ? 'primary' : server === mirror ? 'mirror' : 'standby',
    isCoordinator: isCoordinator(scenario, server.name),
    senders: standbys.filter((each) => each.standbyOf === server.name && each !== mirror).length,
    isSynchronous: server === synchronous,
    standbyShare: readers.includes(server) ? 1 / readers.length : 0,
  }));
}

function routeOf(wiring: Wiring, start: Connection, zone: string): Omit<Route, 'standbys'> {
  let [relays, standbyReads] = [0, Number(wiring.isForReads(start))];
  let poolerProcesses = 1;
  let connection: Connection | undefined = start;
  for (let hops = 0; connection && hops < LONGEST_ROUTE; hops++) {
    const found = wiring.endpoint(wiring.targetsAt(connection)[0] ?? '');
    if (found === null) break;
    const { passesOn, relays: isRelay } = found.rules;
    if (isRelay) relays++;
    poolerProcesses = Math.max(poolerProcesses, Number(found.entry['processes']) || 1);
    if (passesOn?.reads) {
      const kept = parseFraction(String(found.entry['primary_share'] ?? '0%'));
      standbyReads = 1 - (kept.ok ? kept.value : 0);
    }
    connection = passesOn && { owner: found.entry, key: passesOn.writes };
  }
  return { zone, relays, isPooled: wiring.isPooled(start), poolerProcesses, standbyReads };
}

/** Returns the route of a transaction's client group. */
export function routeFor({ routes }: Topology, { group }: TransactionDemand): Route {
  const route = routes.get(group);
  if (route === undefined) throw new Error(`the topology has no client group ${group}`);
  return route;
}

/** Returns the share of a kind of transaction that all standbys together execute. */
export function shareOnStandbys(topology: Topology, transaction: TransactionDemand): number {
  return transaction.writes ? 0 : routeFor(topology, transaction).standbyReads;
}

/**
 * Returns a member's share of the reads that a route sends to standbys. If the standbys that the
 * route names are lost, the usual readers take over.
 */
export function readShareOf({ members }: Topology, { standbys }: Route, member: Member): number {
  if (standbys.length === 0) return member.standbyShare;
  const named = members.filter(({ name, role }) => role === 'standby' && standbys.includes(name));
  if (named.length === 0) return member.standbyShare;
  return named.some(({ name }) => name === member.name) ? 1 / named.length : 0;
}

/** Returns the share of a kind of transaction that a server executes. */
export function shareOn(
  topology: Topology,
  member: Member,
  transaction: TransactionDemand,
): number {
  const away = shareOnStandbys(topology, transaction);
  const inCluster =
    member.role === 'primary'
      ? 1 - away
      : away && away * readShareOf(topology, routeFor(topology, transaction), member);
  return member.isCoordinator ? inCluster : inCluster / topology.shards;
}

const MEANS = new WeakMap<object, number>();

export function meanSeconds(duration: DurationSpec): number {
  return MEANS.getOrInsertComputed(duration, () => toSeconds(distributionOf(duration).mean));
}

export function serverNamed({ servers }: Scenario, name: string): Server {
  const server = servers.get(name);
  if (server === undefined) throw new Error(`the scenario has no server ${name}`);
  return server;
}

/** Returns the hosts of a cluster's separated storage; none if it has local storage. */
export function storageNodesOf({ volumes, hosts }: Scenario, primary: string): HostSpec[] {
  const volume = volumes.get(primary);
  const names = volume ? (kindOf(volume).hosts?.(volume.spec) ?? []) : [];
  return names.flatMap((name) => hosts.get(name) ?? []);
}
