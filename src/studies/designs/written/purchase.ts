/** Specifies the servers to buy for a file on the user's own hardware. It runs nothing. */

import { serviceOf } from '../../../components/services/lookup.ts';
import { SELF_MANAGED } from '../../../components/wiring/hosting.ts';
import { isOnOwnMachines } from '../../../components/wiring/own-prices.ts';
import { DRIVE_IOPS, OWN_SERVERS } from '../../../hardware/presets/own-servers.ts';
import { read } from '../../../measure/reading.ts';
import { isOwnSite } from '../../../run/billing/own-sites.ts';
import type { Scenario } from '../../../scenario/model.ts';
import { machineOf } from '../../../scenario/server-machine.ts';
import type { Run } from '../../../scenario/variants.ts';
import { wantedMemoryBytes } from '../../choose/common/suitability.ts';
import { currentOf } from '../../choose/current.ts';
import { withOfferFor } from '../../choose/machines.ts';
import { growthDaysOf } from '../../choose/offers.ts';
import { worstOf } from '../../estimate/checks.ts';
import { atLoad } from '../../estimate/demand.ts';
import { type Estimate, estimate, resourcesOf } from '../../estimate/estimate.ts';
import type { LoadEvidence } from '../../review/as-written.ts';
import { statesSize } from '../../review/limits/usage.ts';
import { excessesOver } from '../../review/margin.ts';
import type { Period } from '../../review/period.ts';
import type { Purchase, PurchaseLine } from '../../review/purchase-result.ts';
import type { Sample } from '../../simulator.ts';
import type { Sized } from '../purchase/needs.ts';
import { USUAL_DAYS } from '../purchase/period.ts';
import { holdsData, specifyServer } from '../purchase/server.ts';
import { listServerLines } from '../purchase/server-lines.ts';
import { listSupportLines } from '../purchase/support-lines.ts';

/**
 * All own servers get the type that the busiest needs, whose present machine is checked as a quote.
 * Returns undefined if every server is rented.
 */
export function specifyPurchase(evidence: LoadEvidence, period?: Period): Purchase | undefined {
  const { run } = evidence.runs.given;
  const names = listOwnServers(run);
  const peaks = evidence.peaks.map(({ offered }) => offered);
  if (names.length === 0 || peaks.some(({ sent }) => sent.length === 0)) return undefined;

  const need = needIn(evidence, names, period);
  const { current, growthDays } = need;
  const days = period?.days ?? ((current.bytesPerDay > 0 && growthDays) || USUAL_DAYS);
  const quoted = sizedOn(need, names, peaks);
  const listed = chooseServer(quoted, names, peaks);
  // The file's own machine can be smaller or larger than any listed one.
  const isLargest = names.every((name) => fitsIn(machineOf(run.scenario, name), quoted.machine));
  const hasMemory = quoted.machine.memoryBytes >= wantedMemoryBytes(current);
  const isSmaller = isLargest && hasMemory && fitsIn(quoted.machine, listed.machine);
  const isOwnBetter = listed.shortfall !== null || isSmaller;
  const chosen = isOwnBetter && quoted.shortfall === null ? quoted : listed;
  const server = specifyServer(chosen, days);
  const items = evidence.runs.billed.result.bill ?? [];
  const isDiskUnsized = !statesSize(run, quoted.machine);
  const quote = { found: quoted, stated: undefined, isDiskUnsized };
  const lines: PurchaseLine[] = [
    ...listServerLines({ server, chosen }, quote, days),
    ...listSupportLines({ ...chosen, bill: { items } }, days),
  ];
  const today = period?.scaleOn(0);
  return {
    days,
    isPeriodAssumed: period === undefined,
    hasGrowth: current.bytesPerDay > 0 || (today !== undefined && today.load * today.data < 1),
    server: chosen.shortfall === null && holdsData(server, chosen, days) ? server : null,
    shortfall: chosen.shortfall?.text ?? null,
    isConfirmed: false,
    coresByWeight: null,
    lines,
    quotePasses: lines.every(({ quote: check }) => check?.passes !== false),
  };
}

function fitsIn(one: Sized['machine'], other: Sized['machine']): boolean {
  return one.cores <= other.cores && one.memoryBytes <= other.memoryBytes;
}

