/** Building blocks for charges. */

import { findInstance, type Instance } from '../hardware/presets/instances.ts';
import type { Price } from '../hardware/presets/prices.ts';
import { priceInRegion } from '../hardware/presets/region-prices.ts';
import type { Charge, CostCategory, Usage } from '../measure/charges.ts';
import type { Machine, Scenario } from '../scenario/model.ts';

export { HOURS_PER_MONTH as HOURS } from '../hardware/presets/series.ts';

export function fixed(quantity: number): Usage {
  return { kind: 'fixed', quantity };
}

/** Returns the charges at the prices of the region that has `zone`. */
export function inZone({ network }: Scenario, zone: string, charges: readonly Charge[]): Charge[] {
  const { region } = network.zones.get(zone)!;
  return charges.map((charge) => ({ ...charge, price: priceInRegion(charge.price, region) }));
}

/** Returns the hourly price of hardware that no price list has. */
export function unknownPrice({ name }: Machine): Price {
  const key = `hardware.${name}.price`;
  return { key, unit: 'hour', dollars: null, source: null, date: null, isEstimate: false };
}

/** Returns the charge for hardware with a `price` key, or null if it has none. */
export function ownPriceCharge(
  subject: string,
  machine: Machine,
  category: CostCategory,
): Charge | null {
  if (machine.ownPrice === null) return null;
  const price = { ...unknownPrice(machine), unit: 'month', dollars: machine.ownPrice };
  const item = `hardware ${machine.name}`;
  return { category, subject, item, price: { ...price, isEstimate: true }, usage: fixed(1) };
}

/** Returns the charge for a host's CPU time above its baseline, if its instance type has one. */
export function creditCharges(
  subject: string,
  host: string,
  { instance, cores: vcpus }: Machine,
  price: Price | null,
): Charge[] {
  if (!instance?.cpuCredits || price === null) return [];
  const usage: Usage = { kind: 'cpu-surplus', host, vcpus, baseline: instance.cpuCredits.baseline };
  return [{ category: 'cpu_credits', subject, item: 'surplus CPU credits', price, usage }];
}

/** Returns the RDS class with the hardware of an instance type; null if there is none. */
export function rdsClassOf(instance: Instance | null): Instance | null {
  if (instance === null || instance.provider === 'rds') return instance;
  return findInstance(`db.${instance.name}`);
}
