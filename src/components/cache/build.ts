/** Builds the caches, their daemons and the clients' access to them. */
import { Cache } from '../../caching/cache.ts';
import { CacheClient } from '../../caching/client.ts';
import { Flusher } from '../../caching/flusher.ts';
import type { CachedTables } from '../../caching/keys.ts';
import { Listener } from '../../caching/listener.ts';
import { familyOf, ResultTags } from '../../caching/result-tags.ts';
import { StatedHits } from '../../caching/stated-hits.ts';
import { startWarm } from '../../caching/warm-start.ts';
import type { Program } from '../../faults/world.ts';
import type { Host } from '../../hardware/host.ts';
import { toSeconds } from '../../kernel/time.ts';
import { cacheFamily } from '../../measure/metrics/routing/caches.ts';
import type { Table } from '../../postgres/heap/relation.ts';
import { rowId } from '../../postgres/locking/row-locks.ts';
import type { ConnectionOptions } from '../../routing/libpq.ts';
import type { Scenario } from '../../scenario/model.ts';
import { buildScripts } from '../../scenario/scripts.ts';
import type { Built, Sheet, Site } from '../component.ts';
import { freeHostName } from '../free-hosts.ts';
import { firstCluster, killable } from '../helpers.ts';
import { pastLoad } from './past-load.ts';
import { shardFunction, writablePrimaries } from './primaries.ts';
import type { CacheSpec, StatedRatio } from './section.ts';
import { cacheOf, entryBytesOf, holds } from './users.ts';

export const INFO_REPLICATION = 'INFO replication';

export function build(site: Site, scenario: Scenario): Built {
  if (scenario.caches.size === 0) return {};
  const { primary } = firstCluster(site, scenario);
  const members = [...site.cluster.instances.values()];
  const tables = () => primary.server.storage.tables;
  const daemons = new Map<string, Program>();
  const caches = new Map<string, Cache>();
  for (const spec of scenario.caches.values()) {
    const cache = start(site, scenario, spec, daemons);
    caches.set(spec.name, cache);
    if (invalidatesResults(scenario, spec))
      cache.resultTags = new ResultTags(cachedTables(spec, tables));
    if (spec.stated !== null) stateHits(cache, scenario, spec, spec.stated);
    else if (spec.startsWarm)
      startWarm(
        cache,
        cachedTables(spec, tables),
        pastLoad(scenario, spec),
        site.countPastStatements,
      );
    if (spec.settings.invalidate !== 'notify') continue;
    for (const { definition } of tables().filter((table) => holds(spec, table.definition))) {
      for (const { server } of members) server.notifications.addTrigger(definition.relation);
    }
  }
  const all = [...caches.values()];
  const mesh = all.filter(({ settings }) => settings.invalidate === 'mesh');
  for (const cache of mesh) cache.peers = mesh.filter((peer) => peer !== cache);
  const users = [...scenario.workload.clients.values()].flatMap((group) => {
    const spec = cacheOf(scenario, group);
    if (spec === undefined) return [];
    const cached = cachedTables(spec, tables);
    const client = (host: Host, session: number) =>
      new CacheClient(caches.get(spec.name)!, cached, host, session);
    return [[group.name, client] as const];
  });
  const notified = () =>
    members.reduce((sum, { server }) => sum + server.notifications.committed, 0);
  return {
    caches: new Map(users),
    daemons,
    measured: [cacheFamily.of({ caches: all, notified })],
    observed: { caches: all, deferredWrites: () => all.flatMap(({ deferred }) => deferred) },
    views: new Map([[INFO_REPLICATION, () => all.flatMap(replicationInfo)]]),
  };
}

/** Makes a cache answer the read-only transactions of its clients at a stated ratio. */
function stateHits(cache: Cache, scenario: Scenario, spec: CacheSpec, stated: StatedRatio): void {
  const { hitRatio, transactions: listed } = stated;
  const scripts = buildScripts(scenario);
  const names = listed ?? [...scenario.workload.transactions.keys()];
  const reading = names.flatMap((name) => scripts.get(name) ?? []).filter(({ writes }) => !writes);
  const transactions = new Map(reading.map(({ name, statements }) => [name, statements]));
  const rate = pastLoad(scenario, spec)
    .filter(({ script }) => transactions.has(script.name))
    .reduce((sum, each) => sum + each.rate, 0);
  const random = cache.sim.random(`cache/${cache.name}/hits`);
  const hits = new StatedHits({ hitRatio, ttl: spec.settings.ttl, transactions, rate }, random);
  cache.statedHits = hits;
  if (spec.startsWarm) for (const node of cache.nodes) node.statedResults = hits.warmResults;
}

