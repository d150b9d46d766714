/** Lists how busy each resource was during a run, and names the bottleneck. */
import { toSeconds } from '../kernel/time.ts';
import type { RunResult } from '../measure/result.ts';
import { SATURATED } from '../measure/utilization/busiest.ts';
import { poolLoads } from '../measure/utilization/pool-load.ts';
import type { Scenario } from '../scenario/model.ts';
import type { Run } from '../scenario/variants.ts';

export type ResourceKind =
  | 'cpu'
  | 'disk'
  | 'network'
  | 'replay'
  | 'storage-node'
  | 'cache'
  | 'pooler-cpu'
  | 'row-locks'
  | 'wal-flush'
  | 'connections'
  | 'pool'
  | 'sessions';

export interface Resource {
  readonly kind: ResourceKind;
  /** The server, pooler or client group; empty for a resource of the whole system. */
  readonly subject: string;
  /** For example `pg1 CPU`, `row locks` or `app sessions`. */
  readonly name: string;
  /** The share of its capacity in use, from 0 to 1. */
  readonly utilization: number;
}

/** Kinds whose utilization is throughput times a service demand that queueing does not change. */
const DEVICES: readonly ResourceKind[] = [
  'cpu',
  'disk',
  'network',
  'replay',
  'storage-node',
  'cache',
  'pooler-cpu',
];

/** A saturated resource fills those in front of it, so the earlier kinds here explain the later. */
const BACK_TO_FRONT: readonly (readonly ResourceKind[])[] = [
  DEVICES,
  ['row-locks'],
  ['pool'],
  ['sessions'],
];

const REPLAYING = ['CPU', 'IO.DataFileRead', 'IO.DataFileWrite', 'IPC.BufferIo', 'IPC.BufferIO'];
const FLUSHING = ['IO.WalSync', 'IO.WALSync', 'IO.WalWrite', 'IO.WALWrite'];

/** The parts of a result that utilizations are computed from. */
export type Measured = Pick<RunResult, 'metrics' | 'writeBack'>;

/** Returns a metric's value, or 0 if it has none. */
type Reader = (name: string) => number;

/**
 * Returns every resource that the run used, the busiest first. A disk's figure is that of its
 * tightest limit (IOPS, throughput or parallel requests), with the write-back that the run ended
 * too early to see. Network figures count streamed WAL only.
 */
export function utilizations({ scenario }: Run, result: Measured): Resource[] {
  const { metrics } = result;
  const of: Reader = (name) => metrics[name] ?? 0;
  return [
    ...serverResources(scenario, result),
    ...networkResources(scenario, of),
    ...waitResources(scenario, of),
    ...clientResources(scenario, of),
    ...poolLoads(metrics).flatMap(({ name, cpu, utilization }) => [
      resource('pooler-cpu', name, 'CPU', cpu),
      resource('pool', name, 'server connections', utilization),
    ]),
    resource('cache', '', 'cache CPU', of('cache.utilization')),
    resource('storage-node', '', 'storage node CPU', of('storage.busiest_node.cpu')),
    resource('storage-node', '', 'storage node disk', of('storage.busiest_node.disk')),
  ]
    .filter(({ utilization }) => utilization > 0)
    .sort((a, b) => b.utilization - a.utilization);
}

/**
 * Returns the resource that limits the run, or is nearest to doing so; null if all were idle. Of
 * several saturated resources it is the one furthest from the clients. WAL flushing is never the
 * bottleneck, because group commit serves more commits per flush as the load grows, and
 * `max_connections` is only if it rejected a connection.
 */
export function bottleneck(run: Run, result: Measured): Resource | null {
  const all = utilizations(run, result);
  const saturated = BACK_TO_FRONT.map((kinds) =>
    all.find(({ kind, utilization }) => kinds.includes(kind) && utilization >= SATURATED),
  );
  const full = result.metrics['errors.53300'] && all.find(({ kind }) => kind === 'connections');
  if (full) return full;
  const busiest = all.find(({ kind }) => BACK_TO_FRONT.flat().includes(kind));
  return saturated.find(Boolean) ?? busiest ?? null;
}

/**
 * Returns the utilization of a server's disk, including the write-back that the run ended too early
 * to see. Above 1, the disk cannot keep up.
 */
