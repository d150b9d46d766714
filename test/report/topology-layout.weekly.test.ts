import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { layOut, type Rectangle } from '../../src/report/topology/layout.ts';
import { route } from '../../src/report/topology/route.ts';
import { topologySvg } from '../../src/report/topology/svg.ts';
import { type Topology, topologyOf } from '../../src/report/topology/topology.ts';
import { shippedPlans } from '../../src/sql/planner/cache.ts';
import { load } from '../scenario/support.ts';

const FOLDER = new URL('../../scenarios/', import.meta.url);
const FILES = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' }).filter((name) =>
  name.endsWith('.yaml'),
);
const read = (file: string) => readFileSync(new URL(file, FOLDER), 'utf8');

const overlap = (a: Rectangle, b: Rectangle) =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

/** Returns the boxes that overlap or leave their zone, and the edges that cross a box. */
function flawsOf(topology: Topology, across: number): string[] {
  const layout = layOut(topology, ({ kind }) => (kind === 'server' ? 160 : 48), across);
  const boxes = [...layout.boxes];
  const flaws = topology.nodes.flatMap(({ id, zone }) => {
    const box = layout.boxes.get(id)!;
    const { x, width, height } = layout.zones.find(({ name }) => name === zone)!;
    const isInside = box.x >= x && box.x + box.width <= x + width && box.y + box.height <= height;
    return isInside && !boxes.some(([other, each]) => other !== id && overlap(box, each))
      ? []
      : [id];
  });
  for (const { id, kind, from, to } of topology.edges) {
    const points = route(layout, kind, layout.boxes.get(from)!, layout.boxes.get(to)!);
    for (const [i, [x, y]] of points.slice(1).entries()) {
      const [fromX, fromY] = points[i]!;
      const [width, height] = [Math.abs(x - fromX), Math.abs(y - fromY)];
      const line = { x: Math.min(x, fromX), y: Math.min(y, fromY), width, height };
      if (boxes.some(([, box]) => overlap(line, box)) || y > layout.height) flaws.push(id);
    }
  }
  return flaws;
}

describe('the layout', () => {
  it('has no overlaps and no unconnected client in any run of a bundled scenario', () => {
    const seen = new Set<string>();
    for (const file of FILES)
      for (const { variant, scenario } of load(read(file), { file, plans: shippedPlans }).runs) {
        const topology = topologyOf(scenario);
        if (seen.has(JSON.stringify(topology))) continue;
        seen.add(JSON.stringify(topology));
        const unconnected = topology.nodes.filter(
          ({ id, kind }) => kind === 'clients' && !topology.edges.some(({ from }) => from === id),
        );
        const flaws = [2, 4, 6].flatMap((across) => flawsOf(topology, across));
        expect.soft([...unconnected, ...flaws], `${file} ${variant}`).toEqual([]);
        expect(topologySvg(topology).text, `${file} ${variant}`).not.toMatch(/NaN|undefined/);
      }
    expect(seen.size).toBeGreaterThan(FILES.length / 2);
  }, 300_000);
});
