/** Estimates what the same design costs in a cloud over the period of a purchase. */

import { SELF_MANAGED } from '../../../components/wiring/hosting.ts';
import { sumOf } from '../../estimate/demand.ts';
import { machineName } from '../../review/labels.ts';
import type { Renting } from '../../review/purchase-result.ts';
import type { Appraisal } from '../choice/appraisal.ts';
import { cheapestOffer } from '../choice/choose.ts';
import { type Context, refusalOf } from '../choice/entries.ts';
import { changedNeed, yearsOf } from '../choice/what-if.ts';
import { vendorOf } from '../cloud.ts';
import { PERIOD_DAYS, YEAR_DAYS } from '../growth.ts';
import { periodOf } from './period.ts';
import { moveNeed, rehost } from './server.ts';

const LEFT_OUT = [
  'power',
  'rack space',
  'links',
  'spares',
  'staff',
  'your small hosts and backup storage',
];

/** With growth, the cloud's machines are resized once a year, for the load at that year's end. */
export async function estimateRenting(own: Appraisal, context: Context): Promise<Renting | null> {
  const { basis, wishes } = context;
  const { days, scaleOn } = periodOf(context);
  const parts = rehost(own.need.outline.parts, SELF_MANAGED);
  const need = await moveNeed(own.need, parts, context).catch(refusalOf);
  const last = typeof need !== 'string' && cheapestOffer(need);
  if (!last || last.bill.monthly === null) return null;
  const steps = wishes.growth ? Math.ceil(days / YEAR_DAYS) : 1;
  const earlier = Array.from({ length: steps - 1 }, (_, index) => {
    const change = scaleOn(((index + 1) * days) / steps);
    return cheapestOffer(changedNeed(last.need, basis, change)) ?? last;
  });
  const months = days / PERIOD_DAYS['month']!;
  const total = (sumOf([...earlier, last], ({ monthly }) => monthly) * months) / steps;
  const { ownPrice } = own.machine;
  return {
    cloud: vendorOf(SELF_MANAGED, basis.current.region),
    machine: machineName(last.machine, last.scenario),
    commitmentYears: yearsOf(last.scenario),
    total,
    breakEvenPerMachine: total / own.scenario.servers.size,
    quotedPerMachine: ownPrice === null ? null : ownPrice * months,
    leavesOut: LEFT_OUT,
  };
}
