/** Estimates rough latencies: the sum of a transaction's waits, and the tail of their queues. */

import { ln } from '../../kernel/arithmetic.ts';
import { roundTripSeconds } from '../../scenario/resolve/network.ts';
import { machineOf } from '../../scenario/server-machine.ts';
import { sumOf } from './demand.ts';
import type { ServerEstimate, Situation } from './server.ts';
import { routeFor, shareOn } from './topology.ts';

/** In seconds. They are infinite if a server cannot keep up. */
export interface LatencyEstimate {
  readonly mean: number;
  readonly p99: number;
  /** The mean on the most distant of the servers that share one kind; its tail begins there. */
  readonly distantMean?: number;
}

export const ENDLESS: LatencyEstimate = { mean: Infinity, p99: Infinity };

/** The 99th percentile of a normal distribution, in standard deviations. */
const NORMAL_P99 = 2.33;

/** Returns the latency of the transactions with the index `kind` in `Demand.transactions`. */
export function latencyOf(
  { demand, topology, scenario, correction }: Situation,
  servers: readonly ServerEstimate[],
  kind: number,
): LatencyEstimate {
  const transaction = demand.transactions[kind]!;
  const { roundTrips, shardRoundTrips, commits, pauseSeconds, tailRatio } = transaction;
  const { zone, relays } = routeFor(topology, transaction);
  const isFronted = topology.members.some(({ isCoordinator }) => isCoordinator);
  let steady = pauseSeconds + relays * roundTrips * roundTripSeconds(scenario, zone, zone);
  let [waits, variance] = [0, 0];
  let [meanTravel, longestTravel] = [0, 0];
  for (const server of servers) {
    const { member, cpu, wal, readSeconds } = server;
    const share = shareOn(topology, member, transaction);
    const served = server.served[kind];
    if (share === 0 || served === undefined) continue;
    if (Math.max(cpu.capacityShare, server.disk, server.network) >= 1) return ENDLESS;
    const trips = isFronted && !member.isCoordinator ? shardRoundTrips : roundTrips;
    const onCpu = served.cpuSeconds * cpu.stretch;
    const { cores, networkBurstBitsPerSecond } = machineOf(scenario, member.name);
    // The wait of those that find every CPU busy is exponential, with this mean.
    const ifQueued = onCpu / cores / (1 - cpu.capacityShare);
    const committing = member.isCoordinator ? 0 : commits * wal.commitSeconds;
    const sending = (8 * transaction.networkBytes) / networkBurstBitsPerSecond;
    const travel = trips * roundTripSeconds(scenario, zone, member.zone);
    steady += share * (travel + onCpu + sending);
    meanTravel += share * travel;
    longestTravel = Math.max(longestTravel, travel);
    waits += share * (cpu.waitChance * ifQueued + served.readRequests * readSeconds + committing);
    const queueTail = ifQueued * ln(Math.max(1, 100 * cpu.waitChance));
    const readTail = NORMAL_P99 * readSeconds * Math.sqrt(2 * served.readRequests);
    variance += share * (queueTail * queueTail + readTail * readTail + committing * committing);
  }
  // Without a coordinator, a transaction makes all its round trips to one server.
  const detour = isFronted ? 0 : Math.max(0, longestTravel - meanTravel);
  const mean = steady + waits;
  const p99 = tailRatio * steady + detour + waits + Math.sqrt(variance);
  return { mean, p99: correction.latency * p99, distantMean: mean + detour };
}

/** Returns the latency of a mix of kinds; null if the mix is empty. */
export function mixedLatency(
  parts: readonly (readonly [perSecond: number, latency: LatencyEstimate])[],
): LatencyEstimate | null {
  const running = parts.filter(([perSecond]) => perSecond > 0);
  const total = sumOf(running, ([perSecond]) => perSecond);
  if (total === 0) return null;
  // A kind reaches the mix's percentile the earlier in its own tail, the rarer it is.
  const tails = running.map(([perSecond, { mean, p99, distantMean = mean }]) => {
    const depth = ln((100 * perSecond) / total) / ln(100);
    if (!Number.isFinite(p99)) return p99;
    return depth < 0 ? 0 : distantMean + depth * (p99 - distantMean);
  });
  const mean = sumOf(running, ([perSecond, each]) => perSecond * each.mean) / total;
  return { mean, p99: Math.max(...tails) };
}
