/** Building blocks that several definitions share. */
import type { Program } from '../faults/world.ts';
import type { Instance } from '../replication/instance.ts';
import type { Target } from '../routing/address.ts';
import type { Scenario } from '../scenario/model.ts';
import { naturalEntries } from '../scenario/natural-order.ts';
import type { Path } from '../scenario/problem.ts';
import type { Hosts, Placement } from '../scenario/resolve/hosts.ts';
import { firstPrimary } from '../scenario/resolve/servers.ts';
import type { PlainValues, Site } from './component.ts';
import type { Arbitrary } from './managers/manager.ts';

/** Resolves each entry of a section of named entries, in natural order. */
export function resolveEach<Given, Spec>(
  entries: Readonly<Record<string, Given>> | undefined,
  resolve: (name: string, given: Given) => Spec,
): ReadonlyMap<string, Spec> {
  return new Map(naturalEntries(entries ?? {}).map(([name, each]) => [name, resolve(name, each)]));
}

/** Returns the names of a section's entries, in natural order. */
export function namesOf(entries: Readonly<Record<string, unknown>> | undefined): string[] {
  return naturalEntries(entries ?? {}).map(([name]) => name);
}

/** Checks the `zone` and `host` of a component that gets no host. */
export function checkPlacement(hosts: Hosts, path: Path, { zone, host }: Placement): void {
  if (zone !== undefined) hosts.zone(path, zone);
  if (host !== undefined) hosts.find([...path, 'host'], host);
}

export function targetOf({ server }: Instance): Target {
  return { host: server.host, listener: () => server.listener };
}

/** Returns a primary, by default the first, and all servers of its cluster. */
export function firstCluster(
  { cluster: { instances } }: Site,
  { servers }: Scenario,
  name = firstPrimary(servers),
): { primary: Instance; members: Instance[] } {
  const members = [...instances.values()].filter(
    ({ server }) => servers.get(server.name)!.primary === name,
  );
  return { primary: instances.get(name)!, members };
}

/** Wraps a daemon as a fault target that starts at boot. */
export function killable(program: Omit<Program, 'restart'>): Program {
  return {
    host: program.host,
    group: program.group,
    crash: () => program.crash(),
    start: () => {
      if (program.host.state !== 'off') program.start();
    },
    restart: null,
  };
}

/** Returns each key with a probability of 1 / `times`, and with one of its values. */
export function someOf(
  draw: Pick<Arbitrary, 'onceIn' | 'oneOf'>,
  times: number,
  options: Readonly<Record<string, readonly unknown[]>>,
): PlainValues {
  const chosen = Object.entries(options).filter(() => draw.onceIn(times));
  return Object.fromEntries(chosen.map(([key, values]) => [key, draw.oneOf(values)]));
}

/** Returns the names of the generated cluster's servers: `pg1` and its standbys. */
export function clusterServers({ servers }: PlainValues): string[] {
  return Object.keys(servers as object).filter((name) => /^pg\d$/.test(name));
}
