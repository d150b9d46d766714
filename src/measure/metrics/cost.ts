import { type Nanoseconds, SECOND, toSeconds } from '../../kernel/time.ts';
import { isRare } from '../../workload/job-weight.ts';
import { type Charge, COST_CATEGORIES, type CostCategory, type Usage } from '../charges.ts';
import type { MetricDefinition, MetricFamily } from '../family.ts';
import { lower, type Meaning } from '../meaning.ts';
import { groupsOfSessions, type Observed, type ObservedGroup } from '../observed.ts';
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
): (elapsed: Nanoseconds, omitsJobs: boolean) => number {
  switch (usage.kind) {
    case 'fixed':
      return () => usage.quantity;
    case 'level':
      return () => 0;
    case 'counter': {
      const [withJobs, withoutJobs] = [usage.read(false), usage.read(true)];
      return (elapsed, omitsJobs) =>
        perMonth(usage.read(omitsJobs) - (omitsJobs ? withoutJobs : withJobs), elapsed);
    }
    case 'estimate': {
      const since = usage.start();
      return (elapsed, omitsJobs) => perMonth(since(omitsJobs), elapsed);
    }
    case 'steady': {
      const quantity = usage.start();
      return (_, omitsJobs) => quantity(omitsJobs);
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

function isCounted({ kind }: Usage): boolean {
  return kind === 'counter' || kind === 'estimate';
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
  readonly withoutJobs: readonly number[];
  readonly transactions: number;
  /** For each of the `usualGroups`, the rate of its progress; NaN if nothing was due. */
  readonly paces: readonly number[];
  /** The share of the time in which rare jobs were at work. */
  readonly jobShare: number;
}

function usualGroups({ groups }: Observed): ObservedGroup[] {
  return groups.filter(({ jobWeight, progress }) => !isRare(jobWeight) && progress);
}

/** Starts measuring all charges now. The returned function extrapolates the time since. */
function startMonth(run: Observed): (elapsed: Nanoseconds) => Month {
  const { acknowledged } = run.workload;
  const before = acknowledged.count;
  const meters = run.charges.map(({ usage }) => startMeter(usage, run));
  const progress = () => usualGroups(run).map((group) => group.progress!);
  const jobTime = () =>
    run.groups.reduce((sum, each) => sum + (isRare(each.jobWeight) ? each.timeAtWork! : 0), 0);
  const [first, earlier] = [progress(), jobTime()];
  return (elapsed) => ({
    quantities: meters.map((meter) => meter(elapsed, false)),
    withoutJobs: meters.map((meter) => meter(elapsed, true)),
    transactions: perMonth(acknowledged.count - before, elapsed),
    paces: progress().map(
      ({ done, due }, i) => (done - first[i]!.done) / (due - first[i]!.due || NaN),
    ),
    jobShare: Math.min(1, (jobTime() - earlier) / elapsed || 0),
  });
}

/**
 * Bounds the share of all usage that rare jobs have held up, if no earlier time shows the usual
 * pace. A group loses no more than the time of the jobs, and none of the time in which it thinks.
 */
function lostWithoutBaseline(run: Observed, { paces, jobShare }: Month): [number, number] {
  const bounds = usualGroups(run).flatMap(({ options: { rate, every, think, sessions } }, i) => {
    const kept = rate !== null || every ? paces[i]! : think?.mean ? paces[i]! / sessions : 0;
    const most = Math.max(0, Math.min(jobShare, 1 - kept));
    const isKnown = most < 1 && (rate !== null || (every && !run.usualLoadVaries));
    return Number.isNaN(most) ? [] : { least: isKnown ? most : 0, most };
  });
  const most = Math.max(0, ...bounds.map((each) => each.most));
  return [Math.min(most, ...bounds.map(({ least }) => least)), most];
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
export function total(amounts: readonly (number | null)[]): number | null {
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
        const healthy = beforeFailures === undefined ? whole : weight === 0 ? beforeFailures : null;
        const usualOf = (charge: Charge) => {
          if (!isOfCpuTime(charge)) return healthy;
          return beforeEvents === undefined ? whole : beforeEvents;
        };
        const before = beforeEvents ?? whole;
        const lost = beforeEvents ? lostShare(beforeEvents, healthy ?? whole) : 0;
        const blend = (usual: number, all: number) => usual + weight * (all - usual);
        // A job may hold up other clients. Their usage is restored as far as it has fallen, and at
        // most by the share of their throughput that they have lost. Without a time before the job,
        // only the least loss is restored. `shareAt` gives the share of the usage that it leaves.
        const [least, most] = beforeEvents ? [0, 0] : lostWithoutBaseline(run, healthy ?? whole);
        const shareAt = (loss: number) => (1 - loss) / (1 - weight * loss);
        const prevented = ({ usage }: Charge, i: number, { withoutJobs }: Month) => {
          if (!beforeEvents)
            return isCounted(usage) ? withoutJobs[i]! * (1 / shareAt(least) - 1) : 0;
          const usual = beforeEvents.withoutJobs[i]!;
          return (1 - weight) * Math.max(0, Math.min(usual - withoutJobs[i]!, lost * usual));
        };
        const transactions = blend(before.transactions, whole.transactions) / shareAt(least);
        const items = run.charges.map((charge, i) => {
          const { usage } = charge;
          if (usage.kind === 'level') return itemOf(charge, usage.read(sheet.values));
          const base = usualOf(charge) ?? whole;
          const quantity = blend(base.quantities[i]!, whole.quantities[i]!);
          return itemOf(charge, Math.max(0, quantity + prevented(charge, i, base)));
        });
        const used = run.charges.map((charge, i) => itemOf(charge, whole.quantities[i]!));
        sheet.jobUsage = {
          items: run.charges
            .map((charge, i) => itemOf(charge, whole.quantities[i]! - whole.withoutJobs[i]!))
            .filter(({ quantity }) => quantity > 0),
          cpuTime: used.filter((each) => isOfCpuTime(each) && each.quantity !== 0),
          leastShare: shareAt(most) / shareAt(least),
        };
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
