/**
 * The most expensive tests run a fixed sample of their cases. `EXHAUSTIVE=1`, which
 * `npm run test:all` sets, runs every case.
 */
export const EXHAUSTIVE = Boolean(process.env['EXHAUSTIVE']);

/**
 * Divides the cases into `count` shares of about the same cost, and returns the share with the
 * index `chosen`, in the original order.
 */
export function shareOf<Case>(
  cases: readonly Case[],
  count: number,
  chosen: number,
  costOf: (each: Case) => number = () => 1,
): readonly Case[] {
  const totals = new Array<number>(count).fill(0);
  const shares = new Array<number>(cases.length);
  const costliestFirst = [...cases.entries()].sort(([, a], [, b]) => costOf(b) - costOf(a));
  for (const [index, each] of costliestFirst) {
    const cheapest = totals.indexOf(Math.min(...totals));
    totals[cheapest] += costOf(each);
    shares[index] = cheapest;
  }
  return cases.filter((_, index) => shares[index] === chosen);
}

/** Returns the first of `count` shares of the cases, or all in an exhaustive run. */
export function sampleOf<Case>(
  cases: readonly Case[],
  count: number,
  costOf?: (each: Case) => number,
): readonly Case[] {
  if (cases.length < count) throw new Error(`${cases.length} cases cannot fill ${count} samples`);
  return EXHAUSTIVE ? cases : shareOf(cases, count, 0, costOf);
}
