/** One side of the stage: its name, live figures and diagram. */
import { type ComponentChildren, h } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Topology } from '../../report/topology/model.ts';
import { formatValue } from '../../report/units.ts';
import type { Frame } from '../frame-model.ts';
import { Diagram } from './diagram.ts';
import { edgeOffers, FaultMenu, type Menu, nodeOffers } from './fault-menu.ts';
import type { Playback } from './playback.ts';
import type { Side } from './side.ts';
import { badge, problemList } from './widgets.ts';

interface SideProps {
  readonly playback: Playback;
  readonly side: Side;
  readonly heading: ComponentChildren;
  /** Shows the topology without any state, and offers no faults. */
  readonly isConcealed?: boolean;
}

export function SideView({ playback, side, heading, isConcealed = false }: SideProps) {
  const [menu, setMenu] = useState<Menu | null>(null);
  const { time, sides } = playback;
  const { recording } = side;
  const frame = isConcealed ? null : side.frameAt(time);
  const problems = recording?.problems ?? side.problems;
  return h(
    'section',
    { class: 'side', 'aria-label': side.options.label },
    h('div', { class: 'side-head' }, sides.length > 1 && badge(sides.indexOf(side)), heading),
    problemList(problems),
    recording
      ? h(DiagramView, { topology: recording.start.topology, frame, time, isConcealed, setMenu })
      : h('p', { class: 'drawing why' }, problems.length > 0 ? '' : 'Starting the simulator…'),
    !isConcealed && liveFigures(frame),
    menu && h(FaultMenu, { playback, side, menu, onClose: () => setMenu(null) }),
  );
}

function liveFigures(frame: Frame | null) {
  const figure = (label: string, text: string, isBad = false) =>
    h('span', { class: isBad ? 'bad' : '' }, h('b', null, text), ` ${label}`);
  const waiting = frame?.servers.reduce((sum, server) => sum + server.waitingCommits, 0);
  const count = (value?: number) => formatValue(value && Math.round(value), 'count');
  return h(
    'p',
    { class: 'live' },
    figure('transactions/s', count(frame?.tps)),
    figure('errors/s', formatValue(frame?.errorsPerSecond, 'count'), !!frame?.errorsPerSecond),
    figure('commits waiting for a standby', count(waiting)),
  );
}

interface DiagramProps {
  readonly topology: Topology;
  readonly frame: Frame | null;
  readonly time: number;
  readonly isConcealed: boolean;
  readonly setMenu: (menu: Menu) => void;
}

function DiagramView({ topology, frame, time, isConcealed, setMenu }: DiagramProps) {
  const container = useRef<HTMLDivElement>(null);
  const diagram = useRef<Diagram | null>(null);
  useLayoutEffect(() => {
    const open = (title: string, offers: Menu['offers'], element: Element) => {
      if (offers.length > 0) setMenu({ title, offers, anchor: element.getBoundingClientRect() });
    };
    const drawn = new Diagram(container.current!, topology, {
      onNode: (node, element) => open(node.label, nodeOffers(node), element),
      onEdge: (edge, element) => open('Link', edgeOffers(edge), element),
    });
    diagram.current = drawn;
    return () => drawn.destroy();
  }, [topology]);
  useLayoutEffect(() => diagram.current!.update(frame, time * 1e9), [topology, frame, time]);
  return h('div', { ref: container, class: 'drawing', inert: isConcealed });
}
