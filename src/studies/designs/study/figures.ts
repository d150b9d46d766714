/** Gives a design its figures and its verdict, and writes its runs as one scenario. */

import { countProxies, daemonsOf } from '../../../components/catalog.ts';
import { responseOf } from '../../../components/failures/catalog.ts';
import { serviceOf } from '../../../components/services/lookup.ts';
import { poolerHosts } from '../../../components/wiring/pooler.ts';
import { remove, type Values } from '../../../components/wiring/values.ts';
import { toSeconds } from '../../../kernel/time.ts';
import { isDevice, isLock, SATURATED } from '../../../measure/utilization/resources.ts';
import { hasGuessedSplit, isGuessedCheck } from '../../../run/judge/guessed-grouping.ts';
import { judgeFigures } from '../../../run/judge/judge.ts';
import { type Requirement, requirementsOf } from '../../../run/requirements.ts';
import { valueOfKey } from '../../../scenario/assumptions/stored.ts';
import { gapsOfDesign } from '../../../scenario/lint/gaps.ts';
import type { Scenario } from '../../../scenario/model.ts';
import { firstPrimaryServer } from '../../../scenario/resolve/servers.ts';
import { machineOf } from '../../../scenario/server-machine.ts';
import { writeShare } from '../../../scenario/units.ts';
import { simulatedIn } from '../../estimate/correction.ts';
import { limitOf } from '../../estimate/estimate.ts';
import { secondsOf } from '../../failover/range.ts';
import { regionsOf } from '../../failover/region-loss.ts';
import { withPeakAfterLoss, withSurvivors } from '../../review/after-loss.ts';
import { diskLabel, machineName, serverMachineName } from '../../review/labels.ts';
import type { LatencyKind } from '../../review/latency.ts';
import { latencyOf } from '../../review/latency.ts';
import { judgeLoad } from '../../review/load.ts';
import { peakTarget } from '../../review/margin.ts';
import type { DesignReviewRow, Latency } from '../../review/result.ts';
import { describeChecks, overloadOf, verdictOf } from '../../review/verdict.ts';
import { copyOf, differences } from '../../values.ts';
import { withGaps } from '../../verdicts/gaps.ts';
import {
  isSteady,
  type Judgement,
  judge,
  missedOf,
  setAside,
  undecided,
  withKeys,
} from '../../verdicts/judge.ts';
import { bottleneck, utilizations } from '../../verdicts/utilization.ts';
import type { Basis } from '../basis/basis.ts';
import type { Priced } from '../choice/appraisal.ts';
import { daysOfSpace } from '../choice/cautions.ts';
import { cheapestOffer, diskOf } from '../choice/choose.ts';
import { hasPooler } from '../choice/connections.ts';
import { replicasOf } from '../choice/entries.ts';
import { measuredDiskShare } from '../choice/measured-iops.ts';
import type { Confirmed } from '../choice/trial.ts';
import { hasMargin, healthyState, simulatedStates, unstatedChecks } from '../choice/trial.ts';
import { yearsOf } from '../choice/what-if.ts';
import { vendorOf } from '../cloud.ts';
import type { DesignFailures } from '../failures/types.ts';
import { loadLimit } from '../limits.ts';
import type { ComparedDesign, DesignFigures } from '../result.ts';
import { typicallyMisses } from '../winners.ts';
import { estimatedTradeOffs, measuredTradeOffs } from './trade-offs.ts';

const FAILURE_VARIANT = 'primary-fails';

/** All that a comparison knows of one design. */
export interface Examined {
  readonly chosen: Priced;
  readonly failures: DesignFailures;
  /** Null until the design has run. */
  readonly confirmed: Confirmed | null;
}

const NOT_RUN = 'the design was only estimated';

type Verdict = Pick<ComparedDesign, 'status' | 'reason' | 'checks' | 'figures' | 'scenario'>;

