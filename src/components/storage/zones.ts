import type { Resolving } from '../../scenario/catalog.ts';
import type { Path } from '../../scenario/problem.ts';
import { unknownName } from '../../scenario/resolve/context.ts';

/** Reports the entries of the list at `path` that are not zones. Returns whether all are. */
export function checkZones(
  { context, network }: Resolving,
  path: Path,
  zones: readonly string[] = [],
): boolean {
  for (const [i, zone] of zones.entries()) {
    if (network.zones.has(zone)) continue;
    unknownName(context, [...path, i], zone, 'a zone', network.zones.keys());
  }
  return zones.every((zone) => network.zones.has(zone));
}
