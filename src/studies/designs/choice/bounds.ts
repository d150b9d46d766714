/** Rules out instance types and disks without an estimate of each. */

import { serviceOf } from '../../../components/services/lookup.ts';
import type { Instance } from '../../../hardware/presets/instances.ts';
import { lastingRate } from '../../../hardware/presets/volume.ts';
import { PAGE_BYTES } from '../../../hardware/sizes.ts';
import type { CostCategory } from '../../../measure/charges.ts';
import { speedOf } from '../../choose/instance-types.ts';
import { machineFor } from '../../choose/machines.ts';
import type { Offer } from '../../choose/offers.ts';
import { isLocal, neededBytes } from '../../choose/volumes.ts';
import { cpuUse } from '../../estimate/cpu.ts';
import { type CpuDemand, perSecondOf, sumOf } from '../../estimate/demand.ts';
import { diskUtilization, type Io } from '../../estimate/disk.ts';
import { behindCache } from '../../estimate/row-cache.ts';
import { cpuCorrection, cpuOn, leastWork } from '../../estimate/server.ts';
import type { Member } from '../../estimate/topology.ts';
import { meanSeconds, serverNamed, shareOn } from '../../estimate/topology.ts';
import { peakTarget, ROOM, ROUNDING } from '../../review/margin.ts';
import { primariesOf } from '../../values.ts';
import type { Appraisal, Need, Priced } from './appraisal.ts';
import { measuredIops } from './measured-iops.ts';

/** The parts of a bill that a costlier machine can lower. */
const REDUCIBLE: readonly CostCategory[] = ['iops', 'throughput', 'io_requests', 'cpu_credits'];
/** A region, a service or a commitment can change the ratio of two list prices by this factor. */
const PRICE_SPREAD = 1.1;
/** The most by which a second tariff raises the price of a machine. */
const TARIFF_SPREAD = 1.3;
/** The sessions and the size of requests change the I/O of equal memories by this factor. */
const IO_SPREAD = 1.03;
/** Idle cores have cold caches, so a smaller machine can be quicker by up to this factor. */
const LATENCY_SPREAD = 1.05;

/** Whether a type has no more CPU than another, and no more memory with which to save some. */
export function hasNoMore(one: Instance, other: Instance): boolean {
  return one.memoryBytes <= other.memoryBytes && hasNoMoreCpu(one, other);
}

export function hasLessCpu(one: Instance, other: Instance): boolean {
  return hasNoMoreCpu(one, other) && !hasNoMoreCpu(other, one);
}

function hasNoMoreCpu(one: Instance, other: Instance): boolean {
  return (
    one.vcpus <= other.vcpus &&
    one.threadsPerCore >= other.threadsPerCore &&
    speedOf(one) <= speedOf(other)
  );
}

/** Returns a quick test that fails if a type's list price alone makes its bill higher. */
export function priceBound(best: Priced, own: Instance): (instance: Instance) => boolean {
  const { bill, hasOtherTariff, machine, busiest } = best;
  const apart = best.offer.coordinator
    ? busiest.servers.filter(({ member }) => member.isCoordinator)
    : [];
  const items = bill.items.filter(
    ({ subject }) => !apart.some(({ member }) => member.name === subject),
  );
  const amountOf = (categories: readonly CostCategory[]) =>
    sumOf(items, ({ category, monthly }) => (categories.includes(category) ? monthly! : 0));
  // A service that bills the size in use has no list price.
  if (amountOf(['compute']) > 0) return () => true;
  // Some volumes are bought larger to be faster, and the other tariff raises the storage's price.
  const needed = ROOM * neededBytes(best.need.current);
  const spare = hasOtherTariff ? 1 : Math.max(0, 1 - needed / machine.volume.sizeBytes);
  const reducible = (amountOf(REDUCIBLE) + spare * amountOf(['storage'])) / amountOf(['instances']);
  const withMoreMemory = (hasOtherTariff ? TARIFF_SPREAD : 1) * (1 + reducible);
  const canSave = ({ memoryBytes }: Instance) =>
    (memoryBytes > own.memoryBytes && busiest.hitRatio < 1) || own.cpuCredits;
  // More CPU power can meet a limit on latency without the faster disk that was bought for it.
  const { disk } = best.offer;
  const hasFasterDisk = disk !== null && (disk.iops !== null || disk.kind !== own.defaultDisk);
  const ofDisk = amountOf([...REDUCIBLE, 'storage']) / amountOf(['instances']);
  const allowanceFor = (instance: Instance) =>
    Math.max(
      canSave(instance) ? withMoreMemory : 1,
      hasFasterDisk && !hasNoMoreCpu(instance, own) ? 1 + ofDisk : 1,
    );
  return (instance) =>
    // Another kind of disk has another price, and a type's own drives are included in its price.
    instance.defaultDisk !== own.defaultDisk ||
    isLocal(instance.defaultDisk) ||
    !(instance.hourlyPrice > own.hourlyPrice * PRICE_SPREAD * allowanceFor(instance));
}

