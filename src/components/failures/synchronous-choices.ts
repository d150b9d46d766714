/** The standbys that an HA manager may choose as synchronous, on which a failure may depend. */

import { namesInOrder } from '../../scenario/file-order.ts';
import type { Scenario, Server } from '../../scenario/model.ts';
import { pathOf, roundTripSeconds } from '../../scenario/resolve/network.ts';
import { managerOf } from '../managers/catalog.ts';
import { mapAt, type Values } from '../wiring/values.ts';
import type { FailureMode } from './failure.ts';
import { reachOf } from './reach.ts';

/** Commits wait for `count` standbys: all of `certain`, and the rest from `open`. */
export interface Awaited {
  readonly count: number;
  readonly certain: readonly Server[];
  readonly open: readonly Server[];
  /** Whether the manager names that rest, instead of taking the first to answer each commit. */
  readonly isNamed: boolean;
}

/** Returns the standbys that stream from a primary within its cluster. */
export function directStandbys({ servers }: Scenario, { name }: Server): Server[] {
  return [...servers.values()].filter(({ standbyOf, isRemote }) => standbyOf === name && !isRemote);
}

/** Returns null unless an HA manager makes the commits of `primary` wait for a standby. */
export function awaitedByManager(scenario: Scenario, primary: Server): Awaited | null {
  const { manager, spec } = managerOf(scenario);
  const synchronous = manager?.outline?.(spec, primary.name).synchronous;
  if (!synchronous?.isOn) return null;
  const { count = 1, rank, isQuorum } = synchronous;
  const direct = directStandbys(scenario, primary);
  const ranks = rank?.(direct) ?? [direct];
  if (!rank || isQuorum) return { count, certain: [], open: ranks.flat(), isNamed: false };

  const certain: Server[] = [];
  for (const equals of ranks) {
    if (certain.length + equals.length > count)
      return { count, certain, open: certain.length < count ? equals : [], isNamed: true };
    certain.push(...equals);
  }
  return { count, certain, open: [], isNamed: true };
}

/**
 * Returns the sets of synchronous standbys that the manager may choose for `primary`, one of each
 * kind. A run begins with the first. Empty if the manager names none.
 */
export function synchronousChoices(scenario: Scenario, primary: Server): Server[][] {
  const awaited = awaitedByManager(scenario, primary);
  if (!awaited?.isNamed) return [];
  const { count, certain, open } = awaited;
  const kindOf = (standby: Server) => JSON.stringify(traitsOf(scenario, primary, standby));
  const mixOf = (set: readonly Server[]) => set.map(kindOf).sort().join();

  const written = open.slice(0, count - certain.length);
  const kinds = [...Map.groupBy(open, kindOf).values()];
  const others = mixes(kinds, written.length).filter((each) => mixOf(each) !== mixOf(written));
  return [written, ...others].map((each) => [...certain, ...each]);
}

/** Standbys with the same traits are alike, and so are lost together with the primary or not. */
function traitsOf({ hosts, network }: Scenario, primary: Server, standby: Server): unknown[] {
  const placesOf = ({ host, zone }: Server) => [
    hosts.get(host)?.host,
    zone,
    network.zones.get(zone)?.region,
  ];
  const { host, zone, tags, settings } = standby;
  const home = placesOf(primary);
  return [
    [hosts.get(host)?.machine, tags, settings.recovery_min_apply_delay],
    pathOf(network, primary.zone, zone).rtt,
    placesOf(standby).map((place, i) => place === home[i]),
  ];
}

/** Returns each way to take `size` servers, if only the number from each kind matters. */
function mixes([kind, ...others]: readonly Server[][], size: number): Server[][] {
  if (kind === undefined) return size === 0 ? [[]] : [];
  const counts = Array.from({ length: Math.min(size, kind.length) + 1 }, (_, count) => count);
  return counts.flatMap((count) =>
    mixes(others, size - count).map((rest) => [...kind.slice(0, count), ...rest]),
  );
}

/**
 * Returns a failure once for each choice of synchronous standbys in the clusters that it reaches,
 * the written choice first. Returns only the failure itself if there is no choice.
 */
export function underEachChoice(scenario: Scenario, failure: FailureMode): FailureMode[] {
  const { servers, isOfAgent } = reachOf(scenario, failure);
  const all = [...scenario.servers.values()]
    .filter(({ standbyOf }) => standbyOf === null)
    .filter(({ name }) => isOfAgent || servers.some(({ primary }) => primary === name))
    .map((primary) => synchronousChoices(scenario, primary))
    .filter((choices) => choices.length > 1);
  if (all.length === 0) return [failure];
  // Clusters fail over independently, so one run can try a choice in each.
  const length = Math.max(...all.map((choices) => choices.length));
  return Array.from({ length }, (_, i) => ({
    ...failure,
    synchronous: all.flatMap((choices) => choices[i] ?? choices[0] ?? []).map(({ name }) => name),
  }));
}

/** Returns the choice of each cluster with the longest round trip; empty if none has a choice. */
export function slowestChoice(scenario: Scenario): string[] {
  const primaries = [...scenario.servers.values()].filter(({ standbyOf }) => standbyOf === null);
  return primaries.flatMap((primary) => {
    const rttOf = ({ zone }: Server) => roundTripSeconds(scenario, primary.zone, zone);
    const waitOf = (choice: readonly Server[]) => Math.max(...choice.map(rttOf));
    const choices = synchronousChoices(scenario, primary).sort((a, b) => waitOf(b) - waitOf(a));
    return choices.length > 1 ? choices[0]!.map(({ name }) => name) : [];
  });
}

/** Orders the servers so that a run begins with the `chosen` standbys as synchronous. */
export function chooseSynchronous(
  values: Values,
  { servers }: Scenario,
  chosen: readonly string[],
): void {
  const entryOf = ({ name, group }: Server) => group ?? name;
  const all = [...servers.values()];
  // A group of which only a part is chosen must follow the entries that are chosen whole.
  const shareOf = (entry: string): number => {
    const members = all.filter((each) => entryOf(each) === entry);
    return members.filter(({ name }) => chosen.includes(name)).length / members.length;
  };
  const standbys = all.filter(({ standbyOf }) => standbyOf !== null).map(entryOf);
  const order = namesInOrder(values, 'servers');
  // A primary keeps its position, on which other defaults depend.
  const moved = order
    .filter((name) => standbys.includes(name))
    .sort((a, b) => shareOf(b) - shareOf(a));
  const changed = order.map((name) => (standbys.includes(name) ? moved.shift() : name));
  if (changed.some((name, i) => name !== order[i]))
    mapAt(values, 'simulation', 'order')['servers'] = changed;
}
