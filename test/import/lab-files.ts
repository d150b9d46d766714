/** Draws clusters, and lays out the files that the lab writes for them as a user's folder might. */
import { basename } from 'node:path';
import { stringify } from 'yaml';
import type { Random } from '../../src/kernel/index.ts';
import { planOf } from '../../validation/rehearse/plan/plan.ts';
import { runOf } from '../../validation/rehearse/rehearsal.ts';

export type Files = Record<string, string>;

type Manager = 'patroni' | 'repmgr' | 'pg_auto_failover';

const INSTALLED = { folders: [], pathOf: (name) => `/bin/${name}`, wordsOf: (name) => [name] };
/** Members, hosts, services and backends all draw from these, so equal names mean nothing. */
const NAMES = ['ash', 'elm', 'fir', 'oak', 'yew'];

const pick = <Item>(random: Random, ...items: Item[]) =>
  items[Math.floor(random.uniform() * items.length)];

function drawNames(random: Random): string[] {
  const ranks = new Map(NAMES.map((name) => [name, random.uniform()]));
  return NAMES.toSorted((a, b) => ranks.get(a) - ranks.get(b));
}

export function drawCluster(random: Random, manager: Manager, more = {}) {
  const any = (...items) => pick(random, ...items);
  const [primary, ...standbys] = drawNames(random).slice(0, any(2, 3, 4));
  const byStandby = (draw) => Object.fromEntries(standbys.map((name) => [name, draw()]));
  const tags = () => any({}, { nofailover: true }, { nosync: true }, { failover_priority: 3 });
  const isPatroni = manager === 'patroni';
  const isPooled = isPatroni && any(true, false);
  const sections = isPatroni
    ? {
        patroni: {
          ttl: any(30, 45),
          loop_wait: any(5, 10),
          synchronous_mode: any('on', 'off'),
          failsafe_mode: any(true, false),
          use_pg_rewind: any(true, false),
        },
        etcd: { members: ['a', 'b', 'c'] },
        // The lab always writes this `global` and this `auth_type`.
        haproxy: {
          global: { maxconn: 200 },
          inter: any('1s', '3s'),
          fall: any(2, 3),
          ...any({}, { backup: standbys.slice(-1) }),
        },
        ...(isPooled && {
          pgbouncer: {
            main: { server: 'haproxy.primary', auth_type: 'any', default_pool_size: any(7, 30) },
          },
        }),
      }
    : manager === 'pg_auto_failover'
      ? {
          pg_auto_failover: {
            nodes: byStandby(() => ({
              candidate_priority: any(0, 50, 90),
              replication_quorum: any(true, false),
            })),
          },
        }
      : {
          repmgr: {
            ...any({}, { witness: {} }),
            failover: 'automatic',
            reconnect_attempts: any(2, 4),
            nodes: byStandby(() => ({ priority: any(0, 50, 90) })),
          },
        };
  const direct = { hosts: 'all', target_session_attrs: 'read-write' };
  const connect = isPooled ? 'pgbouncer.main' : isPatroni ? 'haproxy.primary' : direct;
  return runOf({
    duration: '20s',
    network: { zones: { a: 'us-east-1', b: 'us-east-1', c: 'us-east-1' } },
    ...(manager !== 'pg_auto_failover' && {
      postgresql: { synchronous_commit: any('on', 'local'), wal_sender_timeout: any('20s', '60s') },
    }),
    servers: {
      [primary]: {},
      ...byStandby(() => ({ standby_of: primary, ...(isPatroni && { tags: tags() }) })),
    },
    workload: { clients: { app: { run: 'simple-update', connect } } },
    ...sections,
    ...more,
  }).scenario;
}

/** A host of the lab that has configuration files. */
export interface Host {
  readonly address: string;
  readonly service: string;
  readonly files: Files;
  /** The `pg_autoctl create` that the lab runs there. */
  readonly create?: string;
}

