/** The designs of Amazon RDS. */

import { addPrimaryRecord, addReaderRecord } from '../../wiring/records.ts';
import type { Design, Endpoints, Hosting, WiringRules } from '../../wiring/rules.ts';
import { mapAt, remove, type Values } from '../../wiring/values.ts';
import type { Wiring } from '../../wiring/wiring.ts';
import { isReadReplica } from '../read-replicas.ts';
import { chooseCopyRegion } from './backup-regions.ts';
import { CLASS_PREFIX, COMMON_CLASSES, isRdsClass } from './classes.ts';

const RDS: Hosting = {
  kind: 'rds',
  name: 'RDS',
  cloud: 'aws',
  series: () => COMMON_CLASSES,
  sells: isRdsClass,
  hasVolume: true,
  chooseCopyRegion,
  sizesBuffers: true,
  classPrefix: CLASS_PREFIX,
  manage(wiring, standbys, before) {
    const { values } = wiring;
    if (standbys === 0) return remove(values, 'rds');
    const own = 'rds' in values ? (isCluster(wiring) ? 2 : 1) : null;
    const section = mapAt(values, 'rds');
    if (standbys !== before) remove(section, 'read_replicas');
    // A Single-AZ instance that has read replicas already gets more of them.
    if (section['deployment'] === 'single-az' && before > 0) return;
    // Standbys beyond those of the deployment are read replicas.
    const staysAsItIs = own !== null && standbys >= own && (before > own || standbys > 2);
    if (!staysAsItIs || section['deployment'] === 'single-az')
      section['deployment'] = standbys === 2 ? 'cluster' : 'instance';
  },
};

const RDS_CLUSTER: Hosting = {
  ...RDS,
  name: 'an RDS Multi-AZ DB cluster',
  series: () => ['db.m6gd.*', 'db.r6gd.*'],
  sells: (instance) => isRdsClass(instance) && instance.local !== null,
};

export const ENDPOINT = { dns: 'The endpoints of the service. `primary` moves in a failover.' };

/** Returns the writer's endpoint, and a reader endpoint for all servers. */
export function withReaders(wiring: Wiring): Endpoints {
  const servers = Object.keys(wiring.servers);
  return { ...addPrimaryRecord(wiring), reads: () => addReaderRecord(wiring, servers) };
}

const singleZone: Design = {
  name: 'rds',
  summary: 'one Amazon RDS instance, without a standby',
  hosting: RDS,
  comments: {},
  wire: (wiring) => ({ writes: wiring.primary }),
};

const multiAz: Design = {
  name: 'rds-multi-az',
  failsOver: true,
  summary: 'an Amazon RDS instance with a synchronous mirror in another zone',
  hosting: RDS,
  comments: { ...ENDPOINT, rds: 'The first standby mirrors the volume and serves no reads.' },
  wire(wiring) {
    wiring.addStandby();
    wiring.values['rds'] = { deployment: 'instance' };
    return addPrimaryRecord(wiring);
  },
};

const cluster: Design = {
  name: 'rds-cluster',
  summary: 'an Amazon RDS Multi-AZ DB cluster: a writer and two readers in three zones',
  hosting: RDS_CLUSTER,
  comments: { ...ENDPOINT, rds: 'One of the first two standbys must confirm each commit.' },
  wire(wiring) {
    wiring.addStandby();
    wiring.addStandby();
    wiring.values['rds'] = { deployment: 'cluster' };
    return withReaders(wiring);
  },
};

const isCluster = ({ values }: Wiring) => mapAt(values, 'rds')['deployment'] === 'cluster';
const hasMirror = ({ deployment }: Values) => (deployment ?? 'instance') === 'instance';

export const rdsWiring: WiringRules = {
  section: 'rds',
  designs: [singleZone, multiAz, cluster],
  hasMirror,
  hasSynchronousStandby: ({ deployment }) => deployment === 'cluster',
  idleStandby: (section, standbys) =>
    hasMirror(section) ? standbys.find((name) => !isReadReplica(section, name)) : undefined,
  readers: (wiring) => (isCluster(wiring) ? Object.keys(wiring.servers) : []),
  // RDS User Guide, "Limitations of Multi-AZ DB clusters"; the API's SourceDBClusterIdentifier.
  remoteObjection: (wiring, copy) =>
    isCluster(wiring)
      ? `RDS keeps no ${copy} of a Multi-AZ DB cluster in another region; use rds-multi-az`
      : null,
  prepareReplica(wiring, name) {
    const section = mapAt(wiring.values, 'rds');
    if (section['deployment'] === 'single-az') return;
    const others = wiring.standbysOf(wiring.primary).filter((each) => each !== name);
    const known = section['read_replicas'] ?? others.slice(isCluster(wiring) ? 2 : 1);
    section['read_replicas'] = [known, name].flat();
  },
};
