/** Draws a healthy scenario into which a cause can be planted, and harmless faults beside it. */
import { type Choices, onceIn, oneOf } from '../../src/testing/choices.ts';

export const MANAGERS = [
  'none',
  'patroni',
  'repmgr',
  'pg_auto_failover',
  'cloudnative_pg',
] as const;
export const ROUTES = ['direct', 'hosts', 'haproxy', 'pgbouncer', 'vip', 'dns'] as const;

export type Manager = (typeof MANAGERS)[number];
export type Route = (typeof ROUTES)[number];

/** Limits the drawn scenario to those in which a cause has an effect. */
export interface Needs {
  readonly managers?: readonly Manager[];
  readonly routes?: readonly Route[];
  /** Whether commits wait for pg2. It is drawn if absent. */
  readonly isSynchronous?: boolean;
}

/**
 * A scenario as plain values, which a row changes in place. The primary pg1 is in zone a, its
 * standby pg2 in b, the standby `spare`, which serves no client, in d, and the clients `app` in
 * `web`. Proxies are in `edge`, and the DCS members e1 to e3 have their own hosts in zone c.
 */
export interface Drawn {
  readonly scenario;
  /** The group `app` of `scenario.workload.clients`, which writes. */
  readonly app;
  readonly manager: Manager;
  readonly route: Route;
  /** The second at which a planted fault should begin. */
  readonly at: number;
  readonly choices: Choices;
}

const ZONES = ['a', 'b', 'c', 'd', 'web', 'edge'];
const DCS_HOSTS = ['e1', 'e2', 'e3'];

/** The sections of each manager, with timeouts that let a failover fit into a short run. */
const SECTIONS: Record<Manager, () => object> = {
  none: () => ({}),
  patroni: () => ({
    patroni: { version: '3.1', ttl: 6, loop_wait: 1, retry_timeout: 2 },
    etcd: { members: DCS_HOSTS.map((name) => ({ name, host: name })) },
  }),
  repmgr: () => ({
    repmgr: {
      failover: 'automatic',
      witness: { zone: 'c' },
      reconnect_attempts: 2,
      reconnect_interval: 1,
    },
  }),
  pg_auto_failover: () => ({ pg_auto_failover: { monitor: { zone: 'c' } } }),
  cloudnative_pg: () => ({ cloudnative_pg: { zone: 'c' } }),
};

/** Adds the sections of a route, and returns the value of `connect`. */
const CONNECTS: Record<Route, (scenario, manager: Manager) => unknown> = {
  direct: () => 'pg1',
  hosts: () => ({
    hosts: ['pg1', 'pg2', 'spare'],
    target_session_attrs: 'read-write',
    connect_timeout: 2,
    tcp_user_timeout: 3000,
  }),
  haproxy(scenario) {
    const checks = { inter: '1s', fall: 2, rise: 1, 'on-marked-down': 'shutdown-sessions' };
    scenario.haproxy = { zone: 'edge', ...checks };
    return 'haproxy.primary';
  },
  pgbouncer(scenario, manager) {
    const server = manager === 'patroni' ? CONNECTS.haproxy(scenario, manager) : 'pg1';
    scenario.pgbouncer = { main: { zone: 'edge', server, pool_mode: 'transaction' } };
    return 'pgbouncer.main';
  },
  vip(scenario) {
    scenario.vip = { main: {} };
    return 'vip.main';
  },
  dns(scenario) {
    scenario.dns = { main: { ttl: '2s' } };
    return 'dns.main';
  },
};

function suits(route: Route, manager: Manager): boolean {
  if (route === 'haproxy' || route === 'vip') return manager === 'patroni';
  return route !== 'dns' || manager !== 'none';
}

