import { parseCheck } from '../../ha/patroni/rest.ts';
import { unknownWord, WORDS } from '../../routing/agent-reply.ts';
import { IDLE_SHARE } from '../../routing/haproxy-agent.ts';
import {
  HAPROXY_FACTS,
  HAPROXY_GLOBAL_UNUSED,
  HAPROXY_UNUSED,
  type HaproxySettings,
  type Stickiness,
} from '../../routing/haproxy-settings.ts';
import { parseStickTable } from '../../routing/stick-table.ts';
import { HA_MANAGER_ADDRESSES } from '../ha-manager-model.ts';
import type { ConnectTarget, Haproxy, LibpqTarget, Pooler, Route, Server } from '../model.ts';
import { naturalEntries } from '../natural.ts';
import type { Path } from '../problem.ts';
import type { ScenarioFile } from '../schema/root.ts';
import { PGBOUNCER_FACTS } from '../schema/routes.ts';
import { nearest } from '../suggest.ts';
import { warnUnused, withDefaults } from './availability.ts';
import { type Context, unknownName } from './context.ts';
import type { Hosts } from './hosts.ts';
import type { Servers } from './servers.ts';

/** Hints for haproxy.cfg keywords that are written differently in a scenario. */
const HAPROXY_ELSEWHERE: Readonly<Record<string, string>> = {
  option:
    'has no effect here; put httpchk, redispatch, persist and allbackups directly under `haproxy`',
};

/** Resolves HAProxy. If it is placed in a zone rather than on a host, it is cost-free. */
export function resolveHaproxy(context: Context, servers: Servers, hosts: Hosts): Haproxy | null {
  const given = context.file.haproxy;
  if (given === undefined) return null;
  const { global = {}, frontend = {}, defaults = {} } = given;
  warnUnused(context, ['haproxy'], given, HAPROXY_UNUSED, HAPROXY_ELSEWHERE);
  warnUnused(context, ['haproxy', 'defaults'], defaults, HAPROXY_UNUSED, HAPROXY_ELSEWHERE);
  warnUnused(context, ['haproxy', 'frontend'], frontend, HAPROXY_UNUSED, HAPROXY_ELSEWHERE);
  warnUnused(context, ['haproxy', 'global'], global, HAPROXY_GLOBAL_UNUSED);
  const settings = withDefaults<HaproxySettings>(HAPROXY_FACTS, {
    'spread-checks': global['spread-checks'],
    ...ofSection({ ...defaults, maxconn: undefined }), // there it applies to a frontend
    ...ofSection(given),
  });
  const check = parseCheck(settings.httpchk!);
  if (typeof check === 'string') context.findings.problem(['haproxy', 'httpchk'], check);
  const targets = new Targets(context, servers);
  const { backup = [] } = given;
  if (backup.length === 0 && settings['on-marked-up'] !== 'none') {
    const why = 'applies to backup servers, but `backup` lists none';
    context.findings.warning(['haproxy', 'on-marked-up'], why, { atKey: true });
  }
  const backups = backup.flatMap((each, i) => targets.servers(['haproxy', 'backup', i], each));
  const weights = naturalEntries(given.weight ?? {}).flatMap(([each, weight]) => {
    const members = targets.servers(['haproxy', 'weight', each], each);
    return members.map((member) => [member, weight] as const);
  });
  const place = proxyPlace(['haproxy'], given, hosts);
  const { 'agent-check': agentLine = null } = given;
  const limits = {
    global: clientLimit(global),
    frontend: clientLimit({ ...defaults, ...frontend }),
  };
  const more = { ...limits, stick: stickiness(context, given) };
  const spec = {
    ...place,
    settings: { ...settings, ...more },
    backups,
    agentLine,
    weights: new Map(weights),
  };
  if (agentLine !== null) checkAgents(context, agentLine, servers, spec.weights);
  return spec;
}

interface HaproxyLines extends Readonly<Record<string, unknown>> {
  readonly 'default-server'?: object | undefined;
}

/** Merges `default-server` under the section's own settings. */
function ofSection({ 'default-server': servers, ...own }: HaproxyLines) {
  return { ...servers, ...own };
}

function clientLimit({ maxconn }: { readonly maxconn?: number | undefined }) {
  return maxconn === undefined ? undefined : { maxconn };
}

/** Validates the agent check reply, and checks whether it would take servers out of service. */
function checkAgents(
  context: Context,
  line: string,
  { servers }: Servers,
  weights: Haproxy['weights'],
): void {
  const path = ['haproxy', 'agent-check'];
  checkAgentLine(context, path, line);
  const isShare = line.includes(IDLE_SHARE) || /\b\d\d?%/.test(line);
  const light = [...servers.keys()].find((each) => !weights.has(each));
  if (!isShare || light === undefined) return;
  const why =
    `excludes ${light}: any percentage below 100% of its weight of 1 rounds to 0; use a ` +
    'weight of 100';
  context.findings.warning(path, why);
}

