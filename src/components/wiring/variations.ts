/** The additions that change the servers of a self-managed design, rather than add a part to it. */
import type { Design, Variation } from './rules.ts';

/** In the order in which they stand in a design's name. */
export const VARIATIONS: readonly { readonly name: Variation; readonly summary: string }[] = [
  { name: 'pair', summary: 'two servers instead of three, and a witness for Patroni' },
  { name: 'sync', summary: 'one synchronous standby, under Patroni or CloudNativePG' },
  { name: 'two-sites', summary: "Patroni's three servers in two zones, without a third" },
];

/** The variation for the user's own machines, which places a design as `--sites 1` does. */
export const ONE_SITE = {
  name: 'one-site',
  summary: 'all servers in the first of your own sites, except a remote replica',
};

/** Returns a design that is confined to the first site. It keeps its name and its failovers. */
export function inOneSite(design: Design): Design {
  const { summaryIn, ...rest } = design;
  const { summary, withShards, vary } = design;
  const confined = (varied: Design | string | undefined): typeof varied =>
    typeof varied === 'object' && !varied.sites ? inOneSite(varied) : varied;
  return {
    ...rest,
    summary: summaryIn?.('one zone') ?? summary,
    sites: 1,
    ...(withShards && { withShards: (count) => inOneSite(withShards(count)) }),
    ...(vary && { vary: (variations) => confined(vary(variations)) }),
  };
}

/** Why a design on Kubernetes cannot be placed in two sites. */
export const UNKNOWN_QUORUM =
  'in two sites, its failover depends on the quorum of the Kubernetes control plane, which ' +
  'pgherd does not model; choose Patroni, or a third site';

/** Returns the fields that identify the catalog design `base` with these variations. */
export function nameVaried(
  base: string,
  variations: readonly Variation[],
): Pick<Design, 'name' | 'base' | 'variations'> {
  return { name: [base, ...variations].join('+'), base, variations };
}

/**
 * Returns the varied designs of a catalog design, on the same machines. One that is a catalog
 * design, or a variation of another one, is left out: `patroni+sync` is `patroni-sync`.
 */
export function variationsOf(design: Design): Design[] {
  const subsets: Variation[][] = [[]];
  for (const { name } of VARIATIONS) subsets.push(...subsets.map((each) => [...each, name]));
  return subsets.slice(1).flatMap((variations) => {
    const varied = design.vary?.(variations);
    return typeof varied === 'object' && varied.base === design.name ? [varied] : [];
  });
}

/** Returns the design with these variations, or why it cannot have them and what can. */
export function varyDesign(
  design: Design | null,
  variations: readonly Variation[],
): Design | string {
  const varied = design?.vary?.(variations);
  if (varied) return varied;
  const suffix = `+${variations[0]}`;
  if (design === null)
    return `${suffix} needs a self-managed design before it, as in patroni${suffix}`;
  const why = design.hosting.isSelfManaged
    ? `the design ${design.name} cannot have ${suffix}`
    : `the vendor of ${design.name} decides on its standbys`;
  const designs = suffix === '+two-sites' ? 'patroni or patroni-sync' : 'patroni or cloudnative-pg';
  return `${why}; add ${suffix} to ${designs}`;
}
