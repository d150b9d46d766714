/** Finds the user's own site to which a zone belongs. */

import { isOnOwnMachines } from '../../components/wiring/own-prices.ts';
import { isOwnSite } from '../../run/billing/own-sites.ts';
import type { Run } from '../../scenario/variants.ts';

/**
 * Returns the name of the user's own site that consists of these zones; null if none does. A file
 * has its sites as regions, and a built-in design has them as zones.
 */
export function siteWith({ scenario, values }: Run, zones: readonly string[]): string | null {
  const [zone = ''] = zones;
  const region = scenario.network.zones.get(zone)?.region;
  if (region === undefined || !isOwnSite(scenario, region)) return null;
  if (isOnOwnMachines(values)) return zones.length === 1 ? zone : null;
  const all = [...scenario.network.zones.values()].filter((each) => each.region === region);
  return all.length === zones.length ? region : null;
}