export function drawHealthy(choices: Choices, needs: Needs = {}): Drawn {
  const { managers = MANAGERS, routes = ROUTES } = needs;
  const possible = managers.filter((each) => routes.some((route) => suits(route, each)));
  const usual = possible.filter((each) => each === 'none' || each === 'patroni');
  const manager = oneOf(choices, [...possible, ...usual]);
  const route = oneOf(
    choices,
    routes.filter((each) => suits(each, manager)),
  );
  const at = choices.integer(30, 60) / 10;
  const tags = manager === 'patroni' && { tags: { nofailover: true, nosync: true } };
  const scenario = {
    seed: choices.integer(1, 1_000_000),
    duration: `${choices.integer(18, 22)}s`,
    warmup: '1s',
    network: { zones: Object.fromEntries(ZONES.map((zone) => [zone, 'us-east-1'])) },
    hardware: { db: { cores: oneOf(choices, [2, 4, 8]), memory: '4GB' } },
    hosts: Object.fromEntries(
      [...DCS_HOSTS, 'idle'].map((name) => [name, { zone: 'c', hardware: 'db' }]),
    ),
    postgresql: { wal_log_hints: 'on' },
    servers: {
      pg1: { zone: 'a', hardware: 'db' },
      pg2: { zone: 'b', hardware: 'db', standby_of: 'pg1' },
      spare: { zone: 'd', hardware: 'db', standby_of: 'pg1', ...tags },
    },
    ...SECTIONS[manager](),
    workload: { pgbench: { scale: 1 }, transactions: {}, clients: {} },
    faults: [],
  };
  if (needs.isSynchronous ?? onceIn(choices, 3)) makeSynchronous(scenario, manager);
  const app = {
    zone: 'web',
    count: choices.integer(3, 8),
    rate: `${choices.integer(8, 30)}/s`,
    run: oneOf(choices, ['simple-update', { 'simple-update': 2, 'select-only': 1 }]),
    connect: CONNECTS[route](scenario, manager),
    ...(onceIn(choices, 3) && { socket_timeout: '2s' }),
  };
  scenario.workload.clients = { app };
  return { scenario, app, manager, route, at, choices };
}

/** The other managers choose their own synchronous standbys, or have none. */
function makeSynchronous(scenario, manager: Manager): void {
  if (manager === 'patroni') scenario.patroni.synchronous_mode = true;
  else if (manager === 'none')
    scenario.servers.pg1.postgresql = { synchronous_standby_names: 'pg2' };
}

/** Adds two faults that harm no client: one before or with the planted cause, and one after it. */
export function addDecoys(drawn: Drawn): void {
  addDecoy(drawn, [-1.5, -0.2, 0]);
  addDecoy(drawn, [0.2, 1, 3]);
}

function addDecoy({ scenario, manager, at, choices }: Drawn, offsets: readonly number[]): void {
  const anywhere = [
    { power_off: 'idle' },
    { partition: [['idle'], ['a', 'web']] },
    { slow_network: { between: [['idle'], ['a']], delay: '200ms' } },
    { packet_loss: { between: [['idle'], ['web']], loss: '50%' } },
    { slow_disk: { target: 'idle', factor: 50 } },
    { disk_full: 'idle' },
    { connection_storm: { target: 'spare', count: 5 } },
    { cancel_queries: 'spare' },
    { clock_jump: { target: 'idle', by: '5s' } },
  ];
  // Other managers may promote `spare`, or wait for it.
  const onSpare = [
    { power_off: 'spare' },
    { crash: 'spare' },
    { pause: 'spare' },
    { restart: 'spare' },
    { zone_outage: 'd' },
    { partition: [['d'], ['a', 'b']] },
    { slow_disk: { target: 'spare', factor: 50 } },
  ];
  const decoy = oneOf(choices, [
    ...anywhere,
    ...(manager === 'none' || manager === 'patroni' ? [...onSpare, ...onSpare] : []),
    ...(manager === 'patroni' ? [{ crash: 'spare.patroni' }] : []),
  ]);
  const offset = oneOf(choices, offsets);
  const place = onceIn(choices, 2) ? 0 : scenario.faults.length;
  scenario.faults.splice(place, 0, { at: `${(at + offset).toFixed(1)}s`, ...decoy });
}
