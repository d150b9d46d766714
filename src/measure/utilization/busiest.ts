/** Finds the resource that was closest to its limit during a run. */

import { type Metrics, type Reading, read } from '../reading.ts';
import { busyShares } from './busy-time.ts';
import { poolLoads } from './pool-load.ts';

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
  const pools = poolLoads(metrics);
  const backToFront = [
    busiestDevice(metrics),
    highest(pools.map(({ name, cpu }) => inUse(`${name} CPU`, cpu))),
    highest(pools.map(({ name, utilization }) => inUse(`${name} slots`, utilization))),
  ];
  const saturated = backToFront.find((each) => each && each.utilization >= SATURATED);
  if (saturated) return saturated;
  const sessions = sessionsOf(metrics);
  const wait = mainWait(metrics);
  const isWaiting = wait && wait.utilization >= (sessions?.utilization ?? 0) / 2;
  return highest([...backToFront, isWaiting ? wait : sessions]);
}

/** Returns the busiest of the servers' and storage nodes' CPUs, disks and WAL replay, or null. */
export function busiestDevice(metrics: Metrics): Busiest | null {
  const servers = read(metrics).subjects('servers.<server>.cpu.utilization');
  const nodes = read(metrics).all('storage.busiest_node.{cpu,disk}');
  return highest([
    ...servers.flatMap((server) => devicesOf(metrics, server)),
    ...nodes.map(({ subject, value }) =>
      inUse(`storage node ${subject.replace('cpu', 'CPU')}`, value),
    ),
  ]);
}

/** Returns null for a resource whose utilization is not measured. */
export function inUse(resource: string, utilization: number | null): Busiest | null {
  return utilization === null ? null : { resource, utilization };
}

/** Returns the share of time in which a standby's startup process replayed WAL. */
export function replayUtilization(server: Reading): number {
  const events = ['CPU', 'IO.DataFileRead', 'IO.DataFileWrite', 'IPC.BufferIo'];
  return events.reduce((sum, event) => sum + server.amount(`startup.waits.${event}`), 0);
}

function highest(candidates: readonly (Busiest | null)[]): Busiest | null {
  return candidates.reduce(
    (best, each) => ((each?.utilization ?? 0) > (best?.utilization ?? 0) ? each : best),
    null,
  );
}

function devicesOf(metrics: Metrics, server: string): (Busiest | null)[] {
  const own = read(metrics, `servers.${server}`);
  return [
    inUse(`${server} CPU`, own.value('cpu.utilization')),
    inUse(`${server} disk`, own.value('disk.utilization')),
    inUse(`${server} replay`, replayUtilization(own)),
  ];
}

/**
 * Returns the utilization of all sessions by Little's law, or that of a saturated group whose
 * arrivals queue for a session.
 */
function sessionsOf(metrics: Metrics): Busiest | null {
  let [busy, all] = [0, 0];
  const queued: Busiest[] = [];
  const groups = read(metrics).all('clients.<clients>.sessions');
  for (const { subject: group, value: sessions } of groups) {
    const clients = read(metrics, `clients.${group}`);
    const service = clients.value('latency.service.mean');
    all += sessions;
    if (service === null) continue;
    const own = Math.min(sessions, clients.amount('throughput.tps') * service);
    const utilization = own / sessions;
    if (utilization >= SATURATED && clients.exceeds('latency.mean', 2 * service))
      queued.push({ resource: `${group} sessions`, utilization, clients: group });
    busy += own;
  }
  const overall = all > 0 ? { resource: 'client sessions', utilization: busy / all } : null;
  return highest([...queued, overall]);
}

function mainWait(metrics: Metrics): Busiest | null {
  const active = read(metrics).total('servers.<server>.connections.active');
  const sessions = read(metrics).total('clients.<clients>.sessions');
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
