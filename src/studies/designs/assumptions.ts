/** States what a comparison takes for granted. */
import { formatPercent } from '../../kernel/format.ts';
import { ACTIVE_SHARE, type Application } from './application.ts';
import type { Subject } from './subject.ts';

const FAILURE =
  'The primary is cut off from its standbys for 1 s and then loses power; its host is back ' +
  'after 5 min. CPUs are sized with a margin for the model’s error, at on-demand prices.';

export function assumptionsOf(subject: Subject, application: Application | undefined): string[] {
  if (application !== undefined) {
    const workload =
      'Assumes an online shop: short indexed queries from the primary’s zone, on the ' +
      `${formatPercent(ACTIVE_SHARE)} of the data that is in use, which memory must hold.`;
    return [workload, FAILURE];
  }
  const parts = [
    'Assumes the scenario’s peak load all month, and no less memory than its data uses today',
    ...(subject.wasClosed ? ['closed loops keep the rate that they reach as written'] : []),
    ...(subject.isPooled ? ['every design has a pooler, as the scenario has'] : []),
  ];
  return [`${parts.join('; ')}.`, FAILURE];
}
