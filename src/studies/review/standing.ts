/** The verdict on a whole review, which decides the exit status. */

import { isPoorMatch } from '../../measure/match.ts';
import { isSetAside } from '../verdicts/judge.ts';
import type { WrittenComparison } from './result.ts';

/** As among designs, one topology that passes suffices. */
export function standingOf({ designs }: WrittenComparison): 'held' | 'inconclusive' | 'failed' {
  const meeting = designs.filter(({ status }) => status === 'meets');
  if (meeting.some((each) => !isPoorMatch(each) && !each.checks.some(isSetAside))) return 'held';
  const isOpen = meeting.length > 0 || designs.some(({ status }) => status === 'undecided');
  return isOpen ? 'inconclusive' : 'failed';
}
