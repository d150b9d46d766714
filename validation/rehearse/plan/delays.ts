import { MILLISECOND, toSeconds } from '../../../src/kernel/index.ts';
import { toDistribution } from '../../../src/scenario/duration-spec.ts';
import { pathOf } from '../../../src/scenario/resolve/network.ts';
import type { FaultPlan, LinkDelay } from '../lab/protocol.ts';
import { required, type Site } from './site.ts';

/** A delay costs CPU time for each packet, so faster links than this have none. */
const SLOW_ROUND_TRIP = 5 * MILLISECOND;

/** Returns the mean one-way delay of each link that is slow, or that a fault slows. */
export function delaysOf(
  { machines, scenario, installed }: Site,
  faults: readonly FaultPlan[],
): LinkDelay[] {
  const slowed = faults
    .flatMap(({ actions }) => actions)
    .flatMap((each) => (each.kind === 'slow' ? each.links : []));
  const delays: LinkDelay[] = [];
  for (const [from, sender] of machines) {
    for (const [to, receiver] of machines) {
      const { rtt } = required(pathOf(scenario.network, sender.zone, receiver.zone), 'such link');
      const { mean } = toDistribution(rtt);
      const isSlow = mean > SLOW_ROUND_TRIP || slowed.some(([a, b]) => a === from && b === to);
      if (isSlow && from !== to) delays.push({ link: [from, to], seconds: toSeconds(mean) / 2 });
    }
  }
  if (delays.length > 0) installed.pathOf('python3'); // This says what to install.
  return delays;
}
