import { type Nanoseconds, SECOND } from '../kernel/time.ts';
import type { HaproxySettings } from './haproxy-settings.ts';

/**
 * Server selection in an HAProxy backend. HAProxy balances connections, not queries. A server that
 * is down gets none, and `backup` servers are used only if all others are down. Open connections
 * stay with a server that goes down, unless `on-marked-down shutdown-sessions` is set.
 *
 * Modelled: roundrobin with smooth weighting, static-rr (as roundrobin), leastconn, first, random,
 * source, maxconn and slow start. Left out: queue priorities. Source: HAProxy manual, "balance",
 * "backup", "maxconn", "on-marked-down", "slowstart"; src/server.c:server_recalc_eweight;
 * src/queue.c:srv_dynamic_maxconn; src/lb_map.c.
 */
export interface BackendServer {
  readonly name: string;
  readonly up: boolean;
  readonly backup: boolean;
  readonly weight: number;
  /** Open connections, and how many are allowed (null: no limit). */
  readonly connections: number;
  readonly maxconn: number | null;
}

export interface Backend {
  readonly balance: HaproxySettings['balance'];
  readonly servers: readonly BackendServer[];
  readonly allbackups?: boolean;
  /** Smooth weighted round robin: each server's credit, by index. */
  readonly credits: readonly number[];
}

export type Choice =
  | { readonly kind: 'server'; readonly index: number; readonly backend: Backend }
  /** All usable servers are at maxconn: wait in the queue (`timeout queue`). */
  | { readonly kind: 'queue' }
  /** No server is up: the connection is closed (503 in HTTP mode). */
  | { readonly kind: 'no server' };

/**
 * Chooses a server for a connection.
 * @param draw a number in [0, 1) for `random`
 * @param address the client's, for `source`
 */
export function chooseServer(backend: Backend, draw: number, address: number): Choice {
  const usable = usableServers(backend);
  if (usable.length === 0) return { kind: 'no server' };
  if (backend.balance === 'source') return bySource(backend, usable, address);
  const open = usable.filter((index) => hasRoom(backend.servers[index]!));
  if (open.length === 0) return { kind: 'queue' };
  switch (backend.balance) {
    case 'first':
      return { kind: 'server', index: open[0]!, backend };
    case 'leastconn':
      return roundRobin(backend, leastLoaded(backend, open));
    case 'random':
      return { kind: 'server', index: twoChoices(backend, open, draw), backend };
    default:
      return roundRobin(backend, open);
  }
}

/** Servers that are up; backups if none is, all or the first alone. */
export function usableServers(backend: Backend): readonly number[] {
  const up = (backup: boolean) => {
    const indices: number[] = [];
    backend.servers.forEach((server, index) => {
      if (server.up && server.backup === backup && server.weight > 0) indices.push(index);
    });
    return indices;
  };
  const active = up(false);
  if (active.length > 0) return active;
  return backend.allbackups ? up(true) : up(true).slice(0, 1);
}

export function hasRoom(server: BackendServer): boolean {
  return server.maxconn === null || server.connections < server.maxconn;
}

/**
 * Maps an address to the same server as long as the set of usable servers is unchanged. If that
 * server is full, the connection queues even if others have capacity.
 */
function bySource(backend: Backend, usable: readonly number[], address: number): Choice {
  const index =
    usable[
      placeOf(
        usable.map((each) => backend.servers[each]!.weight),
        address,
      )
    ]!;
  return hasRoom(backend.servers[index]!) ? { kind: 'server', index, backend } : { kind: 'queue' };
}

/** The server for an address. Each has map slots in proportion to weight (recalc_server_map). */
function placeOf(weights: readonly number[], address: number): number {
  const places = weights.reduce((sum, weight) => sum + weight, 0);
  const scores = weights.map(() => 0);
  for (let place = 0; ; place++) {
    const ranks = weights.map((weight, i) => {
      scores[i]! += weight;
      return Math.floor((scores[i]! + places) / places);
    });
    const best = ranks.indexOf(Math.max(...ranks));
    if (place === address % places) return best;
    scores[best]! -= places;
  }
}

/** The number of steps per unit of weight during slow start (BE_WEIGHT_SCALE). */
const WHOLE_WEIGHT = 16;

/** The reduced weight and connection limit of a server that has just come up. */
export interface SlowStart {
  readonly weight: number;
  /** The percentage of `maxconn` allowed. */
  readonly percent: number;
}

/** The slow start values for a server that has been up for `up`. Both grow each second. */
export function slowStart(slowstart: Nanoseconds, up: Nanoseconds): SlowStart {
  const whole = Math.ceil(slowstart / SECOND);
  const seconds = Math.floor(up / SECOND);
  if (seconds >= whole) return { weight: WHOLE_WEIGHT, percent: 100 };
  return {
    weight: Math.floor((WHOLE_WEIGHT * seconds + whole) / whole),
    percent: Math.floor((100 * seconds) / whole),
  };
}

/** All that have the least connections for their weight: they take turns. */
function leastLoaded(backend: Backend, open: readonly number[]): readonly number[] {
  const loads = open.map((index) => {
    const { connections, weight } = backend.servers[index]!;
    return connections / weight;
  });
  const least = Math.min(...loads);
  return open.filter((_, place) => loads[place] === least);
}

/** `random` draws two servers and takes the less loaded. */
function twoChoices(backend: Backend, open: readonly number[], draw: number): number {
  const scaled = draw * open.length * open.length;
  const pair = Math.min(Math.floor(scaled), open.length * open.length - 1);
  const first = open[pair % open.length]!;
  const second = open[Math.floor(pair / open.length)]!;
  return leastLoaded(backend, [first, second])[0]!;
}

function roundRobin(backend: Backend, open: readonly number[]): Choice {
  const credits = backend.servers.map((_, index) => backend.credits[index] ?? 0);
  let total = 0;
  for (const index of open) {
    credits[index]! += backend.servers[index]!.weight;
    total += backend.servers[index]!.weight;
  }
  const index = open.reduce((best, next) => (credits[next]! > credits[best]! ? next : best));
  credits[index]! -= total;
  return { kind: 'server', index, backend: { ...backend, credits } };
}
