/** Estimates whether the servers that a required loss leaves carry the peak load. */

import { awaitedByManager } from '../../../components/failures/synchronous-choices.ts';
import { read } from '../../../measure/reading.ts';
import type { Scenario, Server } from '../../../scenario/model.ts';
import type { Baseline } from '../../baseline/baseline.ts';
import { demandAt } from '../../estimate/calibration.ts';
import { estimatedLatencies, latencyMisses } from '../../estimate/checks.ts';
import { type Estimate, estimate, shareOfLimit } from '../../estimate/estimate.ts';
import { serverNamed, topologyFrom } from '../../estimate/topology.ts';
import type { RecoveryMethod } from '../../failover/review-row.ts';
import type { Sample, Simulator } from '../../simulator.ts';
import type { Judgement } from '../../verdicts/judge.ts';
import { mustSurvive } from '../choice/after-loss.ts';
import { canTakeOver, topologyAfter } from '../choice/surviving-state.ts';
import type { PartLoss } from './result.ts';

/** The other methods rebuild the lost part before the service returns. */
const LEAVES_FEWER: readonly RecoveryMethod[] = ['unaffected', 'failover', 'promotion'];
const TEXT = 'the peak load after a loss';

/** One peak without a failure. */
interface Healthy {
  readonly estimated: Estimate;
  readonly window: Sample;
}

/** Returns one verdict, or none if `drill.survive` covers no loss that leaves fewer servers. */
export async function judgeSurvivors(
  baseline: Baseline,
  losses: readonly PartLoss[],
  simulator: Simulator,
): Promise<Judgement[]> {
  const { scenario } = baseline.run;
  const required = losses.filter(
    ({ loss, method, lostServers }) =>
      mustSurvive(scenario, loss) && LEAVES_FEWER.includes(method) && lostServers.length > 0,
  );
  if (required.length === 0) return [];

  const topology = topologyFrom(baseline.run);
  const peaks: Healthy[] = [];
  for (const window of baseline.peaks) {
    const demand = await demandAt(baseline, window, simulator);
    peaks.push({ estimated: estimate(demand, topology, scenario), window });
  }
  const [miss] = required.flatMap((loss) => findMiss(scenario, loss, peaks) ?? []);
  const reason = miss ?? 'the remaining servers are estimated to carry it';
  return [{ text: TEXT, left: null, right: null, holds: miss === undefined, reason }];
}

/** A person promotes a standby that suffices, but an HA manager may promote any candidate. */
function findMiss(scenario: Scenario, loss: PartLoss, peaks: readonly Healthy[]): string | null {
  const standbys = successorsAfter(scenario, loss);
  const successors = standbys.length > 0 ? standbys : [undefined];
  const misses = successors.flatMap((successor) => {
    const [why] = peaks.flatMap((peak) => describeMiss(peak, loss, successor) ?? []);
    const promoted = successor ? ` and ${successor.name} takes over` : '';
    return why === undefined ? [] : `if ${loss.loss} ${loss.part} is lost${promoted}, ${why}`;
  });
  const hasChoice = loss.method === 'promotion' && misses.length < successors.length;
  return hasChoice ? null : (misses[0] ?? null);
}

/** Returns the standbys that may take over; none if every primary survives. */
function successorsAfter(scenario: Scenario, { lostServers, method }: PartLoss): Server[] {
  const left = [...scenario.servers.values()].filter(
    ({ name, primary }) => lostServers.includes(primary) && !lostServers.includes(name),
  );
  if (method === 'promotion') return left;

  const eligible = left.filter((each) => {
    const awaited = awaitedByManager(scenario, scenario.servers.get(each.primary)!);
    const mayBeSynchronous = !awaited || [...awaited.certain, ...awaited.open].includes(each);
    return canTakeOver(scenario, each) && !each.tags.nofailover && mayBeSynchronous;
  });
  const highest = Math.max(...eligible.map(({ tags }) => tags.failover_priority));
  const preferred = eligible.filter(({ tags }) => tags.failover_priority === highest);
  return preferred.length > 0 ? preferred : left;
}

/** Says what the remaining servers lack at one peak; null if they lack nothing. */
function describeMiss(healthy: Healthy, loss: PartLoss, successor?: Server): string | null {
  const { situation, resources } = healthy.estimated;
  const { demand, scenario } = situation;
  const topology = topologyAfter({ ...loss, successor: successor?.name }, situation);
  const after = estimate(demand, topology, successor ? promote(scenario, successor) : scenario);

  // The runs without a failure judge a resource that is no fuller after the loss.
  const before = new Map(resources.map((each) => [each.name, shareOfLimit(each)]));
  const full = after.resources.find(
    (each) => shareOfLimit(each) > Math.max(1, before.get(each.name) ?? 0),
  );
  if (full) {
    const name = successor
      ? full.name.replace(`${successor.primary} `, `${successor.name} `)
      : full.name;
    return `${name} would be saturated`;
  }
  const known = latencyMisses(
    scenario.slo,
    healthy.estimated,
    factorsOf(healthy, healthy.estimated),
  );
  const missed = latencyMisses(scenario.slo, after, factorsOf(healthy, after));
  return missed.find(({ text }) => known.every((each) => each.text !== text))?.text ?? null;
}

/** Gives a primary the machine and the settings of its successor, for which it then stands. */
function promote(scenario: Scenario, { primary, host, settings }: Server): Scenario {
  const promoted = { ...serverNamed(scenario, primary), host, settings };
  return { ...scenario, servers: new Map(scenario.servers).set(primary, promoted) };
}

/** Returns the factors that turn each estimate into the measured latency plus its expected rise. */
function factorsOf({ estimated, window }: Healthy, after: Estimate): Map<string, number> {
  const before = estimatedLatencies(estimated);
  const factors = [...estimatedLatencies(after)].map(([name, seconds]) => {
    const usual = before.get(name) ?? 0;
    const measured = read(window.result.metrics).value(name) ?? usual;
    return [name, (measured + Math.max(0, seconds - usual)) / seconds || 1] as const;
  });
  return new Map(factors);
}
