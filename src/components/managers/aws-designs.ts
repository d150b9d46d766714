/** The designs of Amazon RDS and Aurora. */
import type { Instance } from '../../hardware/presets/instances.ts';
import { IO_OPTIMIZED_OVER_STANDARD } from '../../hardware/presets/prices.ts';
import { addPrimaryRecord, addReaderRecord } from '../wiring/records.ts';
import type { Design, Endpoints, Hosting, WiringRules } from '../wiring/rules.ts';
import { mapAt, remove } from '../wiring/values.ts';
import type { Wiring } from '../wiring/wiring.ts';

export const AURORA_CLASSES = /^(?:db\.)?(?:[rx]\d|t\dg?\.(?:medium|large)$)/;

/** The price of I/O-Optimized storage as a multiple of Standard's. */
const IO_OPTIMIZED_STORAGE = 2.25;

const isClass = ({ provider }: Instance) => provider === 'rds';

const RDS: Hosting = {
  kind: 'rds',
  name: 'RDS',
  cloud: 'aws',
  series: () => ['db.t4g.small', 'db.t4g.medium', 'db.t4g.large', 'db.m7g.*', 'db.r7g.*'],
  sells: isClass,
  hasVolume: true,
  sizesBuffers: true,
  classPrefix: 'db.',
  hosts: ({ instance }, manager) => (manager ? manager === 'rds' : instance?.provider === 'rds'),
  manage(wiring, standbys, before) {
    const { values } = wiring;
    if (standbys === 0) return remove(values, 'rds');
    const own = 'rds' in values ? (isCluster(wiring) ? 2 : 1) : null;
    const section = mapAt(values, 'rds');
    if (standbys !== before) remove(section, 'read_replicas');
    // Standbys beyond those of the deployment are read replicas.
    const staysAsItIs = own !== null && standbys >= own && (before > own || standbys > 2);
    if (!staysAsItIs) section['deployment'] = standbys === 2 ? 'cluster' : 'instance';
  },
};

const RDS_CLUSTER: Hosting = {
  ...RDS,
  name: 'an RDS Multi-AZ DB cluster',
  series: () => ['db.m6gd.*', 'db.r6gd.*'],
  sells: (instance) => isClass(instance) && instance.local !== null,
};

const AURORA: Hosting = {
  kind: 'aurora',
  name: 'Aurora',
  cloud: 'aws',
  series: RDS.series,
  sells: (instance) => isClass(instance) && AURORA_CLASSES.test(instance.name),
  sizesBuffers: true,
  classPrefix: 'db.',
  manage({ values }) {
    values['aurora'] ??= {};
  },
  tariff: {
    isCheaper: (cost) =>
      cost.total('io_requests') >
      (IO_OPTIMIZED_OVER_STANDARD - 1) * cost.total('instances') +
        (IO_OPTIMIZED_STORAGE - 1) * cost.total('storage'),
    choose({ servers, primary }) {
      mapAt(servers, primary)['storage'] = { kind: 'aurora', io_optimized: true };
    },
  },
};

const ENDPOINT = { dns: 'The endpoints of the service. `primary` moves in a failover.' };

/** Returns the writer's endpoint, and a reader endpoint for all servers. */
function withReaders(wiring: Wiring): Endpoints {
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

const aurora: Design = {
  name: 'aurora',
  failsOver: true,
  summary: 'an Amazon Aurora writer and one reader, on a volume in three zones',
  hosting: AURORA,
  comments: { ...ENDPOINT, aurora: 'The servers share one volume, and a reader takes over.' },
  wire(wiring) {
    wiring.addStandby();
    wiring.zones(3);
    wiring.values['aurora'] = {};
    return withReaders(wiring);
  },
};

const isCluster = ({ values }: Wiring) => mapAt(values, 'rds')['deployment'] === 'cluster';

export const rdsWiring: WiringRules = {
  section: 'rds',
  designs: [singleZone, multiAz, cluster],
  hasMirror: ({ deployment }) => deployment !== 'cluster',
  idleStandby: ({ deployment, read_replicas: replicas }, standbys) =>
    standbys.find((name) => deployment !== 'cluster' && ![replicas].flat().includes(name)),
  readers: (wiring) => (isCluster(wiring) ? Object.keys(wiring.servers) : []),
  prepareReplica(wiring, name) {
    const section = mapAt(wiring.values, 'rds');
    const others = wiring.standbysOf(wiring.primary).filter((each) => each !== name);
    const known = section['read_replicas'] ?? others.slice(isCluster(wiring) ? 2 : 1);
    section['read_replicas'] = [known, name].flat();
  },
};

export const auroraWiring: WiringRules = {
  section: 'aurora',
  designs: [aurora],
  readers: ({ servers }) => Object.keys(servers),
};