export function verdictOn(name: string, examined: Examined, basis: Basis): Verdict {
  const { chosen, failures, confirmed } = examined;
  const requirements = requirementsOf(basis.run.scenario);
  const figures = {
    ...estimatedFigures(chosen, basis),
    ...failures.figures,
    review: reviewIn(examined),
    hasMargin: keepsMargin(examined),
    ...slowPeakOf(examined, basis),
  };
  if (confirmed === null) {
    const open = requirements.map((each) =>
      each.needs === 'window' && isGuessedCheck(basis.run.scenario, each.check)
        ? setAside(each.check)
        : undecided(each.text, each.needs, NOT_RUN),
    );
    const [checks, reason] = [withKeys(open, requirements), expectedMiss(examined, basis)];
    return { status: 'estimated', reason, figures, checks, scenario: null };
  }
  const { review, runs, trials, expected } = confirmed;
  const { windows, loaded: atPeaks } = runs;
  const stated = requirements.map((each) =>
    each.needs === 'window' || each.needs === 'duration'
      ? judgeLoad(each, runs)
      : judgeRecovery(each, examined),
  );
  const gaps = [...gapsOfDesign(chosen.scenario, basis.run.scenario), ...runs.billGaps];
  const crashes = missedOf(unstatedChecks(confirmed));
  const checks = [...stated, ...crashes];
  const { status, reason } = verdictOf(
    { ...review, checks, overload: overloadIn(confirmed) },
    null,
  );
  return {
    status,
    reason,
    figures: {
      ...figures,
      ...headroomIn(confirmed, figures),
      ...tariffOf(expected),
      ...latencyFigures(basis.run.scenario, (kind) => latencyOf(atPeaks, kind)),
      ...measuredTradeOffs(windows, chosen.busiest),
      monthly: review.monthly,
      bill: review.bill,
      trials: trials.length,
    },
    checks: [...withKeys(withGaps(stated, requirements, gaps, atPeaks), requirements), ...crashes],
    scenario: failures.variant
      ? scenarioOf(name, confirmed, failures.variant, basis, checks)
      : null,
  };
}

const REVIEWS = new WeakMap<Examined, DesignReviewRow[]>();

/** Returns the rows of the review with their surviving states, which are estimated only once. */
function reviewIn(examined: Examined): DesignReviewRow[] {
  const { chosen, failures, confirmed } = examined;
  const simulated = confirmed ? simulatedStates(confirmed) : [];
  return REVIEWS.getOrInsertComputed(examined, () =>
    failures.figures.review.map((row) => withSurvivors(row, chosen, simulated)),
  );
}

/** Judges a requirement on failures. To survive a loss, what is left must also carry the peak. */
function judgeRecovery(requirement: Requirement, examined: Examined): Judgement {
  const judged = examined.failures.judge(requirement);
  if (requirement.needs !== 'survival' || !judged.holds) return judged;
  return withPeakAfterLoss(judged, examined.chosen.scenario, reviewIn(examined));
}

function slowPeakOf({ chosen, confirmed }: Examined, basis: Basis): Pick<DesignFigures, 'slowP99'> {
  const limit = basis.checks.find(({ text }) => text === basis.defaultLimit);
  const p99 = confirmed ? healthyState(confirmed).p99 : chosen.busiest.latency.all?.p99;
  if (!basis.isMachineNamed || !limit || !p99 || !Number.isFinite(p99)) return {};
  return judgeFigures(limit, { 'latency.p99': p99 }).holds ? {} : { slowP99: p99 };
}

function keepsMargin({ chosen: { shortfall }, confirmed }: Examined): boolean {
  return !confirmed?.overload && (shortfall === null || shortfall.kind === 'latency');
}

/** Says why a design that has not run is expected to fail; null if it is not. */
function expectedMiss(examined: Examined, basis: Basis): string | null {
  const { shortfall, busiest } = examined.chosen;
  const { defaultLimit } = basis;
  const isFull = (busiest.resources[0]?.capacityShare ?? 0) >= 1;
  const isSlow = shortfall?.kind === 'latency' && !(defaultLimit && basis.isMachineNamed);
  if (shortfall && (isFull || shortfall.kind === 'connections' || (isSlow && defaultLimit)))
    return `is not expected to carry the load: ${shortfall.text}`;
  if (isSlow) return `is not expected to meet the requirements: ${shortfall.text}`;
  const missed = expectMisses(examined, basis);
  return missed.length > 0 ? `is expected to miss ${describeChecks(missed)}` : null;
}

/** Returns the requirements that the design's failures or its estimated bill break. */
export function expectMisses(examined: Examined, basis: Basis): Judgement[] {
  const { chosen, failures } = examined;
  return requirementsOf(basis.run.scenario).flatMap((each) => {
    if (each.needs === 'window' || each.needs === 'duration') {
      const cost = judgeFigures(each.check, { 'cost.monthly': chosen.bill.monthly });
      return cost.left !== null && cost.right !== null && !cost.holds ? cost : [];
    }
    const judged = judgeRecovery(each, examined);
    if (each.needs === 'year') {
      const { reason: _, ...typical } = judged;
      return typicallyMisses(judged) ? typical : [];
    }
    // The user's own settings may prevent a harm of the shipped profile. Survival is judged all the
    // same, since the answer must agree with its table.
    const isKnown = failures.isExact || basis.isBuiltIn || each.needs === 'survival';
    return isKnown ? missedOf([judged]) : [];
  });
}

