/**
 * Runs the peak on the worst state that a failover leaves. A real failover would need minutes of
 * load to warm the new primary's caches. So the primary changes places with its successor, the
 * missing standbys lose power, and the load begins once the design has noticed that.
 */

import { entriesAt, type Values } from '../../../components/wiring/values.ts';
import { SECOND, toSeconds } from '../../../kernel/time.ts';
import { withoutServers } from '../../../measure/reading.ts';
import { requirementOf } from '../../../run/requirements.ts';
import { writeDuration } from '../../../scenario/units.ts';
import type { Run } from '../../../scenario/variants.ts';
import { changesOf } from '../../baseline/load.ts';
import { isJob } from '../../baseline/load-profile.ts';
import { type Estimate, estimate } from '../../estimate/estimate.ts';
import type { Topology } from '../../estimate/topology.ts';
import { conductOne, prepare } from '../../experiments/executor.ts';
import {
  describeMiss,
  isAboutServing,
  type SimulatedState,
  situationAfter,
  statedChecks,
} from '../../review/after-loss.ts';
import { latencyFactorsOf, p99Of } from '../../review/latency.ts';
import { type Loss, primariesIn, servingKey } from '../../review/surviving-state.ts';
import { lacksWriteBack, steadyRepeatOf } from '../../review/write-back.ts';
import { longerWarmup } from '../../shortcuts/window.ts';
import type { Changes, Sample, Simulator } from '../../simulator.ts';
import { judge, missedOf, undecidedOf } from '../../verdicts/judge.ts';
import { unsustained } from '../../verdicts/overload.ts';
import type { Basis } from '../basis/basis.ts';
import type { Trial } from './confirm.ts';
import { expectedReview } from './expected-review.ts';
import { requiredLosses } from './required-losses.ts';

/** The seconds for health checks and DNS to drop a lost standby, after commits have resumed. */
const SETTLING_SECONDS = 45;
/** A stall of up to this many seconds is no health check's, and begins only with a commit. */
const BRIEF_STALL = 3;
/** A design with other settings than its profile may need this long to notice a lost standby. */
const LONGEST_DETECTION_SECONDS = 300;

/** The run of a state, with the factors by which its latencies exceed the estimate. */
export interface SurvivorsRun extends SimulatedState {
  readonly latencyFactors: ReadonlyMap<string, number>;
}

/**
 * Runs the slowest of the states that a design must survive. Returns null if none differs from the
 * healthy one, or if the slowest cannot be arranged.
 */
export async function runWorstSurvivors(
  { corrected: { need, peaks, busiest }, windows, cycles }: Trial,
  basis: Basis,
  simulator: Simulator,
): Promise<SurvivorsRun | null> {
  const healthy = busiest.situation;
  const keyOf = ({ situation }: Estimate) => servingKey(situation, healthy);
  const latencyIn = ({ latency }: Estimate) => latency.all?.mean ?? 0;
  const automatic = requiredLosses(need).filter((row) => row.loss !== 'region' && !row.needsPerson);
  const [worst] = automatic
    .flatMap((row) =>
      windows.flatMap((window, i) =>
        peaks[i] ? { window, found: estimateAfter(row, peaks[i]) } : [],
      ),
    )
    .filter(({ found }) => keyOf(found) !== keyOf(busiest))
    .sort((a, b) => latencyIn(b.found) - latencyIn(a.found));
  if (worst === undefined) return null;

  const { window, found } = worst;
  const { topology } = found.situation;
  const stall = automatic.find(({ loss }) => loss === 'replica')?.downtime;
  const settling = expectedReview(need).isExact ? SETTLING_SECONDS : LONGEST_DETECTION_SECONDS;
  const runAfterLoss = async (run: Run): Promise<Sample | null> => {
    const arranged = rearrange(run, healthy.topology, topology);
    if (arranged === null) return null;
    const delayed = delayLoad(run, Math.ceil(stall?.worst ?? 0), settling);
    const prepared = await prepare(simulator, { run, changes: { ...arranged, ...delayed } });
    return prepared.ok ? conductOne(simulator, { run: prepared.run, seed: basis.seed }) : null;
  };
  const sample = await runAfterLoss(window.run);
  if (sample === null) return null;

  const stated = statedChecks(basis).filter(isAboutServing);
  const judgeIn = (samples: readonly Sample[]) =>
    stated.map((check) => judge(requirementOf(check), { peaks: samples }));
  const judged = judgeIn([sample]);
  // A loss does not end the stalls that the healthy design has shown.
  const samples = [sample, ...cycles];
  const findMiss = () =>
    describeMiss(missedOf([...judged, ...judgeIn(samples)])) ??
    unsustained(ofSurvivors(sample, topology));

  if (findMiss() === null && stated.length > 0 && lacksWriteBack(sample)) {
    const steady = await prepare(simulator, await steadyRepeatOf(window, simulator));
    const cycle = steady.ok ? await runAfterLoss(steady.run) : null;
    if (cycle === null) return null;
    samples.push(cycle);
  }

  const miss = findMiss();
  if (miss === null && undecidedOf(judged).length > 0) return null;
  const latencyFactors = latencyFactorsOf(samples, found, miss !== null);
  return { key: keyOf(found), basis: 'simulated', miss, p99: p99Of(samples), latencyFactors };
}

