/** What a run is billed for. `metrics/cost.ts` measures the usage and computes the bill. */

import type { Price } from '../hardware/presets/prices.ts';

/** The categories of a bill. Each is a metric `cost.CATEGORY`; they sum to `cost.monthly`. */
export const COST_CATEGORIES = [
  'instances',
  'compute',
  'storage',
  'iops',
  'throughput',
  'io_requests',
  'poolers',
  'proxies',
  'caches',
  'cpu_credits',
  'zone_traffic',
  'region_traffic',
  'backups',
] as const;

export type CostCategory = (typeof COST_CATEGORIES)[number];

/** The categories that do not depend on what a run uses. */
export const FIXED_CATEGORIES: readonly CostCategory[] = [
  'instances',
  'storage',
  'iops',
  'throughput',
  'poolers',
  'proxies',
  'caches',
];

/**
 * How the quantity for one month is found, in the unit of the price.
 * The usage of jobs counts with their weights (`workload/job-weight.ts`), unless `omitsJobs`.
 */
export type Usage =
  | { readonly kind: 'fixed'; readonly quantity: number }
  /** Read at the end of the run. `metrics` holds those of the families before the cost family. */
  | { readonly kind: 'level'; read(metrics: ReadonlyMap<string, number | null>): number }
  /** A running total, whose rate after the warm-up is taken to last all month. */
  | { readonly kind: 'counter'; read(omitsJobs?: boolean): number }
  /** Like `counter`, for an estimate: `start` returns a function that gives the total since. */
  | { readonly kind: 'estimate'; start(): (omitsJobs?: boolean) => number }
  /** A quantity that depends on rates: the function that `start` returns uses those since. */
  | { readonly kind: 'steady'; start(): (omitsJobs?: boolean) => number }
  /** The vCPU hours that a host uses above `baseline`, a utilization from 0 to 1. */
  | {
      readonly kind: 'cpu-surplus';
      readonly host: string;
      readonly vcpus: number;
      readonly baseline: number;
    };

/** One line of the bill, before its usage is measured. */
export interface Charge {
  readonly category: CostCategory;
  /** The host or cluster that is billed, such as `pg1`. */
  readonly subject: string;
  /** What is bought, such as `gp3 storage`. */
  readonly item: string;
  readonly price: Price;
  readonly usage: Usage;
  /** For a database server on AWS: the list that its price comes from, `EC2` or a service's. */
  readonly priceList?: string;
  /** The region of what is bought, or the regions at both ends of traffic. */
  readonly regions?: readonly string[];
}

/** The charges of a component or a storage service. */
export interface Billing {
  readonly charges: readonly Charge[];
  /**
   * The hosts that `charges` pay for. They get no instance and volume charges of their own, and
   * traffic among them is free within a region.
   */
  readonly hosts: readonly string[];
}