/** Returns why the design's hardware does not carry the load; null if it does. */
function overloadIn({ overload, review, runs, corrected }: Confirmed): string | null {
  if (overload === null) return null;
  const { need, shortfall } = corrected;
  const { windows } = runs;
  const namesLimit = overload === overloadOf(review, need.margin);
  const limits = windows.flatMap(({ run, result }) => bottleneck(run, result) ?? []);
  const full = limits.find(({ utilization }) => utilization >= SATURATED);
  const isLargest =
    need.instances === need.outline.instances &&
    (shortfall?.kind === 'cpu' || shortfall?.kind === 'disk') &&
    cheapestOffer(need) === null;
  const ofLargest = isLargest ? loadLimit(windows, need.outline.parts.design.hosting) : null;
  return ofLargest ?? (full && !namesLimit ? `${overload}, limited by ${full.name}` : overload);
}

function estimatedFigures(chosen: Priced, basis: Basis) {
  const { scenario, machine, peaks, busiest, bill } = chosen;
  const { parts, topology } = chosen.need.outline;
  const coordinator = topology.members.find(({ isCoordinator }) => isCoordinator);
  const { servers, backups } = scenario;
  const primary = firstPrimaryServer(servers);
  const service = serviceOf(scenario, primary);
  const [region = chosen.need.current.region, ...otherRegions] = regionsOf(scenario);
  const policies = [...servers.values()].map((each) => backups.get(each.primary));
  const policy = policies.includes(undefined) ? undefined : policies[0];
  const [disk, limit] = [diskOf(chosen), limitOf(busiest)];
  const isResponseGiven = valueOfKey(chosen.need.run.values, 'drill.response') !== undefined;
  const latencyFor = (kind: LatencyKind): Latency | null => {
    const own = busiest.latency[kind];
    return own && Number.isFinite(own.p99) ? { p50: own.mean, p99: own.p99 } : null;
  };
  return {
    servers: servers.size,
    machine: machineName(machine, scenario),
    vcpus: machine.cores,
    memoryBytes: machine.memoryBytes,
    disk: disk && diskLabel(disk),
    region,
    cloud: vendorOf(parts.design.hosting, region),
    otherRegions,
    isBurstable: Boolean(machine.instance?.cpuCredits),
    sizes: bill.sizes,
    ...tariffOf(chosen),
    commitmentYears: bill.items.some((item) => item.tariff) ? yearsOf(scenario) : 0,
    isSelfManaged: service === undefined,
    ...(parts.design.needsKubernetes && { needsKubernetes: true as const }),
    sla: service?.sla?.(scenario) ?? null,
    replicas: replicasOf(parts),
    workers: parts.design.shards ?? 0,
    coordinator: coordinator ? serverMachineName(scenario, coordinator.name) : null,
    witnesses: countWitnesses(scenario),
    proxies: countProxies(scenario),
    poolerHosts: poolerHosts(scenario).length,
    hasPooler: hasPooler(topology),
    cpuUtilization: Math.max(...peaks.map(({ cpu }) => cpu)),
    diskUtilization: Math.max(
      measuredDiskShare(chosen.need.current, busiest),
      ...peaks.map(({ disk: share }) => share),
    ),
    hitRatio: busiest.hitRatio,
    daysUntilFull: daysOfSpace(chosen),
    ...latencyFigures(basis.run.scenario, latencyFor),
    ...estimatedTradeOffs(busiest),
    headroom: Number.isFinite(limit.factor) ? limit.factor : null,
    busiest: Number.isFinite(limit.factor) ? limit.resource : null,
    responseTime: secondsOf(responseOf(scenario)),
    ...(isResponseGiven && { isResponseGiven }),
    hasBackups: policy !== undefined,
    backupRegion: policy?.copyTo ?? null,
    backupRetention: policy ? toSeconds(policy.retention) : null,
    monthly: bill.monthly,
    bill: [...bill.items],
    trials: 0,
  };
}

