/** Sets the values that `builtin` stands for, and records them as assumptions. */
import type { AssumptionCode } from '../../scenario/assumptions/catalog.ts';
import { entryFor } from '../../scenario/assumptions/stored.ts';
import type { Expansion } from '../../scenario/expand/expansion.ts';
import type { Path } from '../../scenario/problem.ts';
import type { Group } from './groups.ts';

/**
 * Sets a key unless the file has it, and then lists it under `code`. Findings about it point to the
 * group's `builtin`.
 */
export function supply(
  expansion: Expansion,
  group: Group,
  path: Path,
  value: unknown,
  code?: AssumptionCode,
): void {
  if (expansion.get(path) !== undefined) return;
  const origin = expansion.originAt(group.path);
  expansion.set(path, value);
  expansion.setOrigin(path, (each) => origin({ ...each, path: [...group.path, 'builtin'] }));
  if (code !== undefined) assume(expansion, code, path);
}

/** Records that the present value at `path`, or its absence, is assumed. */
export function assume(expansion: Expansion, code: AssumptionCode, path: Path): void {
  const written = expansion.get(['assumptions']) ?? [];
  // The schema reports a malformed section.
  if (!Array.isArray(written)) return;
  const entry = entryFor(expansion.value, code, path.join('.'), 'default');
  expansion.set(['assumptions'], [...written, entry]);
}
