/** Draws the nodes with their state at an instant, and the banner above the diagram. */

import { counted, formatCount, significant } from '../../kernel/format.ts';
import type { Box, Layout } from '../../report/topology/layout.ts';
import type { Topology, TopologyNode } from '../../report/topology/model.ts';
import {
  caption,
  nodeShape,
  PADDING,
  type Shape,
  shape,
  text,
} from '../../report/topology/shapes.ts';
import type { Frame } from '../frame-model.ts';
import { type Line, type Look, serverLook } from './diagram-server.ts';

export const BANNER_HEIGHT = 36;

export function heightOf({ kind, members }: TopologyNode, { manager }: Topology): number {
  if (kind === 'server' && members.length === 1) return manager === null ? 136 : 160;
  if (kind === 'server' || kind === 'pooler') return 68;
  return 48;
}

export function nodeShapes(
  topology: Topology,
  layout: Layout,
  frame: Frame | null,
  time: number,
): Shape[] {
  return topology.nodes.map((node) => {
    const box = layout.boxes.get(node.id)!;
    const { style, content } = lookOf(node, box, frame, time);
    const label = content
      .flatMap((each) => (typeof each.content === 'string' ? [each.content] : []))
      .join(', ');
    const drawn = nodeShape(node, box, style, [
      shape('title', {}, `${node.label}: ${node.detail}`),
      ...content,
    ]);
    if (node.hostTarget === null) return drawn;
    const button = { 'data-node': node.id, role: 'button', tabindex: 0, 'aria-label': label };
    return { ...drawn, attributes: { ...drawn.attributes, ...button } };
  });
}

function lookOf(node: TopologyNode, box: Box, frame: Frame | null, time: number): Look {
  const captioned = (style: string, ...lines: Line[]) => ({
    style,
    content: caption(node.label, lines, box),
  });
  const role = node.role ? `t-${node.role}` : '';
  if (frame === null) return captioned(role, [node.detail]);
  if (node.kind === 'server' && node.members.length === 1)
    return serverLook(node, box, frame, time);
  const problems = node.members.flatMap((id, i) => problemOf(id, node.hosts[i], frame) ?? []);
  if (problems.length === node.members.length) return captioned('t-down', [problems[0]!, 't-bad']);
  if (problems.length > 0)
    return captioned(role, [`${problems.length} of ${node.members.length} down`, 't-bad']);
  if (node.kind === 'clients') return captioned('', clientLine(node, frame));
  return (node.kind === 'pooler' && poolLook(node, box, frame)) || captioned(role, [node.detail]);
}

/** Returns why a member does not serve, or null if it does. */
function problemOf(
  id: string,
  host: string | undefined,
  { hosts, daemons, servers }: Frame,
): string | null {
  if (host !== undefined && Object.hasOwn(hosts, host))
    return hosts[host] === 'off' ? 'powered off' : 'paused';
  if (Object.hasOwn(daemons, id)) return daemons[id]!;
  const state = servers.find(({ name }) => name === id)?.state ?? 'primary';
  return state === 'primary' || state === 'hot standby' ? null : state;
}

function clientLine({ members }: TopologyNode, frame: Frame): Line {
  const own = frame.clients.filter(({ name }) => members.includes(`clients.${name}`));
  const [tps, errors, queued] = [
    total(own, 'tps'),
    total(own, 'errorsPerSecond'),
    total(own, 'queued'),
  ];
  if (errors > 0) return [`${rate(tps)} tps, ${rate(errors)} errors/s`, 't-bad'];
  if (queued > 1) return [`${rate(tps)} tps, ${formatCount(queued)} queued`, 't-warn'];
  return [`${rate(tps)} tps`, ''];
}

const MOST_QUEUE_DOTS = 10;

/** Shows the share of server connections in use as a bar, and the waiting clients as dots. */
function poolLook({ label, members }: TopologyNode, { width }: Box, frame: Frame): Look | null {
  const own = frame.pools.filter(({ name }) =>
    members.some((id) => `${name}.`.startsWith(`${id}.`)),
  );
  if (own.length === 0) return null;
  const [active, idle, waiting] = [total(own, 'active'), total(own, 'idle'), total(own, 'waiting')];
  const half = width / 2 - PADDING;
  const bar = { x: width / 2, y: 32, height: 9, rx: 3 };
  const dots = Array.from({ length: Math.min(MOST_QUEUE_DOTS, waiting) }, (_, i) =>
    shape('circle', { cx: width / 2 - 8 - i * 9.5, cy: 36.5, r: 3.8, class: 't-waiter' }),
  );
  return {
    style: waiting > 0 ? 't-queueing' : '',
    content: [
      text(label, [width / 2, 22], 2 * half, 17, 't-name t-middle'),
      text(
        `${formatCount(waiting)} waiting`,
        [PADDING, 59],
        half,
        14,
        waiting > 0 ? 't-warn' : 't-faint',
      ),
      text(`${active}/${active + idle} active`, [width - PADDING, 59], half, 14, 't-end'),
      shape('rect', { width: half, class: 't-track', ...bar }),
      shape('rect', {
        width: (half * active) / Math.max(1, active + idle),
        class: 't-fill',
        ...bar,
      }),
      ...dots,
    ],
  };
}

/** Announces a split brain, and acknowledged commits that are lost or at risk. */
export function banner(frame: Frame | null, width: number): Shape[] {
  if (frame === null) return [];
  const { isSplitBrain, commitsLost, commitsAtRisk, servers } = frame;
  const rivals = servers.filter((each) => each.isSplitBrain).map(({ name }) => name);
  const noun = commitsLost > 0 || isSplitBrain ? 'commit' : 'acknowledged commit';
  const parts = [
    isSplitBrain && `SPLIT BRAIN: ${rivals.join(' and ')} accept writes`,
    commitsLost > 0 && `${counted(commitsLost, 'acknowledged commit')} lost`,
    commitsAtRisk > 0 && `${counted(commitsAtRisk, noun)} at risk`,
  ].filter(Boolean);
  const style = isSplitBrain ? 't-alarm' : commitsLost > 0 ? 't-loss' : 't-risk';
  if (parts.length === 0) return [];
  return [
    shape('g', { class: style }, [
      shape('rect', { y: 1 - BANNER_HEIGHT, width, height: BANNER_HEIGHT - 7, rx: 8 }),
      text(
        parts.join('; '),
        [width / 2, -15],
        width - 16,
        16,
        style === 't-risk' ? 't-middle' : 't-middle t-name',
      ),
    ]),
  ];
}

function rate(perSecond: number): string {
  return formatCount(perSecond >= 1 ? Math.round(perSecond) : significant(perSecond, 1));
}

function total<Key extends string>(items: readonly Record<Key, number>[], key: Key): number {
  return items.reduce((sum, each) => sum + each[key], 0);
}