/** Validates an agent reply. `idle%` stands for the host's idle CPU percentage. */
export function checkAgentLine(context: Context, path: Path, line: string): void {
  const wrong = unknownWord(line.replaceAll(IDLE_SHARE, '1%'));
  if (wrong === undefined && line.trim() !== '') return;
  const why = `${wrong ?? 'nothing'} is not a valid HAProxy agent reply`;
  context.findings.problem(path, why, { nearest: nearest(wrong ?? '', [...WORDS, IDLE_SHARE]) });
}

function stickiness(
  context: Context,
  given: NonNullable<ScenarioFile['haproxy']>,
): Stickiness | null {
  const { 'stick on': on, 'stick-table': text } = given;
  if (on === undefined && text === undefined) return null;
  const unpaired = text === undefined ? 'stick on' : 'stick-table';
  const table = text === undefined ? null : parseStickTable(text);
  if (table === null || on === undefined) {
    const why = 'has no effect alone; set both `stick-table` and `stick on`';
    context.findings.problem(['haproxy', unpaired], why, { atKey: true });
    return null;
  }
  if (typeof table !== 'string') return { on, table };
  context.findings.problem(['haproxy', 'stick-table'], table);
  return null;
}

function proxyPlace(
  path: Path,
  given: { readonly zone?: string | undefined; readonly host?: string | undefined },
  hosts: Hosts,
): { zone: string; host: string | null } {
  if (given.host === undefined) return { zone: hosts.zone(path, given.zone), host: null };
  const host = hosts.find([...path, 'host'], given.host);
  return { zone: host?.zone ?? hosts.zone(path, given.zone), host: given.host };
}

/** Resolves the PgBouncer pools. Each gets a dedicated host unless it names one. */
export function resolvePoolers(
  context: Context,
  servers: Servers,
  hosts: Hosts,
): ReadonlyMap<string, Pooler> {
  const targets = new Targets(context, servers);
  return new Map(
    naturalEntries(context.file.pgbouncer ?? {}).map(([name, given]): [string, Pooler] => {
      const path = ['pgbouncer', name];
      const host = hosts.place(path, given, `pgbouncer.${name}`);
      const target = targets.read([...path, 'server'], given.server);
      const settings = withDefaults<Pooler['settings']>(PGBOUNCER_FACTS, given);
      const processes = given.processes ?? 1;
      return [name, { name, zone: host.zone, host: host.name, target, processes, settings }];
    }),
  );
}

/** Resolves the read/write routes. */
export function resolveRouting(context: Context, servers: Servers): ReadonlyMap<string, Route> {
  const targets = new Targets(context, servers);
  return new Map(
    naturalEntries(context.file.routing ?? {}).map(([name, given]): [string, Route] => {
      const path = ['routing', name];
      const writes = given.writes ?? firstPrimary(servers.servers);
      const route: Route = {
        name,
        writes: targets.read([...path, 'writes'], writes),
        reads: (given.reads ?? [...servers.servers.keys()]).flatMap((each, i) =>
          targets.servers([...path, 'reads', i], each),
        ),
        balance: given.balance ?? 'random',
        readYourWrites: readYourWrites(given.read_your_writes),
        maxLag: given.max_lag ?? null,
      };
      return [name, route];
    }),
  );
}

type ReadYourWrites = NonNullable<ScenarioFile['routing']>[string]['read_your_writes'];

function readYourWrites(given: ReadYourWrites): Route['readYourWrites'] {
  if (typeof given === 'object') return { kind: 'window', window: given.window };
  return { kind: given ?? 'none' };
}

/** The first primary in natural order; with an HA manager, the primary of its cluster. */
export function firstPrimary(servers: ReadonlyMap<string, Server>): string {
  const primary = [...servers.values()].find((s) => s.standbyOf === null && !s.isUnmanaged);
  return primary?.name ?? servers.keys().next().value ?? '';
}

type LibpqFile = Exclude<
  NonNullable<NonNullable<ScenarioFile['workload']['clients']>[string]['connect']>,
  string
>;

const ENDPOINT =
  "define a managed database's endpoint as a DNS record, such as dns: {endpoint: {ttl: 5s}}, " +
  'and connect to dns.endpoint';

const SECTIONS = ['pgbouncer', 'routing', 'proxysql', 'dns', 'vip'] as const;

/** Resolves the connection targets of clients, poolers and routes. */
export class Targets {
  private readonly context: Context;
  private readonly known: Servers;

