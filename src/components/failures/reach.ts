/** Finds the parts that a failure takes away, and the assumed values on which its outcome rests. */

import type { DaemonSpec } from '../../scenario/catalog.ts';
import type { Scenario, Server } from '../../scenario/model.ts';
import { COMPONENTS, daemonsOf } from '../catalog.ts';
import { managerOf } from '../managers/catalog.ts';
import type { FailureMode } from './failure.ts';
import type { FailureKind } from './kinds.ts';
import { zoneOf } from './symmetry.ts';

export interface Reach {
  /** The servers that fail, or are on the far side of a partition. */
  readonly servers: readonly Server[];
  /** The proxies, poolers and DCS members that do so. */
  readonly daemons: readonly DaemonSpec[];
  /** Whether the HA manager's agent fails, while its server runs on. */
  readonly isOfAgent: boolean;
}

/** What a drill saw of one failure. */
export interface Course {
  readonly isHarmless: boolean;
  readonly hasSplitBrain: boolean;
  /** Whether a primary was promoted or demoted. */
  readonly changesRoles: boolean;
  /** Whether the clients' timeouts decide its downtime. */
  readonly needsTimeouts: boolean;
}

/** After these, a connection stays open although nothing answers on it. */
export const SILENT_KINDS: readonly FailureKind[] = [
  'host',
  'zone',
  'region',
  'partition',
  'hang',
  'disk-stall',
  'disk-loss',
];

const DEATHS: readonly FailureKind[] = ['crash', 'process-death'];

export function reachOf(scenario: Scenario, failure: FailureMode): Reach {
  const { fault, during, zones = [] } = failure;
  const [servers, daemons] = [[...scenario.servers.values()], daemonsOf(scenario)];
  const faults = [fault ?? {}, during?.fault ?? {}];
  const names = faults.flatMap((each) => namesIn(firstSideOf(each)));
  const parts = [...servers, ...daemons];
  const hosts = faults
    .flatMap((each) => namesIn(each['power_off']))
    .map((name) => parts.find((each) => each.name === name)?.host ?? name);
  const isOff = (host: string) =>
    [host, scenario.hosts.get(host)?.host].some((each) => hosts.includes(each!));
  const isHit = ({ name, host }: Server | DaemonSpec) =>
    names.includes(name) ||
    (host !== null && (isOff(host) || zones.includes(zoneOf(scenario.hosts, host))));
  const agent = managerOf(scenario).manager?.agent;
  return {
    servers: servers.filter(isHit),
    daemons: daemons.filter(isHit),
    isOfAgent: servers.some(({ name }) => names.includes(`${name}.${agent}`)),
  };
}

/**
 * Whether a failure could go differently if the scenario's `key` had another value. That follows
 * from the part that the key describes. The load and the rates bear on every failure, and count for
 * none.
 */
export function restsOn(
  scenario: Scenario,
  key: string,
  failure: FailureMode,
  { isHarmless, hasSplitBrain, changesRoles, needsTimeouts }: Course,
): boolean {
  const [section = '', name = '', ...inner] = key.split('.');
  const { servers, daemons, isOfAgent } = reachOf(scenario, failure);
  const isOfPlace = failure.zones !== undefined;
  const stopsPrimary = !isHarmless && servers.some(({ standbyOf }) => standbyOf === null);
  const last = inner.at(-1) ?? '';
  if (key === 'drill.data_size' || key === 'drill.wal_rate')
    return failure.backlog !== undefined || isRestored(scenario, failure);
  if (section === 'drill') return false;
  if (key === 'backup.copy_lag') return failure.kind === 'region';
  if (section === 'backup')
    return (
      failure.needsRestore === true || (/^(copy_to|zone)$/.test(name) && failure.kind === 'region')
    );
  if (section === 'supervisor') return isSupervised(scenario, key, failure, isHarmless);
  if (section === 'workload')
    return last === 'connect' ? changesRoles : /timeout|keepalives/.test(last) && needsTimeouts;
  // The failure of a shared disk stands for those of the other servers on it.
  const isOfSharedDisk = failure.kind.startsWith('disk-') && Boolean(failure.aliases?.length);
  if (isOfSharedDisk && (section === 'hosts' || (section === 'servers' && last === 'zone')))
    return true;
  if (section === 'network') return isOfPlace;
  if (section === 'hosts') {
    const isOnIt = [...servers, ...daemons].some(({ host }) => host === name);
    return isOfPlace || (last !== 'zone' && failure.kind === 'host' && isOnIt);
  }
  if (section === 'servers') {
    if (last === 'zone') return isOfPlace;
    if (last === 'host') return isOfPlace || failure.kind === 'host';
    // It makes no difference which of the servers begins as the primary.
    if (inner.length === 0 && scenario.servers.get(name)?.standbyOf === null) return false;
    return changesRoles || stopsPrimary || servers.some((each) => each.name === name);
  }
  if (section === 'fencing') return isOfAgent || hasSplitBrain;
  const isManager = section === managerOf(scenario).manager?.name;
  const own = COMPONENTS.find(({ sections }) => section in sections)?.daemons?.(scenario) ?? [];
  if (isManager || own.length === 0)
    return /zone|operator/.test(key) ? isOfPlace : changesRoles || (isManager && isOfAgent);
  // A daemon that is elsewhere than assumed fails with another zone.
  const isHit = own.some((one) => daemons.some((each) => each.name === one.name));
  return isHit || (/members|zone|host/.test(key) ? failure.kind === 'zone' : changesRoles);
}

function isRestored({ backups }: Scenario, { needsRestore, kind, fault }: FailureMode): boolean {
  const needsCopy = kind === 'region' && fault === null;
  return [...backups.values()].some(
    ({ copyTo, zone }) => needsRestore || (needsCopy && (copyTo ?? zone)),
  );
}

/** Whether the part of the `supervisor` section under `key` acts on a failure. */
function isSupervised(
  scenario: Scenario,
  key: string,
  failure: FailureMode,
  isHarmless: boolean,
): boolean {
  const { servers, daemons, isOfAgent } = reachOf(scenario, failure);
  const [, role = ''] = key.split('.');
  const isDeath = DEATHS.includes(failure.kind);
  if (key.endsWith('reschedule_after')) return !isHarmless && failure.evictsAfter !== undefined;
  if (key.includes('liveness_probe') ? failure.kind !== 'hang' : !isDeath) return false;
  if (role === 'agent' || key.endsWith('ends_postgres')) return isOfAgent;
  const hasDcs = daemons.some(({ target }) => target.kind === 'store');
  if (role === 'dcs') return hasDcs;
  if (role === 'proxies' || role === 'poolers') return daemons.length > 0 && !hasDcs;
  // An HA manager with an agent starts its own Postgres.
  if (servers.length > 0) return managerOf(scenario).manager?.agent === undefined || !isDeath;
  return role !== 'postgres';
}

/** Leaves out the side of a partition that stays connected to the rest. */
function firstSideOf(fault: NonNullable<FailureMode['fault']>): unknown {
  const { partition } = fault;
  return Array.isArray(partition) ? partition[0] : fault;
}

function namesIn(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(namesIn) : [];
}
