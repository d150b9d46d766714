/**
 * The test of a candidate, which is a design on a machine, as the estimator evaluates it: in the
 * healthy state, and in each state that it must survive. `trial.ts` evaluates it by runs.
 */

import { hasSetting, walSizeFor } from '../../../components/wiring/tuning.ts';
import type { Instance } from '../../../hardware/presets/instances.ts';
import { PAGE_BYTES } from '../../../hardware/sizes.ts';
import type { Machine, Scenario } from '../../../scenario/model.ts';
import { machineOf } from '../../../scenario/server-machine.ts';
import type { Run } from '../../../scenario/variants.ts';
import { mapValues } from '../../baseline/scenario-copies.ts';
import type { Current } from '../../choose/current.ts';
import type { BillEstimate } from '../../estimate/bill.ts';
import { billOf } from '../../estimate/bill.ts';
import { missesIn, type Shortfall, worstOf } from '../../estimate/checks.ts';
import type { Demand } from '../../estimate/demand.ts';
import { loadOf, perSecondOf, sumOf } from '../../estimate/demand.ts';
import type { Estimate } from '../../estimate/estimate.ts';
import { estimate, reestimated, resourcesOf, UNCORRECTED } from '../../estimate/estimate.ts';
import type { Correction } from '../../estimate/server.ts';
import { changesOf } from '../../estimate/wal.ts';
import type { Limits } from '../../review/after-loss.ts';
import { excessesOver, type Margin } from '../../review/margin.ts';
import type { Basis, Demands } from '../basis/basis.ts';
import { connectionShortfall, hasPooler, statedConnections } from './connections.ts';
import { measuredExcess } from './measured-iops.ts';
import type { Order, Outline } from './outline.ts';
import { findSlowRecovery } from './recovery-time.ts';
import { hasReaders, judgeLosses } from './required-losses.ts';
import { type DesignOffer, scenarioOn, sizeRoles, topologyOn } from './roles.ts';

/** All that decides the hardware of one design. */
export interface Need
  extends Pick<Limits, 'checks' | 'defaultLimit' | 'latencyFactors' | 'factorsAfterLoss'> {
  readonly outline: Outline;
  /** The outline's run with the settings that follow from the load. */
  readonly run: Run;
  readonly demands: Demands;
  /** The data, the WAL and the growth of one server. */
  readonly current: Current;
  readonly growthDays: number;
  readonly instances: readonly (Instance | null)[];
  readonly margin: Margin;
  /** The connections that the design must accept; 0 if the limit follows the load. */
  readonly connections: number;
  /** Set to find servers that carry the load, however slowly and whatever their coordinator. */
  readonly isRelaxed?: true;
  /** Set to find servers that meet the limits at least until a loss. */
  readonly mayBeSlowAfterLoss?: true;
  /** Set once some hardware is known to meet the RTO, which is too slow to estimate in vain. */
  readonly isRecoveryJudged?: boolean;
  /** The IOPS that drives to buy need, once slower ones have stalled on write-back. */
  readonly leastIops?: number;
  readonly correction: Correction;
}

export interface Appraisal {
  readonly need: Need;
  readonly offer: DesignOffer;
  readonly scenario: Scenario;
  /** The machine of the servers that hold the data. */
  readonly machine: Machine;
  /** One for each peak, and that with the fullest resource. */
  readonly peaks: readonly Estimate[];
  readonly busiest: Estimate;
  /** Null if it is expected to meet the checks with the margin. */
  readonly shortfall: Shortfall | null;
}

export interface Priced extends Appraisal {
  readonly bill: BillEstimate;
  /** The bill's total; infinite if a price is unknown. */
  readonly monthly: number;
  readonly hasOtherTariff: boolean;
  /** The dollars a month by which the dearer tariff exceeds the bill; 0 with only one. */
  readonly tariffSaving: number;
}

/** Returns a need for other demands. `basis` gives the settings that the user has fixed. */
export function needOf(
  outline: Outline,
  basis: Basis,
  margin: Margin,
  demands = outline.demands,
): Need {
  const { hosting } = outline.parts.design;
  const { current, growthDays, checks, isBuiltIn } = basis;
  const share = 1 / outline.topology.shards;
  // At the start of a checkpoint cycle, every changed page has an image.
  const walRates = demands.peaks.map(
    (demand) =>
      perSecondOf(demand, ({ walBytes }) => walBytes) +
      PAGE_BYTES * sumOf(demand.files, (file) => changesOf(demand, file)),
  );
  // A service keeps its own max_wal_size, which a scenario in that service has already.
  const isKept = !hosting.isSelfManaged && hosting.kind === current.storage;
  const isGiven = isKept || hasSetting(basis.run.values, 'max_wal_size');
  const walBytes = isGiven ? current.walBytes : walSizeFor(share * Math.max(...walRates));
  const usage = loadOf(demands.mean) / loadOf(outline.demands.mean) || 1;
  const sessions = isBuiltIn || hasPooler(outline.topology) ? 0 : outline.demands.peaks[0].sessions;
  return {
    outline,
    run: hosting.isSelfManaged ? withWalSize(outline.run, walBytes) : outline.run,
    demands: basis.lacksDailyMean ? demands : withMeanShare(demands),
    current: {
      ...current,
      hosting,
      walBytes,
      dataBytes: share * demands.mean.dataBytes,
      bytesPerDay: share * usage * current.bytesPerDay,
    },
    growthDays,
    instances: outline.instances,
    margin,
    checks,
    defaultLimit: basis.defaultLimit,
    connections: statedConnections(basis) || (outline.clientPool ?? sessions),
    correction: UNCORRECTED,
    latencyFactors: new Map(),
    factorsAfterLoss: new Map(),
  };
}

