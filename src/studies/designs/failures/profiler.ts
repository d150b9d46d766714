/** Simulates the failure profile of a design, for shipping and at run time alike. */
import type { FailureMode } from '../../../components/failures/catalog.ts';
import { read } from '../../../measure/reading.ts';
import { shortFindings } from '../../failover/availability.ts';
import { USUAL_MOMENTS } from '../../failover/examine.ts';
import { type Findings, findingsOf } from '../../failover/findings.ts';
import { withRenewals } from '../../failover/renewals.ts';
import { isReviewed } from '../../failover/review.ts';
import type { StandardFailure } from '../../failover/standard-failure.ts';
import type { Testbed } from '../../failover/testbed.ts';
import type { Simulator } from '../../simulator.ts';
import { entryOf } from './entries.ts';
import { NeutralNames } from './names.ts';
import type { Entry, FailureProfile } from './profile.ts';

export interface ProfilePlan {
  /** The design's standard failure, on whose testbed the others are run. */
  readonly standard: StandardFailure;
  readonly failures: readonly FailureMode[];
}

export async function profileFailures(
  plan: ProfilePlan,
  simulator: Simulator,
): Promise<FailureProfile> {
  const { seen, row } = plan.standard;
  const { testbed, after } = seen.injection;
  const names = new NeutralNames(testbed.scenario);
  const metrics = read(seen.sample.result.metrics);
  const outcomes = { probed: [seen], inFlight: [], canLose: row.canLoseCommits === true };
  const findings = await drillFailures(testbed, plan.failures, simulator);
  return {
    standard: {
      ...entryOf(outcomes, testbed, names),
      longestWaits: { write: metrics.value('outage.write'), read: metrics.value('outage.read') },
      secondsAfter: after,
    },
    drill: Object.assign({}, ...findings.map((each) => entriesOf(each, names))),
  };
}

/** Returns the findings of the short drill, then those of the review as a drill has them. */
async function drillFailures(
  testbed: Testbed,
  failures: readonly FailureMode[],
  simulator: Simulator,
): Promise<Findings[]> {
  const loaded = failures.filter((each) => isReviewed(testbed.scenario, each) && each.stopsPrimary);
  const others = failures.filter((each) => !loaded.includes(each));
  const short = await shortFindings(testbed, others, simulator);
  const repeated = short.found
    .filter(({ failure, row }) => isReviewed(testbed.scenario, failure) && !row.isHarmless)
    .map(({ failure }) => failure);
  const moments = USUAL_MOMENTS;
  const renewed = await withRenewals(testbed, moments, simulator);
  const plan = { testbed: renewed, moments, failures: [...loaded, ...repeated] };
  return [short, await findingsOf(plan, simulator)];
}

function entriesOf({ testbed, found, refused }: Findings, names: NeutralNames) {
  const entries: Record<string, Entry> = {};
  for (const { failure, outcomes } of found)
    entries[names.ofFailure(failure.id)] = outcomes ? entryOf(outcomes, testbed, names) : 'deduced';
  for (const { failure, why } of refused) entries[names.ofFailure(failure.id)] = { refused: why };
  return entries;
}