/** Whether the cache, or another member of its mesh, holds results of transactions. */
function invalidatesResults({ caches }: Scenario, spec: CacheSpec): boolean {
  const isInMesh = ({ settings }: CacheSpec) => settings.invalidate === 'mesh';
  const reached = isInMesh(spec) ? [...caches.values()].filter(isInMesh) : [spec];
  return reached.some(({ settings }) => settings.results.length > 0);
}

/** Starts a cache and adds its processes to `daemons`. */
function start(
  site: Site,
  scenario: Scenario,
  spec: CacheSpec,
  daemons: Map<string, Program>,
): Cache {
  const { name, settings, sharesHost } = spec;
  const hosts = spec.hosts.map((each) => site.hosts.get(each)!);
  const cache = new Cache(site.network, { name, settings, hosts, sharesHost });
  const [first, replica] = cache.nodes;
  daemons.set(`cache.${name}`, { ...killable(first!), isDown: () => !first!.isRunning });
  if (replica) {
    const isDown = () => !replica.isRunning;
    daemons.set(`cache.${name}.replica`, { ...killable(replica), isDown });
  }
  const connection = () => site.connectionTo(spec.connect);
  for (const part of workersOf(spec)) {
    const host = site.hosts.get(workerHost(spec))!;
    const worker =
      part === 'listener'
        ? new Listener(cache, part, host, listenedTargets(site, scenario) ?? [connection])
        : new Flusher(cache, host, connection, shardFunction(scenario));
    worker.start();
    daemons.set(`cache.${name}.${part}`, killable(worker));
  }
  return cache;
}

/** Notifications stay on the server that commits, so each of several primaries needs a LISTEN. */
function listenedTargets(site: Site, scenario: Scenario): (() => ConnectionOptions)[] | null {
  const all = writablePrimaries(scenario).map((name) => site.connectionToPrimaryOf(name));
  return all.length === 0 ? null : all.map((options) => () => options);
}

export function workersOf({ settings }: CacheSpec): ('listener' | 'flusher')[] {
  return [
    ...(settings.invalidate === 'notify' ? (['listener'] as const) : []),
    ...(settings.pattern === 'write-behind' ? (['flusher'] as const) : []),
  ];
}

/** The workers are part of the application, so they outlive the cache's host. */
export function workerHost({ zone }: CacheSpec): string {
  return freeHostName('cache-workers', zone);
}

function cachedTables(spec: CacheSpec, tables: () => readonly Table[]): CachedTables {
  const families = new Map<number, string>();
  return {
    familyOf(relation) {
      const isIt = ({ definition }: Table) => definition.relation === relation;
      if (!families.has(relation))
        families.set(relation, familyOf(tables().find(isIt)!.definition));
      return families.get(relation)!;
    },
    has: ({ index }) => holds(spec, tables()[index]!.definition),
    rowId: ({ index }, key) => rowId(tables()[index]!.definition.relation, key),
    entryBytes: ({ index }) => spec.entryBytes ?? entryBytesOf(tables()[index]!.heap.rowsPerPage),
  };
}

/** Returns the fields of Redis's `INFO replication` that the model has, for each process. */
function replicationInfo({ name, nodes, primary, link, sim }: Cache): Sheet[] {
  const downSince = link?.downSince ?? null;
  return nodes.map((node) => {
    const title = `cache ${name} on ${node.host.name}`;
    if (!node.isRunning) return { title, rows: [['error'], ['Connection refused']] };
    const isConnected = link !== null && downSince === null;
    const ofPrimary = {
      role: 'master',
      connected_slaves: isConnected ? 1 : 0,
      ...(isConnected && {
        slave0: `ip=${link.replica.host.name},state=online,offset=${link.replica.offset}`,
      }),
      master_repl_offset: node.offset,
    };
    const ofReplica = {
      role: 'slave',
      master_host: primary.host.name,
      master_link_status: isConnected ? 'up' : 'down',
      slave_repl_offset: node.offset,
      ...(downSince !== null && {
        master_link_down_since_seconds: Math.floor(toSeconds(sim.now - downSince)),
      }),
    };
    const fields = Object.entries(node === primary ? ofPrimary : ofReplica);
    return { title, rows: [['field', 'value'], ...fields.map((pair) => pair.map(String))] };
  });
}
