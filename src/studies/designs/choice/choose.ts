/** Finds the cheapest offer that the estimator expects to carry a load with the margin. */

import { CannotWire } from '../../../components/wiring/rules.ts';
import type { Instance } from '../../../hardware/presets/instances.ts';
import { USAGE } from '../../choose/candidate.ts';
import type { DiskChoice } from '../../choose/choice.ts';
import { type PricedMachine, rankMachines } from '../../choose/common/ranking.ts';
import { suitableTypes } from '../../choose/common/suitability.ts';
import { speedOf } from '../../choose/instance-types.ts';
import { SAME_SHORTFALL } from '../../choose/next.ts';
import type { Offer } from '../../choose/offers.ts';
import { offersOn } from '../../choose/offers.ts';
import { neededBytes, plain } from '../../choose/volumes.ts';
import { sumOf } from '../../estimate/demand.ts';
import { holdingData, sizeLimit } from '../limits.ts';
import type { Appraisal, Need, Priced } from './appraisal.ts';
import { appraise, hasHardwareMargin, priced } from './appraisal.ts';
import { cpuBound, DiskBound, hasNoMore, LatencyBound, priceBound } from './bounds.ts';
import { findSlowRecovery } from './recovery-time.ts';
import { requiredLosses } from './required-losses.ts';
import { coordinatorOn, type DesignOffer, sizeRoles } from './roles.ts';

/** The state of one search for the cheapest offer. */
interface Search {
  isExcluded(offer: Offer): boolean;
  readonly disks: DiskBound;
}

/** Returns null if no offer has the margin. `isExcluded` rules out offers that runs have failed. */
export function cheapestOffer(
  need: Need,
  isExcluded: (offer: Offer) => boolean = () => false,
): Priced | null {
  const { roles, isCoordinatorShort } = sizeRoles(need);
  if (isCoordinatorShort && !need.isRelaxed) return null;
  const { members } = need.outline.topology;
  const sized = members.filter(({ isCoordinator }) => !(isCoordinator && roles.coordinator));
  const couldSuffice = cpuBound(need, sized);
  const types = suitableTypes(need.current, need.instances);
  const disks = new DiskBound();
  const speeds = new LatencyBound(types, (each) => leastSlowness(need, each));
  const failed: Instance[] = [];
  const passed: Priced[] = [];
  let best: Priced | null = null;
  let couldBeCheaper: (instance: Instance) => boolean = () => true;
  for (const instance of types) {
    if (instance && (!couldBeCheaper(instance) || disks.rulesOutType(instance))) continue;
    if (instance && failed.some((each) => hasNoMore(instance, each))) continue;
    if (instance && (speeds.rulesOut(instance) || !couldSuffice(instance))) continue;
    const found = bestOn(need, instance, { isExcluded, disks });
    if (found === null) continue;
    if (found.shortfall !== null) {
      const isTooSmall = ['cpu', 'connections'].includes(found.shortfall.kind) || lacksCpu(found);
      if (instance && !instance.cpuCredits && isTooSmall) failed.push(instance);
      if (instance && found.shortfall.kind === 'latency') speeds.examine(instance);
      continue;
    }
    const rival = priced(found);
    const leader: Priced = best ?? rival;
    passed.push(rival);
    [best = rival] = rankMachines(passed, (each) => priceOf(each, comparableBill(each, leader)));
    if (instance && best === rival) couldBeCheaper = priceBound(best, instance);
  }
  return best;
}

/** Returns the offers of a type whose disk no other one of its kind surpasses. */
function fastestOffers(need: Need, instance: Instance): DesignOffer[] {
  const offers = offersFor(need, instance, true);
  return offers.filter(
    (one) => !offers.some((each) => buysMore(each, one) && !isSameDisk(each, one)),
  );
}

/** Returns the factor by which a type misses a latency limit even with its fastest disks. */
function leastSlowness(need: Need, instance: Instance): number {
  const factors = fastestOffers(need, instance).map((offer) => {
    const coordinator = offer.coordinator && coordinatorOn(need, instance);
    const { shortfall } = appraise(need, coordinator ? { ...offer, coordinator } : offer);
    return shortfall?.kind === 'latency' ? shortfall.factor : 0;
  });
  return factors.length > 0 ? Math.min(...factors) : 0;
}

