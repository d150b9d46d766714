/** Gives each loss of a file to `after-loss.ts`, with each standby that may take over. */

import { requirementOf } from '../../run/requirements.ts';
import type { Server } from '../../scenario/model.ts';
import type { Baseline } from '../baseline/baseline.ts';
import { hasClosedLoop } from '../baseline/rates.ts';
import { calibratedBy, demandAt } from '../estimate/calibration.ts';
import { shareOfLimit } from '../estimate/estimate.ts';
import { topologyFrom } from '../estimate/topology.ts';
import type { Simulator } from '../simulator.ts';
import { missedOf } from '../verdicts/judge.ts';
import {
  describeMiss,
  isAboutServing,
  type Limits,
  type SimulatedState,
  statedChecks,
  withPeakAfterLoss,
  withSurvivors,
} from './after-loss.ts';
import type { FailureRuns } from './failures.ts';
import { latencyFactorsOf, p99Of } from './latency.ts';
import { judgeLoad, type LoadRuns } from './load.ts';
import { marginFor, USUAL_CPU_TARGET } from './margin.ts';
import type { DesignReviewRow } from './result.ts';
import { sizeSectionOf } from './size-section.ts';
import { servingKey, successorsAfter } from './surviving-state.ts';
import { overloadOf } from './verdict.ts';
import { serversOf } from './windows.ts';

/** Returns a row with the state that its loss leaves at one peak. */
type Judge = (row: DesignReviewRow, successor?: Server) => DesignReviewRow;

/** Adds the peak after each loss to the rows, and to the verdict on `drill.survive`. */
export async function withPeaks(
  failures: FailureRuns,
  load: LoadRuns,
  simulator: Simulator,
  defaultLimit: string | null,
): Promise<FailureRuns> {
  const { figures } = failures;
  if (figures.review.length === 0) return failures;

  const { scenario } = load.everyJob.baseline.run;
  const judges = await judgesOf(load, simulator, defaultLimit);
  const judged = (row: DesignReviewRow): DesignReviewRow => {
    const successors = successorsAfter(scenario, row);
    const choices = (successors.length > 0 ? successors : [undefined]).map((successor) =>
      judges.map((judge) => judge(row, successor)).reduce(worseOf),
    );
    // A person promotes a standby that suffices, but an HA manager may promote any candidate.
    const isChosen = row.method === 'promotion';
    return choices.reduce(isChosen ? (a, b) => (worseOf(a, b) === a ? b : a) : worseOf);
  };
  const losses = figures.losses.map((row) => ({ ...row, ...judged(row) }));
  const review = figures.review.map((row) => {
    const own = judged(row);
    const ofKind = losses.filter(({ loss }) => loss === row.loss);
    const { carriesPeak, cpuUtilization, afterwards } = ofKind.reduce(worseOf, own);
    return own.afterwards ? { ...row, carriesPeak, cpuUtilization, afterwards } : own;
  });
  return {
    ...failures,
    figures: { ...figures, review, losses },
    judge: (each) =>
      each.needs === 'survival'
        ? withPeakAfterLoss(failures.judge(each), scenario, [...losses, ...review])
        : failures.judge(each),
  };
}

/** Returns the state that does not carry the peak, or else the busier one. */
function worseOf(one: DesignReviewRow, other: DesignReviewRow): DesignReviewRow {
  const harmOf = ({ carriesPeak }: DesignReviewRow) => Number(carriesPeak === false);
  const rise = (other.cpuUtilization ?? 0) - (one.cpuUtilization ?? 0);
  return (harmOf(other) - harmOf(one) || rise) > 0 ? other : one;
}

/** Returns a judge for each peak, whose estimates the window of that peak has corrected. */
async function judgesOf(
  load: LoadRuns,
  simulator: Simulator,
  defaultLimit: string | null,
): Promise<Judge[]> {
  const { baseline } = load.everyJob;
  const { run } = baseline;
  const checks = run.scenario.slo.filter(isAboutServing);
  const missed = missedOf(
    statedChecks({ checks, defaultLimit }).map((check) => judgeLoad(requirementOf(check), load)),
  );
  // A scenario that states `size.max_utilization` may allow a saturated server.
  const margin = marginFor(sizeSectionOf(run.values), USUAL_CPU_TARGET);
  const miss = overloadOf(load, margin) ?? describeMiss(missed);
  const judges: Judge[] = [];
  for (const [i, peak] of baseline.peaks.entries()) {
    const window = load.windows[i] ?? peak;
    const demand = await demandAt(baseline, peak, simulator);
    const fitted = calibratedBy(window, demand, topologyFrom(run));
    const { situation, resources } = fitted;
    const limits: Limits = {
      checks,
      defaultLimit,
      isClosed: hasClosedLoop(window.run.scenario),
      latencyFactors: latencyFactorsOf([window], fitted, false),
      factorsAfterLoss: new Map(),
      provenShares: new Map(resources.map((each) => [each.name, shareOfLimit(each)])),
    };
    const key = servingKey(situation, situation);
    const unchanged: SimulatedState = { key, basis: 'unchanged', miss, p99: p99Of([window]) };
    judges.push((row, successor) => {
      const nameOf = (name: string) =>
        successor ? name.replace(`${successor.primary} `, `${successor.name} `) : name;
      const lostServers = stillLost(row, baseline);
      const exact = { ...row, lostServers, successor: successor?.name };
      const need = { ...limits, nameOf };
      return withSurvivors(row, { need, peaks: [fitted] }, [unchanged], exact);
    });
  }
  return judges;
}

/** Leaves out the servers that a repair must replace, because some clients can reach no other. */
function stillLost({ method, lostServers }: DesignReviewRow, baseline: Baseline): string[] {
  if (method !== 'repair') return [...lostServers];
  const topology = topologyFrom(baseline.run);
  const replaced = [...baseline.run.scenario.workload.clients.keys()]
    .map((group) => serversOf(group, baseline, topology))
    .filter((servers) => servers.every((name) => lostServers.includes(name)))
    .flat();
  return lostServers.filter((name) => !replaced.includes(name));
}
