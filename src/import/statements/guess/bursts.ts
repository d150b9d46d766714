/** Tells loops from branches in a sample: the calls of a loop come several at a time. */
import { MAX_REPEATS } from '../call-counts.ts';
import { burstOf, type Intervals } from '../intervals.ts';
import type { Role } from '../roles.ts';

interface Sampled {
  readonly calls: number;
  readonly intervals?: Intervals | undefined;
}

/** From this factor between two counts, a sample shows whether the larger one is a loop. */
const TELLING_RATIO = 1.3;
/** A loop is a block by itself at this cost, if at least `burst` of its calls come at a time. */
const LOOPED = { cost: 1, burst: 3 };
/** The factor by which the estimate of a burst may be off. */
const BURST_ERROR = 1.5;

/** Whether `part` is rarer than `whole`, whose calls come too singly to be a loop of `part`. */
export function isBranchOf(part: Sampled, whole: Sampled): boolean {
  const ratio = whole.calls / part.calls;
  const [own, other] = [burstOf(part.intervals), burstOf(whole.intervals)];
  return ratio > TELLING_RATIO && !!own && !!other && other / own < Math.sqrt(ratio);
}

/** One role for each length that a loop in a block of its own may have. The BEGINs then decide. */
export function loopedRoles({ calls, intervals }: Sampled, tie: number): Role[] {
  const burst = burstOf(intervals) ?? 0;
  if (burst < LOOPED.burst) return [];
  const roles: Role[] = [];
  const most = Math.min(MAX_REPEATS, BURST_ERROR * burst);
  for (let passes = Math.ceil(burst / BURST_ERROR); passes <= most; passes++) {
    const cost = LOOPED.cost + Math.abs(passes / burst - 1) + tie;
    const blocks = calls / passes;
    roles.push({ kind: 'looped', cost, begins: blocks, commits: blocks, writingCommits: blocks });
  }
  return roles;
}
