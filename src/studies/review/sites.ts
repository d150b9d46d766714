/** Finds the user's own site to which a zone belongs. */

import { isOnOwnMachines } from '../../components/wiring/own-prices.ts';
import { isOwnSite } from '../../run/billing/own-sites.ts';
import { firstPrimaryServer } from '../../scenario/resolve/servers.ts';
import type { Run } from '../../scenario/variants.ts';

interface Site {
  readonly name: string;
  /** The kind of loss that takes it away. */
  readonly loss: 'zone' | 'region';
  readonly zones: readonly string[];
}

/**
 * Returns the user's own site to which a zone belongs; null in a cloud. A file has its sites as
 * regions, and a built-in design has them as zones.
 */
function ownSiteOf({ scenario, values }: Run, zone: string): Site | null {
  const all = [...scenario.network.zones.values()];
  const region = scenario.network.zones.get(zone)?.region;
  if (region === undefined || !isOwnSite(scenario, region)) return null;
  if (isOnOwnMachines(values)) return { name: zone, loss: 'zone', zones: [zone] };
  const zones = all.filter((each) => each.region === region).map(({ name }) => name);
  return { name: region, loss: 'region', zones };
}

/** Returns the loss that `--survive site` means: a zone, unless a file has its own sites. */
export function siteLossOf(run?: Run): Site['loss'] {
  return (run && ownSiteOf(run, firstPrimaryServer(run.scenario.servers).zone)?.loss) ?? 'zone';
}

/** Returns the name of the user's own site that consists of these zones; null if none does. */
export function siteWith(run: Run, zones: readonly string[]): string | null {
  const site = ownSiteOf(run, zones[0] ?? '');
  return site?.zones.length === zones.length ? site.name : null;
}
