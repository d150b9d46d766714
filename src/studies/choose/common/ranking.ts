/** The order in which `size` and `compare` prefer the machines that suffice. */

import type { Machine } from '../../../scenario/model.ts';

export interface PricedMachine {
  readonly machine: Machine;
  /** Whether the service resizes the server, so that `machine` is only its largest size. */
  readonly isResized: boolean;
  /** US dollars a month: the whole bill, and the part that does not depend on usage. */
  readonly monthly: number;
  readonly fixed: number;
}

/** Prices that differ by fewer US dollars a month count as equal. */
const SAME_PRICE = 0.5;
/** The usage of short runs is assumed to move a bill by up to this share by chance. */
const USAGE_NOISE = 0.01;
/** Two busy hyperthreads do the work of about one and a half cores. */
const HYPERTHREAD_SHARE = 0.75;

/**
 * Returns the items with the cheapest first, and the most CPU power first among equal prices.
 * Items that are equal in both keep their order.
 */
export function rankMachines<Item>(
  items: readonly Item[],
  priceOf: (item: Item) => PricedMachine,
): Item[] {
  const byBill = items
    .map((item) => ({ item, price: priceOf(item) }))
    .sort((a, b) => a.price.monthly - b.price.monthly || 0);

  // Equality within a tolerance is not transitive, so each group is measured from its cheapest.
  const left = new Set(byBill);
  const ranked: Item[] = [];
  for (const cheapest of left) {
    const { monthly, fixed } = cheapest.price;
    const equals = [];
    for (const each of left) {
      // Two unknown bills are both infinite, and count as equal.
      const extra = each.price.monthly - monthly || 0;
      if (extra > Math.max(SAME_PRICE, USAGE_NOISE * monthly)) break;
      if (extra < SAME_PRICE || Math.abs(each.price.fixed - fixed) < SAME_PRICE) equals.push(each);
    }

    for (const each of equals.sort((a, b) => meritOf(b.price) - meritOf(a.price))) {
      left.delete(each);
      ranked.push(each.item);
    }
  }
  return ranked;
}

/** Returns the lasting CPU power. A resized server ranks by a low ceiling, which caps its bill. */
function meritOf({ machine, isResized }: PricedMachine): number {
  const { cores, speed, threadsPerCore, instance, memoryBytes } = machine;
  if (isResized) return -memoryBytes;
  const share = instance?.cpuCredits?.baseline ?? 1;
  return cores * speed * share * (threadsPerCore > 1 ? HYPERTHREAD_SHARE : 1);
}
