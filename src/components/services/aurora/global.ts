/** The key `aurora.global`: a global database, whose other regions have secondary clusters. */

import type { z } from 'zod';
import { MINUTE, type Nanoseconds, SECOND } from '../../../kernel/time.ts';
import type { DurationSpec } from '../../../scenario/duration-spec.ts';
import type { Network, Server } from '../../../scenario/model.ts';
import { duration, law, optional, section } from '../../../scenario/schema/values.ts';

export const globalSchema = section('a global database', {
  lag: optional(
    duration,
    'the age of the WAL in the other regions, which a failover to one loses; default 1s',
  ),
  failover_after: optional(
    duration,
    'the time without a writer until a script or a person fails over to another region; ' +
      'default 3min, an estimate for a script',
  ),
  promotion: optional(
    law,
    'the time that a secondary cluster takes to become the primary (an estimate); default ' +
      '{min: 30s, max: 60s}',
  ),
});

export interface GlobalSpec {
  readonly lag: Nanoseconds;
  readonly failoverAfter: Nanoseconds;
  readonly promotion: DurationSpec;
}

const PROMOTION = { kind: 'uniform', min: 30 * SECOND, max: 60 * SECOND } as const;

export function resolveGlobal(given: z.output<typeof globalSchema> | undefined): GlobalSpec | null {
  if (given === undefined) return null;
  const { lag = SECOND, failover_after: failoverAfter = 3 * MINUTE, promotion = PROMOTION } = given;
  return { lag, failoverAfter, promotion };
}

/** Groups servers by region, in the order of the first server of each. */
export function byRegion({ zones }: Network, servers: Iterable<Server>): Map<string, Server[]> {
  return Map.groupBy(servers, ({ zone }) => zones.get(zone)?.region ?? '');
}
