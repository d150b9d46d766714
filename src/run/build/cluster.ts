/** A running cluster: the servers and the components that manage them. */

import type { Cluster } from '../../components/component.ts';
import { buildFenceAgents } from '../../components/fencing/build.ts';
import { managerOf } from '../../components/managers/catalog.ts';
import { buildManager } from '../../components/managers/clusters.ts';
import type { HaEvents } from '../../ha/events.ts';
import { Leadership } from '../../ha/leadership.ts';
import type { Host } from '../../hardware/host.ts';
import type { ServerContext } from '../../postgres/context.ts';
import type { Scenario } from '../../scenario/model.ts';
import {
  clusterOnly,
  managedOnly,
  managedPrimaries,
} from '../../scenario/resolve/managed-cluster.ts';
import { buildInstances } from './instances.ts';
import { buildVolumes } from './volumes.ts';
import type { PageUseOf } from './warm-start.ts';

export function buildCluster(
  context: ServerContext,
  events: HaEvents,
  scenario: Scenario,
  hosts: ReadonlyMap<string, Host>,
  pageUse?: PageUseOf,
): Cluster {
  const { network } = context;
  const volumes = buildVolumes(context, scenario, hosts);
  const instances = buildInstances(context, scenario, hosts, volumes, pageUse);
  if (!managerOf(scenario).manager) return { instances, volumes, manager: null, leadership: null };
  const { servers } = scenario;
  const fenceAgents = buildFenceAgents(network, events, scenario, managedOnly(servers, instances));
  const sites = managedPrimaries(servers).map(({ name }, i) => ({
    ...{ network, events, hosts, fenceAgents, volumes },
    leadership: new Leadership(events, instances.get(name)!, i),
    instances: clusterOnly(servers, name, instances),
  }));
  const manager = buildManager(sites, scenario);
  if (manager.dcs) return { instances, volumes, manager, leadership: null };
  const leaderships = new Map(
    sites.flatMap((site) =>
      [...site.instances.keys()].map((name) => [name, site.leadership] as const),
    ),
  );
  return { instances, volumes, manager, leadership: sites[0]!.leadership, leaderships };
}
