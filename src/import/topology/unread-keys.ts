/** Reports the keys of a file that the import does not read: each is harmless, or leaves a gap. */
import type { Effect } from '../../unmodelled/effects.ts';
import type { KeyGroup, KeyTable, Rule } from '../../unmodelled/key-table.ts';
import { isMap } from '../draft.ts';
import { listOf, type Notes } from '../notes.ts';
import { unreadOfEffect } from '../unread/leftovers.ts';

/** A key as a note names it, which is never with its value, and the effect of not reading it. */
export type UnreadKey = readonly [name: string, effect: Effect];

const MOST_NAMES = 20;

/** Looks up keys and their values in a table. `prefix` stands before each name in the notes. */
export function classified(
  entries: Iterable<readonly [key: string, value?: unknown]>,
  table: KeyTable,
  prefix = '',
): UnreadKey[] {
  return [...entries].map(([key, value]) => [prefix + key, table.effectOf(key, value)]);
}

/** Lists the harmless keys as ignored, and records one gap for the keys of each other effect. */
export function reportUnread(notes: Notes, source: string, keys: Iterable<UnreadKey>): void {
  const groups = Map.groupBy(keys, ([, effect]) =>
    effect.gap === 'none' ? '' : JSON.stringify(effect),
  );
  for (const alike of groups.values()) {
    const [, effect] = alike[0]!;
    const names = listOf([...new Set(alike.map(([name]) => name))], MOST_NAMES);
    const what = `these keys are not read, and may change a result: ${names}`;
    const fix = 'if they do not, delete their entry in `unread`';
    if (effect.gap === 'none') notes.ignored(source, names, 'none');
    else notes.unread(source, unreadOfEffect(effect, { name: 'keys', what, fix }));
  }
}

/**
 * Returns the keys of a document with their values, as dotted paths that pass through lists. It
 * enters only the maps that lead to one of the `known` paths, and skips empty values.
 */
export function pathsIn(node: unknown, known: readonly string[], path = ''): [string, unknown][] {
  if (node === undefined || node === null || node === '') return [];
  if (typeof node === 'object' && Object.keys(node).length === 0) return [];
  if (path !== '' && !known.some((each) => each.startsWith(`${path}.`))) return [[path, node]];
  if (Array.isArray(node)) return node.flatMap((item) => pathsIn(item, known, path));
  if (!isMap(node)) return [[path, node]];
  return Object.entries(node).flatMap(([key, value]) =>
    pathsIn(value, known, path === '' ? key : `${path}.${key}`),
  );
}

/** Splits a list of paths. A line `a.b: c d` stands for a.b.c and a.b.d. */
export function paths(text: string): string[] {
  return text.split('\n').flatMap((line) => {
    const [keys, parent] = line.trim().split(': ').reverse();
    return keys ? keys.split(' ').map((key) => (parent ? `${parent}.${key}` : key)) : [];
  });
}

/** Returns a table's group for a list that `paths` splits. */
export function group(rule: Rule, text: string): KeyGroup {
  return [rule, paths(text).join(' ')];
}
