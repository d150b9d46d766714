/** Lists the nodes of a scenario, one per client group, process and storage host. */
import { COMPONENTS } from '../../components/catalog.ts';
import { freeHostName } from '../../components/free-hosts.ts';
import { managerOf } from '../../components/managers/catalog.ts';
import { kindOf } from '../../components/storage/catalog.ts';
import { formatBytes, formatCount } from '../../kernel/format.ts';
import type { Scenario } from '../../scenario/model.ts';
import { cpusText } from '../../studies/review/labels.ts';
import type { NodeKind, TopologyNode } from './model.ts';

export function nodesOf(scenario: Scenario): TopologyNode[] {
  const nodes = [clientNodes, daemonNodes, serverNodes, storageNodes].flatMap((of) => of(scenario));
  return [...nodes, ...monitorNodes(scenario, nodes)];
}

/** Returns a node whose id is also its name in faults. */
function nodeOn(scenario: Scenario, kind: NodeKind, id: string, host: string): TopologyNode {
  const zone = scenario.hosts.get(host)?.zone ?? host.slice(host.indexOf('@') + 1);
  const targets = { target: id, hostTarget: id, agentTarget: null };
  return { id, kind, label: id, detail: '', zone, members: [id], hosts: [host], ...targets };
}

function clientNodes(scenario: Scenario): TopologyNode[] {
  return [...scenario.workload.clients.values()].map(({ name, zone, host, count }) => ({
    ...nodeOn(scenario, 'clients', `clients.${name}`, host ?? freeHostName('clients', zone)),
    label: name,
    detail: `${formatCount(count)} ${count === 1 ? 'client' : 'clients'}`,
    target: null,
  }));
}

function daemonNodes(scenario: Scenario): TopologyNode[] {
  return COMPONENTS.flatMap((component) =>
    (component.daemons?.(scenario) ?? []).flatMap(({ name, target, host }) => {
      if (host === null) return [];
      const kind = component.drawnAs ?? 'proxy';
      const title = kind === 'pooler' || kind === 'proxy' ? component.daemonTitle?.(target) : name;
      const detail = kind === 'dcs' ? 'DCS member' : kind;
      return [{ ...nodeOn(scenario, kind, name, host), label: title ?? name, detail }];
    }),
  );
}

function serverNodes(scenario: Scenario): TopologyNode[] {
  const agent = managerOf(scenario).manager?.agent;
  return [...scenario.servers.values()].map(({ name, host, standbyOf, primary, isUnmanaged }) => {
    const { machine } = scenario.hosts.get(host)!;
    const size = `${cpusText(machine, scenario)}, ${formatBytes(machine.memoryBytes)}`;
    return {
      ...nodeOn(scenario, 'server', name, host),
      detail: standbyOf === null ? 'primary' : `standby of ${standbyOf}`,
      agentTarget: agent === undefined || isUnmanaged ? null : `${name}.${agent}`,
      role: standbyOf === null ? 'primary' : 'standby',
      isPassive: managerOf(scenario).spec.idle?.includes(name) ?? false,
      cluster: primary,
      hardware: machine.instance?.name ?? size,
    };
  });
}

function storageNodes(scenario: Scenario): TopologyNode[] {
  const nodes = new Map<string, TopologyNode>();
  for (const volume of scenario.volumes.values()) {
    const kind = kindOf(volume);
    for (const host of kind.hosts?.(volume.spec) ?? []) {
      if (nodes.has(host)) continue;
      const label = host.startsWith(`${volume.name}-`) ? host.slice(volume.name.length + 1) : host;
      const node = nodeOn(scenario, 'storage', host, host);
      nodes.set(host, { ...node, label, detail: kind.title, target: null });
    }
  }
  return [...nodes.values()];
}

/** Returns the hosts that an HA manager placed, such as a witness. Spare storage is left out. */
function monitorNodes(scenario: Scenario, others: readonly TopologyNode[]): TopologyNode[] {
  const { manager } = managerOf(scenario);
  if (!manager) return [];
  const used = new Set(others.flatMap(({ id, hosts }) => [id, ...hosts]));
  const isSpare = (host: string) =>
    [...scenario.volumes.keys()].some((name) => host.startsWith(`${name}-`));
  return [...scenario.hosts.values()]
    .filter(({ name, named }) => !named && !used.has(name) && !isSpare(name))
    .map(({ name }) => ({
      ...nodeOn(scenario, 'monitor', name, name),
      detail: manager.name,
      target: null,
    }));
}
