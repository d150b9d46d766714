/** Builds the shards, the sharding layers and the resharding process. */
import type { Host } from '../../hardware/host.ts';
import { LINUX_SOCKET } from '../../hardware/tcp.ts';
import type { Process } from '../../kernel/index.ts';
import { reshardingFamily } from '../../measure/metrics/sharding/resharding.ts';
import { shardingFamily } from '../../measure/metrics/sharding/sharding.ts';
import type { Address, Target } from '../../routing/address.ts';
import type { ConnectionOptions } from '../../routing/libpq.ts';
import type { Scenario } from '../../scenario/model.ts';
import { ShardSet } from '../../sharding/application/shard-set.ts';
import { type LayerOptions, ShardingLayer } from '../../sharding/application/sharding-layer.ts';
import { StatementRouter } from '../../sharding/application/statement-router.ts';
import { ShardedDatabase } from '../../sharding/nodes.ts';
import { DEFAULT_MOVE, ShardMover } from '../../sharding/shard-mover.ts';
import type { Built, Driver, Site } from '../component.ts';
import { type ShardsSpec, shardingOf } from './spec.ts';
import { tablesOf } from './tables.ts';

export function buildShards(site: Site, scenario: Scenario): Built {
  const { shards: spec } = scenario;
  if (spec === null) return {};
  const nodes = spec.nodes.map((name) => nodeOf(site, scenario, name));
  const indexOf = (node: string) => spec.nodes.indexOf(node);
  const shards = new ShardSet(site.sim, nodes, spec.placement.map(indexOf));
  const database = new ShardedDatabase(site.network, nodes, nodes.length);
  const { rebalance } = spec;
  const mover = new ShardMover(site.sim, {
    ...DEFAULT_MOVE,
    bytesPerSecond: rebalance?.maxRate ?? DEFAULT_MOVE.bytesPerSecond,
    switchTime: rebalance?.switchTime ?? 0,
  });
  if (rebalance !== null) {
    const resharding = function* (): Process {
      yield site.sim.holdUntil(rebalance.at);
      const wanted = rebalance.placement.map(indexOf);
      const { sharded } = tablesOf(scenario.workload)!;
      yield* shards.reshard(mover, wanted, rebalance.parallel, (name) => sharded.includes(name));
    };
    site.sim.spawn(resharding());
  }
  const start = layerFactory(site, scenario, spec, shards, database);
  return {
    drivers: new Map([['shards.router', driverOf(start)]]),
    endpoints: new Map([['shards.router', sidecars(start)]]),
    measured: [
      shardingFamily.of(database),
      reshardingFamily.of({ shards, moves: mover.statistics }),
    ],
    observed: { sharded: database, shardPlacement: shards.placement },
  };
}

function nodeOf(site: Site, { servers, network, shards }: Scenario, name: string) {
  const cluster = [...servers.values()].filter(({ primary }) => primary === name);
  const current = site.primaryOf(name);
  const target = shards!.connect.get(name)?.target;
  return {
    name,
    servers: cluster.map((each) => site.cluster.instances.get(each.name)!.server),
    connection: () => (target ? site.connectionTo(target) : site.connectionToPrimaryOf(name)),
    primary: () => current.instance.server,
    members: cluster.map(({ name, zone }) => ({ name, region: network.zones.get(zone)!.region })),
    allowedRegions: shards!.regions.get(name)!,
  };
}

/** Starts a sharding layer on a host. `owner` names its random stream. */
type StartLayer = (owner: string, host: Host, startup?: LayerOptions['startup']) => Target;

function layerFactory(
  site: Site,
  { network }: Scenario,
  spec: ShardsSpec,
  shards: ShardSet,
  database: ShardedDatabase,
): StartLayer {
  const sharding = shardingOf(spec);
  const tables = new Map([...spec.tables].map(([name, node]) => [name, spec.nodes.indexOf(node)]));
  return (owner, host, startup) => {
    const delays = shards.nodes.map(
      (node) => site.network.path(host, node.primary().host).meanDelay,
    );
    const nearest = delays.indexOf(Math.min(...delays));
    const confinedTo = spec.refusesRemoteQueries ? network.zones.get(host.zone)!.region : null;
    const layer = new ShardingLayer(database, {
      host,
      random: site.sim.random(`${owner}/shards`),
      router: new StatementRouter({ shards, sharding, tables, nearest, confinedTo }),
      protocol: spec.commit,
      recoveryInterval: spec.recoveryInterval,
      pool: spec.pool,
      startup,
    });
    return { host, listener: () => layer };
  };
}

/** Returns the router as a pooler or a flusher reaches it: a sidecar on its own host. */
function sidecars(start: StartLayer): Address {
  const started = new Map<Host, Target>();
  const lookUp = (host: Host) => {
    return started.getOrInsertComputed(host, () => start(`hosts/${host.name}`, host));
  };
  return { lookUp, connected() {}, leadsSince: () => null };
}

function driverOf(start: StartLayer): Driver {
  return ({ name, settings }, host) => {
    const connection: ConnectionOptions = {
      targets: [start(`clients/${name}`, host, { settings, user: name })],
      targetSessionAttrs: 'any',
      loadBalanceHosts: false,
      connectTimeout: 0,
      socket: LINUX_SOCKET,
    };
    return { connection, router: null };
  };
}
