/** Estimates how fast the data grows, and how long a disk lasts at that rate. */
import { toSeconds } from '../../kernel/time.ts';
import { type Metrics, type Reading, read } from '../../measure/reading.ts';
import { meanLoad } from '../../scenario/offered-load.ts';
import type { Run } from '../../scenario/variants.ts';

/** The default of `size.growth_days`. */
export const GROWTH_DAYS = 90;
/** In a table with fewer rows, the mostly empty first pages overstate the size of a row. */
const FEW_ROWS = 1000;

/** Returns the metrics of a server's tables. Partitions count, and their parents do not. */
export function tablesOf(metrics: Metrics, server: string): Reading[] {
  return read(metrics, `servers.${server}`)
    .all('tables.<table>.bytes.max')
    .map(({ subject }) => read(metrics, `servers.${server}.tables.${subject}`))
    .filter((table) => table.value('partitions.max') === null);
}

/**
 * Returns the bytes per day that the fastest-growing server gains at the mean load of `run`.
 * `metrics` come from `window`, a short run at the peak load.
 */
export function dailyGrowth(run: Run, window: Run, metrics: Metrics): number {
  const { servers, workload } = run.scenario;
  const gains = [...servers.keys()].map((server) =>
    tablesOf(metrics, server).reduce((sum, table) => sum + gainOf(table), 0),
  );
  const seconds = toSeconds(window.scenario.duration - window.scenario.warmup);
  const tps = read(metrics).amount('throughput.tps');
  const hasRates = [...workload.clients.values()].every(({ rate }) => rate !== null);
  const toMean = hasRates && tps > 0 ? meanLoad(run.scenario).rate / tps : 1;
  return Math.round((86_400 * toMean * Math.max(0, ...gains)) / seconds);
}

/** Counts new live rows at the table's bytes per row. Vacuum reclaims what updates add. */
function gainOf(table: Reading): number {
  const of = (name: string) => table.value(name)!; // a table's gauges are sampled together
  const rows = of('live_tuples.end');
  const rose = rows - of('live_tuples.min');
  const fell = of('live_tuples.max') - rows;
  if (rose <= fell) return 0;
  const byRows = ((rose - fell) * of('bytes.end')) / rows;
  return rows < FEW_ROWS ? Math.min(byRows, of('bytes.end') - of('bytes.min')) : byRows;
}
