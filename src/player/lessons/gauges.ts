import { familyOfGauge } from '../../measure/catalog.ts';
import { type Meter, MetricSheet } from '../../measure/family.ts';
import type { Observed } from '../../measure/observed.ts';
import { SharedMeters } from '../../measure/shared-meters.ts';
import type { Metrics } from '../../scenario/checks/expression.ts';

/**
 * Reads gauges during a run; create it before the run starts. It has its own meters, because every
 * reading takes a sample, which would change the means and maxima in the run's result.
 */
export class LiveGauges {
  private readonly clock: Observed['clock'];
  private readonly meters: readonly Meter[];

  /** Ignores the `names` that are not gauges. */
  constructor(run: Observed, names: readonly string[]) {
    const shared = new SharedMeters(run);
    const families = new Set(names.map(familyOfGauge));
    this.clock = run.clock;
    this.meters = [...families].flatMap((family) => family?.measure(run, shared) ?? []);
  }

  /** Returns the current values, by name without a suffix. */
  read(): Metrics {
    const sheet = new MetricSheet(this.clock.now);
    for (const meter of this.meters) meter.report(sheet);
    return (name) => sheet.values.get(`${name}.end`);
  }
}
