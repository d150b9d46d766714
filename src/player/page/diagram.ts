/** The player's animated topology diagram. */
import { type Layout, layOut } from '../../report/topology/layout.ts';
import type { Topology, TopologyEdge, TopologyNode } from '../../report/topology/model.ts';
import { legend, type Shape, shape, zoneShapes } from '../../report/topology/shapes.ts';
import { TOPOLOGY_CSS } from '../../report/topology/style.ts';
import type { Frame } from '../frame-model.ts';
import { partitionWalls } from './diagram-cuts.ts';
import { edgeShapes, liveEdges } from './diagram-edges.ts';
import { BANNER_HEIGHT, banner, heightOf, nodeShapes } from './diagram-nodes.ts';
import { DIAGRAM_CSS } from './diagram-style.ts';

export interface DiagramCallbacks {
  /** Called on a click, Enter or Space. `element` is the SVG group, to anchor a menu to. */
  onNode?(node: TopologyNode, element: Element): void;
  onEdge?(edge: TopologyEdge, element: Element): void;
}

const SVG = 'http://www.w3.org/2000/svg';
/** Units per millisecond of real time. The dots show activity, not the speed of the network. */
const FLOW_SPEED = 0.045;
const LONGEST_STEP_MS = 100;

let styleSheet: CSSStyleSheet | null = null;

export class Diagram {
  private readonly svg = document.createElementNS(SVG, 'svg');
  private readonly topology: Topology;
  private readonly resizes = new ResizeObserver(([entry]) => this.fit(entry!.contentRect));
  private layout: Layout;
  private frame: Frame | null = null;
  private readonly callbacks: DiagramCallbacks;
  private edges: readonly TopologyEdge[] = [];
  private drawn: Shape = shape('svg', {});
  private time = 0;
  private updatedAt = 0;
  private flow = 0;

  /** The page must give `container` a size that does not depend on the diagram. */
  constructor(container: Element, topology: Topology, callbacks: DiagramCallbacks = {}) {
    this.topology = topology;
    this.callbacks = callbacks;
    this.layout = bestLayout(topology, container.getBoundingClientRect());
    adoptStyleSheet();
    this.svg.addEventListener('click', (event) => this.choose(event));
    this.svg.addEventListener('keydown', (event) => {
      if (event.key === 'Enter' || event.key === ' ') this.choose(event);
    });
    container.append(this.svg);
    this.resizes.observe(container);
    this.update(null, 0);
  }

  /** Shows the latest frame at or before `time`, in nanoseconds. Null shows the bare topology. */
  update(frame: Frame | null, time: number): void {
    const { topology, layout } = this;
    const now = performance.now();
    if (time !== this.time)
      this.flow += FLOW_SPEED * Math.min(LONGEST_STEP_MS, now - this.updatedAt);
    [this.frame, this.time, this.updatedAt] = [frame, time, now];
    const edges = liveEdges(topology, frame);
    this.edges = edges.map(({ edge }) => edge);
    const { shapes, width, height } = legend(topology.edges, layout);
    const attributes = {
      class: 'topology topology-live',
      viewBox: `-2 ${-BANNER_HEIGHT} ${width + 4} ${height + BANNER_HEIGHT}`,
      width: Math.round(width * 1.4),
      role: 'group',
      'aria-label': 'Topology',
    };
    const next = shape('svg', attributes, [
      shape('g', {}, [...zoneShapes(layout), ...shapes]),
      shape('g', {}, partitionWalls(topology, layout, frame)),
      shape('g', { class: 't-banner' }, banner(frame, width)),
      shape('g', {}, nodeShapes(topology, layout, frame, time)),
      shape('g', {}, edgeShapes(edges, layout, this.flow)),
    ]);
    patch(this.svg, this.drawn, next);
    this.drawn = next;
  }

  destroy(): void {
    this.resizes.disconnect();
    this.svg.remove();
  }

  private fit(space: DOMRectReadOnly): void {
    const layout = bestLayout(this.topology, space);
    if (layout.width === this.layout.width) return;
    this.layout = layout;
    // Resizing the container from inside its observer would be reported as an error.
    requestAnimationFrame(() => this.update(this.frame, this.time));
  }

  private choose(event: Event): void {
    const element = (event.target as Element).closest('[data-node], [data-edge]');
    if (element === null) return;
    event.preventDefault();
    event.stopPropagation();
    const node = this.topology.nodes.find(({ id }) => id === element.getAttribute('data-node'));
    const edge = this.edges.find(({ id }) => id === element.getAttribute('data-edge'));
    if (node) this.callbacks.onNode?.(node, element);
    else if (edge) this.callbacks.onEdge?.(edge, element);
  }
}

/** Returns the layout that can be drawn largest in `space`. */
function bestLayout(topology: Topology, space: DOMRectReadOnly): Layout {
  const scaleOf = ({ width, height }: Layout) =>
    Math.min(space.width / width, space.height / (height + 2 * BANNER_HEIGHT));
  return [6, 4, 3, 2]
    .map((across) => layOut(topology, (node) => heightOf(node, topology), across))
    .reduce((best, each) => (scaleOf(each) > scaleOf(best) ? each : best));
}

function adoptStyleSheet(): void {
  if (styleSheet !== null) return;
  styleSheet = new CSSStyleSheet();
  styleSheet.replaceSync(TOPOLOGY_CSS + DIAGRAM_CSS);
  document.adoptedStyleSheets = [...document.adoptedStyleSheets, styleSheet];
}

/** Changes an element that shows `before` to show `after`. Reusing elements keeps the focus. */
function patch(element: Element, before: Shape, after: Shape): void {
  for (const name of Object.keys(before.attributes))
    if (!(name in after.attributes)) element.removeAttribute(name);
  for (const [name, value] of Object.entries(after.attributes))
    if (before.attributes[name] !== value) element.setAttribute(name, String(value));
  if (typeof after.content === 'string') {
    if (after.content !== before.content) element.textContent = after.content;
    return;
  }
  const old = typeof before.content === 'string' ? [] : before.content;
  const children = [...element.children];
  for (const surplus of children.slice(after.content.length)) surplus.remove();
  for (const [i, child] of after.content.entries()) {
    if (old[i]?.tag === child.tag) {
      patch(children[i]!, old[i], child);
      continue;
    }
    const created = document.createElementNS(SVG, child.tag);
    patch(created, shape(child.tag, {}), child);
    if (children[i]) children[i].replaceWith(created);
    else element.append(created);
  }
}