/** Returns the figures by which an offer is ranked. */
export function priceOf(offer: Priced, monthly = offer.monthly): PricedMachine {
  const { items, sizes } = offer.bill;
  const fixed = sumOf(items, (each) => (USAGE.includes(each.category) ? 0 : (each.monthly ?? 0)));
  return { machine: offer.machine, isResized: sizes !== null, monthly, fixed };
}

/**
 * A resized server is modelled at its largest size, where fewer threads share a core. A real one
 * gains nothing from a higher ceiling, so that saving of compute does not count.
 */
export function comparableBill(rival: Priced, best: Priced): number {
  const computeOf = ({ bill }: Priced) =>
    sumOf(bill.items, ({ category, monthly }) => (category === 'compute' ? (monthly ?? 0) : 0));
  const isLarger = rival.machine.memoryBytes > best.machine.memoryBytes;
  return rival.monthly + (isLarger ? Math.max(0, computeOf(best) - computeOf(rival)) : 0);
}

/** Returns the offers of a type whose disk holds the data: the usual ones, or the faster too. */
export function offersFor(
  need: Need,
  instance: Instance | null,
  hasFaster: boolean,
): DesignOffer[] {
  const { current, growthDays, outline } = need;
  const { hosting } = outline.parts.design;
  const offers = offersOn(instance, current, hosting, hasFaster ? null : {}, growthDays);
  const { roles } = sizeRoles(need);
  return holdingData(current, offers).map((offer) => ({ ...roles, ...offer }));
}

/**
 * Returns a type with its cheapest disk that suffices, or else with the disk that comes nearest.
 * Returns null if none of its disks holds the data. A `search` skips the disks that are too slow.
 */
export function bestOn(need: Need, instance: Instance | null, search?: Search): Appraisal | null {
  const found = bestDiskOn(need, instance, search);
  if (!instance || !found?.offer.coordinator || found.shortfall?.kind !== 'latency') return found;
  // A limit on latency can need a faster coordinator than the margin does.
  const coordinator = coordinatorOn(need, instance) ?? found.offer.coordinator;
  const offer = { ...found.offer, coordinator };
  const faster = search?.isExcluded(offer) ? found : appraise(need, offer);
  return faster.shortfall ? found : faster;
}

function bestDiskOn(need: Need, instance: Instance | null, search?: Search): Appraisal | null {
  const tried: Appraisal[] = [];
  const isPointless = (offer: Offer): boolean =>
    tried.some(
      (each) => isSameDisk(offer, each.offer) || (!each.shortfall && buysMore(offer, each.offer)),
    ) ||
    Boolean(search?.isExcluded(offer) || (instance && search?.disks.rulesOut(instance, offer)));
  for (const hasFaster of [false, true]) {
    for (const offer of offersFor(need, instance, hasFaster)) {
      if (isPointless(offer)) continue;
      const found = appraise(need, offer);
      search?.disks.record(found);
      if (search && lacksCpu(found)) return found;
      tried.push(found);
    }
    const best = nearestOf(tried);
    // The scenario's own kind of disk comes first, and may cost more than the usual one.
    const isPlain = !need.current.machine.instance && best?.offer.disk?.iops == null;
    if (hasFaster || (best && (best.shortfall ? !dependsOnDisk(best) : isPlain))) return best;
    if (instance && search?.disks.rulesOutType(instance)) return best;
    const isSlow = search && instance && best?.shortfall?.kind === 'latency';
    if (isSlow && leastSlowness(need, instance) > 1) return best;
  }
  return null;
}

export function isSameDisk(one: Offer, other: Offer): boolean {
  return buysMore(one, other) && buysMore(other, one);
}

/** Whether a disk is of another's kind, and at least as large, as fast and as costly. */
function buysMore({ disk: one }: Offer, { disk: other }: Offer): boolean {
  const amounts = ['bytes', 'iops', 'bytesPerSecond'] as const;
  return (
    one?.kind === other?.kind && amounts.every((key) => (one?.[key] ?? 0) >= (other?.[key] ?? 0))
  );
}

/** Whether a server that holds data is so busy that no other disk gives its CPU the margin. */
function lacksCpu({ need, busiest }: Appraisal): boolean {
  return busiest.servers.some(
    ({ member, cpu }) => !member.isCoordinator && cpu.utilization > 1.1 * need.margin.cpu,
  );
}