/** Returns a quick test that fails if the transactions alone would exceed a type's CPU target. */
export function cpuBound(need: Need, members: readonly Member[]): (instance: Instance) => boolean {
  const { correction, margin, run, outline } = need;
  const { topology, parts } = outline;
  const demand = behindCache(need.demands.peaks[0], topology, run.scenario);
  const works = members.map((each) =>
    perSecondOf(demand, (kind) => shareOn(topology, each, kind) * cpuOn(each, kind).seconds),
  );
  const member = members[works.indexOf(Math.max(...works))]!;
  const warm = cpuCorrection(correction, member) * Math.max(...works);
  const host = run.scenario.hosts.get(serverNamed(run.scenario, member.name).host)!;
  const base = host.machine;
  const hasOwnSpeed = base.instance !== null && !base.profile.hasOwnCosts;
  const byCores = new Map<number, CpuDemand>();
  const workOn = (cores: number): CpuDemand => {
    const hosts = new Map(run.scenario.hosts).set(host.name, {
      ...host,
      machine: { ...base, cores },
    });
    return leastWork(
      { demand, topology, scenario: { ...run.scenario, hosts }, correction },
      member,
    );
  };
  return (instance) => {
    const { vcpus: cores, cpuCredits } = instance;
    const isType = base.instance !== null || parts.design.hosting.isSelfManaged;
    const most = peakTarget(margin, isType ? cpuCredits : undefined, demand.meanShare) + ROUNDING;
    const speed = hasOwnSpeed ? speedOf(instance) : base.speed;
    if (warm > most * cores * speed) return false;
    const work = byCores.getOrInsertComputed(cores, () => workOn(cores));
    if (work.seconds > most * cores * speed) return false;
    const { threadsPerCore } = isType ? instance : base;
    return cpuUse(work.seconds, work.bursts, { cores, speed, threadsPerCore }).utilization <= most;
  };
}

/** Rules out all types with one kind of CPU, if even the largest of them miss a latency limit. */
export class LatencyBound {
  private readonly types: readonly Instance[];
  private readonly slownessOf: (instance: Instance) => number;
  private readonly isHopeless = new Map<string, boolean>();

  /** `slownessOf` returns the factor by which a type misses a limit at best. */
  constructor(types: readonly (Instance | null)[], slownessOf: (instance: Instance) => number) {
    this.types = types.flatMap((each) => each ?? []);
    this.slownessOf = slownessOf;
  }

  /** Examines the largest types with the CPU of one that has missed a limit. */
  examine(slow: Instance): void {
    const kind = kindOfCpu(slow);
    if (this.isHopeless.has(kind)) return;
    const alike = this.types.filter((each) => kindOfCpu(each) === kind);
    const largest = alike.filter((a) => !alike.some((b) => hasNoMore(a, b) && !hasNoMore(b, a)));
    const isTooSlow = (each: Instance) => this.slownessOf(each) > LATENCY_SPREAD;
    this.isHopeless.set(kind, largest.every(isTooSlow));
  }

  rulesOut(instance: Instance): boolean {
    return this.isHopeless.get(kindOfCpu(instance)) ?? false;
  }
}

function kindOfCpu(instance: Instance): string {
  return `${speedOf(instance)} ${instance.threadsPerCore} ${instance.defaultDisk}`;
}

/** Rules out disks by the I/O of earlier estimates, since less memory never needs less I/O. */
export class DiskBound {
  /** The appraisals whose disk was too slow, the one with the least memory first. */
  private readonly known: Appraisal[] = [];

  record(found: Appraisal): void {
    if (found.shortfall?.kind !== 'disk' && found.busiest.disk <= found.need.margin.disk) return;
    this.known.unshift(found);
    this.known.sort((a, b) => a.machine.memoryBytes - b.machine.memoryBytes);
  }

  /** Whether a type's link to its volumes is too slow, whichever volume it has. */
  rulesOutType(instance: Instance): boolean {
    const known = this.knownFor(instance);
    if (!known?.machine.instance || instance.local) return false;
    const { requests, bytes } = leastIo(known, 0);
    const { baselineIops, baselineBytesPerSecond } = instance.volumes;
    return exceeds(
      known,
      Math.max(requests / baselineIops, bytes / baselineBytesPerSecond),
      baselineIops,
    );
  }

  rulesOut(instance: Instance, offer: Offer): boolean {
    const known = this.knownFor(instance);
    if (known === undefined) return false;
    const { need, machine, scenario } = known;
    const service = serviceOf(scenario, primariesOf(scenario)[0]!);
    // A service may allow more WAL on a larger volume, and then writes fewer pages.
    if (service && (offer.disk?.bytes ?? 0) > machine.volume.sizeBytes) return false;
    const { disk } = machineFor(machine, offer, need.outline.parts.design.hosting, service);
    // On a slower disk, more commits share a flush.
    const flushShare = Math.min(1, meanSeconds(machine.disk.fsync) / meanSeconds(disk.fsync));
    return exceeds(
      known,
      diskUtilization(leastIo(known, flushShare), disk),
      lastingRate(disk, 'operations'),
    );
  }

  private knownFor({ memoryBytes }: Instance): Appraisal | undefined {
    return this.known.find(({ machine }) => machine.memoryBytes >= memoryBytes);
  }
}

/** Returns the I/O of the busiest disk, with only a share of its WAL flushes. */
function leastIo({ busiest }: Appraisal, flushShare: number): Io {
  const { iops, diskBytesPerSecond, wal } = busiest.servers.find(
    ({ disk }) => disk === busiest.disk,
  )!;
  const spared = (1 - flushShare) * wal.flushes;
  return { requests: iops - spared, bytes: diskBytesPerSecond - spared * PAGE_BYTES };
}

/** Whether the estimated utilization, or the IOPS that the user has measured, exceed the margin. */
function exceeds({ need, busiest }: Appraisal, utilization: number, mostIops: number): boolean {
  const measured = measuredIops(need.current, busiest) / mostIops;
  return Math.max(measured, need.correction.disk * utilization) > IO_SPREAD * need.margin.disk;
}
