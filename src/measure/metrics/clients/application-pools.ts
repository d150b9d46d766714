import type { MetricFamily, MetricSheet } from '../../family.ts';
import { Histogram } from '../../latency/histogram.ts';
import type { Observed } from '../../observed.ts';

class PoolMeter {
  private readonly run: Observed;
  private pools: { readonly waits: Histogram; timeouts: number }[] = [];

  constructor(run: Observed) {
    this.run = run;
    this.restart();
    run.workload.borrowed.observe((group, waited, timedOut) => {
      const pool = this.pools[group]!;
      pool.waits.record(waited);
      pool.timeouts += timedOut;
    });
  }

  restart(): void {
    this.pools = this.run.groups.map(() => ({ waits: new Histogram(), timeouts: 0 }));
  }

  report(sheet: MetricSheet): void {
    this.run.groups.forEach(({ options }, group) => {
      if (!options.pool) return;
      const { waits, timeouts } = this.pools[group]!;
      sheet.distribution(`clients.${options.name}.pool.wait`, waits, 1e-9);
      sheet.put(`clients.${options.name}.pool.timeouts`, timeouts);
    });
  }
}

/** The connection pools of applications. */
export const applicationPoolFamily: MetricFamily = {
  metrics: [
    {
      name: 'clients.<clients>.pool.wait',
      kind: 'distribution',
      unit: 'seconds',
      scaling: 'summary',
      doc:
        'Time from a transaction’s arrival until the application’s pool lends it a connection ' +
        'or fails, including testing and opening the connection.',
    },
    {
      name: 'clients.<clients>.pool.timeouts',
      kind: 'number',
      unit: 'count',
      scaling: 'total',
      doc: 'Transactions that timed out waiting for the application’s pool.',
    },
  ],
  measure: (run) => new PoolMeter(run),
};
