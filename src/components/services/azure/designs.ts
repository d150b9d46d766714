/** The designs of Azure Database for PostgreSQL Flexible Server. */

import { FLEXIBLE_SERVER } from '../../../hardware/presets/azure-flexible.ts';
import { pairedRegion } from '../../../hardware/presets/second-region.ts';
import { addPrimaryRecord } from '../../wiring/records.ts';
import type { Design, Hosting, WiringRules } from '../../wiring/rules.ts';
import { mapAt, remove, type Values } from '../../wiring/values.ts';
import { isReadReplica } from '../read-replicas.ts';

export const TITLE = 'Azure Flexible Server';

/** The SKUs that a search tries. Larger Burstable ones cost as much as General Purpose. */
const COMMON_SKUS = [
  ...['B1ms', 'B2s', 'B2ms'].map((size) => `B_Standard_${size}`),
  ...[2, 4, 8, 16, 32, 48, 64, 96].flatMap((vcores) => [
    `GP_Standard_D${vcores}ds_v5`,
    `MO_Standard_E${vcores}ds_v5`,
  ]),
];

const SINGLE: Hosting = {
  kind: FLEXIBLE_SERVER,
  name: TITLE,
  cloud: 'azure',
  series: () => COMMON_SKUS,
  sells: ({ service }) => service === FLEXIBLE_SERVER,
  hasVolume: true,
  sizesBuffers: true,
  burstableLacks: ['replica', 'remote-replica'],
  burstableCaution: 'its tier is Burstable, which has neither high availability nor read replicas',
  manage({ values }, standbys, before) {
    const section = mapAt(values, FLEXIBLE_SERVER);
    if (standbys !== before) remove(section, 'read_replicas');
  },
};

const HIGHLY_AVAILABLE: Hosting = {
  ...SINGLE,
  name: `${TITLE} with high availability`,
  sells: (instance) => SINGLE.sells(instance) && !instance.cpuCredits,
};

const single: Design = {
  name: 'azure-single',
  summary: 'one Azure Database for PostgreSQL flexible server, without a standby',
  hosting: SINGLE,
  comments: {
    [FLEXIBLE_SERVER]: 'The service starts a failed server on a new host in its zone.',
    dns: "The server's name.",
  },
  wire(wiring) {
    wiring.values[FLEXIBLE_SERVER] = {};
    return addPrimaryRecord(wiring);
  },
};

const zoneRedundant: Design = {
  name: 'azure',
  failsOver: true,
  summary: 'an Azure flexible server with a synchronous standby in another zone',
  hosting: HIGHLY_AVAILABLE,
  comments: {
    dns: 'The host name of the server, which moves in a failover.',
    [FLEXIBLE_SERVER]: 'The first standby confirms each commit and serves no reads.',
  },
  wire(wiring) {
    wiring.addStandby();
    wiring.zones(3);
    wiring.values[FLEXIBLE_SERVER] = {};
    return addPrimaryRecord(wiring);
  },
};

function idleStandby(section: Values, standbys: readonly string[]): string | undefined {
  return standbys.find((name) => !isReadReplica(section, name));
}

export const azureWiring: WiringRules = {
  section: FLEXIBLE_SERVER,
  designs: [single, zoneRedundant],
  idleStandby,
  backupRegion: pairedRegion,
  remoteObjection: ({ region }, copy) =>
    copy === 'backup' && pairedRegion(region) === undefined
      ? `Azure copies backups only to a paired region, and ${region} has none; use +remote-replica`
      : null,
  prepareReplica(wiring, name) {
    const section = mapAt(wiring.values, FLEXIBLE_SERVER);
    const others = wiring.standbysOf(wiring.primary).filter((each) => each !== name);
    section['read_replicas'] = [section['read_replicas'] ?? others.slice(1), name].flat();
  },
};