/** Returns the servers on described machines that have a price, or are in the user's own sites. */
function listOwnServers({ scenario, values }: Run): string[] {
  return [...scenario.servers.values()].flatMap((server) => {
    const { name, instance, ownPrice } = machineOf(scenario, server.name);
    const region = scenario.network.zones.get(server.zone)?.region ?? '';
    const isRented = instance !== null || serviceOf(scenario, server) !== undefined;
    const isOwn = ownPrice !== null || isOnOwnMachines(values) || isOwnSite(scenario, region);
    return scenario.hardware.has(name) && isOwn && !isRented ? server.name : [];
  });
}

/** The working set of a file is unknown, so a new server caches as much as the present ones. */
function needIn(
  { runs, peaks: [first, ...others], margin }: LoadEvidence,
  names: readonly string[],
  period: Period | undefined,
): Sized['need'] {
  if (first === undefined) throw new Error('a review has at least one peak');
  const { scenario, values } = runs.given.run;
  const { demand, correction } = first.offered.situation;
  const tpsIn = (sample?: Sample) => read(sample?.result.metrics ?? {}).amount('throughput.tps');
  const memoryBytes = Math.max(...names.map((name) => machineOf(scenario, name).memoryBytes));
  const current = currentOf(runs.given);
  return {
    current: {
      ...current,
      // A disk that is too small has run with only a part of the grown data.
      dataBytes: current.dataBytes * (period?.scaleOn(period.days).data ?? 1),
      measured: { memoryBytes, requestsPerTransaction: 0, instance: null },
    },
    growthDays: period?.days ?? growthDaysOf(values),
    demands: {
      peaks: [demand, ...others.map(({ offered }) => offered.situation.demand)],
      grown: null,
      mean: atLoad(demand, Math.min(1, tpsIn(runs.billed) / tpsIn(first.window) || 1)),
    },
    margin,
    correction,
  };
}

/** Keeps only the named servers of each estimate. */
function sizedOn(need: Sized['need'], names: readonly string[], all: readonly Estimate[]): Sized {
  const peaks = all.map((each) => {
    const servers = each.servers.filter(({ member }) => names.includes(member.name));
    const resources = servers.flatMap((own) => resourcesOf(each.situation.scenario, own));
    return { ...each, servers, resources };
  });
  const [busiest, { member }] = peaks
    .flatMap((peak) => peak.servers.map((server) => [peak, server] as const))
    .reduce((a, b) => (b[1].cpu.utilization > a[1].cpu.utilization ? b : a));
  const { scenario } = busiest.situation;
  const shortfall = worstOf(peaks.flatMap((each) => excessesOver(need.margin, each)));
  return { need, scenario, machine: machineOf(scenario, member.name), peaks, busiest, shortfall };
}

/** Returns the smallest listed server with the margin, or else the smallest of the nearest. */
function chooseServer(
  { need }: Sized,
  names: readonly string[],
  peaks: readonly Estimate[],
): Sized {
  const largest = Math.max(...OWN_SERVERS.map(({ memoryBytes }) => memoryBytes));
  const least = Math.min(largest, wantedMemoryBytes(need.current));
  const tried: Sized[] = [];
  for (const { name } of OWN_SERVERS.filter(({ memoryBytes }) => memoryBytes >= least)) {
    const moved = peaks.map(({ situation: { demand, topology, scenario, correction } }) => {
      const equipped = equip({ ...need.current.run, scenario }, names, name);
      return estimate(demand, topology, equipped, correction);
    });
    const found = sizedOn(need, names, moved);
    if (found.shortfall === null) return found;
    tried.push(found);
  }
  const factorOf = ({ shortfall }: Sized): number => Math.round(10 * (shortfall?.factor ?? 0));
  return tried.reduce((a, b) => (factorOf(b) < factorOf(a) ? b : a));
}

/** Puts the named servers on a listed type with the fastest drives. */
function equip(run: Run, servers: readonly string[], instance: string): Scenario {
  const disk = { kind: 'nvme', iops: Math.max(...DRIVE_IOPS), bytesPerSecond: null, bytes: null };
  const entries = new Set(servers.map((each) => machineOf(run.scenario, each).name));
  return [...entries].reduce((scenario, name) => {
    const entry = { name, servers, unsized: servers, diskBytes: null };
    return withOfferFor(entry, { ...run, scenario }, SELF_MANAGED, { instance, disk });
  }, run.scenario);
}
