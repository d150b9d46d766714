/** Decides from the reviews of other candidates that one needs no run. */

import { lastingRate } from '../../hardware/presets/volume.ts';
import { formatPercentDown } from '../../kernel/format.ts';
import { toSeconds } from '../../kernel/time.ts';
import { read } from '../../measure/reading.ts';
import { SATURATED } from '../../measure/utilization/resources.ts';
import { isAbout } from '../../scenario/checks/concerns.ts';
import { completedShare } from '../estimate/calibration.ts';
import type { ServerEstimate } from '../estimate/server.ts';
import { isOpenLoop } from '../review/implied.ts';
import { SURE_SHARE } from '../review/margin.ts';
import { type Judgement, missedOf, undecidedOf } from '../verdicts/judge.ts';
import { NEAR_MISS, shortfallOf } from '../verdicts/noise.ts';
import { type Candidate, setupOf } from './candidate.ts';
import { topologyOf } from './choice.ts';
import { type Forecast, machinesIn, missesBuffers, sharesFailure } from './common/pruning.ts';
import { hasDisk } from './current.ts';
import { SUSTAINED } from './implied.ts';
import { labelOf } from './labels.ts';
import type { Plan } from './plan.ts';
import type { Reviewed, Reviews } from './reviews.ts';

/** Replaces `SURE_SHARE` if more memory or other storage may save work, or sessions skip some. */
const UNSURE_SHARE = 0.5;

/** The least utilizations of a server at one peak. That of the disk counts only the WAL. */
interface LeastUse {
  readonly server: string;
  readonly cpu: number;
  readonly disk: number;
}

/** Describes a resource that is sure to be busier than `limits`; null if there is none. */
export function findExcess(
  reviews: Reviews,
  candidate: Candidate,
  limits: { readonly cpu: number; readonly disk: number },
): string | null {
  const atLeast = (share: number) => `would be at least ${formatPercentDown(share)} utilized`;
  for (const { server, cpu, disk } of leastUses(reviews, candidate)) {
    if (cpu > limits.cpu) return `${server} CPU ${atLeast(cpu)}`;
    if (disk > limits.disk && hasDisk(candidate.choice.storage))
      return `${server} disk ${atLeast(disk)} by WAL alone`;
  }
  return null;
}

/**
 * Returns the least use of each primary or open server at each peak; none until a run has routed
 * the load in the same way.
 */
export function leastUses({ plan, forecasts }: Reviews, candidate: Candidate): LeastUse[] {
  const { scenario, isResized } = setupOf(candidate);
  // Closed-loop clients slow down with the server, and a resized server follows the load.
  if (!isOpenLoop(scenario) || isResized) return [];
  const isRerouted = plan.section?.replicas !== undefined && plan.current.replicas > 0;
  const { storage } = candidate.choice;
  const open = plan.current.openEntry?.servers;
  return forecasts.of(candidate).flatMap((forecast, peak) => {
    const { choice, sample } = forecast.reference;
    if (isRerouted && sample === plan.peaks[peak]) return [];
    if (topologyOf({ choice: { ...choice, storage } }) !== topologyOf(candidate)) return [];
    return forecast.estimate.servers
      .filter(({ member }) => open?.includes(member.name) ?? member.role === 'primary')
      .map((server) => leastUse(forecast, server, choice.storage !== storage));
  });
}

function leastUse(forecast: Forecast, server: ServerEstimate, isMoved: boolean): LeastUse {
  const { name } = server.member;
  const { sample, fitted } = forecast.reference;
  const { workload, duration, warmup } = sample.run.scenario;
  const [from, to] = machinesIn(forecast, name);
  const isPaced = [...workload.clients.values()].some(({ rate }) => rate === null);
  const mayCacheMore = to.memoryBytes > from.memoryBytes && missesBuffers(forecast, name);
  const share = isMoved || isPaced || mayCacheMore ? UNSURE_SHARE : SURE_SHARE;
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

/**
 * Describes a relative whose misses a candidate would repeat, by more than the factor `tolerance`;
 * null if there is none.
 */
export function findSharedFailure(
  reviews: Reviews,
  candidate: Candidate,
  missesOf: (reviewed: Reviewed) => readonly Judgement[],
  { tolerance, mostUtilization }: { tolerance: number; mostUtilization: number },
): string | null {
  if (setupOf(candidate).isResized) return null;
  const { slo, current } = reviews.plan;
  const [other] =
    reviews.relativesOf(candidate).find(([each, reviewed]) => {
      const missed = missesOf(reviewed);
      if (missed.length === 0) return false;
      const forecasts = reviews.forecasts.inPlaceOf(each, candidate);
      return sharesFailure({ slo, missed, mostUtilization }, forecasts, tolerance);
    }) ?? [];
  if (!other) return null;
  const miss = `${labelOf(other.choice, current)} falls short`;
  return `${miss}, and this candidate has no more of the resource that limits it`;
}

/**
 * Returns the checks that a candidate leaves undecided, or clearly misses through faults or jobs.
 * Other hardware may not help: none shortens the wait for a failover or a sleep.
 */
export function obstaclesIn({ slo }: Plan, { checks, runs: { faults, jobs } }: Reviewed) {
  const ofEvents = missedOf([...(faults?.checks ?? []), ...jobs.unmet]).map(({ text }) => text);
  const isOfCost = (text: string) =>
    slo.some((each) => each.text === text && isAbout(each, 'cost'));
  const missed = missedOf(checks).filter(({ text }) =>
    text === SUSTAINED ? jobs.dropped !== null : ofEvents.includes(text) && !isOfCost(text),
  );
  return [...missed.filter((each) => shortfallOf(each) > NEAR_MISS), ...undecidedOf(checks)];
}

/**
 * Returns the candidate with the most CPU and that with the most memory, if it is another. Each has
 * the fastest disk of its machine.
 */
export function largestOf(sold: readonly Candidate[]): Candidate[] {
  const sizeOf = (each: Candidate, first: 'cpu' | 'memory') => {
    const { cores, speed, memoryBytes, disk } = setupOf(each).machine;
    const machine = first === 'cpu' ? [cores * speed, memoryBytes] : [memoryBytes, cores * speed];
    return [...machine, lastingRate(disk, 'operations'), lastingRate(disk, 'bytes')];
  };
  const largest = (['cpu', 'memory'] as const).flatMap((first) => {
    const larger = (a: Candidate, b: Candidate) =>
      sizeOf(b, first)
        .map((each, i) => each - sizeOf(a, first)[i]!)
        .find(Boolean) ?? 0;
    return sold.toSorted(larger).slice(0, 1);
  });
  return [...new Set(largest)];
}
