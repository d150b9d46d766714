/** Gives a scenario the standbys, storage kind, commit level and pooling of a choice. */
import { MANAGERS } from '../../components/managers/catalog.ts';
import { removeSettings } from '../../components/wiring/hosting.ts';
import { entriesAt, freeName, mapAt, remove, type Values } from '../../components/wiring/values.ts';
import type { Current } from './current.ts';
import type { Choice } from './result.ts';
import { addPooler, followPrimary, replaceReaders, routeReads } from './routes.ts';
import { waitsForStandby } from './space.ts';

export interface TopologyOptions {
  /** Whether standbys should get the read-only transactions. */
  readonly servesReads: boolean;
  /** Whether standbys without an HA manager get Patroni. */
  readonly needsFailover: boolean;
}

/** The managers under which the scenario, and not the manager, names the synchronous standbys. */
const LEAVE_STANDBY_NAMES = [null, 'repmgr', 'on_call', 'orchestrator'];

const HA_SECTIONS = [
  ...MANAGERS.map(({ name }) => name),
  ...['etcd', 'consul', 'zookeeper', 'kubernetes', 'fencing', 'stonith'],
];

/** Returns why the choice cannot be applied to the scenario, or null. */
export function objectionTo(choice: Choice, current: Current): string | null {
  const { storage, replicas, commit } = choice;
  const isSame = storage === current.storage && replicas === current.replicas;
  if (!current.isOneCluster && !(isSame && commit === current.commit))
    return 'with several primaries, only instances, disks and pool sizes can vary';
  if (storage === 'local' && replicas === 0 && waitsForStandby(commit))
    return `commit level ${commit} needs a standby`;
  if (storage === 'rds' && replicas > 2) return 'RDS Multi-AZ has at most two standbys';
  const manager = storage === current.storage ? current.manager : null;
  const isImposed = manager !== 'patroni' && !LEAVE_STANDBY_NAMES.includes(manager);
  if (
    storage === 'local' &&
    isImposed &&
    waitsForStandby(commit) !== waitsForStandby(current.commit)
  )
    return `${manager} chooses the synchronous standbys; set them in its own section`;
  return null;
}

export function applyTopology(
  values: Values,
  current: Current,
  choice: Choice,
  options: TopologyOptions,
): void {
  const servers = applyReplicas(values, current, choice.replicas);
  const hasNewManager = applyStorage(values, current, choice, options);
  applyCommit(values, current, choice, hasNewManager);
  if (hasNewManager || choice.storage !== current.storage) followPrimary(values, current);
  if (choice.poolSize > 0) applyPoolSize(values, current, choice.poolSize);
  const readable = servers.filter((_, index) => index !== 1 || !hasIdleStandby(choice));
  const isRouted = replaceReaders(values, current, readable);
  if (options.servesReads && !isRouted && readable.length > 1)
    routeReads(values, current, readable);
}

/** The first standby of an RDS Multi-AZ instance or of AlloyDB accepts no connections. */
function hasIdleStandby({ storage, replicas }: Choice): boolean {
  return (storage === 'rds' && replicas === 1) || storage === 'alloydb';
}

