/** Makes the window at the mean load, at which usage is billed. */

import { mapAt } from '../../components/wiring/values.ts';
import { scheduleOf } from '../../scenario/offered-load.ts';
import type { Run } from '../../scenario/variants.ts';
import { isJob, jobWeight } from '../../workload/job-weight.ts';
import { meanLevel } from '../../workload/load-curve.ts';
import { deriveOrThrow, prepareOrThrow } from '../experiments/executor.ts';
import { expectedTps, windowOf } from '../shortcuts/window.ts';
import type { Simulator } from '../simulator.ts';
import { copyOf, edited } from '../values.ts';
import type { Peak } from './baseline.ts';
import { scaleGroup } from './load.ts';
import { IDLE, peaksOf } from './load-profile.ts';

export interface MeanLoad {
  /** A window of the scenario as written; null if that of the first peak has the mean load. */
  readonly window: Run | null;
  /** The mean load as a share of the highest peak. */
  readonly share: number;
  /** The factor by which it exceeds the mean of the scenario's own schedule. */
  readonly factor: number;
  /** The jobs, which the window leaves out because it is far shorter than their intervals. */
  readonly jobs: readonly string[];
}

/** A mean within this share of the peak needs no run of its own. */
const NEAR_PEAK = 0.01;

/**
 * Gives each client group its mean load over the scenario. `share` replaces the total, as a share
 * of the highest peak. The baseline must have arrivals in place of closed loops.
 */
export async function meanLoadOf(
  { run, peaks }: { run: Run; peaks: readonly Omit<Peak, 'result'>[] },
  simulator: Simulator,
  share?: number,
): Promise<MeanLoad> {
  const { workload, warmup, duration } = run.scenario;
  const { frozen, length } = peaks[0]!;
  const phases = peaksOf(run.scenario);
  const groups = [...workload.clients.values()];
  const jobs = groups.filter(isJob).map(({ name }) => name);
  const atMean = (factor: number) =>
    edited(frozen, (values) => {
      const clients = mapAt(values, 'workload', 'clients');
      for (const group of groups) {
        const { name } = group;
        const highest = Math.max(...phases.map(({ levels }) => levels.get(name)!));
        if (highest === 0) continue;
        const { frozen: busiest } = peaks.reduce((a, b) =>
          b.phase.levels.get(name)! > a.phase.levels.get(name)! ? b : a,
        );
        const weight = (group.job && jobWeight(group, { from: warmup, to: duration })) || 1;
        const ratio = (factor * weight * meanLevel(scheduleOf(group), warmup, duration)) / highest;
        const own = mapAt(copyOf(busiest), 'workload', 'clients', name);
        const { at: _, ...untimed } = own;
        clients[name] = isJob(group)
          ? { ...untimed, count: IDLE }
          : { ...own, ...scaleGroup(busiest.scenario.workload.clients.get(name)!, ratio) };
      }
    });
  const asWritten = { window: null, share: 1, factor: 1, jobs: [] };
  const isSteady = peaks.length === 1 && groups.every((each) => !isJob(each));
  const own = await deriveOrThrow(simulator, frozen, atMean(1));
  const ownShare = expectedTps(own) / expectedTps(frozen);
  if (!(ownShare > 0) || (isSteady && Math.abs((share ?? ownShare) - 1) < NEAR_PEAK))
    return { ...asWritten, factor: ownShare > 0 ? 1 / ownShare : 1 };
  const factor = share === undefined ? 1 : share / ownShare;
  const mean = factor === 1 ? own : await deriveOrThrow(simulator, frozen, atMean(factor));
  const shortcuts = [windowOf(mean, { transactions: length.transactions, isBrief: true })];
  const window = await prepareOrThrow(simulator, { run: mean, shortcuts });
  return { window, share: share ?? ownShare, factor, jobs };
}