export function diskDemand({ metrics, writeBack }: Measured, server: string): number {
  const estimated = writeBack?.find((each) => each.server === server)?.demand ?? 0;
  return Math.max(estimated, metrics[`servers.${server}.disk.utilization`] ?? 0);
}

/** Whether the resource's utilization grows in proportion to throughput (the utilization law). */
export function isDevice({ kind }: Resource): boolean {
  return DEVICES.includes(kind);
}

function resource(kind: ResourceKind, subject: string, what: string, share: number): Resource {
  return { kind, subject, name: `${subject} ${what}`.trim(), utilization: Math.min(1, share) };
}

function serverResources({ servers }: Scenario, result: Measured): Resource[] {
  return [...servers.values()].flatMap(({ name, settings }) => {
    const own: Reader = (metric) => result.metrics[`servers.${name}.${metric}`] ?? 0;
    const replay = sum(REPLAYING.map((event) => own(`startup.waits.${event}`)));
    const connections = own('connections.max') / settings.max_connections;
    return [
      resource('cpu', name, 'CPU', own('cpu.utilization')),
      resource('disk', name, 'disk', diskDemand(result, name)),
      resource('replay', name, 'WAL replay', replay),
      resource('connections', name, 'max_connections', connections),
    ];
  });
}

/** Compares the WAL that each server streams with its network card and its links. */
function networkResources(scenario: Scenario, of: Reader): Resource[] {
  const seconds = toSeconds(scenario.duration - scenario.warmup);
  const servers = [...scenario.servers.values()];
  return servers.flatMap(({ name, primary, host, zone }) => {
    const standbys = servers.filter(({ standbyOf }) => standbyOf === name);
    const bits = (8 * of(`servers.${primary}.wal.bytes`)) / seconds;
    const card = scenario.hosts.get(host)?.machine.networkBitsPerSecond ?? Infinity;
    const links = [...scenario.network.paths.values()].flatMap((path) => {
      const [a, b] = path.zones;
      if (path.bandwidthBitsPerSecond === null || (a !== zone && b !== zone)) return [];
      const far = a === zone ? b : a;
      const streams = standbys.filter((standby) => standby.zone === far).length;
      const share = (streams * bits) / path.bandwidthBitsPerSecond;
      return resource('network', name, `link to zone ${far}`, share);
    });
    return [resource('network', name, 'network', (standbys.length * bits) / card), ...links];
  });
}

/** Derives the utilization of WAL flushing and row locks from the backends' wait events. */
function waitResources({ servers }: Scenario, of: Reader): Resource[] {
  const total = (metric: string) =>
    sum([...servers.keys()].map((name) => of(`servers.${name}.${metric}`)));
  const backendsIn = (events: readonly string[]) =>
    total('connections.mean') * sum(events.map((event) => of(`waits.${event}`)));
  const writers = [...servers.keys()].filter((name) => of(`servers.${name}.wal.bytes`) > 0).length;
  // The utilization of an M/M/1 queue with this many waiters, as if they all wanted one row. The
  // share of transactions that wait bounds it when they want many different rows.
  const waiters = backendsIn(['Lock.transactionid', 'Lock.tuple']);
  const ofOneRow = (Math.sqrt(waiters * waiters + 4 * waiters) - waiters) / 2;
  const waited = total('locks.waits') / Math.max(1, of('latency.write.count'));
  return [
    resource('wal-flush', '', 'WAL flushing', backendsIn(FLUSHING) / Math.max(1, writers)),
    resource('row-locks', '', 'row locks', Math.min(ofOneRow, waited)),
  ];
}

/** Applies Little's law to application pools and to the sessions of open-loop client groups. */
function clientResources({ workload }: Scenario, of: Reader): Resource[] {
  return [...workload.clients.values()].flatMap(({ name, count, rate, pool }) => {
    const own: Reader = (metric) => of(`clients.${name}.${metric}`);
    const tps = own('throughput.tps');
    const busy = rate === null ? 0 : tps * own('latency.service.mean');
    const lent = tps * (own('latency.mean') - own('pool.wait.mean'));
    const size = pool?.shared ? pool.shared.instances * pool.shared.limit : Infinity;
    return [
      resource('sessions', name, 'sessions', busy / count),
      resource('pool', name, 'connection pool', lent / size),
    ];
  });
}

function sum(values: readonly number[]): number {
  return values.reduce((all, value) => all + value, 0);
}
