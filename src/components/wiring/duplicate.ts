/** Gives a proxy or pooler a spare in another zone, and lets its users move on to that. */

import { SECOND } from '../../kernel/time.ts';
import { parseDuration, writeDuration } from '../../scenario/units.ts';
import { isInService } from './connection-limit.ts';
import { entriesAt, mapAt, remove, type Values } from './values.ts';
import type { Connection, Wiring } from './wiring.ts';

/** The least connect_timeout that every version of libpq accepts. */
const CONNECT_TIMEOUT = 2 * SECOND;

/** Without these, the sessions of a dead proxy keep their locks and slots for up to two hours. */
const SERVER_TIMEOUTS = {
  tcp_user_timeout: '10s',
  tcp_keepalives_idle: '5s',
  tcp_keepalives_interval: '1s',
};

const DEFAULT_MAX_CONNECTIONS = 100;

/**
 * Implements `WiringRules.duplicate` for a section of named entries, with a copy of the entry and
 * a host list. `poolSize` returns the server connections that an entry may open.
 */
export function duplicateEntry(
  wiring: Wiring,
  daemon: string,
  section: string,
  poolSize: (entry: Values) => number,
): boolean {
  const found = entriesAt(wiring.values, section).find(([key]) => `${section}.${key}` === daemon);
  if (found === undefined) return false;
  const [name, entry] = found;
  const usesSocket = [entry['server']].flat().some((each) => String(each).startsWith('/'));
  const users = wiring.connectionsTo((target) => target === daemon);
  const dependent = users.filter((each) => wiring.targetsAt(each).length === 1);
  if (entry['sidecar'] || usesSocket || dependent.length === 0) return false;
  if (!dependent.every((each) => takesList(wiring, each))) return false;
  const copy = { ...structuredClone(entry), zone: wiring.zoneBeside(wiring.zoneOf(entry)) };
  const machine = entriesAt(wiring.values, 'hosts').find(([key]) => key === entry['host'])?.[1];
  remove(copy, 'host');
  if (machine?.['hardware'] && wiring.endpoint(daemon)!.rules.hasHosts)
    Object.assign(copy, { hardware: machine['hardware'] });
  const targets = [daemon, wiring.addEntry(section, name, copy)];
  for (const { owner, key } of dependent) {
    const options = typeof owner[key] === 'object' && owner[key];
    owner[key] = key === 'connect' ? { ...options, hosts: [...targets] } : [...targets];
  }
  prepareForSpare(wiring, dependent);
  makeRoom(wiring, poolSize(entry));
  return true;
}

/** A proxy that splits reads from writes has one target for writes. */
function takesList(wiring: Wiring, { owner }: Connection): boolean {
  const rules = wiring.rulesOf(owner);
  return !rules?.passesOn?.reads || rules.isInApplication === true;
}

/** Adds the timeouts by which the users of a proxy, and the servers, give up on its dead host. */
export function prepareForSpare(wiring: Wiring, users: readonly Connection[]): void {
  const owners = users.map(({ owner }) => owner);
  for (const owner of owners) setDefaults(owner, wiring.rulesOf(owner)?.failoverSettings ?? {});
  const groups = wiring.clients.filter((owner) => {
    const inner = wiring.endpoint(wiring.targetsAt({ owner, key: 'connect' })[0] ?? '');
    return owners.includes(inner?.rules.isInApplication ? inner.entry : owner);
  });
  for (const group of groups) allowSecondHost(group);
  wiring.addClientTimeouts(groups);
  setDefaults(mapAt(wiring.values, 'postgresql'), SERVER_TIMEOUTS);
}

/** Gives a client group a timeout for each host, and enough time overall to try two hosts. */
export function allowSecondHost(group: Values): void {
  const inString = (group['connect'] as Values | undefined)?.['connect_timeout'];
  const perHost = timeOf(inString) || timeOf(group['connect_timeout']);
  if (perHost === 0) group['connect_timeout'] = writeDuration(CONNECT_TIMEOUT);
  const needed = 2 * Math.max(perHost, CONNECT_TIMEOUT);
  const overall = timeOf(group['login_timeout']);
  if (!('login_timeout' in group) || (overall > 0 && overall < needed))
    group['login_timeout'] = writeDuration(needed);
}

/** Returns 0 for a missing or invalid time. A bare number is in seconds, as for libpq. */
function timeOf(given: unknown): number {
  if (typeof given === 'number') return given * SECOND;
  const parsed = parseDuration(String(given));
  return parsed.ok ? parsed.value : 0;
}

function setDefaults(owner: Values, defaults: Readonly<Values>): void {
  for (const [key, value] of Object.entries(defaults)) owner[key] ??= value;
}

/** Raises max_connections by a pool's size, if one such pool fits into it but two barely do. */
function makeRoom(wiring: Wiring, size: number): void {
  const { values } = wiring;
  const common = mapAt(values, 'postgresql');
  const ofServers = entriesAt(values, 'servers').map(([, each]) => each['postgresql'] as Values);
  const isSetByService = isInService(values);
  for (const settings of [common, ...ofServers]) {
    const usual = settings === common && !isSetByService ? DEFAULT_MAX_CONNECTIONS : Number.NaN;
    const limit = Number(settings?.['max_connections'] ?? usual);
    if (size < limit && 2 * size > 0.8 * limit) settings['max_connections'] = limit + size;
  }
}
