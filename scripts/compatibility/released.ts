/** Reads and extends the lists in `v1/`, which give each released name its first release. */
import { readFileSync } from 'node:fs';

/** For each group, such as a kind of name or a command, the release that introduced each name. */
export type ReleasedNames = Record<string, Record<string, string>>;

export const LISTS = {
  names: new URL('../../test/compatibility/v1/names.json', import.meta.url),
  jsonFields: new URL('../../test/compatibility/v1/json-fields.json', import.meta.url),
  scenarioNames: new URL('../../test/compatibility/v1/scenario-names.json', import.meta.url),
};

export function readList<List = ReleasedNames>(file: URL): List {
  return JSON.parse(readFileSync(file, 'utf8'));
}

/** Returns the list with the new names of `found` under `release`. No entry is lost or changed. */
export function withRelease(
  list: ReleasedNames,
  release: string,
  found: Readonly<Record<string, readonly string[]>>,
): ReleasedNames {
  const extended = Object.entries(found).map(([group, names]) => {
    const known = list[group] ?? {};
    const all = [...new Set([...Object.keys(known), ...names])].sort();
    const releaseOf = (name: string) => (Object.hasOwn(known, name) ? known[name] : release);
    return [group, Object.fromEntries(all.map((name) => [name, releaseOf(name)]))];
  });
  return { ...list, ...Object.fromEntries(extended) };
}
