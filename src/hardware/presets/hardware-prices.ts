/** The unit prices of instance types and disk types, and the keys of all prices. */

import { GIB, MIB } from '../sizes.ts';
import { type DiskKind, diskKinds, findDisk, type VolumeSize } from './disks.ts';
import { findInstance, type Instance, instanceNames } from './instances.ts';
import type { Provenance } from './laws.ts';
import { asCompute, asStorage, auroraInstancePrice, type Price, SERVICE_PRICES } from './prices.ts';

function priced(key: string, dollars: number, unit: string, from: Provenance): Price {
  const { source, date, isPriceEstimated = false } = from;
  return { key, unit, dollars, source, date, isEstimate: isPriceEstimated };
}

export function instancePrice(instance: Instance): Price {
  return asCompute(priced(`instance.${instance.name}`, instance.hourlyPrice, 'hour', instance));
}

/** Returns the price of CPU time above the baseline; null unless the instance is burstable. */
export function cpuCreditPrice(instance: Instance): Price | null {
  if (!instance.cpuCredits) return null;
  const series = instance.name.slice(0, instance.name.lastIndexOf('.'));
  return priced(`cpu-credits.${series}`, instance.cpuCredits.surplusPrice, 'vCPU-hour', instance);
}

/** One separately priced part of a volume. */
export interface VolumePart {
  readonly part: 'storage' | 'iops' | 'throughput';
  readonly item: string;
  readonly price: Price;
  /** The amount beyond what is included; may be 0. */
  readonly quantity: number;
}

/** Returns the priced parts of a volume, self-managed or under RDS. A local disk has none. */
export function volumeParts(kind: DiskKind, wanted: VolumeSize, isRds: boolean): VolumePart[] {
  if (kind.attached === 'local') return [];
  const managed = isRds ? kind.managedPrice?.(wanted.sizeBytes) : undefined;
  const list = managed ?? kind.price;
  const source = managed ? 'Amazon RDS for PostgreSQL price list, us-east-1' : kind.source;
  const price = (name: string, dollars: number, unit: string) =>
    asStorage(
      priced(`${managed ? 'rds' : 'disk'}.${kind.name}.${name}`, dollars, unit, {
        ...kind,
        source,
      }),
    );
  const iops = wanted.iops ?? kind.allowance(wanted.sizeBytes).iops ?? 0;
  const storage: VolumePart = {
    part: 'storage',
    item: `${kind.name} storage`,
    price: price('storage', list.perGigabyteMonth, 'GiB-month'),
    quantity: wanted.sizeBytes / GIB,
  };
  const tiers = list.iopsTiers.map(({ above, perIopsMonth }, i): VolumePart => {
    const next = list.iopsTiers[i + 1]?.above ?? Number.POSITIVE_INFINITY;
    return {
      part: 'iops',
      item: `${kind.name} IOPS${above > 0 ? ` above ${above}` : ''}`,
      price: price(i === 0 ? 'iops' : `iops-above-${above}`, perIopsMonth, 'IOPS-month'),
      quantity: Math.max(0, Math.min(iops, next) - above),
    };
  });
  if (list.perMegabytePerSecondMonth === 0) return [storage, ...tiers];
  const included = list.includedMegabytesPerSecond;
  const throughput: VolumePart = {
    part: 'throughput',
    item: `${kind.name} throughput above ${included} MiB/s`,
    price: price('throughput', list.perMegabytePerSecondMonth, 'MiB/s-month'),
    quantity: Math.max(0, (wanted.throughputBytesPerSecond ?? 0) / MIB - included),
  };
  return [storage, ...tiers, throughput];
}

/** Returns the key of every price that a scenario can replace. */
export function priceKeys(): Set<string> {
  const ofInstances = instanceNames.flatMap((name) => {
    const instance = findInstance(name)!;
    const configurations = instance.provider === 'rds' ? [false, true] : [];
    const aurora = configurations.map((isOptimized) => auroraInstancePrice(instance, isOptimized));
    return [instancePrice(instance), cpuCreditPrice(instance) ?? [], aurora].flat();
  });
  const ofDisks = diskKinds.flatMap((name) => {
    const kind = findDisk(name)!;
    const wanted = { sizeBytes: kind.defaultSizeBytes, iops: null, throughputBytesPerSecond: null };
    const parts = [false, true].flatMap((isRds) => volumeParts(kind, wanted, isRds));
    return parts.map(({ price }) => price);
  });
  const all = [...Object.values(SERVICE_PRICES), ...ofDisks, ...ofInstances];
  return new Set(all.map(({ key }) => key));
}
