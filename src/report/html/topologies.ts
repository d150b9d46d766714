/** The drawing of each distinct topology among the variants. */
import type { Report } from '../report.ts';
import { topologySvg } from '../topology/svg.ts';
import { topologyOf } from '../topology/topology.ts';
import { html, type Markup } from './markup.ts';
import type { Shown } from './shown.ts';
import { leftOut, scrolling, tabs, within } from './tables-and-tabs.ts';

const MOST_DRAWINGS = 8;
/** Variants after these are not compared, because each needs a layout. */
const MOST_COMPARED = 64;
const MOST_BYTES = 200_000;

export function topologies(shown: readonly Shown[], { configurations }: Report): Markup | null {
  const drawings = new Map<string, { names: string[]; body: Markup }>();
  const laidOut = new Map<string, Markup>();
  for (const { run, name } of shown.slice(0, MOST_COMPARED)) {
    const scenario = configurations?.get(run.variant)?.scenario;
    if (scenario === undefined) continue;
    const topology = topologyOf(scenario);
    const key = JSON.stringify(topology);
    const body = laidOut.getOrInsertComputed(key, () => scrolling(topologySvg(topology)));
    drawings.getOrInsert(body.text, { names: [], body }).names.push(name);
  }
  const parts = within(MOST_BYTES, [...drawings.values()].slice(0, MOST_DRAWINGS));
  if (parts.length === 0) return null;
  const labelled = parts.map(({ names, body }) => ({ label: labelOf(names), body }));
  const drawn = parts.reduce((sum, { names }) => sum + names.length, 0);
  const isShared = drawn === shown.length && parts.length === 1;
  return html`${isShared ? parts[0]!.body : tabs('topology', labelled)}
${leftOut(shown.length - drawn, 'variant', 'select them with --variant to see their topology')}`;
}

function labelOf(names: readonly string[]): string {
  if (names.length > 3) return `${names[0]} and ${names.length - 1} others`;
  return names.join(names.some((name) => name.includes(',')) ? '; ' : ', ');
}
