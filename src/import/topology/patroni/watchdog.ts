/**
 * Decides from the members' files whether a watchdog fences them (patroni/watchdog/base.py). The
 * files do not show the kind of device, so `patroni.watchdog.kind` keeps its default.
 */
import { WATCHDOG_FACTS } from '../../../ha/patroni-settings.ts';
import type { Draft } from '../../draft.ts';
import { at, SettingsCopy, textAt } from '../documents.ts';
import type { Sourced } from './settings.ts';

/** From the weakest. `possible` is Patroni's default: automatic, with no sign of a device. */
const USES = ['off', 'possible', 'automatic', 'required'] as const;

/** What the platform shows about a watchdog device. */
export type WatchdogDevice = 'present' | 'absent' | 'unknown';

/** The model has one watchdog for all members, so the weakest of their settings applies. */
export function readWatchdog(files: readonly Sourced[], shown: WatchdogDevice, draft: Draft): void {
  const uses = files.map((file) => useOf(file, shown, draft));
  const use = USES.find((each) => uses.includes(each));
  if (new Set(uses).size > 1)
    draft.notes.warning('', 'the members differ in their watchdog, so all get the weakest', 'none');
  if (use === undefined || use === 'off') return;
  const { source, config } = files[uses.indexOf(use)]!;
  if (use !== 'possible') draft.set(['fencing'], 'watchdog');
  if (shown === 'absent' && uses.includes('required'))
    draft.notes.leftOver(source, {
      kind: 'outage',
      name: 'watchdog',
      what: 'a watchdog is required, so a container without the device cannot become the leader',
      fix: 'pass the device to each member under `devices`',
    });
  if (use === 'automatic')
    draft.notes.guessed(source, 'the hosts have a watchdog device', 'watchdog', ['fencing']);
  if (use === 'possible') {
    const text = 'the hosts have no watchdog device; if they do, set `fencing: watchdog`';
    draft.notes.guessed('', text, 'no-watchdog', ['fencing']);
    return;
  }
  const given = { mode: use, safety_margin: at(config, 'watchdog', 'safety_margin') ?? null };
  new SettingsCopy(draft, source).copy(given, WATCHDOG_FACTS, ['patroni', 'watchdog'], 'watchdog.');
}

function useOf(
  { source, config }: Sourced,
  shown: WatchdogDevice,
  draft: Draft,
): (typeof USES)[number] {
  const mode = textAt(config, 'watchdog', 'mode').toLowerCase() || 'automatic';
  const device = textAt(config, 'watchdog', 'device');
  if (/^required?$/.test(mode)) return 'required';
  if (/^auto(?:matic)?$/.test(mode)) {
    if (device === '/dev/null') return 'off';
    if (shown === 'absent') return 'possible';
    return device !== '' || shown === 'present' ? 'automatic' : 'possible';
  }
  if (!/^(?:off|false|no|disabled?)$/.test(mode))
    draft.notes.warning(
      source,
      'watchdog.mode is not automatic or required, so it means off',
      'none',
    );
  return 'off';
}
