/** The charges for traffic between zones and between regions. */

import { serviceOf } from '../../components/services/lookup.ts';
import type { Host } from '../../hardware/host.ts';
import { HEADER_BYTES, type Network, SEGMENT_BYTES } from '../../hardware/network.ts';
import { GENERAL_PRICES, type Price } from '../../hardware/presets/prices.ts';
import { priceBetween } from '../../hardware/presets/traffic-prices.ts';
import { GIB } from '../../hardware/sizes.ts';
import type { Charge } from '../../measure/charges.ts';
import type { Server } from '../../postgres/server.ts';
import { SteadyWal } from '../../postgres/steady/steady-wal.ts';
import type { Scenario, Zone } from '../../scenario/model.ts';

/**
 * Returns the charges for a run's traffic. Within a region, traffic between two hosts for which
 * `isInService` is true is free, and so is all traffic of a server whose service says so.
 */
export function trafficCharges(
  scenario: Scenario,
  network: Network,
  servers: readonly Server[],
  isInService: (host: string) => boolean,
): Charge[] {
  const primaryOf = ({ name }: Server) => scenario.servers.get(name)!.primary;
  const clusters = [...new Set(servers.map(primaryOf))].map((primary) =>
    SteadyWal.of(servers.filter((server) => primaryOf(server) === primary)),
  );
  const exempt = new Set(
    [...scenario.servers.values()]
      .filter((each) => serviceOf(scenario, each)?.traffic?.isFreeWithinRegion)
      .map(({ host }) => host),
  );
  const isFreeWithinRegion = (ends: readonly string[]): boolean =>
    ends.every(isInService) || ends.some((host) => exempt.has(host));
  return zonePairCharges(scenario, (one, other) => {
    const covers = (from: Host, to: Host) =>
      ((from.zone === one.name && to.zone === other.name) ||
        (from.zone === other.name && to.zone === one.name)) &&
      from.machine !== to.machine &&
      !(one.region === other.region && isFreeWithinRegion([from.name, to.name]));
    return { kind: 'estimate', start: () => startCounting(network, clusters, covers) };
  });
}

/**
 * Returns one charge for each pair of zones, whose usage is in GiB. Traffic between regions is
 * taken to leave the first server's region, which sends the WAL.
 */
export function zonePairCharges(
  scenario: Scenario,
  usageOf: (one: Zone, other: Zone) => Charge['usage'],
): Charge[] {
  const zones = [...scenario.network.zones.values()];
  const [first] = scenario.servers.values();
  const { region } = scenario.network.zones.get(first?.zone ?? '') ?? zones[0]!;
  return zones.flatMap((one, i) =>
    zones.slice(i + 1).map((other): Charge => {
      const isRegional = one.region === other.region;
      const [from, to] = other.region === region ? [other, one] : [one, other];
      const price = isRegional ? GENERAL_PRICES.zoneTraffic : routePrice(scenario, from, to);
      return {
        category: isRegional ? 'zone_traffic' : 'region_traffic',
        subject: `${one.name} <> ${other.name}`,
        item: `traffic between ${isRegional ? 'zones' : 'regions'}`,
        price,
        regions: [one.region, other.region],
        usage: usageOf(one, other),
      };
    }),
  );
}

/** Returns the price between two regions. That of a service with a server at one end prevails. */
function routePrice(scenario: Scenario, from: Zone, to: Zone): Price {
  const [ofService] = [...scenario.servers.values()]
    .filter(({ zone }) => zone === from.name || zone === to.name)
    .flatMap((each) => serviceOf(scenario, each)?.traffic?.betweenRegions ?? []);
  return ofService ?? priceBetween(from.region, to.region);
}

/**
 * Starts counting the GiB between the hosts that `covers` accepts. Streamed WAL counts with the
 * full-page images and the padding of the steady state. Jobs count with their weights.
 */
function startCounting(
  network: Network,
  clusters: readonly SteadyWal[],
  covers: (from: Host, to: Host) => boolean,
): (omitsJobs?: boolean) => number {
  const sent = (omitsJobs: boolean) =>
    network
      .usedPaths()
      .filter(({ from, to }) => covers(from, to))
      .reduce(
        (sum, path) => sum + path.wireBytes - (omitsJobs ? path.jobBytes : path.excessBytes),
        0,
      );
  const [withJobs, withoutJobs] = [sent(false), sent(true)];
  const corrections = clusters
    .filter(({ servers }) => servers.some((a) => servers.some((b) => covers(a.host, b.host))))
    .map((cluster) => {
      const streamed = () =>
        cluster.servers
          .flatMap(({ host, streamedTo }) => [...streamedTo].filter(([to]) => covers(host, to)))
          .reduce((sum, [, bytes]) => sum + bytes, 0);
      const earlier = streamed();
      const ratio = cluster.start();
      return () => (streamed() - earlier) * (ratio() - 1) * (1 + HEADER_BYTES / SEGMENT_BYTES);
    });
  return (omitsJobs = false) => {
    const since = sent(omitsJobs) - (omitsJobs ? withoutJobs : withJobs);
    const corrected = corrections.reduce((sum, each) => sum + each(), since);
    return Math.max(0, corrected) / GIB;
  };
}
