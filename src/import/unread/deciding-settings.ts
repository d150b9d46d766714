/** Tells which outcomes of a drill a setting of PostgreSQL or Patroni can change. */
import { OUTCOMES, type Outcome } from '../../scenario/unread.ts';
import type { LeftoverKind, Reach } from './leftovers.ts';

const DURABILITY = 'synchronous_(?:commit|standby_names|mode|mode_strict|node_count)';

const NAMES: Readonly<Record<(typeof OUTCOMES)[number], string>> = {
  loss: `${DURABILITY}|fsync|full_page_writes|maximum_lag_on_failover|nosync`,
  downtime:
    `${DURABILITY}|fsync|full_page_writes|restart_after_crash|recovery_min_apply_delay|` +
    'ttl|loop_wait|retry_timeout|(?:primary|master)_start_timeout|failsafe_mode|nofailover',
  restore: 'archive_(?:mode|command|library|timeout)',
};

/** A regular expression for the name of any such setting. */
export const DECIDING_NAMES: string = Object.values(NAMES).join('|');

/** Returns the outcomes that the settings named anywhere in `text` decide, in any case. */
export function outcomesOfSettings(text: string): Outcome[] {
  return OUTCOMES.filter((outcome) =>
    new RegExp(`(?<![a-z])(?:${NAMES[outcome]})(?![a-z])`, 'i').test(text),
  );
}

/** With one of these, commits can wait for a standby that does not exist. */
const BLOCKING = /standby_names|mode_strict|node_count/i;

/** Returns the reach of the settings named in `text`. Most matter only if something fails. */
export function reachOfSettings(text: string): Reach {
  return { affects: outcomesOfSettings(text), ...(!BLOCKING.test(text) && { when: 'faults' }) };
}

/** The settings that take effect when a standby is promoted, with their defaults. */
const AFTER_PROMOTION: readonly (readonly [string, string, LeftoverKind])[] = [
  ['synchronous_standby_names', '', 'recovery'],
  ['synchronous_commit', 'on', 'session'],
  ['archive_mode', 'off', 'backup'],
  ['archive_command', '', 'backup'],
  ['archive_library', '', 'backup'],
  ['archive_timeout', '0', 'backup'],
];

type Entries = readonly { readonly name: string; readonly value: unknown }[];

/** Returns the kinds of leftover for a standby's unread `file`; none if it is harmless. */
export function kindsOfStandbySettings(
  file: string,
  own: Entries,
  ofPrimary: Entries,
): LeftoverKind[] {
  const text = own.map(({ name, value }) => `${name}=${value}`).join('\n');
  if (/^(?:fsync|full_page_writes)\W+(?:off|false|no|0)\b/im.test(text)) return ['damage'];
  // A main file replaces the primary's, so a setting that it omits has its default.
  const isMain = /^postgres.*(?<!auto)\.conf$/.test(file);
  const kinds = AFTER_PROMOTION.filter(([name, fallback]) => {
    const valueIn = (entries: Entries) => entries.findLast((each) => each.name === name)?.value;
    const expected = valueIn(ofPrimary) ?? fallback;
    return String(valueIn(own) ?? (isMain ? fallback : expected)) !== String(expected);
  }).map(([, , kind]) => kind);
  if (/^recovery_min_apply_delay\W+[1-9]/im.test(text)) kinds.push('delay');
  return [...new Set(kinds)];
}

/** Returns the deciding settings that `configs` do not all have with the same value, as text. */
export function disputedSettings(configs: readonly unknown[]): string {
  const entry = new RegExp(`"(?:${DECIDING_NAMES})":(?:"[^"]*"|[^,}]*)`, 'g');
  const lists = configs.map((each): string[] => JSON.stringify(each).match(entry) ?? []);
  return lists
    .flat()
    .filter((each) => !lists.every((list) => list.includes(each)))
    .join();
}
