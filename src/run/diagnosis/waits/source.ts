/** Picks the sampled wait chain that stands for most of some clients' time. */
import type { ChainTimes } from '../../../measure/waits/sampler.ts';
import { isLimit, isUser, keyOf, type WaitChain } from '../../../measure/waits/steps.ts';

/** A limit with less than this share of the time is one among several, and is not named. */
const LEAST_SHARE = 1 / 3;
/** Any other step is named if it has this share of the time of the step before. */
const MOSTLY = 0.5;

interface Weighted {
  readonly chain: WaitChain;
  readonly time: number;
}

export interface WaitSource {
  /** The steps from the clients' wait up to the source. */
  readonly path: WaitChain;
  /** The source, then its main user and what that user does, as far as most samples agree. */
  readonly source: WaitChain;
}

/** Returns the share of the time whose chains pass a limit. */
export function limitedShare(times: ChainTimes): number {
  const all = [...times.byKey.values()];
  return totalOf(all.filter(({ chain }) => chain.some(isLimit))) / totalOf(all) || 0;
}

/** Returns null if there are no samples, or no source has a large share of them. */
export function mainSource(times: ChainTimes): WaitSource | null {
  const all = [...times.byKey.values()]
    .map(({ chain, time }) => ({ chain: withoutOwnWork(withoutQueue(chain)), time }))
    .filter(({ chain, time }) => time > 0 && chain.length > 0);
  const sourceOf = (chain: WaitChain) => chain.slice(sourceIndex(chain), sourceIndex(chain) + 1);
  // Shards or replicas at which requests wait for the same thing divide the time among them.
  const alike = heaviest(all, (chain) => sourceOf(chain)[0]!.kind);
  const ofSource = heaviest(alike, (chain) => keyOf(sourceOf(chain)));
  if (ofSource.length === 0) return null;
  const [first] = sourceOf(ofSource[0]!.chain);
  const least = isLimit(first!) ? LEAST_SHARE : MOSTLY;
  if (first!.kind === 'unknown' || totalOf(alike) < least * totalOf(all)) return null;
  const steps = commonSteps(
    ofSource.map(({ chain, time }) => ({ chain: chain.slice(sourceIndex(chain)), time })),
  );
  if (!isLimit(first!)) {
    const last = steps.findLastIndex((each) => !isUser(each) && each.kind !== 'unknown');
    return { path: steps.slice(0, last), source: steps.slice(last) };
  }
  const pathOf = (chain: WaitChain) => chain.slice(0, sourceIndex(chain));
  const path = pathOf(heaviest(ofSource, (chain) => keyOf(pathOf(chain)))[0]!.chain);
  // The locks around a deadlock's cycle add nothing to it.
  return { path: first!.kind === 'deadlock' ? path.slice(0, 1) : path, source: steps };
}

/** Returns the first steps of the chains, as far as most of them agree. */
export function usualSteps({ byKey }: ChainTimes): WaitChain {
  return commonSteps([...byKey.values()]);
}

/** A queue for sessions is only a symptom if the sessions themselves wait at a limit. */
function withoutQueue(chain: WaitChain): WaitChain {
  return chain[0]?.kind === 'sessions' && chain.slice(1).some(isLimit) ? chain.slice(1) : chain;
}

/** The holder of a table lock is the source, not a device that it uses up by itself. */
function withoutOwnWork(chain: WaitChain): WaitChain {
  const limit = sourceIndex(chain);
  const lock = chain.slice(0, limit).findLastIndex(isLimit);
  const userOf = (index: number) => keyOf(chain.slice(index + 1, index + 3).filter(isUser));
  const isOwn = chain[lock]?.kind === 'table-lock' && userOf(lock) === userOf(limit);
  return isOwn && userOf(lock) !== '' ? chain.slice(0, limit) : chain;
}

/** Chains are grouped by their last limit, and without one by their first wait. */
function sourceIndex(chain: WaitChain): number {
  return Math.max(0, chain.findLastIndex(isLimit));
}

/** Follows the chains as long as most agree. A statement on which they do not is skipped. */
function commonSteps(chains: readonly Weighted[]): WaitChain {
  const most = heaviest(chains, (chain) => keyOf(chain.slice(0, 1)));
  const first = most[0]?.chain[0];
  if (first !== undefined && totalOf(most) >= MOSTLY * totalOf(chains))
    return [
      first,
      ...commonSteps(most.map(({ chain, time }) => ({ chain: chain.slice(1), time }))),
    ];
  const startsWithStatement = ({ chain }: Weighted) => chain[0]?.kind === 'statement';
  if (!chains.some(startsWithStatement)) return [];
  return commonSteps(
    chains.map((each) =>
      startsWithStatement(each) ? { ...each, chain: each.chain.slice(1) } : each,
    ),
  );
}

/** Groups the chains by a key, and returns the group with the most time. */
function heaviest(chains: readonly Weighted[], groupOf: (chain: WaitChain) => string): Weighted[] {
  const groups = Map.groupBy(chains, ({ chain }) => groupOf(chain));
  return [...groups.values()].reduce((a, b) => (totalOf(b) > totalOf(a) ? b : a), []);
}

function totalOf(chains: readonly Weighted[]): number {
  return chains.reduce((sum, { time }) => sum + time, 0);
}