/** Counts the members of the DCS that share no server's host. */
function countWitnesses(scenario: Scenario): number {
  const taken = [...scenario.servers.values()].map(({ host }) => host);
  return daemonsOf(scenario).filter(
    ({ target, host }) => target.kind === 'store' && host && !taken.includes(host),
  ).length;
}

function tariffOf(priced: Priced): Pick<DesignFigures, 'tariff' | 'tariffSaving'> {
  const names = priced.need.outline.parts.design.hosting.tariff?.names;
  if (names === undefined) return { tariff: null };
  const [tariff, against] = priced.hasOtherTariff ? [names[1], names[0]] : names;
  return { tariff, tariffSaving: { against, monthly: priced.tariffSaving } };
}

type Headroom = Pick<DesignFigures, 'headroom' | 'busiest'>;

/** A run also shows the resources that no correction covers, such as locks and storage nodes. */
function headroomIn({ runs: { windows } }: Confirmed, estimated: Headroom): Headroom {
  const { headroom, busiest } = windows
    .flatMap(({ run, result }) => utilizations(run, result))
    .filter((each) => isLock(each) || (isDevice(each) && !['cpu', 'disk'].includes(each.kind)))
    .map(({ name, utilization }): Headroom => ({ headroom: 1 / utilization, busiest: name }))
    .reduce((a, b) => (b.headroom! < (a.headroom ?? Infinity) ? b : a), estimated);
  return { headroom, busiest };
}

function latencyFigures(
  scenario: Scenario,
  of: (kind: LatencyKind) => Latency | null,
): Pick<DesignFigures, 'readLatency' | 'writeLatency' | 'unsplitLatency'> {
  return {
    readLatency: of('read'),
    writeLatency: of('write'),
    ...(hasGuessedSplit(scenario) && { unsplitLatency: of('all') }),
  };
}

/**
 * Returns the scenario that a comparison saves, with the checks by which its machine was chosen.
 * `slo` would apply to both runs, so each check goes to the `expect` of the run that judged it.
 * The margin has its own variant, so that the base can be tried under a higher load.
 */
function scenarioOf(
  name: string,
  confirmed: Confirmed,
  failing: Values,
  basis: Basis,
  checks: readonly Judgement[],
): Values {
  const window = confirmed.runs.windows[0]!;
  const { name: _, slo: __, ...values } = copyOf(window.run);
  if (!('drill' in basis.run.values)) remove(values, 'drill');
  const decided = requirementsOf(basis.run.scenario).filter((_each, i) => !checks[i]?.undecided);
  const atPeak = decided.filter(
    (each) =>
      each.needs === 'window' &&
      (isSteady(each.check) || confirmed.runs.billed === window) &&
      !judge(each, { peaks: [window] }).undecided,
  );
  const ofFailure = decided.filter(({ needs }) => needs === 'faults').map(({ text }) => text);
  const set = Object.fromEntries(differences({ ...values, name: _ }, failing));
  const variant = { title: 'The primary fails', set, ...(ofFailure[0] && { expect: ofFailure }) };
  const limit = basis.isMachineNamed ? null : basis.defaultLimit;
  const expect = [limit ?? [], marginChecks(confirmed)].flat();
  const margin = { title: 'The checks by which the machine was chosen', expect };
  return {
    name: name.replaceAll('+', '-'),
    title: `The design ${name}`,
    ...values,
    seed: basis.seed,
    ...(atPeak.length > 0 && { expect: atPeak.map(({ text }) => text) }),
    variants: { [FAILURE_VARIANT]: variant, ...(expect.length > 0 && { margin }) },
  };
}

/** A short run can have more arrivals than its rate by chance, and so exceed the target. */
function marginChecks(confirmed: Confirmed): string[] {
  const { need, peaks, scenario } = confirmed.corrected;
  const { tps, cpu } = simulatedIn(confirmed.runs.windows[0]!);
  if (!hasMargin(confirmed) || !(tps > 0) || peaks[0] === undefined) return [];
  const { member } = peaks[0].servers.reduce((a, b) =>
    b.cpu.utilization > a.cpu.utilization ? b : a,
  );
  const { instance } = machineOf(scenario, member.name);
  const target = peakTarget(need.margin, instance?.cpuCredits, need.demands.peaks[0].meanShare);
  const most = Math.max(target, Math.ceil(100 * cpu) / 100);
  return [`servers.${member.name}.cpu.utilization <= ${writeShare(most)}`];
}
