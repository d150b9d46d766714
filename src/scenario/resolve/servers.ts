import type { PatroniTags } from '../../ha/patroni-settings.ts';
import { SECOND } from '../../kernel/time.ts';
import {
  findSetting,
  POSTGRES_VERSIONS,
  type PostgresSettings,
  parseSetting,
  type SettingValue,
  simulatedVersion,
} from '../../postgres/guc/settings.ts';
import type { SemiSyncSettings } from '../../replication/semi-sync.ts';
import { parseStandbyNames } from '../../replication/standby-names.ts';
import { namesInOrder } from '../file-order.ts';
import type { Network, Server } from '../model.ts';
import type { Path } from '../problem.ts';
import type { ScenarioFile } from '../schema/root.ts';
import { type Context, unknownName } from './context.ts';
import { hbaOf } from './hba.ts';
import type { Hosts } from './hosts.ts';
import { withManagerOverrides } from './managed-settings.ts';
import {
  DEFAULT_VERSION,
  formulaSettings,
  mergeSettings,
  readSettings,
  versionOf,
} from './settings.ts';

type ServerFile = ScenarioFile['servers'][string];

/** Resolves semi-synchronous replication settings, with MySQL's defaults. */
function semiSyncOf({ mysql }: ServerFile): SemiSyncSettings | null {
  if (mysql === undefined) return null;
  return {
    rpl_semi_sync_source_timeout: mysql.rpl_semi_sync_source_timeout ?? 10 * SECOND,
    rpl_semi_sync_source_wait_for_replica_count:
      mysql.rpl_semi_sync_source_wait_for_replica_count ?? 1,
    rpl_semi_sync_source_wait_point: mysql.rpl_semi_sync_source_wait_point ?? 'AFTER_SYNC',
  };
}

/** The servers with `replicas` expanded, and the servers that each name refers to. */
export interface Servers {
  readonly servers: ReadonlyMap<string, Server>;
  readonly groups: ReadonlyMap<string, readonly string[]>;
  readonly version: number;
}

/** Resolves the servers' references and settings, and finds the primary of each cluster. */
export function resolveServers(context: Context, network: Network, hosts: Hosts): Servers {
  const groups = groupsOf(context);
  const version = versionOf(context, ['postgresql'], context.file.postgresql) ?? DEFAULT_VERSION;
  const { postgresql, servers: declared } = context.file;
  const isOverridden = (name: string): boolean =>
    Object.values(declared).every((each) => each.postgresql?.[name] !== undefined);
  const written = readSettings(context, ['postgresql'], postgresql, version, isOverridden);
  const given = withManagerOverrides(context, ['postgresql'], written);
  const { manager } = context.catalog.managerIn(context.file);
  const common = { ...manager?.defaultSettings?.(context.file), ...given };
  checkSyncNames(context, ['postgresql'], common);
  const shared = mergeSettings(version, [common]);
  const resolver = { context, network, hosts, groups, version, common, shared };
  const made = namesInOrder(context.file, 'servers').flatMap((name) =>
    serversOf(resolver, name, context.file.servers[name]!),
  );
  const servers = new Map(made.map((server) => [server.name, server]));
  const headed = withPrimaries(context, servers, ['standby_of']);
  const isWrong = context.findings.problems.length > 0;
  if (isWrong || !manager?.arrangeServers) return { servers: headed, groups, version };
  const arranged = manager.arrangeServers(context, headed);
  const key = manager.upstreamKey ?? ['standby_of'];
  return { servers: withPrimaries(context, arranged, key), groups, version };
}

interface Resolver {
  readonly context: Context;
  readonly network: Network;
  readonly hosts: Hosts;
  readonly groups: ReadonlyMap<string, readonly string[]>;
  readonly version: number;
  readonly common: Readonly<Record<string, SettingValue>>;
  readonly shared: PostgresSettings;
}

const MOST_SERVERS = 2000;

