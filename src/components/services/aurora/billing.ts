/** The bill of an Aurora cluster. */

import type { Billing, Charge } from '../../../measure/charges.ts';
import type { Scenario } from '../../../scenario/model.ts';
import { machineOf } from '../../../scenario/server-machine.ts';
import { creditCharges, fixed, HOURS, ownPriceCharge, unknownPrice } from '../../charges.ts';
import { billing, type ServiceUsage, stored } from '../../storage/billing.ts';
import { rdsClassOf } from '../rds/classes.ts';
import { auroraInstancePrice, PRICES } from './prices.ts';

export interface AuroraUsage extends ServiceUsage {
  readonly isIoOptimized: boolean;
  /**
   * Returns the billed requests so far, over all servers: one for each page read from storage, and
   * one for each log write of up to 4 KiB, whatever the number of copies.
   */
  ioRequests(omitsJobs: boolean): number;
  /** Returns the log writes so far in the other regions of a global database, if it is in one. */
  readonly replicatedWrites: ((omitsJobs: boolean) => number) | null;
  /** By serverless server: starts measuring its mean capacity in ACUs. */
  readonly capacities: ReadonlyMap<string, () => () => number>;
}

export function auroraBilling(scenario: Scenario, usage: AuroraUsage): Billing {
  const { isIoOptimized, replicatedWrites } = usage;
  const name = isIoOptimized ? 'Aurora I/O-Optimized' : 'Aurora Standard';
  const subject = usage.servers[0]!;
  const charges = usage.servers.flatMap((server) => serverCharges(scenario, usage, server, name));
  charges.push(stored(usage, name, isIoOptimized ? PRICES.optimizedStorage : PRICES.storage));
  const millions = (read: (omitsJobs: boolean) => number) =>
    ({ kind: 'counter', read: (omitsJobs = false) => read(omitsJobs) / 1e6 }) as const;
  if (!isIoOptimized) {
    const [item, price] = [`${name} I/O`, PRICES.io];
    const requests = millions(usage.ioRequests);
    charges.push({ category: 'io_requests', subject, item, price, usage: requests });
  }
  if (replicatedWrites) {
    const [item, price] = ['Aurora replicated write I/O', PRICES.replicatedIo];
    const writes = millions(replicatedWrites);
    charges.push({ category: 'region_traffic', subject, item, price, usage: writes });
  }
  return billing(scenario, usage, charges);
}

function serverCharges(
  scenario: Scenario,
  { isIoOptimized, capacities }: AuroraUsage,
  subject: string,
  tariff: string,
): Charge[] {
  const machine = machineOf(scenario, subject);
  const own = ownPriceCharge(subject, machine, 'instances');
  if (own) return [own];
  const startMean = capacities.get(subject);
  if (startMean) {
    const price = isIoOptimized ? PRICES.optimizedCapacity : PRICES.capacity;
    const start = () => {
      const mean = startMean();
      return () => mean() * HOURS;
    };
    const item = `${tariff} Serverless v2`;
    return [{ category: 'compute', subject, item, price, usage: { kind: 'steady', start } }];
  }
  const rds = machine.instance && rdsClassOf(machine.instance);
  const price = rds ? auroraInstancePrice(rds, isIoOptimized) : unknownPrice(machine);
  const item = `${tariff} ${rds?.name ?? 'instance'}`;
  const listed: Charge = { category: 'instances', subject, item, price, usage: fixed(HOURS) };
  const { host } = scenario.servers.get(subject)!;
  return [listed, ...creditCharges(subject, host, machine, PRICES.credits)];
}
