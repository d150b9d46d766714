/** Measures the CPU utilization at a second load, as a user would read it from another hour. */
import { median } from '../statistics.ts';
import type { Measurement } from './records.ts';
import type { Workload } from './workload.ts';

/** The load is doubled, or halved if the server is already busier than this. */
const BUSY = 0.4;
export const PAIRS = 3;
/** The length of a run at the first load. A run at the second load has as many requests. */
const SECONDS = 10;

/** The two loads take turns, so that a change of the host's speed is not taken for a saving. */
export async function measureSecondLoad(
  workload: Pick<Workload, 'cpuPerRequest'>,
  scratch: string,
  firstUtilization: number,
): Promise<Measurement['secondLoad']> {
  const factor = firstUtilization > BUSY ? 0.5 : 2;
  const ratios: number[] = [];
  while (ratios.length < PAIRS) {
    const first = await workload.cpuPerRequest(scratch, 1, SECONDS);
    ratios.push((await workload.cpuPerRequest(scratch, factor, SECONDS / factor)) / first);
  }
  return { factor, cpuUtilization: firstUtilization * factor * median(ratios)! };
}
