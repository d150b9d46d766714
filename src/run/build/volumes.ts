/** Builds the separated storage of the clusters that have it. */

import { databaseOf } from '../../components/database.ts';
import { kindOf } from '../../components/storage/catalog.ts';
import type { RunningVolume } from '../../components/storage/kind.ts';
import type { Host } from '../../hardware/host.ts';
import { PAGE_BYTES } from '../../hardware/sizes.ts';
import type { ServerContext } from '../../postgres/context.ts';
import { FIRST_LSN } from '../../postgres/lsn.ts';
import type { Scenario } from '../../scenario/model.ts';

export function buildVolumes(
  context: ServerContext,
  scenario: Scenario,
  hosts: ReadonlyMap<string, Host>,
): Map<string, RunningVolume> {
  const volumes = new Map<string, RunningVolume>();
  for (const [name, volume] of scenario.volumes) {
    const databaseBytes = databaseOf(scenario, scenario.servers.get(name)!).pages * PAGE_BYTES;
    const site = { ...context, hosts, databaseBytes, firstLsn: FIRST_LSN };
    volumes.set(name, kindOf(volume).build!(site, volume, scenario));
  }
  return volumes;
}
