/** Describes the hooks and the settings that an import cannot read. */
import { OUTCOMES, type Unread } from '../../scenario/unread.ts';
import type { Notes } from '../notes.ts';
import { reachOfSettings } from './deciding-settings.ts';
import { unreadLeftover } from './leftovers.ts';

export const ADD_SHOW_CONFIG = 'add the output of `patronictl show-config` to the imported files';
export const ADD_SHOW_ALL = 'add the output of `psql --csv -c "SHOW ALL"` to the imported files';

/** Describes a source of PostgreSQL's settings, for which the server's own list can stand in. */
export function unreadSettings(name: string, what: string): Unread {
  return { name, what, affects: OUTCOMES, fix: ADD_SHOW_ALL, shownBy: 'server' };
}

/** Describes a program that runs during a failover. None can save an unreplicated commit. */
export function unreadHook(name: string, what: string, section: string): Unread {
  return unreadLeftover({ kind: 'promotion', name, what, fix: hookFix(section) });
}

/** Says how to supply what a hook does, given the sections that can describe it. */
export function hookFix(section: string): string {
  return `describe its effect in the scenario (${section}) and delete its entry in \`unread\``;
}

const WEAKER_COMMIT = /synchronous_commit\W*?(?:=|%3D|,|\sTO\s)(?!\W*(?:on|true|remote_apply)\b)/i;

/** Describes the option `name` of a client or a pooler, if its value weakens commits. */
export function weakerCommits(name: string, owner: string, value: string): Unread[] {
  if (!WEAKER_COMMIT.test(value)) return [];
  const what = `${name} of ${owner} sets synchronous_commit, which was not read`;
  const fix = 'set postgresql.synchronous_commit in the scenario and delete its entry in `unread`';
  return [unreadLeftover({ kind: 'session', name, what, fix })];
}

/** Warns of a setting without a usable value, which counts as unread if it decides a drill. */
export function noteUnusable(notes: Notes, source: string, name: string, why: string): void {
  const fix = 'import the file with the value that the server uses';
  noteSettings(notes, source, name, { name, what: `${name} is left out: ${why}`, fix });
}

/** Warns of settings that are left out. They count as unread if any in `text` decides a drill. */
export function noteSettings(
  notes: Notes,
  source: string,
  text: string,
  unread: Omit<Unread, 'affects'>,
): void {
  const reach = reachOfSettings(text);
  if (reach.affects.length === 0)
    notes.warning(source, unread.what, { kind: 'tuning', name: unread.name, fix: unread.fix });
  else notes.unread(source, { ...unread, ...reach });
}
