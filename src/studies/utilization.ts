/** Lists how busy each resource was during a run, and names the bottleneck. */
import { toSeconds } from '../kernel/time.ts';
import { type Metrics, type Reading, read } from '../measure/reading.ts';
import type { RunResult } from '../measure/result.ts';
import { replayUtilization, SATURATED } from '../measure/utilization/busiest.ts';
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

const FLUSHING = ['IO.WalSync', 'IO.WALSync', 'IO.WalWrite', 'IO.WALWrite'];

/** The parts of a result that utilizations are computed from. */
export type Measured = Pick<RunResult, 'metrics' | 'writeBack'>;

/**
 * Returns every resource that the run used, the busiest first. A disk's figure is that of its
 * tightest limit (IOPS, throughput or parallel requests), with the write-back that the run ended
 * too early to see. Network figures count streamed WAL only.
 */
export function utilizations({ scenario }: Run, result: Measured): Resource[] {
  const { metrics } = result;
  const all = read(metrics);
  return [
    serverResources(scenario, result),
    networkResources(scenario, all),
    waitResources(all),
    clientResources(scenario, metrics),
    ...poolLoads(metrics).flatMap(({ name, cpu, utilization }) => [
      resource('pooler-cpu', name, 'CPU', cpu),
      resource('pool', name, 'server connections', utilization),
    ]),
    resource('cache', '', 'cache CPU', all.value('cache.utilization')),
    resource('storage-node', '', 'storage node CPU', all.value('storage.busiest_node.cpu')),
    resource('storage-node', '', 'storage node disk', all.value('storage.busiest_node.disk')),
  ]
    .flat()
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
  const full =
    read(result.metrics).exceeds('errors.53300') && all.find(({ kind }) => kind === 'connections');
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
  return Math.max(estimated, read(metrics).amount(`servers.${server}.disk.utilization`));
}

/** Whether the resource's utilization grows in proportion to throughput (the utilization law). */
export function isDevice({ kind }: Resource): boolean {
  return DEVICES.includes(kind);
}

/** Returns no resource if it was idle or its utilization is not measured. */
function resource(
  kind: ResourceKind,
  subject: string,
  what: string,
  share: number | null,
): Resource[] {
  if (share === null || !(share > 0)) return [];
  return [{ kind, subject, name: `${subject} ${what}`.trim(), utilization: Math.min(1, share) }];
}

function serverResources({ servers }: Scenario, result: Measured): Resource[] {
  return [...servers.values()].flatMap(({ name, settings }) => {
    const own = read(result.metrics, `servers.${name}`);
    const connections = own.value('connections.max');
    return [
      resource('cpu', name, 'CPU', own.value('cpu.utilization')),
      resource('disk', name, 'disk', diskDemand(result, name)),
      resource('replay', name, 'WAL replay', replayUtilization(own)),
      resource(
        'connections',
        name,
        'max_connections',
        connections && connections / settings.max_connections,
      ),
    ].flat();
  });
}

/** Compares the WAL that each server streams with its network card and its links. */
function networkResources(scenario: Scenario, all: Reading): Resource[] {
  const seconds = toSeconds(scenario.duration - scenario.warmup);
  const servers = [...scenario.servers.values()];
  return servers.flatMap(({ name, primary, host, zone }) => {
    const standbys = servers.filter(({ standbyOf }) => standbyOf === name);
    const bits = (8 * all.amount(`servers.${primary}.wal.bytes`)) / seconds;
    const card = scenario.hosts.get(host)?.machine.networkBitsPerSecond ?? Infinity;
    const links = [...scenario.network.paths.values()].flatMap((path) => {
      const [a, b] = path.zones;
      if (path.bandwidthBitsPerSecond === null || (a !== zone && b !== zone)) return [];
      const far = a === zone ? b : a;
      const streams = standbys.filter((standby) => standby.zone === far).length;
      const share = (streams * bits) / path.bandwidthBitsPerSecond;
      return resource('network', name, `link to zone ${far}`, share);
    });
    return [...resource('network', name, 'network', (standbys.length * bits) / card), ...links];
  });
}

/** Derives the utilization of WAL flushing and row locks from the backends' wait events. */
function waitResources(all: Reading): Resource[] {
  const backends = all.total('servers.<server>.connections.mean');
  const backendsIn = (events: readonly string[]) =>
    backends * events.reduce((sum, event) => sum + all.amount(`waits.${event}`), 0);
  const writers = all.ranked('servers.<server>.wal.bytes').length;
  // The utilization of an M/M/1 queue with this many waiters, as if they all wanted one row. The
  // share of transactions that wait bounds it when they want many different rows.
  const waiters = backendsIn(['Lock.transactionid', 'Lock.tuple']);
  const ofOneRow = (Math.sqrt(waiters * waiters + 4 * waiters) - waiters) / 2;
  const waited =
    all.total('servers.<server>.locks.waits') / Math.max(1, all.amount('latency.write.count'));
  return [
    resource('wal-flush', '', 'WAL flushing', backendsIn(FLUSHING) / Math.max(1, writers)),
    resource('row-locks', '', 'row locks', Math.min(ofOneRow, waited)),
  ].flat();
}

/** Applies Little's law to application pools and to the sessions of open-loop client groups. */
function clientResources({ workload }: Scenario, metrics: Metrics): Resource[] {
  return [...workload.clients.values()].flatMap(({ name, count, rate, pool }) => {
    const own = read(metrics, `clients.${name}`);
    const [latency, service] = [own.value('latency.mean'), own.value('latency.service.mean')];
    if (latency === null || service === null) return [];
    const tps = own.amount('throughput.tps');
    const busy = rate === null ? 0 : tps * service;
    const lent = tps * (latency - (own.value('pool.wait.mean') ?? latency));
    const size = pool?.shared ? pool.shared.instances * pool.shared.limit : Infinity;
    return [
      resource('sessions', name, 'sessions', busy / count),
      resource('pool', name, 'connection pool', lent / size),
    ].flat();
  });
}
