/**
 * Decides whether the keys beside `design` adjust the design, or are a topology that it replaces.
 */

import type { Expansion } from '../../scenario/expand/expansion.ts';
import { namesInOrder } from '../../scenario/file-order.ts';
import type { Path } from '../../scenario/problem.ts';
import { applyDesign, FIRST_SERVER } from './apply.ts';
import { type DesignName, parseDesign } from './catalog.ts';
import { copyOf, mapAt, type Values, valueAt } from './values.ts';

/** What the user has said beside `design`. */
export interface Written {
  readonly parts: DesignName;
  /** The values after all changes, without `design`. */
  readonly values: Readonly<Values>;
  /** The file's values before any change. */
  readonly file: Readonly<Values>;
  /** The paths that a variant, a sweep point or `--set` has changed. */
  readonly changed: readonly Path[];
  /** False if a change has replaced the design that the file names, or the file names none. */
  readonly isFilesDesign: boolean;
  /**
   * `complete`: the file's servers stand by themselves. `primary`: it has only a primary, whose
   * other parts may be those of the design or not. `adjustments`: it builds on the design.
   */
  readonly topology: 'complete' | 'primary' | 'adjustments';
  /** The entry of `servers` that is the design's primary, unless the topology is complete. */
  readonly primary?: string | undefined;
  /** Set if the servers could stand by themselves, and only their names make them adjustments. */
  readonly isGuessed?: boolean;
}

export function readWritten(
  expansion: Expansion,
  parts: DesignName,
  isFilesDesign: boolean,
): Written {
  const { design: _, ...values } = expansion.value;
  const { written: file, changedPaths: changed } = expansion;
  const common = { parts, values, file, changed, isFilesDesign };
  if (parts.design === null) return { ...common, topology: 'complete' };
  if (!('servers' in file)) return { ...common, topology: 'adjustments' };
  // The names in `servers` refer to the file's design, whichever takes its place.
  const meant = isFilesDesign ? { ok: true, ...parts } : parseDesign(String(file['design']));
  if (!meant.ok || meant.design === null) return { ...common, topology: 'complete' };
  const names = namesInOrder(values, 'servers').filter(
    (name) => valueAt(file, ['servers', name]) !== undefined,
  );
  return { ...common, ...readServers(values, names, meant) };
}

function readServers(
  values: Readonly<Values>,
  names: readonly string[],
  parts: DesignName,
): Pick<Written, 'topology' | 'primary' | 'isGuessed'> {
  const keyOf = (name: string, key: string) => valueAt(values, ['servers', name, key]);
  const isStandby = (name: string) => keyOf(name, 'standby_of') !== undefined;
  const isGroup = (name: string) => keyOf(name, 'replicas') !== undefined;
  const isWritten = (name: string) =>
    names.includes(name) || names.filter(isGroup).includes(name.replace(/-\d+$/, ''));
  const missing = names
    .filter(isStandby)
    .map((name) => String(keyOf(name, 'standby_of')))
    .filter((name) => !isWritten(name));
  const roots = names.filter((name) => !isStandby(name));
  const supplied = isStandby(FIRST_SERVER) ? [] : suppliedServers(values, roots, parts);
  const own = roots.filter((name) => !supplied.includes(name));
  const primary = [...own, ...missing].includes(FIRST_SERVER) ? FIRST_SERVER : own[0];
  // Beside pg1 alone, pg4 leaves pg2 and pg3 to the design.
  const skipsNumbers =
    primary === FIRST_SERVER &&
    names.some((name) => Number(/^pg(\d+)$/.exec(name)?.[1]) > names.length);
  if (primary === undefined || missing.length > 0) return { topology: 'adjustments', primary };
  if (own.length < roots.length || skipsNumbers)
    return { topology: 'adjustments', primary, isGuessed: true };
  return names.length > 1 || isGroup(primary)
    ? { topology: 'complete' }
    : { topology: 'primary', primary };
}

/** Returns those of `names` that the design gives to servers other than its primary. */
function suppliedServers(
  values: Readonly<Values>,
  names: readonly string[],
  parts: DesignName,
): string[] {
  const others = names.filter((name) => name !== FIRST_SERVER);
  if (others.length === 0) return [];
  const hardware = names
    .map((name) => valueAt(values, ['servers', name, 'hardware']))
    .find(Boolean);
  const trial = copyOf({ ...values, servers: { [FIRST_SERVER]: { hardware } } });
  applyDesign(trial, parts);
  return others.filter((name) => Object.hasOwn(mapAt(trial, 'servers'), name));
}