/** Maps each name to its servers. Duplicate names are an error. */
function groupsOf(context: Context): Map<string, readonly string[]> {
  const groups = new Map<string, readonly string[]>();
  const taken = new Set(Object.keys(context.file.servers));
  let total = 0;
  for (const name of namesInOrder(context.file, 'servers')) {
    const given = context.file.servers[name]!;
    const { replicas } = given;
    const members = membersOf(name, given);
    groups.set(name, members);
    total += members.length;
    if (replicas === undefined) continue;
    for (const member of members) {
      if (taken.has(member))
        context.findings.problem(
          ['servers', member],
          `has the same name as one of the replicas of ${name}`,
        );
      groups.set(member, [member]);
    }
  }
  if (total > MOST_SERVERS)
    context.findings.problem(['servers'], `has more than ${MOST_SERVERS} servers`);
  return groups;
}

/** Returns the names of the servers that an entry of `servers` defines. */
export function membersOf(name: string, { replicas }: ServerFile): string[] {
  if (replicas === undefined) return [name];
  return Array.from({ length: replicas }, (_, i) => `${name}-${i + 1}`);
}

function serversOf(resolver: Resolver, name: string, given: ServerFile): Server[] {
  const path = ['servers', name];
  const { context } = resolver;
  const own = [...path, 'postgresql'];
  const version = versionOf(context, own, given.postgresql) ?? upstreamVersion(resolver, given);
  const written = readSettings(context, own, given.postgresql, version);
  const settings = withManagerOverrides(context, own, written);
  checkSyncNames(context, own, settings);
  const delay = withManagerOverrides(context, path, applyDelay(context, path, given));
  const sections = [
    [['postgresql'], context.file.postgresql],
    [own, given.postgresql],
  ] as const;
  const names = resolver.groups.get(name)!;
  const group = given.replicas === undefined ? null : name;
  const upstreams = upstreamsOf(resolver, path, given);
  const hosts = names.map((each) => resolver.hosts.place(path, given, each));
  const formulas = formulaSettings(context, sections, version, hosts[0]!.machine);
  const merged = settingsOf(resolver, version, { ...settings, ...formulas, ...delay });
  return names.map((each, i) => ({
    name: each,
    group,
    zone: hosts[i]!.zone,
    host: hosts[i]!.name,
    standbyOf: upstreams[i] ?? upstreams[0] ?? null,
    primary: each,
    storage: given.storage ?? { kind: 'local' as const },
    slot: given.slot ?? false,
    applicationName: given.application_name ?? each,
    semiSync: semiSyncOf(given),
    hba: hbaOf(context, resolver.network, path, given.pg_hba),
    tags: tagsOf(given),
    settings: merged,
    version,
    start: startOf(context, given),
  }));
}

/** A standby without an explicit version inherits the version of its upstream. */
function upstreamVersion({ context, version }: Resolver, given: ServerFile): number {
  const { servers } = context.file;
  const way = new Set<string>();
  for (let at = given.standby_of; at !== undefined && !way.has(at); at = servers[at]?.standby_of) {
    way.add(at);
    const found = simulatedVersion(servers[at]?.postgresql?.['version']);
    if (found !== undefined && POSTGRES_VERSIONS.includes(found)) return found;
  }
  return version;
}

/** Servers without overrides share one settings object. */
function settingsOf(
  resolver: Resolver,
  version: number,
  own: Readonly<Record<string, SettingValue>>,
): PostgresSettings {
  if (version === resolver.version && Object.keys(own).length === 0) return resolver.shared;
  return mergeSettings(version, [resolver.common, own]);
}

function startOf(context: Context, given: ServerFile): Server['start'] {
  const { buffers, os_cache, xid_age, multixact_age, multixact_members, full_page_images } = {
    ...context.file.start,
    ...given.start,
  };
  const { steady, since_checkpoint, prepared_plans, burst_credits } = {
    ...context.file.start,
    ...given.start,
  };
  const start = {
    buffers: buffers ?? 'warm',
    osCache: os_cache ?? 'warm',
    xidAge: xid_age ?? 0,
    ...((steady || since_checkpoint !== undefined) && { isSteady: true }),
    ...(since_checkpoint !== undefined && { sinceCheckpoint: since_checkpoint }),
    ...(prepared_plans === 'cached' && { arePlansCached: true as const }),
    ...(burst_credits === 'empty' && { hasNoCredits: true }),
    ...(multixact_age && { multixactAge: multixact_age }),
    ...(multixact_members && { multixactMembers: multixact_members }),
  };
  return full_page_images === 'logged' ? { areImagesLogged: true, ...start } : start;
}

