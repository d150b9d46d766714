/** The playback controls and the three panels under the stage. */
import { type ComponentChildren, h } from 'preact';
import { Charts } from './charts.ts';
import { EventLog } from './event-log.ts';
import type { Playback } from './playback.ts';
import { Settings } from './settings.ts';
import { Transport } from './transport.ts';
import { Panel } from './widgets.ts';

/** `firstPanel` has the lesson or the results. */
export function dock(playback: Playback, firstPanel: ComponentChildren): ComponentChildren {
  const details = {
    Events: () => h(EventLog, { playback }),
    Charts: () => h(Charts, { playback }),
  };
  return [
    h(Transport, { playback }),
    h(
      'div',
      { class: 'dock' },
      firstPanel,
      h(Panel, { views: details }),
      h(Panel, { views: { 'Change a setting': () => h(Settings, { playback }) } }),
    ),
  ];
}
