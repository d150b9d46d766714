/** Reads the first Cluster of a CloudNativePG manifest, which may hold other resources too. */
import {
  CLOUDNATIVE_PG_FACTS,
  HA_SLOTS_FACTS,
  ISOLATION_CHECK_FACTS,
  PRIMARY_LEASE_FACTS,
  PROBE_FACTS,
  REPLICATION_SLOTS_FACTS,
  SYNCHRONOUS_FACTS,
} from '../../ha/cloudnative-pg/settings.ts';
import { counted } from '../../kernel/format.ts';
import type { SettingFact } from '../../postgres/guc/settings.ts';
import { type Draft, type DraftMap, isMap, scenarioName } from '../draft.ts';
import { listOf } from '../notes.ts';
import { ImportError, type Reader, type SourceFile } from '../reader.ts';
import { MOST_SERVERS, managerOf } from './cluster.ts';
import { addHardware, kubernetesQuantity, positive, versionOfImage } from './containers.ts';
import { at, documentsOf, isYamlWith, mapAt, SettingsCopy, textAt } from './documents.ts';

const API = /postgresql\.(?:cnpg\.io|k8s\.enterprisedb\.io)\/v/;
const SECTION = 'cloudnative_pg';

export const cloudNativePgReader: Reader = {
  kind: 'a CloudNativePG manifest',
  recognizes: (file) => isYamlWith(file, API),
  read: readManifest,
};

/** The parts of the spec that the scenario keeps under the same keys. */
const PARTS: readonly (readonly [path: string, facts: readonly SettingFact[]])[] = [
  ['', CLOUDNATIVE_PG_FACTS],
  ['postgresql', []],
  ['postgresql.synchronous', SYNCHRONOUS_FACTS],
  ['probes', []],
  ['probes.readiness', PROBE_FACTS],
  ['probes.liveness', PROBE_FACTS],
  ['probes.liveness.isolationCheck', ISOLATION_CHECK_FACTS],
  ['primaryLease', PRIMARY_LEASE_FACTS],
  ['replicationSlots', REPLICATION_SLOTS_FACTS],
  ['replicationSlots.highAvailability', HA_SLOTS_FACTS],
];

/** The paths in the spec that are read by other means than copying. */
const HANDLED: readonly string[] = [
  ...PARTS.map(([path]) => path),
  ...['instances', 'imageName', 'imageCatalogRef', 'resources', 'storage'],
  ...['minSyncReplicas', 'maxSyncReplicas', 'postgresql.parameters'],
];

function readManifest(file: SourceFile, draft: Draft): void {
  const { name: source } = file;
  const resources = documentsOf(file).flatMap((document) =>
    Array.isArray(document['items']) ? document['items'].filter(isMap) : [document],
  );
  const cluster = resources.find(
    (each) => each['kind'] === 'Cluster' && API.test(textAt(each, 'apiVersion')),
  );
  if (cluster === undefined || managerOf(draft) !== undefined) {
    const why = cluster
      ? 'only the first Cluster is imported'
      : 'it has no resource of kind Cluster';
    draft.notes.warning(source, `is left out: ${why}`);
    return;
  }
  const spec = mapAt(cluster, 'spec');
  const instances = Number(spec['instances'] ?? 1);
  if (!Number.isInteger(instances) || instances < 1 || instances > MOST_SERVERS)
    throw new ImportError(source, `spec.instances must be a number from 1 to ${MOST_SERVERS}`);
  draft.set([SECTION], {});
  draft.connect = `${SECTION}.rw`;
  addInstances(scenarioName(textAt(cluster, 'metadata', 'name'), 'pg'), instances, source, draft);
  readMachine(spec, source, draft);
  const settings = new SettingsCopy(draft, source);
  readLegacySynchronous(spec, instances, source, draft);
  for (const [path, facts] of PARTS) {
    const keys = path === '' ? [] : path.split('.');
    const prefix = path === '' ? '' : `${path}.`;
    const given = mapAt(spec, ...keys);
    const handled = Object.keys(given).filter((key) => HANDLED.includes(prefix + key));
    settings.copy(given, facts, [SECTION, ...keys], { prefix, handled });
  }
  settings.parameters(mapAt(spec, 'postgresql', 'parameters'));
  settings.report('CloudNativePG');
  if (at(spec, 'replica', 'enabled') === true)
    draft.notes.warning(source, 'this replica cluster is written as a cluster with a primary');
  const others = resources.filter((each) => each !== cluster);
  const names = others.map((each) => `${textAt(each, 'kind')} ${textAt(each, 'metadata', 'name')}`);
  if (names.length > 0) draft.notes.ignored(source, `other resources: ${listOf(names)}`);
}

function addInstances(name: string, instances: number, source: string, draft: Draft): void {
  for (let number = 1; number <= instances; number++)
    draft.set(['servers', `${name}-${number}`], number === 1 ? {} : { standby_of: `${name}-1` });
  draft.notes.mapped(source, `${counted(instances, 'instance')} of the Cluster ${name}`);
}

function readMachine(spec: DraftMap, source: string, draft: Draft): void {
  const major = positive(Number(textAt(spec, 'imageCatalogRef', 'major')));
  draft.version ??= major ?? versionOfImage(textAt(spec, 'imageName'));
  const resource = (name: string) =>
    kubernetesQuantity(textAt(spec, 'resources', 'limits', name)) ??
    kubernetesQuantity(textAt(spec, 'resources', 'requests', name));
  const [data, wal] = ['storage', 'walStorage'].map((key) => {
    const claimed = textAt(spec, key, 'pvcTemplate', 'resources', 'requests', 'storage');
    return kubernetesQuantity(textAt(spec, key, 'size') || claimed) ?? 0;
  });
  const disk = data ? data + wal! : null;
  addHardware(draft, source, 'db', { cpus: resource('cpu'), memory: resource('memory'), disk });
}

/** The operator waits for as many ready replicas as it has, between the minimum and the maximum. */
function readLegacySynchronous(spec: DraftMap, instances: number, source: string, draft: Draft) {
  const number = Math.min(Number(spec['maxSyncReplicas'] ?? 0), instances - 1);
  if (!(number >= 1) || at(spec, 'postgresql', 'synchronous') !== undefined) return;
  const synchronous = { method: 'any', number, dataDurability: 'preferred' };
  draft.set([SECTION, 'postgresql', 'synchronous'], synchronous, 'from maxSyncReplicas');
  const text = `minSyncReplicas and maxSyncReplicas as ${counted(number, 'synchronous standby')}`;
  draft.notes.guessed(source, `${text}, fewer while standbys are down`);
}
