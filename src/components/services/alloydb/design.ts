/** A highly available AlloyDB instance as a design. */

import { primaryHardware } from '../../wiring/hosting.ts';
import { addPrimaryRecord } from '../../wiring/records.ts';
import type { Design, WiringRules } from '../../wiring/rules.ts';
import { mapAt, remove } from '../../wiring/values.ts';
import type { Wiring } from '../../wiring/wiring.ts';
import { MOST_BYTES } from './limits.ts';
import { cpuKeys, MACHINE_TYPES, machineWith } from './machines.ts';

const design: Design = {
  name: 'alloydb',
  failsOver: true,
  summary: 'a highly available AlloyDB instance: an active and a standby node on regional storage',
  hosting: {
    kind: 'alloydb',
    name: 'AlloyDB',
    cloud: 'gcp',
    series: () => MACHINE_TYPES,
    sells: ({ vcpus, memoryBytes }) => memoryBytes === machineWith(vcpus)?.memoryBytes,
    sellsShapes: true,
    largestStorageBytes: MOST_BYTES,
    manage(wiring, standbys) {
      const { values, servers, primary } = wiring;
      if (!('alloydb' in values || 'storage' in mapAt(servers, primary))) useOwnCpu(wiring);
      mapAt(servers, primary)['storage'] ??= { kind: 'alloydb' };
      if (standbys === 0) remove(values, 'alloydb');
      else values['alloydb'] ??= {};
    },
  },
  comments: {
    alloydb: 'The first standby takes over, and serves no reads.',
    dns: "The instance's one address, which leads to the active node.",
  },
  wire(wiring) {
    useOwnCpu(wiring);
    wiring.addStandby();
    wiring.zones(3);
    wiring.values['alloydb'] = {};
    return addPrimaryRecord(wiring);
  },
};

/** Gives plain vCPUs the speed of AlloyDB's. A measured profile says how fast they are itself. */
function useOwnCpu(wiring: Wiring): void {
  const machine = mapAt(wiring.values, 'hardware', primaryHardware(wiring));
  if (!('cores' in machine) || 'instance' in machine) return;
  const { speed, threads_per_core } = cpuKeys();
  machine['threads_per_core'] ??= threads_per_core;
  if (!('profile' in machine)) machine['speed'] ??= speed;
}

export const wiring: WiringRules = {
  section: 'alloydb',
  designs: [design],
  idleStandby({ availability, standby }, standbys) {
    if (availability === 'zonal') return undefined;
    return typeof standby === 'string' ? standby : standbys[0];
  },
  prepareReplica(wiring, name) {
    if (mapAt(wiring.values, 'alloydb')['availability'] === 'zonal') return;
    const standby = wiring.standbysOf(wiring.primary).find((each) => each !== name);
    if (standby !== undefined) mapAt(wiring.values, 'alloydb')['standby'] ??= standby;
  },
};
