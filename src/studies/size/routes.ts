/** Reconnects a scenario's clients after its servers, HA manager or pooling have changed. */
import type { Current } from './current.ts';
import { entriesAt, freeName, mapAt, remove, type Values } from '../../components/wiring/values.ts';

const clientsOf = (values: Values) => entriesAt(values, 'workload', 'clients').map(([, c]) => c);

/** Returns every map and key that names where connections for writes go. */
function targetsIn(values: Values): [Values, string][] {
  const inSection = (section: string, key: string) =>
    entriesAt(values, section).map(([, entry]): [Values, string] => [entry, key]);
  return [
    ...clientsOf(values).map((group): [Values, string] => [group, 'connect']),
    ...['pgbouncer', 'odyssey'].flatMap((section) => inSection(section, 'server')),
    ...['routing', 'proxysql'].flatMap((section) => inSection(section, 'writes')),
  ];
}

function defaultTarget(values: Values, { primary }: Current): string {
  return 'haproxy' in values ? 'haproxy.primary' : primary.name;
}

/** Whether a `connect` value leads to the primary, directly or through a proxy or pooler. */
function leadsToPrimary(values: Values, current: Current, target: unknown): target is string {
  if (typeof target !== 'string') return false;
  const [section, name] = target.split('.');
  if (name === undefined) return target === current.primary.name;
  const entry = entriesAt(values, section!).find(([key]) => key === name)?.[1];
  if (section === 'dns') return entry?.['readers'] === undefined;
  if (section === 'pgbouncer' || section === 'odyssey')
    return leadsToPrimary(values, current, entry?.['server']);
  return section === 'vip' || name === 'primary' || name === 'rw';
}

/** Replaces the primary's name, and an HAProxy that has lost its manager, by a DNS record. */
export function followPrimary(values: Values, current: Current): void {
  const record = freeName('primary', [...current.run.scenario.dns.keys()]);
  const dropsProxy = 'haproxy' in values && !('patroni' in values);
  const fallback = defaultTarget(values, current);
  const replaced = [current.primary.name, ...(dropsProxy ? ['haproxy.primary'] : [])];
  const isAlone = entriesAt(values, 'servers').length === 1 && !dropsProxy;
  for (const [owner, key] of isAlone ? [] : targetsIn(values)) {
    const target = owner[key] ?? fallback;
    const isReader = dropsProxy && target === 'haproxy.replica';
    if (!isReader && !replaced.includes(target as string)) continue;
    mapAt(values, 'dns', record)['ttl'] = '5s';
    owner[key] = `dns.${record}`;
  }
  if (dropsProxy) remove(values, 'haproxy');
}

/** Puts a PgBouncer in transaction mode, on a small host, in front of the primary. */
export function addPooler(values: Values, current: Current): void {
  const { scenario } = current.run;
  const fallback = defaultTarget(values, current);
  const groups = clientsOf(values).filter((group) =>
    leadsToPrimary(values, current, group['connect'] ?? fallback),
  );
  const routes = entriesAt(values, 'routing').map(([, route]) => route);
  const server = groups[0]?.['connect'] ?? routes[0]?.['writes'] ?? fallback;
  const hardware = mapAt(values, 'hardware');
  const [only, second] = Object.keys(hardware);
  // With a second entry, servers would no longer inherit the only one.
  if (only !== undefined && second === undefined) {
    const owners = [...entriesAt(values, 'servers'), ...entriesAt(values, 'hosts')];
    for (const [, owner] of owners) if (!('host' in owner)) owner['hardware'] ??= only;
  }
  const name = freeName('pooler', [...Object.keys(hardware), ...scenario.hosts.keys()]);
  hardware[name] = { cores: 1, memory: '2GB' };
  const sessions = [...scenario.workload.clients.values()].reduce((n, { count }) => n + count, 0);
  mapAt(values, 'pgbouncer')[name] = {
    server,
    zone: current.primary.zone,
    hardware: name,
    pool_mode: 'transaction',
    max_client_conn: Math.max(100, 2 * sessions),
  };
  for (const group of groups) group['connect'] = `pgbouncer.${name}`;
  for (const route of routes) route['writes'] = `pgbouncer.${name}`;
}

/**
 * Drops removed servers from the scenario's read routing and connection strings, and adds the new
 * ones among `readable` to its read routing. Returns whether the scenario routes reads itself.
 */
export function replaceReaders(values: Values, current: Current, readable: string[]): boolean {
  const { servers, groups } = current.run.scenario;
  const added = readable.filter((name) => !servers.has(name));
  const isGone = (name: unknown) =>
    current.isOneCluster &&
    groups.get(name as string)?.every((each) => !readable.includes(each)) === true &&
    readable.length < servers.size + added.length &&
    !(current.storage === 'rds' && (name as string) in mapAt(values, 'servers'));
  const update = (owner: Values, key: string, more: readonly string[]) => {
    if (owner[key] === undefined) return;
    const before = [owner[key]].flat();
    if (more.length === 0 && !before.some(isGone)) return;
    const after = [...before.filter((name) => !isGone(name)), ...more];
    owner[key] = after.length > 0 ? after : [current.primary.name];
  };
  const routers = [...entriesAt(values, 'routing'), ...entriesAt(values, 'proxysql')];
  const records = entriesAt(values, 'dns').filter(([, record]) => 'readers' in record);
  for (const [, router] of routers) update(router, 'reads', added);
  for (const [, record] of records) update(record, 'readers', added);
  for (const group of clientsOf(values)) {
    const { connect } = group;
    if (typeof connect === 'object') update(connect as Values, 'hosts', []);
    else if (isGone(connect)) group['connect'] = current.primary.name;
    else if (added.length > 0 && isStandby(current, connect))
      group['connect'] = { hosts: [connect, ...added], load_balance_hosts: 'random' };
  }
  return routers.length + records.length > 0;
}

function isStandby({ run: { scenario } }: Current, target: unknown): boolean {
  const members = scenario.groups.get(target as string);
  return members?.every((name) => scenario.servers.get(name)!.standbyOf !== null) === true;
}

/** Spreads the read-only transactions of the primary's clients over `readable`. */
export function routeReads(values: Values, current: Current, readable: string[]): void {
  const fallback = defaultTarget(values, current);
  const routes = new Map<string, string>();
  for (const [name, group] of entriesAt(values, 'workload', 'clients')) {
    const writes = group['connect'] ?? fallback;
    const { run } = current.run.scenario.workload.clients.get(name)!;
    const reads = run.some(({ transaction }) => current.readers.includes(transaction));
    if (!reads || !leadsToPrimary(values, current, writes)) continue;
    const route = routes.get(writes) ?? freeName('reads', [...routes.values()]);
    routes.set(writes, route);
    mapAt(values, 'routing')[route] = { writes, reads: readable };
    group['connect'] = `routing.${route}`;
  }
}
