import { type Nanoseconds, SECOND, toSeconds } from '../../kernel/time.ts';
import { isRare } from '../../workload/job-weight.ts';
import { type Charge, COST_CATEGORIES, type CostCategory, type Usage } from '../charges.ts';
import type { MetricDefinition, MetricFamily } from '../family.ts';
import { lower, type Meaning } from '../meaning.ts';
import { groupsOfSessions, type Observed } from '../observed.ts';
import type { BillItem } from '../result.ts';

/** Cloud providers turn an hourly price into a monthly one with 730 hours. */
export const HOURS_PER_MONTH = 730;
const SECONDS_PER_MONTH = HOURS_PER_MONTH * 3600;
/** The time before the first fault or rare job shows the usual load if it is at least this long. */
const SHORTEST_WINDOW: Nanoseconds = 2 * SECOND;

const CATEGORY_DOCS: Readonly<Record<CostCategory, string>> = {
  instances: 'the instances of servers, of an HA manager’s own hosts and of those under `hosts`',
  compute: 'compute that is billed by use (Neon’s compute unit hours)',
  storage: 'volumes, and the data stored in Aurora, Neon or AlloyDB',
  iops: 'provisioned IOPS beyond those that a volume includes',
  throughput: 'provisioned throughput beyond that which a volume includes',
  io_requests: 'I/O requests on Aurora Standard, at the run’s rate',
  poolers: 'the hosts of poolers, with their volumes',
  proxies: 'the hosts of HAProxy, ProxySQL and Pgpool-II, with their volumes',
  caches: 'the hosts of caches, with their volumes',
  cpu_credits: 'the surplus CPU credits of T instances, at the run’s mean CPU utilization',
  zone_traffic: 'traffic between the zones of a region, at the run’s load in the steady state',
  region_traffic: 'traffic between regions, at the run’s load in the steady state',
  backups: 'backups, archived WAL and their copies, at the run’s load in the steady state',
};

function dollars(name: string, meaning: Meaning, doc: string): MetricDefinition {
  return {
    name: `cost.${name}`,
    meaning,
    kind: 'number',
    unit: 'dollars',
    judgedBy: 'window',
    scaling: 'bill',
    doc,
  };
}

/**
 * Starts measuring a usage now. The returned function gives its quantity for one month, which is
 * negative for CPU credits that are left over.
 */
function startMeter(
  usage: Usage,
  run: Observed,
): (elapsed: Nanoseconds, isUnweighted: boolean) => number {
  switch (usage.kind) {
    case 'fixed':
      return () => usage.quantity;
    case 'level':
      return () => 0;
    case 'counter': {
      const [weighted, unweighted] = [usage.read(false), usage.read(true)];
      return (elapsed, isUnweighted) =>
        perMonth(usage.read(isUnweighted) - (isUnweighted ? unweighted : weighted), elapsed);
    }
    case 'estimate': {
      const since = usage.start();
      return (elapsed, isUnweighted) => perMonth(since(isUnweighted), elapsed);
    }
    case 'steady': {
      const quantity = usage.start();
      return (_, isUnweighted) => quantity(isUnweighted);
    }
    case 'cpu-surplus': {
      const { cpu, cores } = run.hosts.find(({ name }) => name === usage.host)!;
      const { served, offered: offeredBefore = 0 } = cpu;
      return (elapsed) => {
        const offered = (cpu.offered ?? elapsed * cores) - offeredBefore;
        const utilization = offered > 0 ? (cpu.served - served) / offered : 0;
        return (utilization - usage.baseline) * usage.vcpus * HOURS_PER_MONTH;
      };
    }
  }
}

function isMetered({ kind }: Usage): boolean {
  return kind !== 'fixed' && kind !== 'level';
}

/** Whether more work could raise a bill. */
export function hasUsageCharges(charges: readonly Charge[]): boolean {
  return charges.some(({ usage, price }) => isMetered(usage) && price.dollars !== 0);
}

/** Jobs are told apart in bytes and I/O requests, but not in CPU time. */
export function isOfCpuTime({ category }: Pick<Charge, 'category'>): boolean {
  return category === 'cpu_credits' || category === 'compute';
}

/** Calls `listener` when a fault begins, whose weight is 0, and with each request of a rare job. */
function observeEvents(
  run: Observed,
  listener: (weight: number, isOnlyLoad: boolean) => void,
): void {
  run.faults.began.observe((_, fault) => listener(0, run.schedule?.[fault]?.isOnlyLoad ?? false));
  if (!run.groups.some(({ jobWeight }) => isRare(jobWeight))) return;
  const groupOf = groupsOfSessions(run.groups);
  const started = (_: Nanoseconds, session: number) => {
    const weight = run.groups[groupOf[session] ?? -1]?.jobWeight;
    if (isRare(weight)) listener(weight, true);
  };
  run.workload.invoked.observe(started);
  run.workload.began.observe(started);
}

/** What a month uses: the quantity of each charge (0 for a level), and the transactions. */
interface Month {
  readonly quantities: readonly number[];
  readonly transactions: number;
  /** For each group that is no rare job, the rate of its progress; NaN if nothing was due. */
  readonly paces: readonly number[];
}

/** Starts measuring all charges now. The returned function extrapolates the time since. */
function startMonth(run: Observed): (elapsed: Nanoseconds, isUnweighted?: boolean) => Month {
  const { acknowledged } = run.workload;
  const before = acknowledged.count;
  const meters = run.charges.map(({ usage }) => startMeter(usage, run));
  const progress = () =>
    run.groups.flatMap((group) => (isRare(group.jobWeight) ? [] : (group.progress ?? [])));
  const first = progress();
  return (elapsed, isUnweighted = false) => ({
    quantities: meters.map((meter) => meter(elapsed, isUnweighted)),
    transactions: perMonth(acknowledged.count - before, elapsed),
    paces: progress().map(
      ({ done, due }, i) => (done - first[i]!.done) / (due - first[i]!.due || NaN),
    ),
  });
}

