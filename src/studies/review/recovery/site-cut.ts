/** Cuts the primary's site off from the others, which no permanent loss shows. */

import {
  type FailureMode,
  remainsAfter,
  underEachChoice,
} from '../../../components/failures/catalog.ts';
import { firstInjection } from '../../failover/examine.ts';
import { inject } from '../../failover/observation.ts';
import type { Testbed } from '../../failover/testbed.ts';
import { CannotStudy, type Simulator } from '../../simulator.ts';
import type { SiteCut } from '../result.ts';

/** Returns null if no other site has a standby, or if the model cannot simulate the cut. */
export async function runSiteCut(testbed: Testbed, simulator: Simulator): Promise<SiteCut | null> {
  const { scenario, failures } = testbed;
  const lost = failures.find(({ kind, stopsPrimary }) => kind === 'region' && stopsPrimary);
  if (lost === undefined || remainsAfter(scenario, lost).standby === null) return null;

  const { id, zones = [] } = lost;
  const site = id.slice(id.indexOf(':') + 1);
  const others = [...scenario.network.zones.keys()].filter((each) => !zones.includes(each));
  // Without `zones`, the clients stay in their sites, and go on writing to the old primary.
  const cut: FailureMode = {
    id: `partition:${site}`,
    kind: 'partition',
    title: `${site} is cut off from the others`,
    fault: { partition: [zones, others] },
  };
  try {
    const injections = underEachChoice(scenario, lost).map(({ synchronous }) =>
      firstInjection(testbed, { ...cut, ...(synchronous && { synchronous }) }),
    );
    const seen = await inject(injections, simulator);
    const hasSplitBrain = seen.some((each) => each.hasSplitBrain);
    return { site, hasSplitBrain, losesCommits: seen.some(({ loss }) => loss.commits > 0) };
  } catch (thrown) {
    if (thrown instanceof CannotStudy) return null;
    throw thrown;
  }
}
