/** Estimates a month's bill, with the price functions of a run and the usage of an estimate. */
import { backupCharges } from '../../components/catalog.ts';
import { fixed } from '../../components/charges.ts';
import { serviceOf } from '../../components/services/lookup.ts';
import type { Sizes } from '../../components/services/service.ts';
import { kindOf } from '../../components/storage/catalog.ts';
import type { ServerUse } from '../../components/storage/kind.ts';
import { HEADER_BYTES, SEGMENT_BYTES } from '../../hardware/network.ts';
import { GIB, MIB, PAGE_BYTES } from '../../hardware/sizes.ts';
import type { Usage } from '../../measure/charges.ts';
import { HOURS_PER_MONTH, itemOf } from '../../measure/metrics/cost.ts';
import type { BillItem } from '../../measure/result.ts';
import { leastStreamRate } from '../../postgres/steady/cycle.ts';
import { hostCharges, proxyCharges } from '../../run/billing/hosts.ts';
import { chargePaid } from '../../run/billing/tariff.ts';
import { zonePairCharges } from '../../run/billing/traffic.ts';
import type { Scenario, Zone } from '../../scenario/model.ts';
import { machineOf } from '../../scenario/server-machine.ts';
import { pagesWithin } from './caches.ts';
import { sumOf } from './demand.ts';
import type { Estimate } from './estimate.ts';
import type { ServerEstimate } from './server.ts';
import { routeFor, serverNamed } from './topology.ts';

export interface BillEstimate {
  /** US dollars a month; null if a price is unknown. */
  readonly monthly: number | null;
  readonly items: readonly BillItem[];
  /** The range within which the service resizes the first primary; null for one size. */
  readonly sizes: Sizes | null;
}

const SECONDS_PER_MONTH = HOURS_PER_MONTH * 3600;
/** The messages for one flush: WAL data, and the standby's three status updates. */
const BYTES_PER_FLUSH = 30 + 3 * 39 + 4 * HEADER_BYTES;
/** The memory of a server's background processes and shared structures, and of one session. */
const PROCESS_BYTES = { fixed: 64 * MIB, perSession: 3 * MIB };

/** `found` is an estimate at the mean load. `hasOtherTariff` selects `Hosting.tariff`. */
export function billOf(found: Estimate, hasOtherTariff = false): BillEstimate {
  const { scenario, demand, topology } = found.situation;
  const dataBytesOf = ({ member }: ServerEstimate) =>
    member.isCoordinator ? 0 : demand.dataBytes / topology.shards;
  const serverOf = (name: string): ServerEstimate => {
    const server = found.servers.find(({ member }) => member.name === name);
    if (server === undefined) throw new Error(`the estimate has no server ${name}`);
    return server;
  };
  const services = [...scenario.volumes.values()].map((volume) => {
    const primary = serverOf(volume.name);
    return kindOf(volume).estimates.bill(volume, scenario, {
      storedBytes: dataBytesOf(primary),
      commitsPerSecond: primary.wal.commits,
      walBytesPerSecond: primary.wal.bytes,
      hasOtherTariff,
      of: (name) => useOf(scenario, serverOf(name)),
    });
  });
  const backups = [...scenario.backups].flatMap(([primary, policy]) => {
    const server = serverOf(primary);
    const rates = { all: server.wal.bytes, images: server.wal.imageBytes };
    const cluster = {
      primary,
      dataBytes: () => dataBytesOf(server),
      startRates: () => () => rates,
    };
    return policy.origin === 'assumed' ? [] : backupCharges(scenario, policy, cluster);
  });
  const billing = services.flatMap((each) => each.billing);
  const charges = [
    ...billing.flatMap((each) => each.charges),
    ...backups,
    ...hostCharges(scenario, new Set(billing.flatMap(({ hosts }) => hosts))),
    ...proxyCharges(scenario).charges,
    ...zonePairCharges(scenario, (one, other) =>
      fixed((trafficBetween(found, one, other) * SECONDS_PER_MONTH) / GIB),
    ),
  ];
  const items = charges.flatMap((charge) => {
    const quantity = quantityOf(charge.usage, found);
    if (!(quantity > 0)) return [];
    return itemOf(chargePaid(scenario, charge), quantity);
  });
  const isKnown = items.every(({ monthly }) => monthly !== null);
  const monthly = isKnown ? sumOf(items, (each) => each.monthly ?? 0) : null;
  return { monthly, items, sizes: services[0]?.sizes ?? null };
}

function useOf(scenario: Scenario, server: ServerEstimate): ServerUse {
  const { member, cpu, pages, sessions, readsPerSecond } = server;
  return {
    busyCores: Math.min(1, cpu.utilization) * machineOf(scenario, member.name).cores,
    processBytes: PROCESS_BYTES.fixed + sessions * PROCESS_BYTES.perSession,
    readsPerSecond,
    bytesUsedWithin: (seconds) => PAGE_BYTES * pagesWithin(pages, seconds),
  };
}

/** In an estimate, a running total holds the amount of one second. */
function quantityOf(usage: Usage, { situation, servers }: Estimate): number {
  switch (usage.kind) {
    case 'fixed':
      return usage.quantity;
    case 'level':
      return usage.read(new Map());
    case 'steady':
      return usage.start()();
    case 'counter':
      return usage.read() * SECONDS_PER_MONTH;
    case 'estimate':
      return usage.start()() * SECONDS_PER_MONTH;
    case 'cpu-surplus': {
      const hostOf = ({ member }: ServerEstimate) =>
        serverNamed(situation.scenario, member.name).host;
      const busy = servers.find((each) => hostOf(each) === usage.host)?.cpu.utilization ?? 0;
      return Math.max(0, Math.min(1, busy) - usage.baseline) * usage.vcpus * HOURS_PER_MONTH;
    }
  }
}

/**
 * Returns the billed bytes per second. Within a region, a service's replication is free, and with
 * some services so is the traffic of clients.
 */
function trafficBetween({ situation, sent, servers }: Estimate, one: Zone, other: Zone): number {
  const { scenario, topology } = situation;
  const crosses = (from: string, to: string) =>
    (from === one.name && to === other.name) || (from === other.name && to === one.name);
  return sumOf(servers, ({ member, served, wal }) => {
    const server = serverNamed(scenario, member.name);
    const service = one.region === other.region ? serviceOf(scenario, server) : undefined;
    if (service?.traffic?.isFreeWithinRegion) return 0;

    const ofClients = sumOf(sent, (each, kind) =>
      crosses(routeFor(topology, each).zone, member.zone)
        ? (served[kind]?.perSecond ?? 0) * each.networkBytes
        : 0,
    );
    const upstream = serverNamed(scenario, server.standbyOf ?? member.name);
    if (service || !crosses(upstream.zone, member.zone)) return ofClients;
    const { settings } = serverNamed(scenario, server.primary);
    const padded = wal.bytes && Math.max(wal.bytes, leastStreamRate(settings));
    const streamed = padded * (1 + HEADER_BYTES / SEGMENT_BYTES) + wal.flushes * BYTES_PER_FLUSH;
    return ofClients + streamed;
  });
}