/** Gives the peaks the mean load, by which a burstable type spends its credits. */
function withMeanShare(demands: Demands): Demands {
  const { peaks, grown, mean } = demands;
  const [first, ...others] = peaks;
  const meanShare = Math.min(1, loadOf(mean) / loadOf(first) || 1);
  if (meanShare === (first.meanShare ?? 1)) return demands;
  const ofDay = (peak: Demand): Demand => ({ ...peak, meanShare });
  return { peaks: [ofDay(first), ...others.map(ofDay)], grown: grown && ofDay(grown), mean };
}

const BY_WAL_SIZE = new WeakMap<Run, Map<number, Run>>();

function withWalSize(run: Run, bytes: number): Run {
  const known = BY_WAL_SIZE.get(run) ?? new Map<number, Run>();
  const earlier = known.get(bytes);
  if (earlier) return earlier;
  const servers = mapValues(run.scenario.servers, (server) => ({
    ...server,
    settings: { ...server.settings, max_wal_size: bytes },
  }));
  const changed = { ...run, scenario: { ...run.scenario, servers } };
  BY_WAL_SIZE.set(run, known.set(bytes, changed));
  return changed;
}

/** Estimates an offer. The roles that it leaves open get the hardware that they need. */
export function appraise(need: Need, given: DesignOffer, equipped?: Scenario): Appraisal {
  const { demands, correction, current } = need;
  const offer = { ...sizeRoles(need).roles, ...given };
  const [scenario, topology] = [equipped ?? scenarioOn(need, offer), topologyOn(need, offer)];
  const at = (demand: Demand) => estimate(demand, topology, scenario, correction);
  const peaks = demands.peaks.map(at);
  const fullest = ({ resources }: Estimate) => resources[0]?.capacityShare ?? 0;
  const busiest = peaks.reduce((a, b) => (fullest(b) > fullest(a) ? b : a));
  const grown = demands.grown && at(demands.grown);
  const shortfall =
    connectionShortfall(need, scenario) ??
    findShortfall(need, peaks, grown) ??
    (need.isRecoveryJudged && !need.isRelaxed ? findSlowRecovery({ need, scenario, peaks }) : null);
  const holder = topology.members.find(({ isCoordinator }) => !isCoordinator);
  const machine = machineOf(scenario, holder?.name ?? current.primary.name);
  return { need, offer, scenario, machine, peaks, busiest, shortfall };
}

/** A lack of capacity comes before a missed limit, and the healthy state before a loss. */
function findShortfall(
  need: Need,
  peaks: readonly Estimate[],
  grown: Estimate | null,
): Shortfall | null {
  const intact = worstOf(peaks.flatMap((each) => excessesIn(need, each)));
  const later = grown && worstOf(excessesIn(need, grown));
  const missed = need.isRelaxed ? null : worstOf(peaks.flatMap((each) => missesIn(need, each)));
  const isOpen = !intact && !later && !missed;
  const { saturation = null, slowness = null } =
    isOpen || peaks.some(hasReaders) ? judgeLosses(need, peaks) : {};

  if (intact) return { ...intact, factor: Math.max(intact.factor, saturation?.factor ?? 0) };
  if (saturation) return saturation;
  if (later) return { ...later, text: `after ${need.growthDays} days of growth, ${later.text}` };
  return missed ?? (need.isRelaxed || need.mayBeSlowAfterLoss ? null : slowness);
}

/** Whether the CPUs and disks have the margin, whatever else falls short. */
export function hasHardwareMargin({ need, peaks }: Appraisal): boolean {
  const excesses = peaks.flatMap((each) => excessesIn(need, each));
  return !excesses.some(({ kind }) => kind === 'cpu' || kind === 'disk');
}

function excessesIn({ margin, current, outline, isRelaxed }: Need, found: Estimate): Shortfall[] {
  const ofHolders = () =>
    found.servers.flatMap((each) =>
      each.member.isCoordinator ? [] : resourcesOf(found.situation.scenario, each),
    );
  const resources = isRelaxed && outline.coordinatorTables ? ofHolders() : found.resources;
  return [...excessesOver(margin, { resources }), ...measuredExcess(current, margin, found)];
}

export function orderOf({ need, offer, hasOtherTariff }: Priced): Order {
  const { clientPool } = need.outline;
  return { ...offer, walBytes: need.current.walBytes, hasOtherTariff, clientPool };
}

/** Adds the bill at the mean load, under the cheaper tariff. */
export function priced(appraisal: Appraisal | Priced): Priced {
  if ('bill' in appraisal) return appraisal;
  const { need, peaks, busiest } = appraisal;
  const { mean } = need.demands;
  const atMean = peaks.find((each) => each.situation.demand === mean) ?? reestimated(busiest, mean);
  const tariffs = need.outline.parts.design.hosting.tariff ? [false, true] : [false];
  const all = tariffs.map((hasOtherTariff) => {
    const bill = billOf(atMean, hasOtherTariff);
    return { bill, monthly: bill.monthly ?? Infinity, hasOtherTariff, ...appraisal };
  });
  const cheapest = all.reduce((a, b) => (b.monthly < a.monthly ? b : a));
  const saving = Math.max(...all.map(({ monthly }) => monthly)) - cheapest.monthly;
  return { ...cheapest, tariffSaving: Number.isFinite(saving) ? saving : 0 };
}
