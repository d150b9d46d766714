/** Finds out what more money buys: lower latency, less loss or less downtime. */

import { serviceNamed } from '../../components/services/catalog.ts';
import { MINUTE } from '../../kernel/time.ts';
import { read } from '../../measure/reading.ts';
import { byFixedCharges, type Candidate, candidatesOf, setupOf } from '../choose/candidate.ts';
import type { Choice } from '../choose/choice.ts';
import { topologyOf } from '../choose/choice.ts';
import { limitsAvailability, limitsFailures, type Reviews } from '../choose/reviews.ts';
import { openOf } from '../choose/search.ts';
import type { Search } from '../choose/standing.ts';
import type { OptionalPhase } from '../experiments/work-meter.ts';
import type { Sample } from '../simulator.ts';
import { loadFigures } from './figures.ts';
import type { SizedCandidate } from './result.ts';

/** Latencies and downtimes that differ by less than this factor always count as equal. */
const SAME = 1.1;
/** The most candidates that run only for the frontier, with other hardware or another topology. */
const MOST_UPGRADES = 3;
const MOST_TOPOLOGIES = 8;

/**
 * Runs `lead` with a standby, its upgrades that promise a gain, and other topologies. Returns the
 * names of the groups that the phase's limit left out.
 */
export async function sampleFrontier(
  search: Search,
  lead: Candidate,
  phase: OptionalPhase,
): Promise<string[]> {
  const { today } = search;
  const standby = await addStandby(search, lead);
  const topologies = otherTopologies(search, lead).filter((each) => each !== standby);
  const isTelling = (each: Candidate) => limitsFailures(today.plan) || mayBeat(today, each, lead);
  const getsFailure = (each: Candidate) =>
    limitsAvailability(today.plan) || (topologies.includes(each) && isTelling(each));
  const groups = {
    'a standby': standby ? [standby] : [],
    'faster hardware': upgradesOf(search, lead),
    'other topologies': topologies,
  };
  const leftOut: string[] = [];
  for (const [name, group] of Object.entries(groups)) {
    const fresh = group.filter((each) => !today.done.has(each));
    const outcome = await phase.attempt(async () => {
      await today.ask(group, 'screen');
      const failed = openOf(search, group).filter(getsFailure);
      await today.ask(standby && group.includes(standby) ? group : failed, 'fail');
    });
    if (outcome !== null) continue;
    leftOut.push(name);
    // A candidate that had only some of its runs must not seem to pass.
    for (const each of openOf(search, fresh)) today.done.delete(each);
  }
  return leftOut;
}

/**
 * Whether a screened candidate may reach the frontier beside `lead`. A single server that waits
 * minutes for a new host recovers no sooner than another, so it must be cheaper or faster.
 */
function mayBeat({ done }: Reviews, candidate: Candidate, lead: Candidate): boolean {
  const { choice } = candidate;
  const isSingle = choice.replicas + lead.choice.replicas === 0 && !isReplacedQuickly(choice);
  if (!isSingle || choice.commit !== lead.choice.commit) return true;
  const [own, other] = [loadFigures(done.get(candidate)!), loadFigures(done.get(lead)!)];
  const isCheaper = (own.monthly ?? Infinity) < (other.monthly ?? 0);
  return isCheaper || SAME * (own.latencyP99 ?? Infinity) < (other.latencyP99 ?? 0);
}

function isReplacedQuickly({ storage }: Choice): boolean {
  return (serviceNamed(storage)?.replacesHostAfter ?? Infinity) < MINUTE;
}

/** Returns the cheapest hardware for each step of clearly lower estimated latency. */
function upgradesOf(search: Search, lead: Candidate): Candidate[] {
  const p99SecondsOn = (each: Candidate) =>
    Math.max(
      ...search.today.forecasts
        .inPlaceOf(lead, each)
        .map(({ estimate }) => estimate.latency.all?.p99 ?? 0),
    );
  const upgrades: Candidate[] = [];
  let bestSeconds = p99SecondsOn(lead);
  for (const candidate of openOf(search)) {
    if (topologyOf(candidate) !== topologyOf(lead) || candidate.fixed! <= lead.fixed!) continue;
    const seconds = p99SecondsOn(candidate);
    if (seconds * SAME ** 2 >= bestSeconds) continue;
    bestSeconds = seconds;
    if (upgrades.push(candidate) === MOST_UPGRADES) break;
  }
  return upgrades;
}

