/** Fits an import and asks for its capacity, with pgherd's commands. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { startPgherd } from '../programs/command.ts';
import type { Measurement, Result } from './records.ts';
import { SCENARIO } from './workload.ts';

/** So loose that the capacity is the load at which the server saturates. */
export const SLO = 'latency.p99 < 1s';

interface Prediction {
  readonly capacity: number | null;
  readonly limit: string | null;
}

/** Returns the capacity and its limit by each method. It rewrites the scenario in `imported`. */
export async function predictCapacities(
  imported: string,
  measurement: Measurement,
): Promise<Pick<Result, 'capacities' | 'limits'>> {
  const file = join(imported, SCENARIO);
  const unfitted = parseDocument(readFileSync(file, 'utf8'));
  const withOne = await predictCapacity(imported, measurement);

  const { factor, cpuUtilization } = measurement.secondLoad;
  const second = { factor, cpu_utilization: `${(100 * cpuUtilization).toFixed(2)}%` };
  unfitted.setIn(['measured', 'second_load'], second);
  writeFileSync(file, unfitted.toString({ lineWidth: 0 }));
  const withTwo = await predictCapacity(imported, measurement);
  return {
    capacities: { 'one load': withOne.capacity, 'two loads': withTwo.capacity },
    limits: { 'one load': withOne.limit, 'two loads': withTwo.limit },
  };
}

async function predictCapacity(
  imported: string,
  { facts, requestsPerSecond }: Measurement,
): Promise<Prediction> {
  const fit = await startPgherd(imported, ['fit', SCENARIO]).ended;
  // pgherd refuses a second load that contradicts the first.
  if (fit.status === 2 && fit.err.includes('second_load')) return { capacity: null, limit: null };
  if (fit.status !== 0 && fit.status !== 1) throw new Error(`pgherd fit failed: ${fit.err}`);

  const set = Object.entries(facts).map(
    ([path, value]) => `--set=${path}=${JSON.stringify(value)}`,
  );
  const options = ['--slo', SLO, '--base-only', '--jobs', '1', '--json', '-', ...set];
  const { out, err } = await startPgherd(imported, ['capacity', SCENARIO, ...options]).ended;
  if (!out.startsWith('{')) throw new Error(`pgherd capacity failed: ${err}`);
  const { headroom, bottleneck } = JSON.parse(out).variants[0];
  const capacity = typeof headroom === 'number' ? headroom * requestsPerSecond : null;
  return { capacity, limit: bottleneck?.kind ?? null };
}