function dependsOnDisk({ shortfall }: Appraisal): boolean {
  return ['disk', 'latency', 'row-locks'].includes(shortfall?.kind ?? '');
}

/** Returns the cheapest that suffices, or else the cheapest of those that fall short the least. */
export function nearestOf(all: readonly Appraisal[]): Appraisal | null {
  const distanceOf = ({ shortfall }: Appraisal) =>
    shortfall === null ? 0 : shortfall.kind === 'latency' ? 0.5 : shortfall.factor;
  const least = Math.min(...all.map(distanceOf));
  const near = all.filter((each) => distanceOf(each) <= SAME_SHORTFALL * least);
  if (near.length < 2) return near[0] ?? null;
  return rankMachines(near.map(priced), priceOf)[0] ?? null;
}

/** Gives up the limits on latency and the coordinator, or else compares the unbeaten types. */
function nearestOffer(need: Need): Appraisal | null {
  const untilLoss =
    requiredLosses(need).length > 0 ? cheapestOffer({ ...need, mayBeSlowAfterLoss: true }) : null;
  const relaxed = untilLoss ?? cheapestOffer({ ...need, isRelaxed: true });
  if (relaxed) return appraise(need, relaxed.offer);
  const types = suitableTypes(need.current, need.instances);
  const isOutdone = (one: Instance, other: Instance) =>
    hasNoMore(one, other) &&
    !hasNoMore(other, one) &&
    one.volumes.baselineIops <= other.volumes.baselineIops;
  const unbeaten = types.filter((a) => !types.some((b) => a && b && isOutdone(a, b)));
  const largest = nearestOf(unbeaten.flatMap((each) => bestOn(need, each) ?? []));
  // A smaller machine is as good against a limit that hardware does not raise, such as a hot row.
  const isOfHardware = ['cpu', 'disk'].includes(largest?.shortfall?.kind ?? '');
  if (isOfHardware) return largest;
  const all = types.flatMap((each) => bestOn(need, each) ?? []);
  return nearestOf(all.filter(hasHardwareMargin)) ?? largest;
}

/** Returns the cheapest offer within the RTO, if `found` misses it and ample hardware does not. */
export function quickerToRecover(found: Priced): Priced | null {
  const { need } = found;
  if (need.outline.parts.design.hosting.hasOneMachine || !findSlowRecovery(found)) return null;

  const types = suitableTypes(need.current, need.instances).flatMap((each) => each ?? []);
  const mostOf = (amountOf: (each: Instance) => number) =>
    types.reduce((a, b) => ((amountOf(b) - amountOf(a) || b.vcpus - a.vcpus) > 0 ? b : a));
  const ample = new Set([mostOf(speedOf), mostOf((each) => each.volumes.baselineBytesPerSecond)]);
  const canMeet = [...ample].some((type) =>
    fastestOffers(need, type).some((offer) => !findSlowRecovery(appraise(need, offer))),
  );
  return canMeet ? cheapestOffer({ ...need, isRecoveryJudged: true }) : null;
}

/** Returns the cheapest offer with the margin, or else the nearest. Throws `CannotWire`. */
export function chooseOffer(need: Need): Priced {
  const { current, instances, outline, growthDays } = need;
  const { hosting } = outline.parts.design;
  const cheapest = cheapestOffer(need);
  const found = cheapest ? (quickerToRecover(cheapest) ?? cheapest) : nearestOffer(need);
  if (found === null) {
    const offers = instances.flatMap((each) => offersOn(each, current, hosting, {}, growthDays));
    throw new CannotWire(sizeLimit(current, hosting, offers));
  }
  const disk = diskOf(found);
  if ((disk?.bytes ?? Infinity) < neededBytes(current))
    throw new CannotWire(sizeLimit(current, hosting, [{ instance: null, disk }]));
  return priced(found);
}

/** Returns the disk that holds the data; null on separated storage. */
export function diskOf({ need, offer, machine }: Appraisal): DiskChoice | null {
  if (!need.outline.parts.design.hosting.hasOneMachine) return offer.disk;
  return { ...plain(machine.disk.kind), bytes: machine.disk.sizeBytes };
}
