/** Finds the resource that was closest to its limit during a run. */

import type { RunResult } from '../result.ts';
import { busyShares } from './busy-time.ts';
import { poolLoads } from './pool-load.ts';

type Metrics = RunResult['metrics'];

export interface Busiest {
  /** For example `pg1 CPU`, `WAL flush` or `app sessions`. */
  readonly resource: string;
  /** The share of its capacity in use. For a wait, the share of the sessions' time spent in it. */
  readonly utilization: number;
  /** The client group, if the resource is that group's sessions and arrivals queue for them. */
  readonly clients?: string;
}

/** A resource that is this busy limits the run, whatever sessions wait for. */
export const SATURATED = 0.8;

/** What sessions wait for, by wait event. */
const WAITS: readonly (readonly [RegExp, string])[] = [
  [/^(IO\.Wal(Sync|Write)|LWLock\.WALWrite)$/i, 'WAL flush'],
  [/^IPC\.SyncRep$/, 'sync standby'],
  [/^Lock\../, 'locks'],
  [/^(IO\.(DataFileRead|Aio.*)|IPC\.BufferIo)$/i, 'disk reads'],
  [/^LWLock\../, 'LWLocks'],
];

/**
 * Returns the busiest of the servers' CPUs, disks and WAL replay, the poolers and the clients'
 * sessions; null if all were idle. If one kind of wait takes half of the sessions' busy time, it
 * stands for them. A saturated resource fills the queues in front of it, so it takes precedence.
 */
export function busiestResource(metrics: Metrics): Busiest | null {
  const servers = serversIn(metrics);
  const groups = named(metrics, /^clients\.([^.]+)\.sessions$/);
  const pools = poolLoads(metrics);
  const backToFront = [
    busiestDevice(metrics),
    highest(pools.map(({ name, cpu }) => ({ resource: `${name} CPU`, utilization: cpu }))),
    highest(pools.map(({ name, utilization }) => ({ resource: `${name} slots`, utilization }))),
  ];
  const saturated = backToFront.find((each) => each && each.utilization >= SATURATED);
  if (saturated) return saturated;
  const sessions = sessionsOf(metrics, groups);
  const wait = mainWait(metrics, servers, groups);
  const isWaiting = wait && wait.utilization >= (sessions?.utilization ?? 0) / 2;
  return highest([...backToFront, isWaiting ? wait : sessions]);
}

/** Returns the busiest of the servers' and storage nodes' CPUs, disks and WAL replay, or null. */
export function busiestDevice(metrics: Metrics): Busiest | null {
  return highest([
    ...serversIn(metrics).flatMap((server) => devicesOf(metrics, server)),
    { resource: 'storage node CPU', utilization: metrics['storage.busiest_node.cpu'] ?? 0 },
    { resource: 'storage node disk', utilization: metrics['storage.busiest_node.disk'] ?? 0 },
  ]);
}

function serversIn(metrics: Metrics): string[] {
  return named(metrics, /^servers\.([^.]+)\.cpu\.utilization$/);
}

function named(metrics: Metrics, pattern: RegExp): string[] {
  return Object.keys(metrics).flatMap((name) => pattern.exec(name)?.[1] ?? []);
}

function highest(candidates: readonly (Busiest | null)[]): Busiest | null {
  return candidates.reduce(
    (best, each) => ((each?.utilization ?? 0) > (best?.utilization ?? 0) ? each : best),
    null,
  );
}

function devicesOf(metrics: Metrics, server: string): Busiest[] {
  const of = (name: string) => metrics[`servers.${server}.${name}`] ?? 0;
  const replaying = ['CPU', 'IO.DataFileRead', 'IO.DataFileWrite', 'IPC.BufferIo'];
  const replay = replaying.reduce((sum, event) => sum + of(`startup.waits.${event}`), 0);
  return [
    { resource: `${server} CPU`, utilization: of('cpu.utilization') },
    { resource: `${server} disk`, utilization: of('disk.utilization') },
    { resource: `${server} replay`, utilization: replay },
  ];
}

/**
 * Returns the utilization of all sessions by Little's law, or that of a saturated group whose
 * arrivals queue for a session.
 */
function sessionsOf(metrics: Metrics, groups: readonly string[]): Busiest | null {
  let [busy, all] = [0, 0];
  const queued: Busiest[] = [];
  for (const group of groups) {
    const of = (name: string) => metrics[`clients.${group}.${name}`] ?? 0;
    const own = Math.min(of('sessions'), of('throughput.tps') * of('latency.service.mean'));
    const utilization = own / of('sessions');
    if (utilization >= SATURATED && of('latency.mean') > 2 * of('latency.service.mean'))
      queued.push({ resource: `${group} sessions`, utilization, clients: group });
    busy += own;
    all += of('sessions');
  }
  const overall = all > 0 ? { resource: 'client sessions', utilization: busy / all } : null;
  return highest([...queued, overall]);
}

function mainWait(
  metrics: Metrics,
  servers: readonly string[],
  groups: readonly string[],
): Busiest | null {
  const sum = (names: string[]) => names.reduce((all, name) => all + (metrics[name] ?? 0), 0);
  const active = sum(servers.map((server) => `servers.${server}.connections.active`));
  const sessions = sum(groups.map((group) => `clients.${group}.sessions`));
  if (sessions === 0) return null;
  const shares = new Map<string, number>();
  for (const { event, share } of busyShares(metrics)) {
    const [, resource] = WAITS.find(([pattern]) => pattern.test(event)) ?? [];
    if (resource) shares.set(resource, (shares.get(resource) ?? 0) + share);
  }
  const busy = Math.min(1, active / sessions);
  const reads = shares.get('disk reads');
  if (reads && 'storage.busiest_node.disk' in metrics) {
    shares.delete('disk reads');
    shares.set('storage reads', reads);
  }
  return highest([...shares].map(([resource, share]) => ({ resource, utilization: share * busy })));
}
