/** Replaces a scenario's topology by a design, and adds parts to it. */

import { COMPONENTS } from '../catalog.ts';
import { serviceNamed } from '../services/catalog.ts';
import { type DesignName, RULES } from './catalog.ts';
import { removeAssumedLimit } from './connection-limit.ts';
import { moveTo, removeSettings } from './hosting.ts';
import { removeOwnPrices } from './own-prices.ts';
import { moveToRegionOf } from './region.ts';
import { hostingWith } from './remote.ts';
import type { Design } from './rules.ts';
import { placeInSites } from './sites.ts';
import { entriesAt, mapAt, remove, type Values } from './values.ts';
import { Wiring } from './wiring.ts';

export const FIRST_SERVER = 'pg1';

/** The top-level keys that a design replaces. */
export function topologySections(): string[] {
  const replaced = COMPONENTS.filter(({ wiring }) => !wiring?.outlastsDesign);
  return ['servers', ...replaced.flatMap(({ sections }) => Object.keys(sections))];
}

export function wiringOf(values: Values): Wiring {
  return new Wiring(values, RULES);
}

/**
 * Changes `values`, and returns the notes for the user. `equip` gives the lone primary its
 * hardware; by default, that nearest to what it has. `hosting` is that of a design which
 * `values` has already. Throws `CannotWire`.
 */
export function applyDesign(
  values: Values,
  { design, additions }: DesignName,
  equip = moveTo,
  hosting = design?.hosting,
): string[] {
  const wiring = wiringOf(values);
  if (design !== null)
    replaceTopology(wiring, { ...design, hosting: hostingWith(design.hosting, additions) }, equip);
  for (const addition of additions) addition.add(wiring, hosting);
  if (design?.sites) placeInSites(wiring, { count: design.sites });
  const hasProcesses = design?.hosting.isSelfManaged || wiring.present.some((r) => r.hasHosts);
  if (design !== null && hasProcesses) values['supervisor'] ??= { kind: 'systemd' };
  for (const key of ['postgresql', 'hosts', 'hardware'])
    if (JSON.stringify(values[key]) === '{}') remove(values, key);
  return wiring.notes;
}

/** Keeps the primary's name, hardware and settings, so that faults and checks can still name it. */
function replaceTopology(wiring: Wiring, design: Design, equip: typeof moveTo): void {
  const { values } = wiring;
  const { hosting } = design;
  if (wiring.primaries.length === 0) wiring.servers[FIRST_SERVER] = {};
  moveToRegionOf(wiring, hosting);
  const readers = wiring.clients.filter((owner) => wiring.isForReads({ owner, key: 'connect' }));
  const before = { ...values };
  const primary = lonePrimary(wiring);
  remove(values, ...topologySections());
  values['servers'] = primary;
  dropUnusedHosts(wiring);
  removeSettings(values, 'synchronous_standby_names');
  if (serviceNamed(hosting.kind)?.parameterGroup) removeAssumedLimit(values);
  if (!design.shards) remove(mapAt(values, 'workload'), 'distribute');
  removeOwnPrices(values);
  hosting.prepare?.(wiring);
  equip(wiring, hosting);
  const { writes, reads, mayBeStale } = design.wire(wiring);
  keepTimers(wiring, before);
  const forReads = readers.length > 0 ? reads?.() : undefined;
  for (const owner of wiring.clients) {
    const isReader = forReads !== undefined && readers.includes(owner);
    wiring.connect({ owner, key: 'connect' }, isReader ? forReads : writes);
    if (mayBeStale && !isReader)
      owner['connect'] = { hosts: [writes], target_session_attrs: 'read-write' };
  }
  if (readers.length > 0 && forReads === undefined)
    wiring.notes.push('has no standby that serves reads, so all clients connect to the primary');
  wiring.addClientTimeouts();
}

/** Returns `servers` with the primary alone, on a host of its own and with local storage. */
function lonePrimary(wiring: Wiring): Values {
  const { host, ...own } = mapAt(wiring.servers, wiring.primary);
  const ofHost = entriesAt(wiring.values, 'hosts').find(([name]) => name === host)?.[1];
  remove(own, 'replicas', 'storage', 'tags', 'mysql');
  const inherited = ofHost && 'hardware' in ofHost ? { hardware: ofHost['hardware'] } : {};
  return { [wiring.primary]: { zone: wiring.zone, ...inherited, ...own } };
}

/** Keeps only the hosts of clients, and those on which such a container runs. */
function dropUnusedHosts({ values, clients }: Wiring): void {
  const hosts = entriesAt(values, 'hosts');
  const used = clients.map(({ host }) => host);
  used.push(...hosts.filter(([name]) => used.includes(name)).map(([, { host }]) => host));
  for (const [name] of hosts) if (!used.includes(name)) remove(mapAt(values, 'hosts'), name);
}

/** Carries over the settings of a section that the design has too, where the design leaves them. */
function keepTimers(wiring: Wiring, before: Values): void {
  for (const { section, keptKeys } of wiring.present) {
    const old = (before[section] ?? {}) as Values;
    const own = mapAt(wiring.values, section);
    for (const key of keptKeys ?? []) if (key in old) own[key] = old[key];
  }
}

/** Lets a process that dies stay dead. */
export function withoutRestarts(values: Values): void {
  remove(values, 'supervisor');
}
