/** Finds the links and nodes that a fault degrades. */
import type { Impairment } from '../../../hardware/network.ts';
import { formatBytes, formatPercent, formatSeconds } from '../../../kernel/format.ts';
import { toSeconds } from '../../../kernel/time.ts';
import type { Topology, TopologyEdge, TopologyNode } from '../../../report/topology/model.ts';
import type { Frame } from '../../frame-model.ts';
import type { LiveEdge } from './edges.ts';

/** Returns a function that gives an edge's impairment in either direction, or null. */
export function impairmentsOf(
  { nodes, edges }: Topology,
  { slowPaths }: Frame,
): (edge: TopologyEdge) => Impairment | null {
  if (slowPaths.length === 0) return () => null;
  const hosts = new Map(nodes.map((node) => [node.id, node.hosts]));
  // The packets of an endpoint without a process come from the hosts that use it.
  const sendersOf = (id: string): readonly string[] =>
    hosts.get(id)!.length > 0
      ? hosts.get(id)!
      : edges.filter(({ to }) => to === id).flatMap(({ from }) => sendersOf(from));
  return (edge) => {
    const [near, far] = [sendersOf(edge.from), hosts.get(edge.to)!];
    const joins = (a: string, b: string) => near.includes(a) && far.includes(b);
    return slowPaths.find(({ from, to }) => joins(from, to) || joins(to, from)) ?? null;
  };
}

/** Names a node's slow disk, or a degraded link that leads to it; null if it has neither. */
export function slownessOf(
  { id, hosts }: TopologyNode,
  edges: readonly LiveEdge[],
  { slowDisks }: Frame,
): string | null {
  if (hosts.some((host) => slowDisks.includes(host))) return 'slow disk';
  const slow = edges.find(({ edge, impairment }) => edge.to === id && impairment)?.impairment;
  return slow ? `slow link ${impairmentText(slow)}` : null;
}

/** Formats an impairment as `+50 ms, 2% loss`. */
export function impairmentText({ addedDelay, loss, bitsPerSecond }: Impairment): string {
  const parts = [
    addedDelay > 0 && `+${formatSeconds(toSeconds(addedDelay))}`,
    loss > 0 && `${formatPercent(loss, 1)} loss`,
    bitsPerSecond !== null && `${formatBytes(bitsPerSecond / 8)}/s`,
  ];
  return parts.filter(Boolean).join(', ');
}
