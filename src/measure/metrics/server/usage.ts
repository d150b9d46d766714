import type { MetricDefinition, MetricFamily, MetricSheet } from '../../family.ts';
import { Histogram } from '../../latency/histogram.ts';
import { doneBy, lower, type Meaning, neutral, sampling } from '../../meaning.ts';
import type { Observed } from '../../observed.ts';

function metric(
  name: string,
  meaning: Meaning,
  doc: string,
  unit: MetricDefinition['unit'] = 'count',
): MetricDefinition {
  const of = ' Only for transactions on a user-defined schema; null for pgbench tables.';
  return {
    name: `transactions.<transaction>.${name}`,
    meaning,
    kind: 'distribution',
    looseSuffix: 'any',
    unit,
    judgedBy: 'window',
    scaling: 'summary',
    doc: doc + of,
  };
}

const DEFINITIONS: readonly MetricDefinition[] = [
  metric(
    'partitions_scanned',
    doneBy(lower('activity', 'number of partitions scanned')),
    'Partitions accessed by the statements of an acknowledged transaction.',
  ),
  metric(
    'locks',
    lower('locks', 'locks'),
    'The most relation locks (tables and indexes, as in pg_locks) that a transaction held.',
  ),
  metric(
    'buffers_hit',
    doneBy(neutral('buffers', 'number of buffers hit')),
    'Shared buffer hits of a transaction’s statements.',
  ),
  metric(
    'buffers_read',
    doneBy(lower('buffers', 'number of buffers read')),
    'Pages read into shared buffers by a transaction’s statements.',
  ),
  metric(
    'planning_time',
    sampling(lower('waits', 'planning time'), 'requests', 'request'),
    'Planning time, summed over a transaction’s statements. Includes the planner’s lock ' +
      'waits; for cached plans, only locking is counted.',
    'seconds',
  ),
  metric(
    'execution_time',
    sampling(lower('waits', 'execution time'), 'requests', 'request'),
    'Execution time, summed over a transaction’s statements.',
    'seconds',
  ),
];

class Usage {
  readonly partitions = new Histogram();
  readonly locks = new Histogram();
  readonly hits = new Histogram();
  readonly reads = new Histogram();
  readonly planning = new Histogram();
  readonly execution = new Histogram();
}

class UsageMeter {
  private readonly run: Observed;
  private readonly cells: (Usage | undefined)[] = [];

  constructor(run: Observed) {
    this.run = run;
    run.workload.used.observe((_, transaction, hits, reads, partitions) => {
      this.cells[transaction] ??= new Usage();
      const cell = this.cells[transaction];
      cell.partitions.record(partitions);
      cell.hits.record(hits);
      cell.reads.record(reads);
    });
    run.workload.locked.observe((transaction, locks) => {
      this.cells[transaction] ??= new Usage();
      this.cells[transaction].locks.record(locks);
    });
    run.workload.timed.observe((_, transaction, planning, execution) => {
      this.cells[transaction] ??= new Usage();
      this.cells[transaction].planning.record(planning);
      this.cells[transaction].execution.record(execution);
    });
  }

  restart(): void {
    this.cells.length = 0;
  }

  report(sheet: MetricSheet): void {
    for (const { name, index } of this.run.transactions) {
      const { partitions, locks, hits, reads, planning, execution } =
        this.cells[index] ?? new Usage();
      sheet.distribution(`transactions.${name}.partitions_scanned`, partitions, 1);
      sheet.distribution(`transactions.${name}.locks`, locks, 1);
      sheet.distribution(`transactions.${name}.buffers_hit`, hits, 1);
      sheet.distribution(`transactions.${name}.buffers_read`, reads, 1);
      sheet.distribution(`transactions.${name}.planning_time`, planning, 1e-9);
      sheet.distribution(`transactions.${name}.execution_time`, execution, 1e-9);
    }
  }
}

/** Measures the shared buffers and partitions that transactions used. */
export const usageFamily: MetricFamily = {
  metrics: DEFINITIONS,
  measure: (run) => new UsageMeter(run),
};
