/**
 * Reads a `PostgresCluster` of Crunchy's operator. The defaults are from its repository:
 * internal/patroni/config.go, internal/postgres/parameters.go and internal/pgbouncer/config.go.
 */
import { counted } from '../../../kernel/format.ts';
import { type Draft, type DraftMap, isMap } from '../../draft.ts';
import { ImportError } from '../../reader.ts';
import { freeName, hintsOf } from '../cluster.ts';
import { addHardware, positive } from '../containers.ts';
import { at, listAt, mapAt, SettingsCopy, textAt } from '../documents.ts';
import { addPatroniOnKubernetes } from './patroni-operator.ts';
import { claimedSize, podCount, podResources, type Resource } from './resource.ts';

const HANDLED = ['postgresVersion', 'instances', 'patroni', 'config', 'proxy', 'standby'];

export function readCrunchy(cluster: Resource, draft: Draft): void {
  const { source, spec } = cluster;
  draft.version ??= positive(Number(textAt(spec, 'postgresVersion')));
  addInstances(cluster, draft);
  addPatroniOnKubernetes(patroniConfigOf(cluster, draft), source, draft);
  readPooler(cluster, draft);
  const rest = new SettingsCopy(draft, source);
  rest.copy(spec, [], [], { handled: HANDLED });
  rest.copy(mapAt(spec, 'config'), [], [], { prefix: 'config.', handled: ['parameters'] });
  rest.reportIgnored();
}

/** Each instance set has its own resources. */
function addInstances({ source, spec, name: cluster }: Resource, draft: Draft): void {
  const sets = listAt(spec, 'instances');
  let first: string | undefined;
  for (const [index, set] of sets.entries()) {
    const count = podCount(source, `spec.instances[${index}].replicas`, set['replicas'] ?? 1, 0);
    if (count === 0) continue;
    const prefix = [cluster, sets.length > 1 ? textAt(set, 'name') : ''].filter(Boolean).join('-');
    const volumes = ['data', 'wal'].map((kind) => claimedSize(set[`${kind}VolumeClaimSpec`]));
    const taken = ['db', ...draft.keys(['hardware'])];
    const hardware = first === undefined ? 'db' : freeName(prefix, taken);
    const hasOwn = addHardware(draft, source, hardware, podResources(set['resources'], volumes));
    for (let number = 1; number <= count; number++) {
      const name = freeName(`${prefix.slice(0, 50)}-${number}`, draft.keys(['servers']));
      const upstream = first !== undefined && { standby_of: first };
      draft.set(['servers', name], { ...upstream, ...(hasOwn && { hardware }) });
      first ??= name;
    }
  }
  if (first === undefined)
    throw new ImportError(source, 'spec.instances must list a set with at least one replica');
  const instances = counted(draft.keys(['servers']).length, 'instance');
  draft.notes.mapped(source, `${instances} of the PostgresCluster ${cluster}`);
}

function patroniConfigOf({ source, spec }: Resource, draft: Draft): DraftMap {
  const dynamic = mapAt(spec, 'patroni', 'dynamicConfiguration');
  const timing = (name: string, key: string, usual: number) => {
    const value = at(spec, 'patroni', key) ?? usual;
    if (dynamic[name] !== undefined && dynamic[name] !== value)
      draft.notes.warning(source, `${name} is left out: the operator replaces it with ${key}`);
    return value;
  };
  const parameters = {
    jit: 'off',
    archive_timeout: '60s',
    ...mapAt(dynamic, 'postgresql', 'parameters'),
    ...mapAt(spec, 'config', 'parameters'),
    wal_level: 'logical',
    ...(isMap(at(spec, 'backups', 'pgbackrest')) && {
      archive_mode: 'on',
      archive_command: 'pgbackrest',
      restore_command: 'pgbackrest',
    }),
  };
  const isStandby = isMap(spec['standby']) && at(spec, 'standby', 'enabled') !== false;
  return {
    ...dynamic,
    ttl: timing('ttl', 'leaderLeaseDurationSeconds', 30),
    loop_wait: timing('loop_wait', 'syncPeriodSeconds', 10),
    postgresql: {
      use_slots: false,
      ...mapAt(dynamic, 'postgresql'),
      use_pg_rewind: true,
      parameters,
    },
    ...(isStandby && { standby_cluster: {} }),
  };
}

function readPooler({ source, spec }: Resource, draft: Draft): void {
  const given = at(spec, 'proxy', 'pgBouncer');
  if (!isMap(given)) return;
  const instances = podCount(source, 'spec.proxy.pgBouncer.replicas', given['replicas'] ?? 1, 0);
  if (instances === 0) return;
  hintsOf(draft).pooler = { source, instances, settings: mapAt(given, 'config', 'global') };
  for (const key of ['databases', 'users', 'files']) {
    if (at(given, 'config', key) === undefined) continue;
    const fix = 'add its pool settings to the pgbouncer section';
    draft.notes.warning(source, `proxy.pgBouncer.config.${key} is left out; ${fix}`);
  }
}
