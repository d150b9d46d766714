/** Replaces each large group of similar nodes with one node per zone. */
import type { Scenario } from '../../scenario/model.ts';
import { edgeBetween, type TopologyEdge, type TopologyNode } from './model.ts';

/** The largest group whose members are drawn one by one. */
const LARGEST_GROUP = 8;

export function collapse(
  nodes: readonly TopologyNode[],
  edges: readonly TopologyEdge[],
  scenario: Scenario,
): { nodes: TopologyNode[]; edges: TopologyEdge[] } {
  const shown = new Map(nodes.map((node) => [node.id, node]));
  for (const group of Map.groupBy(nodes, (node) => groupOf(node, scenario)).values()) {
    if (group.length <= LARGEST_GROUP) continue;
    for (const members of Map.groupBy(group, ({ zone }) => zone).values()) {
      const node = members.length > 1 ? merged(members) : members[0]!;
      for (const { id } of members) shown.set(id, node);
    }
  }
  const kept = new Map<string, TopologyEdge>();
  for (const { kind, from, to, isDormant } of edges) {
    const edge = edgeBetween(kind, shown.get(from)!, shown.get(to)!, isDormant);
    if (edge.from !== edge.to && (kept.get(edge.id)?.isDormant ?? true)) kept.set(edge.id, edge);
  }
  return { nodes: [...new Set(shown.values())], edges: [...kept.values()] };
}

/** Servers are similar if they have the same role and their primaries belong to one group. */
function groupOf({ id, kind, role, cluster }: TopologyNode, { servers }: Scenario): string {
  if (cluster === undefined) return kind;
  const { group } = servers.get(cluster)!;
  return `${role} ${group ?? (role === 'primary' ? id.replace(/\d+$/, '') : cluster)}`;
}

function merged(members: readonly TopologyNode[]): TopologyNode {
  const first = members[0]!;
  const plural = { primary: 'primaries', standby: 'standbys' };
  const noun = first.role ? plural[first.role] : first.kind === 'clients' ? 'groups' : 'nodes';
  return {
    ...first,
    label: `${first.label} … ${members.at(-1)!.label.replace(/^.*\D(?=\d+$)/, '')}`,
    detail: `${members.length} ${noun}`,
    members: members.map(({ id }) => id),
    hosts: members.flatMap(({ hosts }) => hosts),
  };
}
