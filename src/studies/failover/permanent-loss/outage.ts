/** Ends an outage as a person would end the permanent loss of the same part. */

import { harmsIn, longerOf, worstSeconds } from '../../verdicts/objectives.ts';
import type { Conditions } from '../conditions.ts';
import type { FailureRow } from '../findings.ts';
import { lowest, type Range } from '../range.ts';
import type { AffectedGroup, DrilledFailure } from '../result.ts';
import type { Way } from '../review-row.ts';
import { waysToRecover } from './ways.ts';

const MANUAL = ['repair', 'promotion', 'restore'] as const;

/**
 * Limits a wait for the failed part to the quickest manual recovery that loses no more commits. A
 * quicker promotion that loses more is a person's decision, so the row gives both outcomes.
 */
export function withShortestOutage<Each extends FailureRow>(
  conditions: Conditions,
  found: Each,
): Each {
  const { failure, row } = found;
  const isOfPart = (failure.kind === 'host' || failure.zones !== undefined) && !failure.during;
  if (!isOfPart || row.recovery === 'automatic' || row.recovery === 'never') return found;

  const unavoidable = worstSeconds(harmsIn(row), 'rpo');
  const ways = waysToRecover(conditions, found);
  const losesMore = (way: Way) => worstSeconds(way, 'rpo') > unavoidable;
  const shortened = shortenedBy(
    ways.filter((way) => !losesMore(way)),
    row,
  );
  const { downtime, lostSeconds } =
    ways.find((way) => way.method === 'promotion' && losesMore(way)) ?? {};
  const isQuicker = downtime && lostSeconds && downtime.worst < longerOf(shortened).worst;
  return {
    ...found,
    row: { ...shortened, ...(isQuicker && { ifPromoted: { downtime, lostSeconds } }) },
  };
}

function shortenedBy(ways: readonly Way[], row: DrilledFailure): DrilledFailure {
  const [quickest] = ways
    .flatMap(({ method, downtime }) => {
      const manual = MANUAL.find((each) => each === method);
      return manual && downtime ? { method: manual, downtime } : [];
    })
    .sort((a, b) => a.downtime.worst - b.downtime.worst);
  if (quickest === undefined || quickest.downtime.worst >= longerOf(row).worst) return row;

  const { method, downtime } = quickest;
  const shortened = limited(row, downtime);
  return {
    ...shortened,
    affected: row.affected.map((each) => limited(each, downtime)),
    meanDowntime: Math.min(row.meanDowntime, downtime.typical),
    needsPerson: row.needsPerson || shortened.recovery === 'person',
    shortenedBy: method,
  };
}

function limited<Times extends Omit<AffectedGroup, 'group'>>(times: Times, limit: Range): Times {
  const { writes, reads, recovery } = times;
  return {
    ...times,
    writes: writes && lowest([writes, limit]),
    reads: reads && lowest([reads, limit]),
    recovery: recovery === 'waits' && limit.typical < longerOf(times).typical ? 'person' : recovery,
  };
}
