/** Gives a scenario the standbys, storage kind, commit level and pooling of a choice. */
import { wiringOf } from '../../components/wiring/apply.ts';
import { hostingOf, RULES } from '../../components/wiring/catalog.ts';
import {
  hardenClients,
  hasManager,
  reconnectToPrimary,
  removeHosting,
} from '../../components/wiring/failover.ts';
import { removeSettings } from '../../components/wiring/hosting.ts';
import { replaceReaders } from '../../components/wiring/readers.ts';
import { entriesAt, freeName, mapAt, remove, type Values } from '../../components/wiring/values.ts';
import type { Connection, Wiring } from '../../components/wiring/wiring.ts';
import type { Choice } from '../choose/choice.ts';
import { waitsForStandby } from '../choose/choice.ts';
import type { Current } from '../choose/current.ts';
import { copyOf } from '../values.ts';

export interface TopologyOptions {
  /** Whether standbys should get the read-only transactions. */
  readonly servesReads: boolean;
  /** Whether standbys without an HA manager get the usual one. */
  readonly needsFailover: boolean;
  /** Whether added standbys must stand every failure of a drill, and not only the primary's. */
  readonly isDrilled: boolean;
}

/** Returns why the choice cannot be applied to the scenario, or null. */
export function objectionTo(choice: Choice, current: Current): string | null {
  const { storage, replicas, commit } = choice;
  const isSame = storage === current.storage && replicas === current.replicas;
  if (!current.isOneCluster && !(isSame && commit === current.commit))
    return 'with several primaries, only instances, disks and pool sizes can vary';
  const addsPooler = choice.poolSize > 0 && current.poolSize === null;
  if (addsPooler && poolable(wiringOf(copyOf(current.run)), current).length === 0)
    return 'no client would use a pooler, because none connects only to the primary';
  if (storage === 'local' && replicas === 0 && waitsForStandby(commit))
    return `commit level ${commit} needs a standby`;
  const manager = storage === current.storage ? current.manager : null;
  const rules = RULES.find(({ section }) => section === manager);
  const isImposed = rules !== undefined && !rules.synchronous && !rules.leavesStandbyNames;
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
  const wiring = wiringOf(values);
  const primary = current.primary.name;
  const addsZones = options.isDrilled && choice.replicas > current.replicas;
  const standbys = applyReplicas(wiring, current, choice.replicas, addsZones);
  const hasNewManager = applyHosting(wiring, current, choice, options);
  applyCommit(wiring, current, choice, hasNewManager);
  if (hasNewManager || choice.storage !== current.storage) reconnectToPrimary(wiring, primary);
  if (choice.poolSize > 0) applyPoolSize(wiring, current, choice.poolSize);
  const readable = [primary, ...wiring.readable(standbys)];
  const isRouted = applyReaders(wiring, current, choice, readable);
  if (options.servesReads && !isRouted && readable.length > 1)
    spreadReads(wiring, current, readable);
  if (hasNewManager) hardenClients(wiring);
}

/** Removes the last standbys or adds some in the next zones. Returns the standbys. */
function applyReplicas(
  wiring: Wiring,
  { run, primary }: Current,
  wanted: number,
  addsZones: boolean,
): string[] {
  const { scenario } = run;
  const entries = wiring.servers;
  const standbys = [...scenario.servers.values()].filter(({ standbyOf }) => standbyOf !== null);
  for (const { name, group } of standbys.slice(wanted).reverse()) {
    const left = standbys.slice(0, wanted).filter((each) => group && each.group === group).length;
    if (left > 0) mapAt(entries, group!)['replicas'] = left;
    else remove(entries, group ?? name);
  }
  const names = standbys.slice(0, wanted).map(({ name }) => name);
  const { region } = scenario.network.zones.get(primary.zone)!;
  const own = [...scenario.network.zones.values()].filter((zone) => zone.region === region);
  const zones = addsZones ? wiring.zones(3) : own.map(({ name }) => name);
  const first = zones.indexOf(primary.zone);
  for (let number = names.length + 1; number <= wanted; number++) {
    const name = freeName(`replica${number}`, [...scenario.hosts.keys()]);
    names.push(wiring.addStandbyIn(zones[(first + number) % zones.length]!, name));
  }
  return names;
}

