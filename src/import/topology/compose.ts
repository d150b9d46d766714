/** Reads a Compose file: one cluster of PostgreSQL or Patroni services, its DCS and HAProxy. */
import { REPMGR_FACTS } from '../../ha/repmgr/settings.ts';
import { ETCD_FACTS } from '../../ha/stores/etcd.ts';
import { counted } from '../../kernel/format.ts';
import {
  findSetting,
  MODELLED,
  POSTGRES_VERSIONS,
  parseSetting,
} from '../../postgres/guc/settings.ts';
import type { Draft, DraftMap } from '../draft.ts';
import { listOf } from '../notes.ts';
import { ImportError, type Reader, type SourceFile } from '../reader.ts';
import { freeName, hintsOf, MOST_SERVERS } from './cluster.ts';
import { optionOf, type Service, servicesOf } from './compose-services.ts';
import { settingsOf, variableOf } from './compose-settings.ts';
import { addHardware, imageParts, positive, versionOfImage } from './containers.ts';
import { documentsOf, isYamlWith, SettingsCopy } from './documents.ts';
import { readPatroniConfig } from './patroni.ts';

export const composeReader: Reader = {
  kind: 'docker-compose.yml',
  recognizes: (file) => isYamlWith(file, /^services:|^\s{0,4}"services":/m),
  read: readCompose,
};

/** All containers of a Compose file run on one host, so they share a zone. */
const ZONE = 'a';

function readCompose(file: SourceFile, draft: Draft): void {
  const { name: source } = file;
  const services = documentsOf(file)
    .flatMap(servicesOf)
    .filter(({ replicas }) => replicas > 0);
  if (services.every(({ role }) => role === 'other'))
    throw new ImportError(source, 'has no service that runs PostgreSQL, Patroni, a DCS or HAProxy');
  if (draft.keys(['servers']).length > 0) {
    draft.notes.warning(source, 'is left out: another file already lists the servers');
    return;
  }
  const zones = { a: 'us-east-1', b: 'us-east-1', c: 'us-east-1' };
  draft.set(['network', 'zones'], zones, `the containers share the zone ${ZONE}`);
  const cluster = clusterOf(services);
  if (cluster.length > 0) readCluster(cluster, source, draft);
  const dcs = readDcs(services, source, draft);
  const proxy = services.find(({ role }) => role === 'haproxy');
  if (proxy !== undefined) {
    draft.set(['haproxy', 'zone'], ZONE);
    draft.connect = 'haproxy.primary';
    draft.notes.mapped(source, `${proxy.name} as HAProxy; its settings are in haproxy.cfg`);
  }
  const used = [...cluster, ...dcs, ...(proxy ? [proxy] : [])];
  const mounted = [...new Set(used.flatMap(({ configFiles }) => configFiles))];
  if (mounted.length > 0)
    draft.notes.ignored(source, `mounted files, unless imported too: ${listOf(mounted)}`);
  const others = services.filter((each) => !used.includes(each)).map(({ name }) => name);
  if (others.length > 0) draft.notes.ignored(source, `other services: ${listOf(others, 10)}`);
}

/** The services of the largest cluster, its primary first. */
function clusterOf(services: readonly Service[]): Service[] {
  const members = services.filter(({ role }) => role === 'patroni');
  const scopeOf = ({ environment }: Service) =>
    ['PATRONI_SCOPE', 'SCOPE', 'PATRONI_CITUS_GROUP'].map((key) => environment.get(key)).join();
  if (members.length > 0) return members.filter((each) => scopeOf(each) === scopeOf(members[0]!));
  const servers = services.filter(({ role }) => role === 'postgres').slice(0, MOST_SERVERS);
  const upstreams = new Map(servers.map((each) => [each, upstreamOf(each, servers)]));
  const withStandbys = (head: Service): Service[] => [
    head,
    ...servers.filter((each) => upstreams.get(each) === head).flatMap(withStandbys),
  ];
  const clusters = servers.filter((each) => !upstreams.get(each)).map(withStandbys);
  return clusters.sort((a, b) => b.length - a.length)[0] ?? [];
}

const STANDBY_NAME = /replica|standby|slave|secondary/i;

/** The host that a service says it replicates from; empty if it names none. */
function statedUpstream(service: Service): string {
  const { command, environment } = service;
  const backup = command.findIndex((word) => word.endsWith('pg_basebackup'));
  const isSlave = /slave|replica/.test(variableOf(service, 'REPLICATION_MODE'));
  return (
    environment.get('REPMGR_PRIMARY_HOST') ??
    (isSlave ? variableOf(service, 'MASTER_HOST') : undefined) ??
    (backup < 0 ? undefined : optionOf(command.slice(backup), '-h', '--host')) ??
    ''
  );
}

function upstreamOf(service: Service, servers: readonly Service[]): Service | undefined {
  const stated = servers.find(({ aliases }) => aliases.includes(statedUpstream(service)));
  if (stated !== undefined) return stated === service ? undefined : stated;
  if (!STANDBY_NAME.test(service.name)) return undefined;
  return servers.find(({ name }) => !STANDBY_NAME.test(name));
}

