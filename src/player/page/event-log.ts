/** The events of all sides up to the current time, newest first. */
import { h } from 'preact';
import { useMemo } from 'preact/hooks';
import type { RunEvent } from '../../measure/result.ts';
import type { Playback } from './playback.ts';
import { badge, button, clockText } from './widgets.ts';

const MOST_EVENTS = 200;

/** Returns the CSS class of an event's mark and log entry. */
export function eventClass({ kind }: RunEvent): 'fault' | 'routine' | 'notable' {
  if (kind.startsWith('fault')) return 'fault';
  return kind === 'vacuum' || kind === 'checkpoint' ? 'routine' : 'notable';
}

export function EventLog({ playback }: { readonly playback: Playback }) {
  const { sides, time } = playback;
  const lists = sides.map((side) => side.recordingAt(time)?.events ?? []);
  const all = useMemo(
    () =>
      lists
        .flatMap((events, side) => events.map((event) => ({ side, event })))
        .sort((a, b) => a.event.t - b.event.t),
    [lists[0], lists[1]],
  );
  const firstAhead = all.findIndex(({ event }) => event.t > time);
  const count = firstAhead < 0 ? all.length : firstAhead;
  return useMemo(() => {
    if (count === 0) return h('p', { class: 'why' }, 'No events so far.');
    const first = Math.max(0, count - MOST_EVENTS);
    const items = all.slice(first, count).map(({ side, event }, index) =>
      h(
        'li',
        { class: eventClass(event), key: first + index },
        button(clockText(event.t), () => playback.seek(event.t), {
          title: 'Go to this time',
          tabIndex: -1,
        }),
        sides.length > 1 && badge(side),
        h('span', { title: event.text }, event.text),
      ),
    );
    return h('ol', { class: 'log' }, items.reverse());
  }, [all, count]);
}
