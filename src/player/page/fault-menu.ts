/** The menu of faults that opens on a server or a link. */
import { h } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { TopologyEdge, TopologyNode } from '../../report/topology/model.ts';
import { type Change, type FaultAction, isInEffect } from './changes.ts';
import type { Playback } from './playback.ts';
import type { Side } from './side.ts';
import { focusPlayButton } from './transport.ts';
import { button, clockText, problemList } from './widgets.ts';

/** A fault to offer, with the verbs that begin it and, if it lasts, that end it. */
interface Offer {
  readonly action: FaultAction;
  readonly subject: string;
  readonly begin: string;
  readonly end?: string;
}

export interface Menu {
  readonly title: string;
  readonly offers: readonly Offer[];
  /** The clicked element's place in the viewport. */
  readonly anchor: DOMRect;
}

const GAP = 8;

export function nodeOffers({ target, hostTarget, agentTarget }: TopologyNode): Offer[] {
  const offer = (kind: string, subject: string | null, begin: string, end?: string): Offer[] =>
    subject ? [{ action: { [kind]: subject }, subject, begin, ...(end ? { end } : {}) }] : [];
  return [
    ...offer('crash', target, 'Crash', 'Start'),
    ...offer('power_off', hostTarget, 'Power off', 'Power on'),
    ...offer('restart', target, 'Restart'),
    ...offer('pause', target, 'Freeze', 'Resume'),
    ...offer('crash', agentTarget, 'Crash', 'Start'),
  ];
}

export function edgeOffers({ targets }: TopologyEdge): Offer[] {
  if (!targets) return [];
  const sides = targets.map((side) => [side].flat());
  const action = { partition: sides };
  return [
    {
      action,
      subject: `the link ${sides.map((names) => names.join(', ')).join(' – ')}`,
      begin: 'Cut',
      end: 'Heal',
    },
  ];
}

interface MenuProps {
  readonly playback: Playback;
  readonly side: Side;
  readonly menu: Menu;
  readonly onClose: () => void;
}

/** Pauses playback while it is open, so that the fault begins at the time that it shows. */
export function FaultMenu({ playback, side, menu, onClose }: MenuProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [problems, setProblems] = useState<readonly string[]>([]);
  const [isForBoth, setForBoth] = useState(false);
  const at = playback.faultTime;
  useLayoutEffect(() => {
    const wasPlaying = playback.isPlaying;
    playback.setPlaying(false);
    dialog.current!.showModal();
    return () => wasPlaying && playback.setPlaying(true);
  }, []);
  useLayoutEffect(() => place(dialog.current!, menu.anchor), [problems]);

  const apply = async (change: Change) => {
    const sides = isForBoth ? playback.sides : [side];
    const found = (await Promise.all(sides.map((each) => playback.apply(each, change)))).flat();
    setProblems(found);
    if (found.length > 0) return;
    dialog.current?.close();
    focusPlayButton();
  };
  const item = ({ action, subject, begin, end }: Offer) => {
    const isEnding = end !== undefined && isInEffect(side.changes, action, at);
    const text = `${isEnding ? end : begin} ${subject}`;
    return button(text, () => apply({ kind: isEnding ? 'end' : 'fault', at, action, text }));
  };
  const both = h('input', {
    type: 'checkbox',
    checked: isForBoth,
    onChange: () => setForBoth(!isForBoth),
  });
  const isOver = at >= (side.recording?.end ?? 0);
  const onClick = ({ target }: Event) => target === dialog.current && dialog.current!.close();
  return h(
    'dialog',
    { ref: dialog, class: 'menu', 'aria-label': menu.title, onClose, onClick },
    h(
      'div',
      null,
      h('p', null, h('b', null, menu.title), h('span', { class: 'why' }, ` at ${clockText(at)}`)),
      isOver
        ? h('p', null, 'The run has ended. Go back in time to add a fault.')
        : [
            menu.offers.map(item),
            playback.sides.length > 1 && h('label', null, both, ' On both sides'),
          ],
      problemList(problems),
    ),
  );
}

/** Puts the menu under the middle of `anchor`, within the viewport. */
function place(dialog: HTMLElement, anchor: DOMRect): void {
  const within = (wanted: number, most: number) =>
    `${Math.max(GAP, Math.min(wanted, most - GAP))}px`;
  dialog.style.left = within(anchor.x + anchor.width / 2, innerWidth - dialog.offsetWidth);
  dialog.style.top = within(anchor.y + anchor.height / 2, innerHeight - dialog.offsetHeight);
}
