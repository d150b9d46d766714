/** Estimates how far the standbys are behind, and how many reads can see that. */

import { feedHostsOf } from '../../components/storage/wal-feeds.ts';
import { roundTripSeconds } from '../../scenario/resolve/network.ts';
import { machineOf } from '../../scenario/server-machine.ts';
import { perSecondOf, sumOf } from './demand.ts';
import type { Estimate } from './estimate.ts';
import { meanSeconds, serverNamed, shareOnStandbys } from './topology.ts';
import { groupCommit } from './wal.ts';

/**
 * Returns the mean `replay_lag` at the walsender, in seconds, for the readable standby that
 * is furthest behind. It is null without such a standby, and infinite if replay cannot keep up.
 */
export function replicaLagOf({ situation, servers }: Estimate): number | null {
  const { scenario, topology } = situation;
  const named = [...topology.routes.values()].flatMap(({ standbys }) => standbys);
  const readers = servers.filter(
    ({ member }) => member.standbyShare > 0 || named.includes(member.name),
  );
  const lags = readers.map(({ member, wal, replay }) => {
    if (replay >= 1) return Infinity;
    if (wal.flushes === 0) return 0;
    const standby = serverNamed(scenario, member.name);
    const [feed] = feedHostsOf(scenario, standby);
    const sender = feed ? scenario.hosts.get(feed)! : serverNamed(scenario, member.primary);
    // A standby flushes WAL before it replays it, unless it shares the primary's storage.
    const hasDisk = standby.storage.kind === 'local';
    const flushSeconds = hasDisk ? meanSeconds(machineOf(scenario, member.name).disk.fsync) : 0;
    return (
      roundTripSeconds(scenario, sender.zone, member.zone) +
      groupCommit(wal.flushes, flushSeconds).slowdown * flushSeconds +
      replay / wal.flushes / (1 - replay)
    );
  });
  return lags.length > 0 ? Math.max(...lags) : null;
}

/** Returns the share of read-only transactions' statements that a standby or a cache answers. */
export function staleReadShareOf({ situation: { demand, topology }, sent }: Estimate): number {
  const all = perSecondOf(demand, ({ writes, roundTrips }) => (writes ? 0 : roundTrips));
  const onPrimary = sumOf(sent, (each) =>
    each.writes ? 0 : each.perSecond * each.roundTrips * (1 - shareOnStandbys(topology, each)),
  );
  return all > 0 ? 1 - onPrimary / all : 0;
}