function estimateAfter(loss: Loss, { situation }: Estimate): Estimate {
  const { demand, topology, scenario, correction } = situationAfter(loss, situation);
  return estimate(demand, topology, scenario, correction);
}

/** Returns the states that the runs of a trial have shown. */
export function simulatedStates(trial: Trial): SimulatedState[] {
  return [healthyState(trial), ...(trial.survivors ? [trial.survivors] : [])];
}

/** Returns the outcome of the runs without a failure, for the losses that clients do not notice. */
export function healthyState(trial: Trial): SimulatedState {
  const { corrected, overload, missed, windows, cycles } = trial;
  const { situation } = corrected.busiest;
  const serving = corrected.need.checks.filter(isAboutServing).map(({ text }) => text);
  return {
    key: servingKey(situation, situation),
    basis: 'unchanged',
    miss: overload ?? describeMiss(missed.filter(({ text }) => serving.includes(text))),
    p99: p99Of([...windows, ...cycles]),
  };
}

/** Returns null if a server that has to move is part of a group, or shares a host. */
function rearrange({ values }: Run, before: Topology, after: Topology): Changes | null {
  const missing = before.members.filter(
    ({ name }) => !after.members.some((each) => each.name === name),
  );
  // Clients that follow the primary to another zone are as close to it as they were.
  const isFollowed = [...after.routes].every(
    ([name, { zone }]) => zone !== before.routes.get(name)?.zone,
  );
  const moves = primariesIn(before).flatMap(({ name, zone: from }) => {
    const to = after.members.find((each) => each.name === name)?.zone;
    const successor = missing.find((each) => each.primary === name && each.zone === to);
    if (isFollowed || to === from || successor === undefined) return [];
    return [
      { name, zone: to },
      { name: successor.name, zone: from },
    ];
  });

  const servers = new Map(entriesAt(values, 'servers'));
  const canMove = (server: Values | undefined) => server !== undefined && !('host' in server);
  if (!moves.every(({ name }) => canMove(servers.get(name)))) return null;
  for (const { name, zone } of moves) servers.set(name, { ...servers.get(name), zone });
  return {
    servers: Object.fromEntries(servers),
    faults: missing.map(({ name }) => ({ at: '1s', power_off: name })),
  };
}

/** Drops the metrics of the lost servers, whose growing lag is no sign of overload. */
function ofSurvivors({ run, result }: Sample, { members }: Topology): Sample {
  const lost = [...run.scenario.servers.keys()].filter((server) =>
    members.every(({ name }) => name !== server),
  );
  return { run, result: { ...result, metrics: withoutServers(result.metrics, lost) } };
}

/** Keeps the `stall` after a lost standby, and the backlog that it leaves, out of the window. */
function delayLoad(window: Run, stall: number, settling: number): Changes {
  const seconds = stall + settling;
  const underLoad = stall <= BRIEF_STALL ? 2 * stall : 0;
  return {
    ...longerWarmup(window, seconds + underLoad + toSeconds(window.scenario.warmup)),
    ...changesOf(window, (group) =>
      isJob(group) ? {} : { starts: writeDuration(group.starts + seconds * SECOND) },
    ),
  };
}
