/** Reports the keys of a resource that the import does not read. */

import type { Unread } from '../../../scenario/unread.ts';
import type { KeyTable } from '../../../unmodelled/key-table.ts';
import { effectOfPgbackrestOption } from '../../../unmodelled/pgbackrest.ts';
import type { Draft } from '../../draft.ts';
import { unreadSettings, weakerCommits } from '../../unread/facts.ts';
import { type LeftoverKind, unreadLeftover } from '../../unread/leftovers.ts';
import { changesInSql } from '../../unread/scripts.ts';
import { mapAt } from '../documents.ts';
import { pathsIn, reportUnread, type UnreadKey } from '../unread-keys.ts';
import type { Resource } from './resource.ts';
import { textOf } from './sql.ts';

/** The keys of a spec as dotted paths, which pass through lists. A path covers all below it. */
export interface ResourceKeys {
  readonly read: readonly string[];
  /** The keys with a warning of their own: its gap, and the words after the key. */
  readonly warned: Readonly<Record<string, readonly [kind: LeftoverKind | 'none', why: string]>>;
  /** The effects of all other keys. */
  readonly table: KeyTable;
  /** The table of the scenario's own section, for the keys that `table` lacks. */
  readonly shared?: KeyTable;
}

export function reportKeys(
  { source, kind, spec }: Resource,
  keys: ResourceKeys,
  { notes }: Draft,
): void {
  const { read, warned, table, shared = table } = keys;
  const rest: UnreadKey[] = [];
  const known = [...read, ...Object.keys(warned), ...table.names, ...shared.names];
  for (const [path, value] of pathsIn(spec, known)) {
    const unread = unreadAt(kind, path, value);
    if (unread !== undefined) notes.unread(source, unread);
    else if (Object.hasOwn(warned, path)) {
      const [leftover, why] = warned[path]!;
      const what = `${kind}'s ${path} ${why}`;
      if (value === false || mapAt(value)['enabled'] === false) continue;
      if (leftover === 'none') notes.warning(source, what, 'none');
      else notes.leftOver(source, { kind: leftover, name: path, what });
    } else if (!read.includes(path))
      rest.push(...unreadKeysAt(path, value, table.has(path) ? table : shared));
  }
  reportUnread(notes, source, rest);
}

function unreadKeysAt(path: string, value: unknown, table: KeyTable): UnreadKey[] {
  if (path !== 'backups.pgbackrest.global') return [[path, table.effectOf(path, value)]];
  return Object.entries(mapAt(value)).map(([option, each]) => [
    `${path}.${option}`,
    effectOfPgbackrestOption(option, each),
  ]);
}

/** Describes a key that holds SQL, or names files or variables, which could change a verdict. */
function unreadAt(kind: string, path: string, value: unknown): Unread | undefined {
  if (/postInit\w*SQL$|^initialData$/.test(path)) return changesInSql(path, textOf(value))[0];
  if (/pgBouncer.*\.databases$/.test(path)) return weakerCommits(path, kind, textOf(value))[0];
  if (path === 'config.files' && /\.conf\b/.test(JSON.stringify(value)))
    return unreadSettings(path, `${kind}'s ${path} may hold settings, which are not read`);
  if (kind !== 'postgresql' || path !== 'envFrom') return undefined;
  const what = `${kind}'s ${path} may configure backups or Patroni, and is not read`;
  const fix = 'list its variables under `env` instead';
  return unreadLeftover({ kind: 'backup', name: path, what, fix });
}
