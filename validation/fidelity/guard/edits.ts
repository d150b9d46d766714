/** Changes that make a guarded point cheaper, or less dependent on its seed. */
import { mapAt } from '../../../src/components/wiring/values.ts';
import type { Metrics, ScenarioFile } from '../experiment.ts';

/** Changes a copy of a scenario in place. */
export type Edit = (scenario: ScenarioFile) => void;

/** Cuts the slowest 0.1% off the flush times. One such stall decides a short run's p99. */
export function removeStalls(scenario: ScenarioFile): void {
  const fsync = mapAt(scenario, 'hardware', 'box', 'profile', 'disk', 'fsync');
  const ascending = fsync['samples'] as readonly string[];
  fsync['samples'] = ascending.slice(0, Math.floor(0.999 * ascending.length));
}

/** Keeps one client group, and starts it shortly before the fault. That pays for more seeds. */
export function startOnly(group: string, starts: string): Edit {
  return (scenario) => {
    const workload = mapAt(scenario, 'workload');
    const kept = mapAt(workload, 'clients', group);
    workload['clients'] = { [group]: { ...kept, starts } };
  };
}

/** Puts the mean lag in bytes in place of the median, which jumps by a whole full-page image. */
export function withMeanLagBytes(metrics: Metrics): Metrics {
  const lag = 'servers.a.replication.replay_lag.bytes';
  return { ...metrics, [`${lag}.p50`]: metrics[`${lag}.mean`] ?? null };
}
