import { STORE_NAMES, type StoreName, storeKind } from '../../ha/stores/catalog.ts';
import type { Network, Patroni, Server, Store, StoreMember } from '../model.ts';
import { versionText, warnUnused, withDefaults } from './availability.ts';
import { type Context, namedZones, unknownName } from './context.ts';
import type { Hosts } from './hosts.ts';

/** Hints for the `patroni.yml` keys that give the address of the DCS. */
const CLIENT_ELSEWHERE = Object.fromEntries(
  ['host', 'hosts', 'url'].map((each) => [
    each,
    'has no effect here; use `members` to place the DCS nodes',
  ]),
);

/** Resolves the DCS and places its members. The default is etcd. */
export function resolveStore(
  context: Context,
  network: Network,
  servers: ReadonlyMap<string, Server>,
  hosts: Hosts,
  patroni: Patroni | null,
): Store | null {
  const { file, findings } = context;
  const given = STORE_NAMES.filter((name) => file[name] !== undefined);
  if (given.length > 1)
    findings.problem(
      [given[1]!],
      `Patroni can use only one DCS, and this scenario already has ${given[0]}`,
    );
  const name = given[0] ?? (file.patroni === undefined ? null : STORE_NAMES[0]!);
  if (name === null) return null;
  const kind = storeKind(name);
  const section = file[name] ?? {};
  const nested: object = kind.nested === undefined ? {} : (section[kind.nested.name] ?? {});
  warnUnused(context, [name], section, kind.unused, CLIENT_ELSEWHERE);
  const version = versionText(context, [name, 'version'], section.version, kind.version);
  const settings = withDefaults<object>(kind.facts, { ...nested, ...section });
  object(context, name, settings, patroni);
  return { name, version, settings, members: membersOf(context, name, network, servers, hosts) };
}

/** Reports settings, or a Patroni ttl, that the DCS would reject. */
function object(
  { file, findings }: Context,
  name: StoreName,
  settings: object,
  patroni: Patroni | null,
): void {
  const objection = storeKind(name).objection(settings, patroni?.settings.ttl ?? null);
  if (objection === null) return;
  const section: Readonly<Record<string, unknown>> = file[name] ?? {};
  const about = objection.about.find((each) => section[each] !== undefined);
  const path = about === undefined ? [name] : [name, about];
  if (objection.runs) findings.warning(path, objection.why);
  else findings.problem(path, objection.why);
}

interface MemberFile {
  readonly name?: string | undefined;
  readonly zone?: string | undefined;
  readonly host?: string | undefined;
}

function membersOf(
  context: Context,
  store: StoreName,
  network: Network,
  servers: ReadonlyMap<string, Server>,
  hosts: Hosts,
): StoreMember[] {
  const written = context.file[store]?.members ?? defaultMembers(network);
  const names = new Set<string>();
  return written.map((each, i) => {
    const path = [store, 'members', i];
    const member: MemberFile = typeof each === 'string' ? { zone: each } : each;
    const zone = memberZone(context, path, member, typeof each === 'string', network, hosts);
    const name = unusedName(member.name ?? zone, names);
    if (member.name !== undefined && name !== member.name)
      context.findings.problem(path, `another member is already named ${member.name}`);
    names.add(name);
    if (member.host !== undefined) {
      const host = hosts.find([...path, 'host'], member.host);
      return { name, zone: host?.zone ?? zone, host: member.host };
    }
    const neighbour = [...servers.values()].find((server) => server.zone === zone);
    const taken = [...names].filter((other) => other !== name && other.startsWith(zone));
    if (neighbour !== undefined && taken.length === 0) return { name, zone, host: neighbour.host };
    return { name, zone, host: hosts.place(path, { zone }, `${store}.${name}`).name };
  });
}

function memberZone(
  context: Context,
  path: (string | number)[],
  member: MemberFile,
  isZone: boolean,
  network: Network,
  hosts: Hosts,
): string {
  if (member.host !== undefined && member.zone === undefined)
    return hosts.all().get(member.host)?.zone ?? hosts.zone(path, undefined);
  const zone = member.zone ?? (network.zones.has(member.name ?? '') ? member.name : undefined);
  if (!isZone) return hosts.zone(path, zone);
  if (zone !== undefined && network.zones.has(zone)) return zone;
  unknownName(context, path, zone ?? '', 'a zone', namedZones(context));
  return hosts.zone(path, undefined);
}

/** The default is three members, spread over the available zones. */
function defaultMembers(network: Network): MemberFile[] {
  const zones = [...network.zones.keys()];
  return [0, 1, 2].map((i) => ({ zone: zones[i % zones.length]! }));
}

function unusedName(wanted: string, names: ReadonlySet<string>): string {
  if (!names.has(wanted)) return wanted;
  let number = 2;
  while (names.has(`${wanted}-${number}`)) number++;
  return `${wanted}-${number}`;
}
