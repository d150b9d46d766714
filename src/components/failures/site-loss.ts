/** Resolves the loss of a `site`. */

import { cloudOf } from '../../hardware/presets/clouds.ts';
import type { Resolving } from '../../scenario/catalog.ts';
import { isOnOwnMachines } from '../wiring/own-prices.ts';

/**
 * Returns `region` if the first primary is in a region of the user's own, in which no server is
 * rented. A cloud and a design on the user's own machines have their sites as zones.
 */
export function siteLossOf({ context, network, hosts, servers }: Resolving): 'zone' | 'region' {
  const { file, catalog } = context;
  const all = [...servers.servers.values()];
  const regionOf = (zone = '') => network.zones.get(zone)?.region;
  const region = regionOf(all.find(({ standbyOf }) => standbyOf === null)?.zone);
  if (region === undefined || cloudOf(region) !== null || isOnOwnMachines(file)) return 'zone';

  const isRented = all.some(
    ({ zone, host, storage }) =>
      regionOf(zone) === region &&
      (storage.kind !== 'local' || hosts.all().get(host)?.machine.instance),
  );
  return isRented || catalog.serviceFor(file, null) ? 'zone' : 'region';
}
