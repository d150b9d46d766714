/** Arithmetic on bills that are put together from several runs. */

import { COST_CATEGORIES } from './charges.ts';
import { HOURS_PER_MONTH, total } from './metrics/cost.ts';
import type { BillItem } from './result.ts';

export function keyOf({ category, subject, item }: BillItem): string {
  return `${category}/${subject}/${item}`;
}

export function withQuantity(item: BillItem, quantity: number): BillItem {
  return { ...item, quantity, monthly: item.unitPrice === null ? null : quantity * item.unitPrice };
}

/** Adds `times` the quantities of `more` to a bill, and drops the items of which none is left. */
export function addItems(
  bill: readonly BillItem[],
  more: readonly BillItem[],
  times: number,
): BillItem[] {
  const items = new Map<string, BillItem>();
  for (const item of [...bill, ...more.map((each) => withQuantity(each, times * each.quantity))]) {
    const key = `${keyOf(item)}/${item.priceKey}`;
    items.set(key, withQuantity(item, item.quantity + (items.get(key)?.quantity ?? 0)));
  }
  const rank = ({ category }: BillItem) => COST_CATEGORIES.indexOf(category);
  return [...items.values()].filter((each) => each.quantity > 0).sort((a, b) => rank(a) - rank(b));
}

/** Returns the `cost` metrics of a bill at a throughput of `tps`. */
export function costMetrics(bill: readonly BillItem[], tps: number): Map<string, number | null> {
  const sum = (items: readonly BillItem[]) => total(items.map(({ monthly }) => monthly));
  const monthly = sum(bill);
  const millions = (tps * 3600 * HOURS_PER_MONTH) / 1e6;
  return new Map([
    ...COST_CATEGORIES.map(
      (name) => [`cost.${name}`, sum(bill.filter(({ category }) => category === name))] as const,
    ),
    ['cost.monthly', monthly],
    ['cost.per_million_transactions', monthly !== null && tps > 0 ? monthly / millions : null],
  ]);
}
