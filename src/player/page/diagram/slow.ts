/** Finds the links and nodes that a fault degrades. */
import type { Impairment } from '../../../hardware/network.ts';
import { formatBytes, formatPercent, formatSeconds } from '../../../kernel/format.ts';
import { toSeconds } from '../../../kernel/time.ts';
import type { Topology, TopologyEdge, TopologyNode } from '../../../report/topology/model.ts';
import type { Frame } from '../../frame-model.ts';
import type { LiveEdge } from './edges.ts';

/** Returns a function that gives an edge's impairment in either direction, or null. */
export function impairmentsOf(
  topology: Topology,
  frame: Frame,
): (edge: TopologyEdge) => Impairment | null {
  if (frame.slowPaths.length === 0) return () => null;
  return ({ from, to }) =>
    impairmentBetween(sendersOf(from, topology), hostsOf(to, topology), frame);
}

/**
 * Names a node's slow disk, or a degraded link that leads to it; null if it has neither. If only
 * some members of a collapsed group are slow, it counts them.
 */
export function slownessOf(
  { id, hosts }: TopologyNode,
  topology: Topology,
  edges: readonly LiveEdge[],
  frame: Frame,
): string | null {
  const links = edges.filter(({ edge, impairment }) => edge.to === id && impairment);
  const senders = links.flatMap(({ edge }) => sendersOf(edge.from, topology));
  const slow = hosts.filter(
    (host) => frame.slowDisks.includes(host) || impairmentBetween(senders, [host], frame),
  );
  if (slow.length === 0) return null;
  if (slow.length < hosts.length) return `${slow.length} of ${hosts.length} slow`;
  if (hosts.every((host) => frame.slowDisks.includes(host))) return 'slow disk';
  return `slow link ${impairmentText(links[0]!.impairment!)}`;
}

function hostsOf(id: string, { nodes }: Topology): readonly string[] {
  return nodes.find((node) => node.id === id)!.hosts;
}

/** The packets of an endpoint without a process come from the hosts that use it. */
function sendersOf(id: string, topology: Topology): readonly string[] {
  const hosts = hostsOf(id, topology);
  if (hosts.length > 0) return hosts;
  return topology.edges
    .filter(({ to }) => to === id)
    .flatMap(({ from }) => sendersOf(from, topology));
}

function impairmentBetween(
  near: readonly string[],
  far: readonly string[],
  { slowPaths }: Frame,
): Impairment | null {
  const joins = (a: string, b: string) => near.includes(a) && far.includes(b);
  return slowPaths.find(({ from, to }) => joins(from, to) || joins(to, from)) ?? null;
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
