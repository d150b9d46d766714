import { Node } from '../../ha/repmgr/node.ts';
import { Repmgrd } from '../../ha/repmgr/repmgrd.ts';
import { Switchover } from '../../ha/repmgr/switchover.ts';
import type { RepmgrSpec } from '../ha-manager-model.ts';
import type { HaManager, HaManagerContext } from './ha-managers.ts';

/** Builds repmgr. Node ids follow the natural order of names, with the witness last. */
export function buildRepmgr(ground: HaManagerContext, spec: RepmgrSpec): HaManager {
  const { network, leadership, hosts, instances, fenceAgents } = ground;
  const nodes = [...spec.nodes].map(([name, settings], id) => {
    const instance = instances.get(name) ?? null;
    const host = instance?.server.host ?? hosts.get(spec.witness!)!;
    return new Node({ name, id, ...settings, host, instance });
  });
  const of = new Map(nodes.map((node) => [node.instance, node]));
  const primary = of.get(leadership.leader)!;
  for (const node of nodes) {
    if (node === primary) continue;
    node.upstream = of.get(node.instance?.upstream ?? primary.instance)!;
    node.isCascaded = node.upstream !== primary;
  }
  const cluster = { network, leadership, settings: spec.settings, nodes, fenceAgents };
  const agents = new Map(nodes.map((node) => [node.name, new Repmgrd(cluster, node).daemon]));
  const switchOver = (to: string | null) => {
    const { leader } = leadership;
    const standbys = nodes.filter(
      ({ upstream, instance }) => instance && upstream?.instance === leader,
    );
    const node = standbys.find(({ name }) => to === null || name === to);
    if (node && node.host.state !== 'off') node.host.spawn(new Switchover(cluster, node).run());
  };
  return { startsServers: false, agents, switchOver };
}