/** Sets the storage kind and the HA manager that goes with it. Returns whether it added one. */
function applyHosting(
  wiring: Wiring,
  current: Current,
  { storage, replicas }: Choice,
  { needsFailover, isDrilled }: TopologyOptions,
): boolean {
  const isMoved = storage !== current.storage;
  if (!isMoved && replicas === current.replicas && !needsFailover) return false;
  if (isMoved) removeHosting(wiring, current.primary.name);
  const hadManager = hasManager(wiring);
  const { manage } = hostingOf(storage);
  const isWanted = replicas > 0 && (needsFailover || (isMoved && current.manager !== null));
  if (manage && (!hadManager || current.manager === storage))
    manage(wiring, replicas, current.replicas);
  else if (!hadManager && isWanted) wiring.usual('addManager')(wiring, isDrilled);
  return !hadManager && hasManager(wiring);
}

function applyCommit(
  { values, present }: Wiring,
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
  const manager = present.find((each) => each.synchronous);
  if (manager) manager.synchronous!.set(mapAt(values, manager.section), waits);
  else if (waits) settings['synchronous_standby_names'] = 'ANY 1 (*)';
}

/** Returns the connections that a pooler in front of the primary would take over. */
function poolable(wiring: Wiring, { primary }: Current): Connection[] {
  return wiring
    .outgoing()
    .filter((each) => each.key !== 'reads' && wiring.leadsTo(primary.name, each));
}

/** Resizes the scenario's pools, or puts one pooler in front of the primary. */
function applyPoolSize(wiring: Wiring, current: Current, size: number): void {
  const direct = current.poolSize === null ? poolable(wiring, current) : [];
  if (direct.length > 0) {
    const target = wiring.targetsAt(direct[0]!)[0]!;
    const groups = [...current.run.scenario.workload.clients.values()];
    const sessions = groups.reduce((sum, { count }) => sum + count, 0);
    const pooled = wiring.usual('addPooler')(wiring, target, { size, sessions });
    for (const connection of direct) wiring.connect(connection, pooled);
  }
  for (const { section, poolSizeKey: key } of wiring.present)
    if (key) for (const [, pooler] of entriesAt(wiring.values, section)) pooler[key] = size;
}

/** Updates the scenario's own read routing, and returns whether it has any. */
function applyReaders(wiring: Wiring, current: Current, choice: Choice, readable: string[]) {
  const { servers, groups } = current.run.scenario;
  const all = (name: unknown, test: (server: string) => boolean) =>
    groups.get(name as string)?.every(test) === true;
  // A connection string may name an idle standby for the time after a failover.
  const stays = (name: unknown) =>
    choice.storage === current.storage && (name as string) in wiring.servers;
  return replaceReaders(wiring, {
    primary: current.primary.name,
    added: readable.filter((name) => !servers.has(name)),
    isGone: (name) =>
      current.isOneCluster && !stays(name) && all(name, (each) => !readable.includes(each)),
    isStandby: (name) => all(name, (each) => servers.get(each)!.standbyOf !== null),
  });
}

/** Spreads the read-only transactions of the primary's clients over `reads`. */
function spreadReads(wiring: Wiring, current: Current, reads: string[]): void {
  const routes = new Map<string, string>();
  for (const [name, owner] of entriesAt(wiring.values, 'workload', 'clients')) {
    const connection = { owner, key: 'connect' };
    const { run } = current.run.scenario.workload.clients.get(name)!;
    const hasReads = run.some(({ transaction }) => current.readers.includes(transaction));
    if (!hasReads || !wiring.leadsTo(current.primary.name, connection)) continue;
    const writes = wiring.targetsAt(connection)[0]!;
    if (!routes.has(writes))
      routes.set(writes, wiring.usual('addRoute')(wiring, { writes, reads }));
    wiring.connect(connection, routes.get(writes)!);
  }
}
