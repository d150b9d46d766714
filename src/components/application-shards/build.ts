/** Builds the shards, a sharding layer for each client group, and the resharding process. */
import { LINUX_SOCKET } from '../../hardware/tcp.ts';
import type { Process } from '../../kernel/index.ts';
import { reshardingFamily } from '../../measure/metrics/sharding/resharding.ts';
import { shardingFamily } from '../../measure/metrics/sharding/sharding.ts';
import type { ConnectionOptions } from '../../routing/libpq.ts';
import type { Scenario } from '../../scenario/model.ts';
import { ShardSet } from '../../sharding/application/shard-set.ts';
import { ShardingLayer } from '../../sharding/application/sharding-layer.ts';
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
  return {
    drivers: new Map([['shards.router', driverOf(site, scenario, spec, shards, database)]]),
    measured: [
      shardingFamily.of(database),
      reshardingFamily.of({ shards, moves: mover.statistics }),
    ],
    observed: { sharded: database },
  };
}

function nodeOf(site: Site, { servers, network, shards }: Scenario, name: string) {
  const cluster = [...servers.values()].filter(({ primary }) => primary === name);
  const current = site.primaryOf(name);
  return {
    name,
    servers: cluster.map((each) => site.cluster.instances.get(each.name)!.server),
    connection: () => site.connectionToPrimaryOf(name),
    primary: () => current.instance.server,
    members: cluster.map(({ name, zone }) => ({ name, region: network.zones.get(zone)!.region })),
    allowedRegions: shards!.regions.get(name)!,
  };
}

function driverOf(
  site: Site,
  { network }: Scenario,
  spec: ShardsSpec,
  shards: ShardSet,
  database: ShardedDatabase,
): Driver {
  const sharding = shardingOf(spec);
  const tables = new Map([...spec.tables].map(([name, node]) => [name, spec.nodes.indexOf(node)]));
  return ({ name, zone, settings }, host) => {
    const delays = shards.nodes.map(
      (node) => site.network.path(host, node.primary().host).meanDelay,
    );
    const nearest = delays.indexOf(Math.min(...delays));
    const confinedTo = spec.refusesRemoteQueries ? network.zones.get(zone)!.region : null;
    const layer = new ShardingLayer(database, {
      host,
      random: site.sim.random(`clients/${name}/shards`),
      router: new StatementRouter({ shards, sharding, tables, nearest, confinedTo }),
      protocol: spec.commit,
      recoveryInterval: spec.recoveryInterval,
      startup: { settings, user: name },
    });
    const connection: ConnectionOptions = {
      targets: [{ host, listener: () => layer }],
      targetSessionAttrs: 'any',
      loadBalanceHosts: false,
      connectTimeout: 0,
      socket: LINUX_SOCKET,
    };
    return { connection, router: null };
  };
}
