/** The charges for a cluster's backups. Sizes are without compression. */

import { leastStoredBytes } from '../../hardware/presets/cloud-prices.ts';
import { priceInRegion } from '../../hardware/presets/region-prices.ts';
import { priceBetween } from '../../hardware/presets/traffic-prices.ts';
import { GIB } from '../../hardware/sizes.ts';
import type { Charge } from '../../measure/charges.ts';
import type { BackedUp } from '../../measure/metrics/server/backups.ts';
import type { Scenario } from '../../scenario/model.ts';
import { cloudOfServers, HOURS, inZone } from '../charges.ts';
import { serviceNamed } from '../services/catalog.ts';
import type { BackupPolicy } from './policy.ts';
import { keptUnder, sentRate } from './sizes.ts';
import { type Kept, OWN_BACKUPS, storedBytes } from './terms.ts';

export function backupCharges(
  scenario: Scenario,
  policy: BackupPolicy,
  cluster: BackedUp,
): Charge[] {
  const { primary: subject } = cluster;
  const { zone, host } = scenario.servers.get(subject)!;
  const { sizeBytes } = scenario.hosts.get(host)!.machine.volume;
  const service = serviceNamed(policy.service)?.backups ?? OWN_BACKUPS;
  const charge = (item: string, price: Charge['price'], bytes: (kept: Kept) => number): Charge => {
    const start = () => {
      const rates = cluster.startRates();
      return (omitsJobs = false) => {
        const { all, jobs = 0 } = rates();
        return bytes(keptUnder(policy, cluster.dataBytes(), omitsJobs ? all - jobs : all)) / GIB;
      };
    };
    return { category: 'backups', subject, item, price, usage: { kind: 'steady', start } };
  };
  const item = `${policy.title ?? 'object storage for'} backups`;
  const least = leastStoredBytes(cloudOfServers(scenario));
  const billed = (kept: Kept) => Math.max(least, service.billedBytes(kept, sizeBytes));
  const home = scenario.network.zones.get(policy.zone ?? zone)!.region;
  const stored = { ...charge(item, service.price, billed), regions: [home] };
  const own = policy.isLocal ? [] : inZone(scenario, zone, [stored]);
  if (policy.copyTo === null || service.multiRegions?.includes(policy.copyTo)) return own;
  const copied = (kept: Kept) => (policy.copiesWal ? kept : { ...kept, walRate: 0 });
  const route = priceBetween(scenario.network.zones.get(zone)!.region, policy.copyTo);
  const there = priceInRegion(service.price, policy.copyTo);
  const { copyTo } = policy;
  const copy = charge(`backups in ${copyTo}`, there, (kept) => storedBytes(copied(kept)));
  const sent = (kept: Kept) => sentRate(copied(kept)) * HOURS * 3600;
  return [
    ...own,
    { ...copy, regions: [copyTo] },
    { ...charge(`traffic to ${copyTo}`, route, sent), regions: [home, copyTo] },
  ];
}
