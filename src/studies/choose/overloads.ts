/** Decides when a forecast is so far beyond a limit that the candidate needs no run. */

import { formatPercentDown } from '../../kernel/format.ts';
import { toSeconds } from '../../kernel/time.ts';
import { read } from '../../measure/reading.ts';
import { SATURATED } from '../../measure/utilization/resources.ts';
import { completedShare } from '../estimate/calibration.ts';
import type { ServerEstimate } from '../estimate/server.ts';
import { isOpenLoop } from '../review/implied.ts';
import { SURE_SHARE } from '../review/margin.ts';
import { type Candidate, setupOf } from './candidate.ts';
import { topologyOf } from './choice.ts';
import { type Forecast, machinesIn } from './common/pruning.ts';
import { hasDisk } from './current.ts';
import type { Forecasts } from './forecasts.ts';
import type { Plan } from './plan.ts';

/** Replaces `SURE_SHARE` if more memory or other storage may save work, or sessions skip some. */
const UNSURE_SHARE = 0.5;

/** The least utilizations of a primary at one peak. That of the disk counts only the WAL. */
export interface LeastUse {
  readonly server: string;
  readonly cpu: number;
  readonly disk: number;
}

/** Closed-loop clients slow down with the server, and a resized server follows the load. */
function canBeOverloaded(candidate: Candidate): boolean {
  const { scenario, isResized } = setupOf(candidate);
  return isOpenLoop(scenario) && !isResized;
}

/** Returns the resource that cannot carry the load within `max_utilization`, or null. */
export function overloadOf(plan: Plan, forecasts: Forecasts, candidate: Candidate): string | null {
  const limit = plan.section?.max_utilization ?? 1;
  const atLeast = (share: number) => `would be at least ${formatPercentDown(share)} utilized`;
  for (const { server, cpu, disk } of leastUses(plan, forecasts, candidate)) {
    if (cpu > limit) return `${server} CPU ${atLeast(cpu)}`;
    if (disk > limit && hasDisk(candidate.choice.storage))
      return `${server} disk ${atLeast(disk)} by WAL alone`;
  }
  return null;
}

/**
 * Returns the least use of each primary at each peak; none until a run has routed the load in the
 * same way. An overloaded standby falls behind, which only a requirement on its lag would notice.
 */
export function leastUses(plan: Plan, forecasts: Forecasts, candidate: Candidate): LeastUse[] {
  if (!canBeOverloaded(candidate)) return [];
  const isRerouted = plan.section?.replicas !== undefined && plan.current.replicas > 0;
  const { storage } = candidate.choice;
  return forecasts.of(candidate).flatMap((forecast, peak) => {
    const { choice, sample } = forecast.reference;
    if (isRerouted && sample === plan.peaks[peak]?.baseline) return [];
    if (topologyOf({ choice: { ...choice, storage } }) !== topologyOf(candidate)) return [];
    return forecast.estimate.servers
      .filter(({ member }) => member.role === 'primary')
      .map((server) => leastUse(forecast, server, choice.storage !== storage));
  });
}

function leastUse(forecast: Forecast, server: ServerEstimate, isMoved: boolean): LeastUse {
  const { name } = server.member;
  const { sample, fitted } = forecast.reference;
  const { workload, duration, warmup } = sample.run.scenario;
  const [from, to] = machinesIn(forecast, name);
  const isPaced = [...workload.clients.values()].some(({ rate }) => rate === null);
  const share = isMoved || isPaced || to.memoryBytes > from.memoryBytes ? UNSURE_SHARE : SURE_SHARE;
  // Only work that the run has shown on this server counts. Context switches depend on the host.
  const measured = read(sample.result.metrics, `servers.${name}`);
  const working = measured.amount('cpu.utilization') - measured.amount('cpu.switching');
  const expected = fitted.servers.find(({ member }) => member.name === name)?.cpu.utilization;
  const done = measured.exceeds('cpu.utilization', SATURATED) ? 1 : completedShare(sample);
  const shown = expected ? done * Math.min(1, working / expected) : 0;
  const walBytesPerSecond = measured.amount('wal.bytes') / toSeconds(duration - warmup);
  const mostBytesPerSecond = to.volume.throughputBytesPerSecond ?? Infinity;
  return {
    server: name,
    cpu: share * shown * server.cpu.utilization,
    disk: (share * Math.min(walBytesPerSecond, server.wal.bytes)) / mostBytesPerSecond,
  };
}
