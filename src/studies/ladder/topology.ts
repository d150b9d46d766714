/** Questions about a run's servers and clients that several steps ask. */

import { namesIn } from '../../components/endpoints.ts';
import type { ConnectTarget, Machine, Scenario, Server } from '../../scenario/model.ts';
import { buildScripts } from '../../scenario/scripts.ts';
import type { Run } from '../../scenario/variants.ts';
import type { ClientGroup } from '../../scenario/workload-model.ts';
import type { Changes } from '../simulator.ts';

/** One named entry of a section, such as a server or a route. */
export interface Entry {
  readonly hardware?: unknown;
  readonly postgresql?: unknown;
  readonly reads?: unknown;
  readonly [key: string]: unknown;
}

export function primariesOf({ servers }: Scenario): Server[] {
  return [...servers.values()].filter(({ standbyOf }) => standbyOf === null);
}

export function machineOf({ hosts }: Scenario, server: Server): Machine {
  return hosts.get(server.host)!.machine;
}

/** Returns the entries of a top-level section as the file has them; none if it is absent. */
export function sectionOf({ values }: Run, section: string): Readonly<Record<string, Entry>> {
  return (values[section] ?? {}) as Record<string, Entry>;
}

/** Returns the key under `servers` that defines a server. */
export function entryName(server: Server): string {
  return server.group ?? server.name;
}

/** Returns `wanted`, with a number appended if a server, host or entry of `section` has it. */
export function unusedName(run: Run, section: string, wanted: string): string {
  const { groups, hosts } = run.scenario;
  const taken = new Set([...groups.keys(), ...hosts.keys()]);
  for (const key of Object.keys(sectionOf(run, section))) taken.add(key);
  let name = wanted;
  for (let number = 2; taken.has(name); number++) name = `${wanted}${number}`;
  return name;
}

/** Returns an entry for a new server with the zone, hardware and settings of `server`. */
export function serverLike(run: Run, server: Server): Entry {
  const { postgresql } = sectionOf(run, 'servers')[entryName(server)] ?? {};
  const { name } = machineOf(run.scenario, server);
  return {
    zone: server.zone,
    ...(Object.hasOwn(sectionOf(run, 'hardware'), name) && { hardware: name }),
    ...(postgresql !== undefined && { postgresql }),
  };
}

/**
 * Places a pooler or cache beside the primary. On AWS it gets a small `instance`, unless a new
 * hardware entry would change the default hardware of other hosts.
 */
export function helperHost(
  run: Run,
  name: string,
  instance: string,
): { readonly changes: Changes; readonly placement: Entry } {
  const primary = primariesOf(run.scenario)[0]!;
  const { zone } = primary;
  const machine = machineOf(run.scenario, primary);
  const isAws = ['aws', 'rds'].includes(machine.instance?.provider ?? '');
  const pins = isAws ? pinnedHardware(run) : null;
  if (pins === null) return { changes: {}, placement: { zone } };
  const hardware = unusedName(run, 'hardware', name);
  const changes = { ...pins, [`hardware.${hardware}`]: { instance } };
  return { changes, placement: { zone, hardware } };
}

/** Names the only hardware entry on the servers that inherit it; null if other hosts might. */
function pinnedHardware(run: Run): Changes | null {
  const names = Object.keys(sectionOf(run, 'hardware'));
  if (names.length !== 1) return {};
  const { hosts, servers } = run.scenario;
  if ([...hosts.values()].some(({ name, named }) => named || !servers.has(name))) return null;
  const inheriting = Object.entries(sectionOf(run, 'servers')).filter(([, own]) => !own?.hardware);
  return Object.fromEntries(inheriting.map(([name]) => [`servers.${name}.hardware`, names[0]]));
}

/** Returns the name by which `connect` refers to a target; null for a connection string. */
export function targetName(target: ConnectTarget): string | null {
  if (target.kind === 'server') return target.server;
  if (target.kind === 'group') return target.group;
  return target.kind === 'hosts' ? null : (namesIn(target)[0] ?? null);
}

/** Returns the client groups that run a read-only transaction, and whether they also write. */
export function readersOf(scenario: Scenario): { group: ClientGroup; writes: boolean }[] {
  const scripts = buildScripts(scenario);
  return [...scenario.workload.clients.values()].flatMap((group) => {
    const used = group.run.filter(({ weight }) => weight > 0);
    const writing = used.filter(({ transaction }) => scripts.get(transaction)?.writes);
    return writing.length < used.length ? [{ group, writes: writing.length > 0 }] : [];
  });
}

/** Groups clients by the name of their target, leaving out those with a connection string. */
export function byTarget(groups: readonly ClientGroup[]): Map<string, ClientGroup[]> {
  const found = new Map<string, ClientGroup[]>();
  for (const group of groups) {
    const name = targetName(group.connect);
    if (name !== null) found.set(name, [...(found.get(name) ?? []), group]);
  }
  return found;
}

export function connecting(groups: readonly ClientGroup[], target: string): Changes {
  return Object.fromEntries(groups.map(({ name }) => [`workload.clients.${name}.connect`, target]));
}

/** Returns the pool size that is usually enough to keep a server's CPUs and disk busy. */
export function usualPoolSize(scenario: Scenario, server: Server): number {
  return Math.max(10, 4 * machineOf(scenario, server).cores);
}