function applyDelay(context: Context, path: Path, given: ServerFile): Record<string, SettingValue> {
  const raw = given.recovery_min_apply_delay;
  if (raw === undefined) return {};
  const parsed = parseSetting(findSetting('recovery_min_apply_delay', DEFAULT_VERSION)!, raw);
  if (parsed.ok) return { recovery_min_apply_delay: parsed.value };
  context.findings.problem([...path, 'recovery_min_apply_delay'], parsed.why);
  return {};
}

function tagsOf(given: ServerFile): PatroniTags {
  const tags = given.tags ?? {};
  return {
    nofailover: tags.nofailover ?? tags.failover_priority === 0,
    noloadbalance: tags.noloadbalance ?? false,
    nosync: tags.nosync ?? false,
    nostream: tags.nostream ?? false,
    clonefrom: tags.clonefrom ?? false,
    failover_priority: tags.failover_priority ?? 1,
    sync_priority: tags.sync_priority ?? 1,
    replicatefrom: tags.replicatefrom ?? null,
  };
}

/** Returns one upstream for all of an entry's servers, or one for each; none for a primary. */
function upstreamsOf(resolver: Resolver, path: Path, given: ServerFile): readonly string[] {
  const upstream = given.standby_of;
  if (upstream === undefined) return [];
  const at = [...path, 'standby_of'];
  const members = resolver.groups.get(upstream);
  const { context } = resolver;
  if (members === undefined) {
    unknownName(context, at, upstream, 'a server', resolver.groups.keys());
    return [];
  }
  if (members.length === 1 || members.length === given.replicas) return members;
  const why =
    `${upstream} is a group of ${members.length} servers; to give each one standby, set ` +
    `replicas: ${members.length}, or else name one of them`;
  context.findings.problem(at, why, { nearest: members[0] });
  return [];
}

export function checkSyncNames(
  context: Context,
  path: Path,
  settings: Readonly<Record<string, SettingValue>>,
): void {
  const { synchronous_standby_names: value } = settings;
  if (typeof value !== 'string') return;
  const parsed = parseStandbyNames(value);
  if (parsed.ok) return;
  const { why, offset } = parsed;
  context.findings.problem([...path, 'synchronous_standby_names'], why, { offset });
}

/** Finds each standby's primary. A replication cycle is reported as an error at `key`. */
function withPrimaries(
  context: Context,
  servers: ReadonlyMap<string, Server>,
  key: Path,
): ReadonlyMap<string, Server> {
  const heads = new Map<string, string>();
  const headOf = (name: string): string => {
    const way: string[] = [];
    let at = name;
    while (!heads.has(at)) {
      if (way.includes(at)) {
        reportCircle(context, servers, way.slice(way.indexOf(at)), key);
        break;
      }
      way.push(at);
      const upstream = servers.get(at)?.standbyOf ?? null;
      if (upstream === null) break;
      at = upstream;
    }
    const head = heads.get(at) ?? at;
    for (const each of way) heads.set(each, head);
    return head;
  };
  return new Map(
    [...servers].map(([name, server]) => [name, { ...server, primary: headOf(name) }]),
  );
}

function reportCircle(
  context: Context,
  servers: ReadonlyMap<string, Server>,
  circle: readonly string[],
  key: Path,
): void {
  const [first] = circle;
  context.findings.problem(
    ['servers', servers.get(first!)?.group ?? first!, ...key],
    `${[...circle, first].join(' follows ')}: replication cannot form a cycle`,
  );
}

/** The first primary in the file; with an HA manager, of the clusters that it runs. */
export function firstPrimary(servers: ReadonlyMap<string, Server>): string {
  const primary = [...servers.values()].find((s) => s.standbyOf === null && !s.isUnmanaged);
  return primary?.name ?? servers.keys().next().value ?? '';
}

/** Returns the server that `firstPrimary` names. */
export function firstPrimaryServer(servers: ReadonlyMap<string, Server>): Server {
  return servers.get(firstPrimary(servers))!;
}

/** initdb accepts only powers of two. */
export function checkSegmentSizes({ findings }: Context, { servers }: Servers): void {
  const odd = [...servers.values()].find(
    ({ settings: { wal_segment_size: bytes } }) => bytes & (bytes - 1),
  );
  const why = 'wal_segment_size must be a power of two, such as 16MB or 64MB';
  if (odd) findings.problem(['servers', odd.group ?? odd.name], why, { atKey: true });
}
