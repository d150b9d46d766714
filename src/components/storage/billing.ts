/** The bills of the services with separated storage. Pass the result as `Built.billing`. */

import { auroraInstancePrice, type Price, SERVICE_PRICES } from '../../hardware/presets/prices.ts';
import { GIB } from '../../hardware/sizes.ts';
import type { Billing, Charge } from '../../measure/charges.ts';
import type { Machine, Scenario } from '../../scenario/model.ts';
import {
  creditCharges,
  fixed,
  HOURS,
  inZone,
  ownPriceCharge,
  rdsClassOf,
  unknownPrice,
} from '../charges.ts';

/** One cluster on one storage volume. */
export interface ServiceUsage {
  /** The names of the servers on the volume. The first one names the volume in the bill. */
  readonly servers: readonly string[];
  /** The names of the storage hosts, which the service's prices include. */
  readonly storageHosts: readonly string[];
  /** Returns the size of one copy of the data, in bytes. */
  storedBytes(): number;
}

export interface AuroraUsage extends ServiceUsage {
  readonly isIoOptimized: boolean;
  /**
   * Returns the billed requests so far, over all servers: one for each page read from storage, and
   * one for each log write of up to 4 KiB, whatever the number of copies.
   */
  ioRequests(): number;
}

export function auroraBilling(scenario: Scenario, usage: AuroraUsage): Billing {
  const { isIoOptimized } = usage;
  const { auroraStorage, auroraOptimizedStorage, auroraIo } = SERVICE_PRICES;
  const name = isIoOptimized ? 'Aurora I/O-Optimized' : 'Aurora Standard';
  const instances = usage.servers.flatMap((subject): Charge[] => {
    const machine = machineOf(scenario, subject);
    const own = ownPriceCharge(subject, machine, 'instances');
    if (own) return [own];
    const rds = rdsClassOf(machine.instance);
    const price = rds ? auroraInstancePrice(rds, isIoOptimized) : unknownPrice(machine);
    const item = `${name} ${rds?.name ?? 'instance'}`;
    const listed: Charge = { category: 'instances', subject, item, price, usage: fixed(HOURS) };
    const { host } = scenario.servers.get(subject)!;
    return [listed, ...creditCharges(subject, host, machine, SERVICE_PRICES.auroraCredits)];
  });
  const requests: Charge = {
    category: 'io_requests',
    subject: usage.servers[0]!,
    item: `${name} I/O`,
    price: auroraIo,
    usage: { kind: 'counter', read: () => usage.ioRequests() / 1e6 },
  };
  const storage = stored(usage, name, isIoOptimized ? auroraOptimizedStorage : auroraStorage);
  return billing(scenario, usage, [...instances, storage, ...(isIoOptimized ? [] : [requests])]);
}

/** The memory of one Neon compute unit (CU), which also has one vCPU. */
const BYTES_PER_COMPUTE_UNIT = 4 * GIB;

/** Bills each compute for its mean size, which is that of its hardware unless it is measured. */
export function neonBilling(scenario: Scenario, usage: ServiceUsage): Billing {
  const computes = usage.servers.map((subject): Charge => {
    const { cores, memoryBytes } = machineOf(scenario, subject);
    const units = Math.max(cores, memoryBytes / BYTES_PER_COMPUTE_UNIT);
    const read = (metrics: ReadonlyMap<string, number | null>) =>
      (metrics.get(`neon.${subject}.compute_units.mean`) ?? units) * HOURS;
    const price = SERVICE_PRICES.neonCompute;
    const item = 'Neon compute';
    return { category: 'compute', subject, item, price, usage: { kind: 'level', read } };
  });
  return billing(scenario, usage, [...computes, stored(usage, 'Neon', SERVICE_PRICES.neonStorage)]);
}

export function alloyDbBilling(scenario: Scenario, usage: ServiceUsage): Billing {
  const { alloyDbVcpu, alloyDbMemory, alloyDbStorage } = SERVICE_PRICES;
  const nodes = usage.servers.flatMap((subject): Charge[] => {
    const machine = machineOf(scenario, subject);
    const own = ownPriceCharge(subject, machine, 'instances');
    if (own) return [own];
    const hourly = (item: string, price: Price, amount: number): Charge => {
      return { category: 'instances', subject, item, price, usage: fixed(amount * HOURS) };
    };
    return [
      hourly('AlloyDB vCPUs', alloyDbVcpu, machine.cores),
      hourly('AlloyDB memory', alloyDbMemory, machine.memoryBytes / GIB),
    ];
  });
  return billing(scenario, usage, [...nodes, stored(usage, 'AlloyDB', alloyDbStorage)]);
}

/** Each charge is for a server, and has the prices of that server's region. */
function billing(scenario: Scenario, usage: ServiceUsage, charges: Charge[]): Billing {
  const computeHosts = usage.servers.map((name) => scenario.servers.get(name)!.host);
  const local = charges.flatMap((charge) =>
    inZone(scenario, scenario.servers.get(charge.subject)!.zone, [charge]),
  );
  return { charges: local, hosts: [...computeHosts, ...usage.storageHosts] };
}

function stored(usage: ServiceUsage, service: string, price: Price): Charge {
  return {
    category: 'storage',
    subject: usage.servers[0]!,
    item: `${service} storage`,
    price,
    usage: { kind: 'level', read: () => usage.storedBytes() / GIB },
  };
}

function machineOf({ hosts, servers }: Scenario, server: string): Machine {
  return hosts.get(servers.get(server)!.host)!.machine;
}