/** Returns, for each topology that has not carried the load, hardware that is as good as `lead`. */
function otherTopologies(search: Search, lead: Candidate): Candidate[] {
  const machine = (each: Candidate) => setupOf(each).machine;
  const isEnough = (each: Candidate) =>
    machine(each).cores >= machine(lead).cores &&
    machine(each).memoryBytes >= machine(lead).memoryBytes &&
    (each.choice.disk === null || each.choice.disk.kind === lead.choice.disk?.kind);
  const others = openOf(search).filter((each) => topologyOf(each) !== topologyOf(lead));
  return [...new Set(others.map(topologyOf))].slice(0, MOST_TOPOLOGIES).map((topology) => {
    const own = others.filter((each) => topologyOf(each) === topology);
    return own.find(isEnough) ?? own.at(-1)!;
  });
}

/**
 * Adds `lead` with a synchronous standby and failover to the candidates, unless some have standbys
 * or `size.replicas` rules them out. A service that replaces a host in seconds needs no standby.
 */
async function addStandby(search: Search, lead: Candidate): Promise<Candidate | undefined> {
  const { today, candidates } = search;
  const { plan } = today;
  const { storage, commit } = lead.choice;
  const hasStandbys = candidates.some(({ choice }) => choice.replicas > 0);
  const isOpen = plan.current.isOneCluster && plan.section?.replicas === undefined;
  if (hasStandbys || !isOpen || isReplacedQuickly(lead.choice)) return undefined;
  const waits = storage === 'local' && commit !== 'off';
  const choice: Choice = {
    ...lead.choice,
    replicas: 1,
    commit: waits ? 'on' : commit,
    failover: true,
  };
  const [added] = await candidatesOf(plan, [choice]);
  if (!added || added.exclusion) return undefined;
  candidates.push(added);
  candidates.sort(byFixedCharges);
  return added;
}

/** A simulated candidate with what the frontier compares. */
export interface Point {
  readonly sized: SizedCandidate;
  /** The p99 of its screening runs, which are equally long for all candidates. */
  readonly screenedP99: number | null;
  /** The factor by which that p99 may differ from another run's by chance. */
  readonly noise: number;
  /** Whether it is on the frontier whatever its figures. */
  readonly isKept: boolean;
}

/**
 * Returns the factor that covers two standard deviations of the difference between the p99s of two
 * such runs. The count above a p99 has a Poisson error, and the tail is taken to be a power law
 * from p95 to p99.9, over which the count falls 50-fold.
 */
export function p99Noise(samples: readonly Sample[]): number {
  const factors = samples.map(({ result }) => {
    const latency = read(result.metrics, 'latency');
    const [low, high] = [latency.value('p95'), latency.value('p999')];
    if (!low || !high) return 1;
    const error = 2 * Math.sqrt(2 / (0.01 * latency.amount('count')));
    return (high / low) ** (error / Math.log(50));
  });
  return Math.max(...factors);
}

/**
 * Returns the points that are better than every cheaper one, in order of cost. A lower latency
 * counts only beyond the noise. Loss and downtime count only between topologies, because
 * on other hardware they differ by the moment at which the fault strikes.
 */
export function frontierOf(points: readonly Point[]): Point[] {
  const isLower = (a?: number | null, b?: number | null, factor = SAME) =>
    typeof a === 'number' && typeof b === 'number' && a * factor < b;
  const gains = ({ sized, screenedP99, noise }: Point, cheaper: Point) => {
    const factor = Math.max(SAME, noise, cheaper.noise);
    const [own, other] = [sized.failure, cheaper.sized.failure];
    const isFaster =
      isLower(screenedP99, cheaper.screenedP99, factor) &&
      isLower(sized.load!.latencyP99, cheaper.sized.load!.latencyP99, factor);
    const isSafer =
      isLower(own?.lostCommits, other?.lostCommits) || isLower(own?.downtime, other?.downtime);
    return isFaster || (isSafer && topologyOf(sized) !== topologyOf(cheaper.sized));
  };
  const byCost = points.toSorted((a, b) => a.sized.load!.monthly! - b.sized.load!.monthly!);
  const frontier: Point[] = [];
  for (const each of byCost)
    if (each.isKept || frontier.every((cheaper) => gains(each, cheaper))) frontier.push(each);
  const hasStandby = ({ sized }: Point) => sized.choice.replicas > 0;
  const standby = frontier.some(hasStandby) ? undefined : byCost.find(hasStandby);
  return byCost.filter((each) => each === standby || frontier.includes(each));
}
