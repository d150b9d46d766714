/** The members of the DCS among the services of a Compose file. */
import { ETCD_FACTS } from '../../../ha/stores/etcd.ts';
import { parseSetting } from '../../../postgres/guc/settings.ts';
import { ETCD_KEYS } from '../../../unmodelled/dcs.ts';
import type { Draft, DraftMap } from '../../draft.ts';
import { listOf } from '../../notes.ts';
import { MOST_SERVERS, type PlatformDcs } from '../cluster.ts';
import { classified, reportUnread, type UnreadKey } from '../unread-keys.ts';
import { optionOf } from './commands.ts';
import { hostOf } from './mentions.ts';
import type { DcsRole, Service } from './services.ts';

const KINDS: readonly DcsRole[] = ['etcd', 'consul', 'zookeeper'];

/** Returns the DCS with its services, if there is one. Patroni may come from another file. */
export function readDcs(
  services: readonly Service[],
  source: string,
  draft: Draft,
): (PlatformDcs & { readonly services: readonly Service[] }) | undefined {
  const variables = services
    .filter(({ role }) => role === 'patroni')
    .flatMap(({ environment }) => [...environment.keys()])
    .join();
  const present = KINDS.filter((each) => services.some(({ role }) => role === each));
  const kind = present.find((each) => variables.includes(each.toUpperCase())) ?? present[0];
  if (kind === undefined) return undefined;
  const all = services.filter(({ role }) => role === kind);
  const members = votersOf(kind, all);
  if (members.length === 0) return undefined;
  const containers = members.flatMap(({ name, replicas }) =>
    Array.from({ length: Math.min(replicas, MOST_SERVERS) }, () => name),
  );
  const peers = kind === 'etcd' ? peersOf(members[0]!) : [];
  const unmatched = peers.filter((peer) => !members.some((each) => isPeer(each, peer)));
  const outside = unmatched.slice(0, Math.max(0, peers.length - containers.length));
  if (outside.length > 0) {
    const names = listOf(outside.map(([name]) => name));
    const text = `etcd's initial cluster also has ${names}, which no service here runs`;
    draft.notes.warning(
      source,
      `${text}; each runs beside the server at its address, or alone`,
      'none',
    );
    containers.push(...outside.map(([name]) => name));
  }
  const settings: DraftMap = {};
  for (const fact of kind === 'etcd' ? ETCD_FACTS : []) {
    const value = etcdOption(members[0]!, fact.name);
    if (value !== undefined && parseSetting(fact, value).ok) settings[fact.name] = value;
  }
  if (kind === 'etcd') reportUnread(draft.notes, source, members.flatMap(unreadFlagsOf));
  const relays = all.filter(isRelay).map(({ name }) => name);
  if (relays.length > 0) {
    const harm = 'a Patroni that reaches the DCS only through one loses it when that stops';
    draft.notes.leftOver(source, {
      kind: 'delay',
      name: 'relays',
      what: `${listOf(relays)} only relay to ${kind}, and are left out; ${harm}`,
    });
  }
  const remote = new Map(outside);
  const used = all.filter((each) => members.includes(each) || isRelay(each));
  return { source, kind, size: containers.length, containers, remote, settings, services: used };
}

/** Leaves out relays, and the members of other etcd clusters than that of the first. */
function votersOf(kind: DcsRole, all: readonly Service[]): Service[] {
  const voters = all.filter((each) => !isRelay(each));
  if (kind !== 'etcd' || voters.length === 0) return voters;
  const first = peersOf(voters[0]!).map(([name]) => name);
  return voters.filter((each) => {
    const own = peersOf(each);
    return first.length === 0 || own.length === 0 || own.some(([name]) => first.includes(name));
  });
}

/** Whether a service passes requests on without voting: a proxy of etcd, or a client of Consul. */
function isRelay({ role, command, environment }: Service): boolean {
  if (role === 'etcd') return command.includes('grpc-proxy') || command.includes('gateway');
  if (role !== 'consul') return false;
  const text = `${command.join(' ')} ${environment.get('CONSUL_LOCAL_CONFIG') ?? ''}`;
  return /-join\b/.test(text) && !/(?:^| )-+(?:server|dev|config-)|"server":\s*true/.test(text);
}

function unreadFlagsOf({ command }: Service): UnreadKey[] {
  // The options before the program's name belong to a shell.
  const words = command.slice(command.findLastIndex((word) => /(?:^|\/)etcd$/.test(word)) + 1);
  const flags = words.flatMap((word, index) => {
    const [, name, own] = /^--?([a-z][a-z\d-]{2,})(?:=(.*))?$/.exec(word) ?? [];
    const next = words[index + 1] ?? '-';
    const isUnread = name !== undefined && ETCD_FACTS.every((fact) => fact.name !== name);
    return isUnread ? [[name, own ?? (next.startsWith('-') ? 'true' : next)] as const] : [];
  });
  return classified(flags, ETCD_KEYS, '--');
}

function etcdOption({ command, environment }: Service, name: string): string | undefined {
  const variable = `ETCD_${name.toUpperCase().replaceAll('-', '_')}`;
  return optionOf(command, `--${name}`, `-${name}`) ?? environment.get(variable);
}

/** Returns the name and the host of each member in etcd's `initial-cluster`. */
function peersOf(service: Service): [name: string, host: string][] {
  const entries = (etcdOption(service, 'initial-cluster') ?? '').matchAll(/([\w.-]+)=([^,]+)/g);
  return [...new Map([...entries].map(([, name, url]) => [name!, hostOf(url!)]))];
}

function isPeer(service: Service, [name, host]: readonly [string, string]): boolean {
  return service.aliases.includes(host) || etcdOption(service, 'name') === name;
}
