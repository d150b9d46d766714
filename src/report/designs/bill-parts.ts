/** Sums the items of a bill into the few parts by which designs are compared. */
import type { CostCategory } from '../../measure/charges.ts';
import type { BillItem } from '../../measure/result.ts';
import { listed } from '../../scenario/problem.ts';

const MOST_SUBJECTS = 4;

export const BILL_PARTS = [
  'compute',
  'storage',
  'I/O',
  'backups',
  'traffic',
  'other hosts',
] as const;

type Label = (typeof BILL_PARTS)[number];

const PART_OF: Readonly<Record<CostCategory, Label>> = {
  instances: 'compute',
  compute: 'compute',
  cpu_credits: 'compute',
  storage: 'storage',
  iops: 'I/O',
  throughput: 'I/O',
  io_requests: 'I/O',
  backups: 'backups',
  zone_traffic: 'traffic',
  region_traffic: 'traffic',
  poolers: 'other hosts',
  proxies: 'other hosts',
  caches: 'other hosts',
};

/** Joins the items that differ only in their subject and quantity, such as equal servers. */
export function mergeItems(bill: readonly BillItem[]): BillItem[] {
  const groups = Map.groupBy(bill, (each) =>
    JSON.stringify({ ...each, subject: '', quantity: 0, monthly: each.monthly === null }),
  );
  return [...groups.values()].map((items) => {
    const sum = (key: 'quantity' | 'monthly') =>
      items.reduce((total, each) => total + (each[key] ?? 0), 0);
    return {
      ...items[0]!,
      subject: listed([...new Set(items.map(({ subject }) => subject))], MOST_SUBJECTS),
      quantity: sum('quantity'),
      monthly: items[0]!.monthly === null ? null : sum('monthly'),
    };
  });
}

/** Returns every part in the order of `BILL_PARTS`, with its dollars a month. */
export function billParts(bill: readonly BillItem[]): { label: Label; monthly: number }[] {
  return BILL_PARTS.map((label) => {
    const items = bill.filter(({ category }) => PART_OF[category] === label);
    return { label, monthly: items.reduce((sum, { monthly }) => sum + (monthly ?? 0), 0) };
  });
}