/** Removes the last standbys or adds some in the next zones. Returns all servers, primary first. */
function applyReplicas(values: Values, { run, primary }: Current, wanted: number): string[] {
  const { scenario } = run;
  const entries = mapAt(values, 'servers');
  const standbys = [...scenario.servers.values()].filter(({ standbyOf }) => standbyOf !== null);
  for (const { name, group } of standbys.slice(wanted).reverse()) {
    const left = standbys.slice(0, wanted).filter((each) => group && each.group === group).length;
    if (left > 0) mapAt(entries, group!)['replicas'] = left;
    else remove(entries, group ?? name);
  }
  const names = [primary.name, ...standbys.slice(0, wanted).map(({ name }) => name)];
  const { region } = scenario.network.zones.get(primary.zone)!;
  const zones = [...scenario.network.zones.values()].filter((zone) => zone.region === region);
  const first = zones.findIndex(({ name }) => name === primary.zone);
  const own = mapAt(entries, primary.group ?? primary.name);
  const machine = scenario.hosts.get(primary.host)!.host;
  const host = entriesAt(values, 'hosts').find(([name]) => name === machine)?.[1];
  const hardware = own['hardware'] ?? host?.['hardware'];
  while (names.length <= wanted) {
    const name = freeName(`replica${names.length}`, [...scenario.hosts.keys(), ...names]);
    entries[name] = {
      zone: zones[(first + names.length) % zones.length]!.name,
      standby_of: primary.name,
      ...(hardware !== undefined && { hardware }),
      ...(own['postgresql'] !== undefined && { postgresql: { ...(own['postgresql'] as Values) } }),
    };
    names.push(name);
  }
  return names;
}

/** Sets the storage kind and the HA manager that goes with it. Returns whether it added one. */
function applyStorage(
  values: Values,
  current: Current,
  { storage, replicas }: Choice,
  { needsFailover }: TopologyOptions,
): boolean {
  const isMoved = storage !== current.storage;
  if (!isMoved && replicas === current.replicas && !needsFailover) return false;
  if (isMoved) {
    remove(values, ...HA_SECTIONS, 'neon');
    for (const [, server] of entriesAt(values, 'servers')) remove(server, 'storage', 'tags');
  }
  if (storage === 'neon' || storage === 'alloydb')
    mapAt(values, 'servers', current.primary.group ?? current.primary.name)['storage'] ??= {
      kind: storage,
    };
  if (storage === 'neon') return false;
  const section = storage === 'local' ? 'patroni' : storage;
  if (replicas === 0 && storage !== 'aurora') {
    remove(values, 'rds', 'alloydb');
    return false;
  }
  const hasManager = MANAGERS.some(({ name }) => name in values);
  const isWanted = storage !== 'local' || needsFailover || (isMoved && current.manager !== null);
  if (!hasManager && isWanted) values[section] = {};
  if (storage === 'rds' && 'rds' in values)
    mapAt(values, 'rds')['deployment'] = replicas === 1 ? 'instance' : 'cluster';
  return !hasManager && isWanted;
}

function applyCommit(
  values: Values,
  current: Current,
  { storage, commit, replicas }: Choice,
  hasNewManager: boolean,
): void {
  const isSame = commit === current.commit && storage === current.storage;
  if (isSame && !hasNewManager && replicas >= current.replicas) return;
  const wasWaiting = waitsForStandby(current.commit) && storage === current.storage;
  const waits = storage === 'local' && waitsForStandby(commit);
  const keepsNames = waits && wasWaiting && !hasNewManager && replicas >= current.replicas;
  removeSettings(
    values,
    'synchronous_commit',
    ...(keepsNames ? [] : ['synchronous_standby_names']),
  );
  const settings = mapAt(values, 'postgresql');
  // Without synchronous standbys the default, `on`, is a local commit.
  if (commit !== 'local') settings['synchronous_commit'] = commit;
  if (keepsNames) return;
  if ('patroni' in values) {
    const patroni = mapAt(values, 'patroni');
    remove(patroni, 'synchronous_mode', 'synchronous_node_count');
    if (waits) patroni['synchronous_mode'] = 'on';
    else remove(patroni, 'synchronous_mode_strict');
  } else if (waits) settings['synchronous_standby_names'] = 'ANY 1 (*)';
}

function applyPoolSize(values: Values, current: Current, size: number): void {
  if (current.poolSize === null) addPooler(values, current);
  for (const [, pooler] of entriesAt(values, 'pgbouncer')) pooler['default_pool_size'] = size;
  for (const [, pooler] of entriesAt(values, 'odyssey')) pooler['pool_size'] = size;
}