  constructor(context: Context, servers: Servers) {
    this.context = context;
    this.known = servers;
  }

  /** Resolves one name: a server, a group, or `section.component`. */
  read(path: Path, text: string): ConnectTarget {
    const members = this.known.groups.get(text);
    if (members !== undefined)
      return members.length === 1 && members[0] === text
        ? { kind: 'server', server: text }
        : { kind: 'group', group: text, servers: members };
    const [section, name, ...rest] = text.split('.');
    if (rest.length === 0 && name !== undefined) {
      const found = this.component(section!, name);
      if (found !== undefined) return found;
    }
    if (name !== undefined && this.isAbsent(section!))
      this.context.findings.problem(path, `needs a \`${section}\` section`);
    else if (section === 'rds' || section === 'aurora')
      this.context.findings.problem(path, `is not a known target: ${ENDPOINT}`);
    else unknownName(this.context, path, text, 'a connection target', this.names());
    return { kind: 'server', server: firstPrimary(this.known.servers) };
  }

  private component(section: string, name: string): ConnectTarget | undefined {
    const { file } = this.context;
    if (section === 'haproxy' && file.haproxy !== undefined)
      return name === 'primary' || name === 'replica'
        ? { kind: 'haproxy', frontend: name }
        : undefined;
    if (this.services().includes(`${section}.${name}`))
      return { kind: 'service', name: `${section}.${name}` };
    const kind = SECTIONS.find((each) => each === section);
    if (kind === undefined || !Object.hasOwn(file[kind] ?? {}, name)) return undefined;
    if (kind === 'pgbouncer') return { kind, pool: name };
    if (kind === 'routing') return { kind, route: name };
    return { kind, name };
  }

  /** Whether `section` is a valid kind of target that the file does not define. */
  private isAbsent(section: string): boolean {
    const sections = ['haproxy', ...SECTIONS, ...Object.keys(HA_MANAGER_ADDRESSES)];
    return sections.includes(section) && !(section in this.context.file);
  }

  /** Returns the endpoints that the HA manager maintains. */
  private services(): string[] {
    const { file } = this.context;
    return Object.entries(HA_MANAGER_ADDRESSES).flatMap(([section, names]) =>
      file[section as keyof ScenarioFile] === undefined
        ? []
        : names.map((name) => `${section}.${name}`),
    );
  }

  /** Returns all valid target names, for suggestions. */
  private names(): string[] {
    const { file } = this.context;
    const components = SECTIONS.flatMap((section) =>
      naturalEntries<unknown>(file[section] ?? {}).map(([name]) => `${section}.${name}`),
    );
    const frontends = file.haproxy === undefined ? [] : ['haproxy.primary', 'haproxy.replica'];
    return [...this.known.groups.keys(), ...frontends, ...this.services(), ...components];
  }

  /** Returns the servers that a name refers to. */
  servers(path: Path, name: string): readonly string[] {
    const members = this.known.groups.get(name);
    if (members !== undefined) return members;
    unknownName(this.context, path, name, 'a server', this.known.groups.keys());
    return [];
  }

  /** Resolves one host of a connection string to servers or to an endpoint name. */
  private hosts(path: Path, name: string): readonly string[] {
    const [section, own] = name.split('.');
    const found = own === undefined ? undefined : this.component(section!, own);
    const isAddress =
      found !== undefined && ['haproxy', 'dns', 'vip', 'service'].includes(found.kind);
    return isAddress ? [name] : this.servers(path, name);
  }

  /** Resolves a multi-host libpq connection string. */
  libpq(path: Path, given: LibpqFile): LibpqTarget {
    const all = given.hosts.length === 1 && given.hosts[0] === 'all';
    const isAll = all && !this.known.groups.has('all');
    const hosts = isAll
      ? [...this.known.servers.keys()]
      : given.hosts.flatMap((each, i) => this.hosts([...path, 'hosts', i], each));
    return {
      kind: 'hosts',
      hosts,
      target_session_attrs: given.target_session_attrs ?? 'any',
      load_balance_hosts: given.load_balance_hosts ?? 'disable',
      one_host_per_attempt: given.one_host_per_attempt ?? false,
      connect_timeout: given.connect_timeout || null,
      tcp_user_timeout: given.tcp_user_timeout || null,
      keepalives: given.keepalives ?? true,
      keepalives_idle: given.keepalives_idle || null,
      keepalives_interval: given.keepalives_interval || null,
      keepalives_count: given.keepalives_count || null,
      sslmode: given.sslmode ?? 'prefer',
      sslnegotiation: given.sslnegotiation ?? 'postgres',
    };
  }
}