/** Returns the lab's files by host. Services, backends and, if wanted, hosts get drawn names. */
export function labHosts(scenario, random: Random, namesHosts: boolean): Host[] {
  const { hosts, setup, servers } = planOf(scenario, INSTALLED);
  const [domains, services, backends] = [0, 1, 2].map(() => drawNames(random));
  const indexOf = ({ name }) => servers.findIndex(({ host }) => host === name);
  const addressOf = (host) =>
    namesHosts ? `${domains[indexOf(host)] ?? `h${host.number}`}.example` : host.address;
  const addresses = new Map(hosts.map((host) => [host.address, addressOf(host)]));
  const readdress = (text: string) =>
    text.replaceAll(/\d+(?:\.\d+){3}/g, (address) => addresses.get(address) ?? address);
  const commands = setup.flatMap(Object.values).filter((each) => each?.words?.[1] === 'create');
  return hosts.flatMap((host) => {
    const service = services[indexOf(host)] ?? `s${host.number}`;
    const create = commands.find((each) => each.host === host.name)?.words.join(' ');
    if (create)
      return [{ address: addressOf(host), service, files: {}, create: readdress(create) }];
    const files: Files = {};
    for (const { kind, path, text } of setup) {
      if (kind !== 'append' || !path.startsWith(`${host.home}/`) || /ctl|hba/.test(path)) continue;
      const renamed = readdress(text).replaceAll(/^server \S+/gm, () => `server ${backends.pop()}`);
      files[basename(path)] = (files[basename(path)] ?? '') + renamed;
    }
    return Object.keys(files).length > 0 ? [{ address: addressOf(host), service, files }] : [];
  });
}

function byHost(hosts: readonly Host[]): Files {
  return Object.fromEntries(
    hosts.flatMap(({ service, files }) =>
      Object.entries(files).map(([name, text]) => [`${service}/${name}`, text]),
    ),
  );
}

/** Returns a service for each file of a host. `keysFor` adds its mounts and its network. */
function servicesOf(
  { service, files, create }: Host,
  keysFor: (file: string, tool: string) => object,
) {
  const node = { image: 'own', restart: 'always' };
  if (create) return [[service, { ...node, ...keysFor('data', ''), command: create }]];
  if ('repmgr.conf' in files) {
    const [own, server] = [keysFor('repmgr.conf', 'repmgrd -f'), keysFor('postgresql.conf', 'cp')];
    const install = `${server.command ?? 'cp /conf/postgresql.conf'} /data`;
    const command = ['sh', '-c', `${install} && ${own.command ?? 'repmgrd -f /conf/repmgr.conf'}`];
    return [[service, { ...node, ...own, command, volumes: [...own.volumes, ...server.volumes] }]];
  }
  return Object.keys(files).map((file, index) => {
    const [tool] = file.split('.');
    const keys = { image: tool, command: `${tool} /conf/${file}`, restart: 'always' };
    return [index === 0 ? service : `${service}-${tool}`, { ...keys, ...keysFor(file, tool) }];
  });
}

const composeOf = (services) => stringify({ services: Object.fromEntries(services) });

function inOneProject(hosts: readonly Host[], keysFor): Files {
  const services = hosts.toReversed().flatMap((host) =>
    servicesOf(host, (file, tool) => ({
      networks: { lab: { aliases: [host.address] } },
      ...keysFor(`${host.service}/${file}`, file, tool),
    })),
  );
  return { ...byHost(hosts), 'compose.yml': composeOf(services) };
}

function withProject(host: Host): Host {
  const services = servicesOf(host, (file) => ({
    network_mode: 'host',
    volumes: [`./${file}:/conf/${file}`],
  }));
  return { ...host, files: { ...host.files, 'compose.yml': composeOf(services) } };
}

function isManaged({ files, create }: Host): boolean {
  return 'patroni.yml' in files || 'repmgr.conf' in files || create !== undefined;
}

export const LAYOUTS: Record<string, (hosts: readonly Host[]) => Files> = {
  'a folder for each host': byHost,
  'a Compose file for each host': (hosts) => byHost(hosts.map(withProject)),
  'the same Compose file on each host': (hosts) =>
    byHost(
      hosts.map((host) => {
        const service = isManaged(host) ? 'db' : host.service;
        return { ...host, files: withProject({ ...host, service }).files };
      }),
    ),
  'a Compose file for one host': (hosts) => {
    const first = hosts.find(isManaged);
    return byHost(hosts.map((host) => (host === first ? withProject(host) : host)));
  },
  'one machine that mounts files': (hosts) =>
    inOneProject(hosts, (path, file) => ({ volumes: [`./${path}:/conf/${file}`] })),
  'one machine that mounts the folder': (hosts) =>
    inOneProject(hosts, (path, _, tool) => ({
      volumes: ['./:/conf'],
      command: `${tool} /conf/${path}`,
    })),
};
