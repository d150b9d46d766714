/** Finds the nodes that a network fault separates, and draws partitions between zones. */
import type { Layout } from '../../../report/topology/layout.ts';
import type { Topology, TopologyNode } from '../../../report/topology/model.ts';
import { type Shape, shape } from '../../../report/topology/shapes.ts';
import type { Frame } from '../../frame-model.ts';

const TOOTH = 12;

/** Returns a test of whether packets between two nodes are dropped in either direction. */
export function cutsOf(frame: Frame): (a: TopologyNode, b: TopologyNode) => boolean {
  const cuts = new Set(frame.cuts.flatMap(([from, to]) => [`${from} ${to}`, `${to} ${from}`]));
  return (a, b) =>
    cuts.size > 0 && a.hosts.some((from) => b.hosts.some((to) => cuts.has(`${from} ${to}`)));
}

/** Draws a jagged line between neighbouring zones if none of their nodes can reach each other. */
export function partitionWalls(
  { nodes }: Topology,
  { zones }: Layout,
  frame: Frame | null,
): Shape[] {
  if (frame === null) return [];
  const isCut = cutsOf(frame);
  const nodesIn = (name: string) =>
    nodes.filter(({ zone, hosts }) => zone === name && hosts.length > 0);
  return zones.slice(1).flatMap((right, i) => {
    const left = zones[i]!;
    if (!nodesIn(left.name).every((a) => nodesIn(right.name).every((b) => isCut(a, b)))) return [];
    const teeth = `l10 ${TOOTH}l-10 ${TOOTH}`.repeat(Math.floor(left.height / TOOTH / 2));
    const d = `M${(left.x + left.width + right.x) / 2 - 5} 0${teeth}`;
    const title = shape('title', {}, `Network partition between ${left.name} and ${right.name}`);
    return [shape('path', { d, class: 't-wall' }, [title])];
  });
}
