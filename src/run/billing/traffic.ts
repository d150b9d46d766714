/** The charges for traffic between zones and between regions. */

import type { Network, Path } from '../../hardware/network.ts';
import { SERVICE_PRICES, zoneTrafficPrice } from '../../hardware/presets/prices.ts';
import { GIB } from '../../hardware/sizes.ts';
import type { Charge } from '../../measure/charges.ts';
import type { Scenario } from '../../scenario/model.ts';

/**
 * Returns one charge for each pair of zones. Within a region, traffic between two hosts for which
 * `isInService` is true is free.
 */
export function trafficCharges(
  scenario: Scenario,
  network: Network,
  isInService: (host: string) => boolean,
): Charge[] {
  const zones = [...scenario.network.zones.values()];
  const [first] = scenario.servers.values();
  const provider = first && scenario.hosts.get(first.host)!.machine.instance?.provider;
  return zones.flatMap((one, i) =>
    zones.slice(i + 1).map((other): Charge => {
      const isRegional = one.region === other.region;
      const isBilled = ({ from, to }: Path) =>
        ((from.zone === one.name && to.zone === other.name) ||
          (from.zone === other.name && to.zone === one.name)) &&
        from.machine !== to.machine &&
        !(isRegional && isInService(from.name) && isInService(to.name));
      const read = () =>
        network.usedPaths().reduce((sum, path) => sum + (isBilled(path) ? path.wireBytes : 0), 0) /
        GIB;
      return {
        category: isRegional ? 'zone_traffic' : 'region_traffic',
        subject: `${one.name} <> ${other.name}`,
        item: `traffic between ${isRegional ? 'zones' : 'regions'}`,
        price: isRegional ? zoneTrafficPrice(provider) : SERVICE_PRICES.regionTraffic,
        usage: { kind: 'counter', read },
      };
    }),
  );
}
