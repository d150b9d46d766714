/** Puts PgBouncer in transaction mode between the application and each of its targets. */
import { findInstance, type Instance } from '../../hardware/presets/instances.ts';
import { GIB } from '../../hardware/sizes.ts';
import type { Scenario } from '../../scenario/model.ts';
import { parseCount } from '../../scenario/units.ts';
import { addSmallHost, instanceFor, SELF_MANAGED, smallHost } from './hosting.ts';
import { routesIn } from './replica.ts';
import { type Addition, CannotWire, type PoolLimits } from './rules.ts';
import { entriesAt, mapAt } from './values.ts';
import type { Wiring } from './wiring.ts';

const HARDWARE = 'pooler';
const MEMORY_BYTES = 2 * GIB;
const DEFAULT_CORES = 4;

/** PgBouncer's own defaults would keep it waiting on a dead primary for minutes. */
export const FAILOVER_SETTINGS = {
  server_connect_timeout: 2,
  server_login_retry: 1,
  dns_max_ttl: 5,
  tcp_user_timeout: 5000,
  tcp_keepidle: 2,
  tcp_keepintvl: 1,
};

/** Keeps a pooler from sending every other connection through a spare in another zone. */
export const FIRST_HOST_FIRST = { load_balance_hosts: 'disable' };

export const pooler: Addition = {
  name: 'pooler',
  summary: 'PgBouncer in transaction mode',
  comments: { pgbouncer: 'Shares a few server connections, and gives up on a dead host quickly.' },
  add(wiring) {
    const direct = wiring.outgoing().filter((each) => !wiring.isPooled(each));
    if (direct.length === 0)
      throw new CannotWire('+pooler finds no client that connects directly to one cluster');
    const pooled = new Map<string, string>();
    const pool = (target: string) => {
      return pooled.getOrInsertComputed(target, () => wiring.pool(target));
    };
    for (const connection of direct) {
      const { owner, key } = connection;
      const targets = wiring.targetsAt(connection);
      if (key === 'reads' && !(key in owner)) continue;
      if (Array.isArray(owner[key])) owner[key] = targets.map(pool);
      else if (targets.length === 1 && targets[0] !== 'all')
        wiring.connect(connection, pool(targets[0]!));
      else throw new CannotWire('+pooler needs clients that connect to one server or endpoint');
    }
  },
};

/** Returns the pool size that is usually enough to keep a server's CPUs and disk busy. */
export function usualPoolSize(cores: number): number {
  return Math.max(20, 4 * cores);
}

export function addPooler(wiring: Wiring, target: string, limits?: PoolLimits): string {
  const { values, clients } = wiring;
  const isShared = entriesAt(values, 'pgbouncer').some(([, e]) => e['hardware'] === HARDWARE);
  const sessions =
    limits?.sessions ?? clients.reduce((sum, { count = 1 }) => sum + mostOf(count), 0);
  const isForReads = wiring.isForReads({ owner: { target }, key: 'target' });
  const size = limits?.size ?? usualPoolSize(primaryCores(wiring));
  const behind = wiring.endpoint(target)?.rules;
  const hasSpare = behind?.hasSpare?.(mapAt(values, behind.section));
  return wiring.addEntry('pgbouncer', isForReads ? 'reads' : 'writes', {
    server: target,
    zone: wiring.zone,
    hardware: isShared ? HARDWARE : addSmallHost(wiring, HARDWARE, MEMORY_BYTES),
    pool_mode: 'transaction',
    default_pool_size: size,
    max_client_conn: Math.max(100, 2 * sessions),
    ...FAILOVER_SETTINGS,
    ...(hasSpare && FIRST_HOST_FIRST),
  });
}

/** Gives the added poolers more processes, each with a core and a share of the pool. */
export function scalePoolers(wiring: Wiring, processes: number): void {
  for (const [, entry] of processes > 1 ? entriesAt(wiring.values, 'pgbouncer') : []) {
    if (entry['hardware'] !== HARDWARE) continue;
    entry['processes'] = processes;
    entry['default_pool_size'] = Math.ceil(Number(entry['default_pool_size']) / processes);
    mapAt(wiring.values, 'hardware')[HARDWARE] = smallHost(wiring, processes, MEMORY_BYTES);
  }
}

/** Gives each added pooler an equal spare in another zone. Call it after all other additions. */
export function addSparePoolers(wiring: Wiring): void {
  for (const [name, entry] of entriesAt(wiring.values, 'pgbouncer')) {
    if (entry['hardware'] !== HARDWARE) continue;
    wiring.rulesOf(entry)?.duplicate?.(wiring, `pgbouncer.${name}`);
  }
  // Reads that took turns would pay for a detour through another zone, and retry a dead pooler.
  for (const owner of routesIn(wiring.values))
    if (
      wiring.isPooled({ owner, key: 'reads' }) &&
      wiring.targetsAt({ owner, key: 'reads' }).length > 1
    )
      owner['balance'] ??= 'sticky';
}

/** Returns the instance type that `scalePoolers` buys. */
export function poolerInstance(region: string, processes: number): Instance {
  return instanceFor(SELF_MANAGED, region, { vcpus: processes, memoryBytes: MEMORY_BYTES });
}

/** Returns the names of the added poolers' hosts. */
export function poolerHosts({ hosts }: Scenario): string[] {
  return [...hosts.values()]
    .filter(({ machine }) => machine.name === HARDWARE)
    .map(({ name }) => name);
}

/** Lets each pooler accept twice the application's connections, as during a rolling restart. */
export function admitClients({ values }: Wiring, connections: number): void {
  for (const [, entry] of entriesAt(values, 'pgbouncer'))
    entry['max_client_conn'] = Math.max(Number(entry['max_client_conn']), 2 * connections);
}

/** A number of sessions may be a curve. */
function mostOf(count: unknown): number {
  if (typeof count === 'object' && count) return Math.max(0, ...Object.values(count).map(mostOf));
  const parsed = typeof count === 'string' || typeof count === 'number' ? parseCount(count) : null;
  return parsed?.ok ? parsed.value : 0;
}

function primaryCores({ values, servers, primary }: Wiring): number {
  const name = mapAt(servers, primary)['hardware'];
  const all = entriesAt(values, 'hardware');
  const { cores, instance } = (all.find(([key]) => key === name) ?? all[0])?.[1] ?? {};
  if (typeof cores === 'number') return cores;
  return findInstance(String(instance))?.vcpus ?? DEFAULT_CORES;
}