function readCluster(cluster: readonly Service[], source: string, draft: Draft): void {
  const primary = cluster[0]!;
  const isPatroni = primary.role === 'patroni';
  draft.version ??=
    positive(Number(primary.environment.get('PGVERSION'))) ?? versionOfImage(primary.image);
  const common = settingsOf(primary);
  for (const [name, value] of common) draft.setting(source, name, value);
  const hasLimits = addHardware(draft, source, 'db', primary.resources);
  const firstNames = new Map<Service, string>();
  for (const service of cluster) {
    const upstream = (!isPatroni && upstreamOf(service, cluster)) || primary;
    if (!isPatroni && service !== primary && statedUpstream(service) === '')
      draft.notes.guessed(source, `${service.name} is a standby of ${upstream.name}, by its name`);
    const hardware = freeName(service.name, ['db']);
    const isAlike = JSON.stringify(service.resources) === JSON.stringify(primary.resources);
    const hasOwn = !isAlike && addHardware(draft, source, hardware, service.resources);
    if (!isAlike && !hasOwn && hasLimits)
      draft.notes.guessed(source, `${service.name} has the resource limits of ${primary.name}`);
    const own = ownSettings(service, common, draft.version);
    // Copies of a plain primary are unrelated servers, not standbys.
    const copies = service === primary && !isPatroni ? 1 : Math.min(service.replicas, MOST_SERVERS);
    for (let number = 1; number <= copies; number++) {
      const base = service.environment.get('PATRONI_NAME')?.match(/^[\w.-]+$/)?.[0] ?? service.name;
      const name = freeName(copies > 1 ? `${base}-${number}` : base, draft.keys(['servers']));
      draft.set(['servers', name], {
        zone: ZONE,
        ...(firstNames.has(upstream) && { standby_of: firstNames.get(upstream) }),
        ...(hasOwn && { hardware }),
        ...(Object.keys(own).length > 0 && { postgresql: own }),
      });
      if (number === 1) firstNames.set(service, name);
    }
  }
  const names = draft.keys(['servers']);
  draft.notes.mapped(source, `${counted(names.length, 'server')}: ${listOf(names)}`);
  draft.notes.guessed(source, 'each container has a host of its own, all in one zone');
  if (isPatroni) readPatroni(primary, source, draft);
  else if (imageParts(primary.image).name.includes('repmgr')) readRepmgr(primary, source, draft);
}

/** A standby's modelled settings that differ from the primary's. Free text may hold secrets. */
function ownSettings(service: Service, common: Map<string, string>, version: number | null) {
  const own: DraftMap = {};
  for (const [name, value] of settingsOf(service)) {
    const fact = findSetting(name, version ?? POSTGRES_VERSIONS.at(-1)!);
    if (fact === undefined || fact.type === 'string' || common.get(name) === value) continue;
    if (Object.hasOwn(MODELLED, name) && parseSetting(fact, value).ok) own[name] = value;
  }
  return own;
}

function readPatroni({ environment }: Service, source: string, draft: Draft): void {
  draft.set(['patroni'], {});
  const text = environment.get('SPILO_CONFIGURATION') ?? environment.get('PATRONI_CONFIGURATION');
  if (text === undefined) {
    draft.notes.mapped(source, 'Patroni; its settings are in patroni.yml');
    return;
  }
  for (const config of documentsOf({ name: `${source} (Patroni's configuration)`, text }))
    readPatroniConfig({ bootstrap: {}, ...config }, source, draft);
}

/** The defaults are those of the Bitnami image. */
function readRepmgr({ environment }: Service, source: string, draft: Draft): void {
  const settings = new SettingsCopy(draft, source);
  const given = {
    failover: environment.get('REPMGR_FAILOVER') ?? 'automatic',
    reconnect_attempts: environment.get('REPMGR_RECONNECT_ATTEMPTS') ?? 3,
    reconnect_interval: environment.get('REPMGR_RECONNECT_INTERVAL') ?? 5,
  };
  settings.copy(given, REPMGR_FACTS, ['repmgr']);
  settings.report('repmgr');
}

/** Records the DCS as a hint, since Patroni may come from another file. Returns its services. */
function readDcs(services: readonly Service[], source: string, draft: Draft): Service[] {
  const kind = (['etcd', 'consul', 'zookeeper'] as const).find((each) =>
    services.some(({ role }) => role === each),
  );
  if (kind === undefined) return [];
  const members = services.filter(({ role }) => role === kind);
  const containers = members.flatMap(({ name, replicas }) =>
    Array.from({ length: Math.min(replicas, MOST_SERVERS) }, () => name),
  );
  const { command, environment } = members[0]!;
  const settings: DraftMap = {};
  for (const fact of kind === 'etcd' ? ETCD_FACTS : []) {
    const variable = `ETCD_${fact.name.toUpperCase().replaceAll('-', '_')}`;
    const value = optionOf(command, `--${fact.name}`) ?? environment.get(variable);
    if (value !== undefined && parseSetting(fact, value).ok) settings[fact.name] = value;
  }
  hintsOf(draft).dcs = { source, kind, size: containers.length, containers, settings };
  return members;
}
