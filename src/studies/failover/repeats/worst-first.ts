/** Lets a study leave out the runs that would change neither a worst case nor a verdict. */

import {
  hasOnlyPlaceholders,
  needsRemotePromotion,
  remainsAfter,
} from '../../../components/failures/catalog.ts';
import type { Requirement } from '../../../run/requirements.ts';
import { testOf } from '../../verdicts/failures.ts';
import { isHarmful } from '../examine.ts';
import { startOf } from '../injection.ts';
import type { Observation } from '../observation.ts';
import type { Range } from '../range.ts';
import type { DrilledFailure } from '../result.ts';
import { isReviewed } from '../review.ts';
import { measuredRow } from '../rows.ts';
import type { Testbed } from '../testbed.ts';

type Times = Pick<DrilledFailure, 'writes' | 'reads'>;

/**
 * Returns a testbed on which a failure runs at its worst moments. It still runs at all of them if
 * it is near one of `requirements`, or does harm and enters the design review, whose rows must be
 * those of a failure profile. A placeholder runs at its own rate only if a requirement or a remote
 * replica's lag needs an amount, or if commits return before their flush, so that even a crash
 * loses some.
 */
export function withWorstFirst(testbed: Testbed, requirements: readonly Requirement[]): Testbed {
  const needsAll = (probed: readonly Observation[]): boolean => {
    const first = probed[0]!;
    const isInReview = isReviewed(first.injection.testbed.scenario, first.injection.failure);
    return (isInReview && isHarmful(first)) || isNear(probed, requirements);
  };
  const { loaded } = testbed;
  const needsLoad = (seen: Observation): boolean =>
    !hasOnlyPlaceholders(loaded) ||
    needsRemotePromotion(loaded.scenario, seen.injection.failure) ||
    remainsAfter(loaded.scenario, seen.injection.failure).commitsBeforeFlush ||
    dependsOnAmount(seen, requirements);
  return { ...testbed, worstFirst: { needsAll, needsLoad } };
}

/** Whether a requirement allows a possible loss, but not that of all commits before the fault. */
function dependsOnAmount(seen: Observation, requirements: readonly Requirement[]): boolean {
  const { testbed, failure } = seen.injection;
  const seconds = startOf({ ...seen.injection, isLoaded: true });
  const all = { seconds, commits: seconds * testbed.commitsPerSecond };
  const least = measuredRow(testbed, failure, { probed: [seen], inFlight: [], canLose: true });
  const most = measuredRow(testbed, failure, { probed: [seen], inFlight: [all], canLose: false });
  return testsOf(requirements, testbed).some((meets) => meets(least) !== meets(most));
}

function testsOf(requirements: readonly Requirement[], { groups }: Testbed) {
  return requirements.flatMap((each) => {
    if (each.needs === 'year') return [];
    if (!('objective' in each)) return testOf(each, groups) ?? [];
    const { objective, seconds } = each;
    return seconds === null ? [] : (testOf({ objective, seconds }, groups) ?? []);
  });
}

/** Whether the runs meet a requirement that they would miss if they took another cycle. */
function isNear(probed: readonly Observation[], requirements: readonly Requirement[]): boolean {
  const { testbed, failure } = probed[0]!.injection;
  const tests = testsOf(requirements, testbed);
  if (tests.length === 0) return false;
  const row = measuredRow(testbed, failure, { probed, inFlight: [], canLose: false });
  // At another moment, the old primary may outlast the promotion after a hang or a partition.
  const mayOverlap =
    !failure.stopsPrimary &&
    probed.some(({ outages }) => outages.some(({ kind }) => kind === 'failover'));
  // A hung primary's agent may renew its key once more, and the failover then begins again.
  const again = mayOverlap && failure.kind === 'hang' ? (row.writes?.worst ?? 0) : 0;
  const longer = lengthened(
    mayOverlap ? { ...row, lossShare: 1, hasSplitBrain: true } : row,
    testbed,
    Math.max(testbed.cycle, again),
  );
  return tests.some((meets) => meets(row) !== meets(longer));
}

function lengthened(
  row: DrilledFailure,
  { cycle, commitsPerSecond }: Testbed,
  seconds: number,
): DrilledFailure {
  const plus = (range: Range | null, more: number) =>
    range && { ...range, worst: range.worst + more };
  const timesOf = ({ writes, reads }: Times) => ({
    writes: plus(writes, seconds),
    reads: plus(reads, seconds),
  });
  const lost = row.lossShare > 0 ? cycle : 0;
  return {
    ...row,
    ...timesOf(row),
    affected: row.affected.map((each) => ({ ...each, ...timesOf(each) })),
    lostSeconds: plus(row.lostSeconds, lost),
    lostCommits: plus(row.lostCommits, lost * commitsPerSecond),
  };
}
