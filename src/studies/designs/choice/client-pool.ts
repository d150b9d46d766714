/** Sizes the typical application's pool of connections for the round trips of a design. */

import { MOST_SESSIONS } from '../../../components/workloads/sessions.ts';
import type { Scenario } from '../../../scenario/model.ts';
import { roundTripSeconds } from '../../../scenario/resolve/network.ts';
import { type Demand, perSecondOf } from '../../estimate/demand.ts';
import type { Topology } from '../../estimate/topology.ts';
import { primariesIn } from '../../review/surviving-state.ts';
import type { Basis, Demands } from '../basis/basis.ts';
import type { DesignOptions } from '../options.ts';

/** The usual pool suffices while at most this share of it waits for the network. */
const SPARE_SHARE = 0.5;
/** Arrivals are random, so a pool needs this multiple of the mean number that wait. */
const BURST_FACTOR = 1.5;
/** The paths with which `--set` can fix the number of connections. */
const FIXING = /^workload(\.clients(\.app(\.count)?)?)?$|max_connections$/;

/** Whether the number of busy connections is only an assumption. */
export function isPoolAssumed({ application, overrides }: DesignOptions): boolean {
  if (!application) return false;
  return !overrides?.some((path) => FIXING.test(path));
}

/**
 * Returns the connections that the peak needs, whichever server of the clients' region is the
 * primary, and in each state `afterLosses`; undefined if the usual pool suffices.
 */
export function sizePool(
  peak: Demand,
  { routes, members }: Topology,
  scenario: Scenario,
  afterLosses: readonly Topology[],
): number | undefined {
  const regionOf = (zone: string) => scenario.network.zones.get(zone)?.region;
  const trips = [...routes.values()].flatMap((route) =>
    members
      .filter(({ zone }) => regionOf(zone) === regionOf(route.zone))
      .map(({ zone }) => roundTripSeconds(scenario, route.zone, zone)),
  );
  for (const after of afterLosses)
    for (const route of after.routes.values())
      trips.push(
        ...primariesIn(after).map(({ zone }) => roundTripSeconds(scenario, route.zone, zone)),
      );

  // This is Little's law. A commit may take one more round trip, to a standby.
  const tripsPerSecond = perSecondOf(peak, ({ roundTrips, writes }) => roundTrips + Number(writes));
  const waiting = tripsPerSecond * Math.max(0, ...trips);
  if (waiting <= SPARE_SHARE * peak.sessions || peak.sessions >= MOST_SESSIONS) return undefined;
  return Math.min(MOST_SESSIONS, 10 * Math.ceil((peak.sessions + BURST_FACTOR * waiting) / 10));
}

/** Returns the connections in use, which never exceed the stated ones; 0 with the usual pool. */
export function usablePool(needed: number | undefined, { connections = Infinity }: Basis): number {
  return Math.min(needed ?? 0, connections);
}

export function withPool(
  { peaks: [first, ...rest], grown, mean }: Demands,
  sessions: number,
): Demands {
  const change = (demand: Demand): Demand => ({ ...demand, sessions });
  return {
    peaks: [change(first), ...rest.map(change)],
    grown: grown && change(grown),
    mean: change(mean),
  };
}
