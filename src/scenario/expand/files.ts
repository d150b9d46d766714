/** Replaces `{file: PATH}` in the workload and the names of hardware profiles by their content. */

import { readYaml } from '../document/yaml.ts';
import type { Path } from '../problem.ts';
import { profile } from '../schema/profile.ts';
import type { Expansion } from './expansion.ts';

export function inlineFiles(expansion: Expansion): void {
  inlineSchema(expansion);
  const transactions = ['workload', 'transactions'];
  for (const [name] of expansion.entries(transactions))
    inlineScript(expansion, [...transactions, name]);
  for (const [name] of expansion.entries(['hardware']))
    inlineProfile(expansion, ['hardware', name, 'profile']);
}

function inlineSchema(expansion: Expansion): void {
  const path = ['workload', 'schema'];
  const keys = expansion.entries(path).map(([key]) => key);
  if (keys.length === 1 && keys[0] === 'file') inline(expansion, [...path, 'file'], path);
}

function inlineScript(expansion: Expansion, path: Path): void {
  const keys = expansion.entries(path).map(([key]) => key);
  const file = [...path, 'file'];
  if (!keys.includes('file')) return;
  if (keys.includes('script') || keys.includes('builtin')) {
    expansion.problem(file, 'a transaction has only one of file, script and builtin');
    return;
  }
  inline(expansion, file, keys.length === 1 ? path : [...path, 'script']);
  expansion.set(file, undefined);
}

function inline(expansion: Expansion, from: Path, to: Path): void {
  const read = expansion.readFile(from);
  if (read === null) return;
  if (read.text.trim() === '') expansion.problem(from, 'names an empty file');
  expansion.set(to, read.text);
  expansion.setOrigin(to, read.locate);
}

/** A profile with errors is left to `resolve/profile.ts`, which reports them. */
function inlineProfile(expansion: Expansion, path: Path): void {
  const name = expansion.get(path);
  const { readFile, readProfile = readFile } = expansion.options;
  const read = typeof name === 'string' ? readProfile?.(name) : undefined;
  const yaml = read?.ok ? readYaml(read.text) : undefined;
  if (yaml?.ok && profile.safeParse(yaml.source.value).success)
    expansion.set(path, yaml.source.value);
}
