import { aws, RESERVED_TARIFF } from './aws.ts';
import type { Instance } from './instances.ts';
import { seriesFactors } from './rds-regions.ts';
import { monthly } from './series.ts';

/*
 * Amazon RDS for PostgreSQL: EC2 hardware at different prices. Prices are for one zone; Multi-AZ
 * doubles both compute and storage.
 */

/**
 * US dollars per hour for a `large` (2 vCPUs). Other sizes scale with their vCPUs. Those with a `d`
 * have the local drives that a Multi-AZ DB cluster needs.
 */
const perLarge: readonly (readonly [family: string, dollars: number, documented: string])[] = [
  ['m5', 0.178, ''],
  ['r5', 0.25, ''],
  ['m6g', 0.159, ''],
  ['r6g', 0.225, ''],
  ['m6i', 0.178, ''],
  ['r6i', 0.25, ''],
  ['m7g', 0.168, ''],
  ['r7g', 0.239, ''],
  ['m8g', 0.168, ''],
  ['r8g', 0.239, '; db.r8g.xlarge is documented at 0.478'],
  ['x2iedn', 0.951, ''],
  ['m7i', 0.178, ''],
  ['r7i', 0.25, ''],
  ['m5d', 0.2095, ''],
  ['r5d', 0.2855, ''],
  ['m6gd', 0.1865, ''],
  ['r6gd', 0.257, ''],
  ['m6id', 0.224, ''],
  ['r6id', 0.298, ''],
];

/** Classes whose price is estimated from a listed class, in the ratio of their EC2 prices. */
const estimated: readonly (readonly [family: string, like: string])[] = [
  ['m8gd', 'm8g'],
  ['r8gd', 'r8g'],
];

/** US dollars per vCPU hour above the baseline of a db.t3 or db.t4g class. */
const SURPLUS_PRICE = 0.075;

/** US dollars per hour for each burstable size from `micro` to `2xlarge`. */
const burstable: Readonly<Record<string, readonly number[]>> = {
  t3: [0.018, 0.036, 0.072, 0.145, 0.29, 0.579],
  t4g: [0.016, 0.032, 0.065, 0.129, 0.258, 0.517],
};

/**
 * The shares of the price that reserved instances leave for one and three years, all upfront, in
 * us-east-1 in March 2023 (github.com/bytebase/dbcost).
 */
const RESERVED: readonly (readonly [series: RegExp, oneYear: number, threeYears: number])[] = [
  [/^t/, 0.67, 0.47],
  [/^m[56].?$/, 0.598, 0.402],
  [/^r[56].?$/, 0.539, 0.363],
];

/** An estimate for the series that are not in that list. Later ones have smaller discounts. */
const ESTIMATED_RESERVED = [null, 0.7, 0.5] as const;

/** The sizes that RDS offers: none below `large`, except in the burstable series. */
function offered(family: string): Instance[] {
  return aws.filter(({ name, vcpus }) => name.startsWith(`${family}.`) && vcpus >= 2);
}

function managed(instance: Instance, hourlyPrice: number): Instance {
  const series = instance.name.split('.')[0]!;
  const listed = RESERVED.find(([each]) => each.test(series));
  const [, oneYear, threeYears] = listed ?? ESTIMATED_RESERVED;
  const guess = listed ? '' : ', at an estimated discount';
  return {
    ...instance,
    name: `db.${instance.name}`,
    provider: 'rds',
    service: 'rds',
    ...(instance.cpuCredits && {
      cpuCredits: { ...instance.cpuCredits, surplusPrice: SURPLUS_PRICE },
    }),
    committed: { oneYear, threeYears, name: RESERVED_TARIFF + guess },
    priceFactors: seriesFactors(series),
    hourlyPrice,
    monthlyPrice: monthly(hourlyPrice),
    source: rdsPriceSource(`db.${instance.name}`, 'Single-AZ'),
  };
}

/** Cites the price list for a class whose price is not estimated. */
export function rdsPriceSource(name: string, deployment: string): string {
  const note = perLarge.find(([family]) => name.startsWith(`db.${family}.`))?.[2] ?? '';
  const list = 'Amazon RDS for PostgreSQL price list, us-east-1';
  return `${list}, ${deployment}${note}; hardware as for the EC2 type`;
}

function estimatedClasses(family: string, like: string): Instance[] {
  const ratio = perLarge.find(([name]) => name === like)![1] / offered(like)[0]!.hourlyPrice;
  return offered(family).map((instance) => ({
    ...managed(instance, Math.round(instance.hourlyPrice * ratio * 1e4) / 1e4),
    isPriceEstimated: true,
    source:
      'Hardware as for the EC2 type; the price of the m8gd and r8gd classes is an estimate: ' +
      "the EC2 price times RDS's markup on the nearest listed class",
  }));
}

export const rds: readonly Instance[] = [
  ...perLarge.flatMap(([family, dollars]) =>
    offered(family).map((instance) =>
      managed(instance, Math.round((instance.vcpus / 2) * dollars * 1e4) / 1e4),
    ),
  ),
  ...estimated.flatMap(([family, like]) => estimatedClasses(family, like)),
  ...Object.entries(burstable).flatMap(([family, prices]) =>
    offered(family).map((instance, i) => managed(instance, prices[i]!)),
  ),
];
