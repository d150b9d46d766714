/** Tells a search about a server that its service resizes with the load. */
import { serviceOf } from '../../components/services/lookup.ts';
import type { Sizes } from '../../components/services/service.ts';
import { HOURS_PER_MONTH } from '../../measure/metrics/cost.ts';
import type { Run } from '../../scenario/variants.ts';
import type { Sample } from '../simulator.ts';

/** Returns the range of a server's size; null if it has one size. */
export function sizesOf({ scenario }: Run, name: string): Sizes | null {
  const server = scenario.servers.get(name)!;
  return serviceOf(scenario, server)?.sizes?.(server, scenario) ?? null;
}

/** Whether a server stayed below its largest size, so that a higher limit would cache no more. */
export function isBelowLimit({ run, result }: Sample, server: string): boolean {
  const sizes = sizesOf(run, server);
  const item = result.bill.find((each) => each.category === 'compute' && each.subject === server);
  return sizes !== null && item !== undefined && item.quantity < sizes.most * HOURS_PER_MONTH - 1;
}
