/** Checks that the links to distant backups can carry them, since no run sends a backup. */

import { keptUnder, sentRate } from '../../components/catalog.ts';
import { formatBytes } from '../../kernel/format.ts';
import { linkBytesPerSecond } from '../failover/restore-places.ts';
import { loadOf } from '../failover/restore-rates.ts';
import type { Sample } from '../simulator.ts';

/** Describes the first link that is slower than the backups which it must carry; else null. */
export function findSlowBackupLink({ run: { scenario }, result }: Sample): string | null {
  const { backups, network, servers } = scenario;
  for (const [primary, policy] of backups) {
    const home = servers.get(primary)?.zone;
    const { dataBytes, walBytes } = loadOf(scenario, result, primary);
    const needed = sentRate(keptUnder(policy, dataBytes, walBytes));
    const copy = [...network.zones.values()].find(({ region }) => region === policy.copyTo);
    const links = [
      [home, policy.zone],
      [policy.zone ?? home, copy?.name],
    ];
    for (const [from, to] of links) {
      const most = linkBytesPerSecond(network, from, to);
      if (needed <= most) continue;
      const rates = `${formatBytes(needed)}/s, but the link carries ${formatBytes(most)}/s`;
      return `the backups from zone ${from} to zone ${to} need ${rates}`;
    }
  }
  return null;
}
