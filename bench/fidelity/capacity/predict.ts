/** Fits an import and asks for its capacity, with pgherd's commands. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { startPgherd } from '../programs/command.ts';
import type { Measurement, Result } from './records.ts';
import { SCENARIO } from './workload.ts';

/** So loose that the capacity is the load at which the server saturates. */
export const SLO = 'latency.p99 < 1s';

/** Returns the requests per second by each method. It rewrites the scenario in `imported`. */
export async function predictCapacities(
  imported: string,
  measurement: Measurement,
): Promise<Result['capacities']> {
  const file = join(imported, SCENARIO);
  const unfitted = parseDocument(readFileSync(file, 'utf8'));
  const withOne = await predictCapacity(imported, measurement);

  const { factor, cpuUtilization } = measurement.secondLoad;
  const second = { factor, cpu_utilization: `${(100 * cpuUtilization).toFixed(2)}%` };
  unfitted.setIn(['measured', 'second_load'], second);
  writeFileSync(file, unfitted.toString({ lineWidth: 0 }));
  return { 'one load': withOne, 'two loads': await predictCapacity(imported, measurement) };
}

async function predictCapacity(
  imported: string,
  { facts, requestsPerSecond }: Measurement,
): Promise<number | null> {
  const fit = await startPgherd(imported, ['fit', SCENARIO]).ended;
  // pgherd refuses a second load that contradicts the first.
  if (fit.status === 2 && fit.err.includes('second_load')) return null;
  if (fit.status !== 0 && fit.status !== 1) throw new Error(`pgherd fit failed: ${fit.err}`);

  const set = Object.entries(facts).map(
    ([path, value]) => `--set=${path}=${JSON.stringify(value)}`,
  );
  const options = ['--slo', SLO, '--base-only', '--jobs', '1', '--json', '-', ...set];
  const { out, err } = await startPgherd(imported, ['capacity', SCENARIO, ...options]).ended;
  if (!out.startsWith('{')) throw new Error(`pgherd capacity failed: ${err}`);
  const { headroom } = JSON.parse(out).variants[0];
  return typeof headroom === 'number' ? headroom * requestsPerSecond : null;
}