/** Returns the largest share of its throughput that a group has lost since `before`. */
function lostShare(before: Month, { paces }: Month): number {
  return Math.max(0, ...paces.map((pace, i) => 1 - pace / before.paces[i]! || 0));
}

function perMonth(amount: number, elapsed: Nanoseconds): number {
  return elapsed > 0 ? (amount / toSeconds(elapsed)) * SECONDS_PER_MONTH : 0;
}

export function itemOf(
  { category, subject, item, price, priceList }: Charge,
  quantity: number,
): BillItem {
  return {
    category,
    subject,
    item,
    quantity,
    unit: price.unit,
    unitPrice: price.dollars,
    monthly: price.dollars === null ? null : quantity * price.dollars,
    priceKey: price.key,
    source: price.source,
    date: price.date,
    estimate: price.isEstimate,
    ...(priceList ? { priceList } : {}),
    ...(price.tariff ? { tariff: price.tariff } : {}),
  };
}

/** Returns the sum, or null if any amount is unknown. */
function total(amounts: readonly (number | null)[]): number | null {
  return amounts.includes(null) ? null : amounts.reduce<number>((sum, each) => sum + each!, 0);
}

/**
 * The monthly bill, by item and by category, and the cost per transaction at this load. A failure
 * does not recur all month, so at a constant load usage counts only until then, unless a rare job
 * recurs. The CPU time that the first fault or rare job adds counts with the job's weight.
 */
export const costFamily: MetricFamily = {
  metrics: [
    dollars(
      'monthly',
      lower('cost', 'monthly cost'),
      'Monthly cost in US dollars, on demand or under `commitment`, if the run’s load lasts 730 ' +
        'hours: the sum of the categories below. Null if a server or a host under `hosts` has no ' +
        'known price.',
    ),
    ...COST_CATEGORIES.map((each) =>
      dollars(
        each,
        lower('cost', `cost of ${each.replaceAll('_', ' ')}`),
        `Monthly cost in US dollars of ${CATEGORY_DOCS[each]}.`,
      ),
    ),
    dollars(
      'per_million_transactions',
      lower('cost', 'cost per million transactions'),
      'Cost in US dollars per million transactions, at the run’s throughput for a month (730 h).',
    ),
  ],
  measure: (run) => {
    const start = () => ({ at: run.clock.now, monthAfter: startMonth(run) });
    let window = start();
    // Undefined until the first such event, and null if the time before cannot stand for a month.
    let beforeEvents: Month | null | undefined;
    let beforeFailures: Month | null | undefined;
    // The highest weight of these events.
    let weight = 0;
    const soFar = () => {
      const elapsed = run.clock.now - window.at;
      return elapsed >= SHORTEST_WINDOW && !run.usualLoadVaries ? window.monthAfter(elapsed) : null;
    };
    observeEvents(run, (own, isOnlyLoad) => {
      weight = Math.max(weight, own);
      if (beforeEvents === undefined) beforeEvents = soFar();
      if (beforeFailures === undefined && !isOnlyLoad) beforeFailures = soFar();
    });
    return {
      restart: () => {
        window = start();
        beforeEvents = beforeFailures = undefined;
        weight = 0;
      },
      report: (sheet) => {
        const whole = window.monthAfter(sheet.elapsed);
        const unweighted = window.monthAfter(sheet.elapsed, true);
        const healthy = beforeFailures === undefined ? whole : weight === 0 ? beforeFailures : null;
        const usualOf = (charge: Charge) => {
          if (!isOfCpuTime(charge)) return healthy;
          return beforeEvents === undefined ? whole : beforeEvents;
        };
        const before = beforeEvents ?? whole;
        const lost = beforeEvents ? lostShare(beforeEvents, healthy ?? whole) : 0;
        const blend = (usual: number, all: number) => usual + weight * (all - usual);
        // A job may hold up other clients. Their usage is restored as far as it has fallen, and at
        // most by the share of their throughput that they have lost.
        const prevented = (i: number, base: number) => {
          const ofJobs = weight * (unweighted.quantities[i]! - whole.quantities[i]!);
          const fall = (1 - weight) * (before.quantities[i]! - base) + ofJobs;
          return Math.max(0, Math.min(fall, (1 - weight) * lost * before.quantities[i]!));
        };
        const transactions = blend(before.transactions, whole.transactions);
        const items = run.charges.map((charge, i) => {
          const { usage } = charge;
          if (usage.kind === 'level') return itemOf(charge, usage.read(sheet.values));
          const base = (usualOf(charge) ?? whole).quantities[i]!;
          return itemOf(
            charge,
            Math.max(0, blend(base, whole.quantities[i]!) + prevented(i, base)),
          );
        });
        const isInexact = (charge: Charge) => isMetered(charge.usage) && usualOf(charge) === null;
        const inexact = items.filter((_, i) => isInexact(run.charges[i]!));
        sheet.billedWithFault = total(inexact.map(({ monthly }) => monthly ?? 0))!;
        const amounts = COST_CATEGORIES.map((category) => {
          const own = items.filter((each) => each.category === category && each.quantity > 0);
          const amount = total(own.map(({ monthly }) => monthly));
          sheet.bill.push(...own);
          sheet.put(`cost.${category}`, amount);
          return amount;
        });
        const monthly = total(amounts);
        sheet.put('cost.monthly', monthly);
        const each = monthly !== null && transactions > 0 ? (monthly / transactions) * 1e6 : null;
        sheet.put('cost.per_million_transactions', each);
      },
    };
  },
};
