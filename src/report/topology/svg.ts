/** Draws the topology at the start of a run as static SVG. */
import { html, type Markup } from '../html/markup.ts';
import { layOut } from './layout.ts';
import type { Topology, TopologyNode } from './model.ts';
import { route } from './route.ts';
import { caption, edgeShape, legend, nodeShape, type Shape, shape, zoneShapes } from './shapes.ts';

/** The page must include `TOPOLOGY_CSS`. */
export function topologySvg(topology: Topology): Markup {
  const layout = layOut(topology, ({ kind }) => (kind === 'server' ? 72 : 50));
  const boxOf = (id: string) => layout.boxes.get(id)!;
  const edges = topology.edges.filter(({ isDormant }) => !isDormant);
  const { shapes, width, height } = legend(edges, layout);
  const summary = topology.nodes.map(({ label, detail }) => `${label} (${detail})`).join(', ');
  const attributes = {
    class: 'topology topology-static',
    viewBox: `0 0 ${width} ${height}`,
    width,
    role: 'img',
    'aria-label': `Topology: ${summary}`,
  };
  return markupOf(
    shape('svg', attributes, [
      ...zoneShapes(layout),
      ...edges.map((edge) =>
        edgeShape(edge, route(layout, edge.kind, boxOf(edge.from), boxOf(edge.to)), ''),
      ),
      ...topology.nodes.map((node) =>
        nodeShape(node, boxOf(node.id), node.role ? `t-${node.role}` : '', [
          shape('title', {}, `${node.label}: ${node.detail}`),
          ...caption(node.label, linesOf(node, topology), boxOf(node.id)),
        ]),
      ),
      ...shapes,
    ]),
  );
}

function linesOf(
  { detail, hardware, agentTarget }: TopologyNode,
  { manager }: Topology,
): [string][] {
  const first = agentTarget === null ? detail : `${detail}, ${manager}`;
  return hardware === undefined ? [[first]] : [[first], [hardware]];
}

function markupOf({ tag, attributes, content }: Shape): Markup {
  const written = Object.entries(attributes).map(([name, value]) => html` ${name}="${value}"`);
  const inner = typeof content === 'string' ? content : content.map(markupOf);
  return html`<${tag}${written}>${inner}</${tag}>`;
}
