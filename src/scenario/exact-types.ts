/**
 * Types that follow from the metric catalog and the scenario schema. The source needs only these
 * loose forms. In the package, `scripts/build/exact-types.ts` replaces them by the exact ones.
 */

/** The name of a metric. Any name is accepted for a server, a client group and the like. */
export type MetricName = string;

/** A value for every metric. */
export type MetricValues = { readonly [name: string]: number };

/** A unit that may follow a number in a check. */
export type LiteralUnit = string;

/** The keys and values of a scenario file. */
export type ScenarioSections = { readonly [key: string]: unknown };
