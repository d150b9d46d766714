/** Keeps the search for an open entry of `hardware` to the size of disk that the entry states. */

import type { Hosting } from '../../../components/wiring/rules.ts';
import { findInstance } from '../../../hardware/presets/instances.ts';
import { formatBytes } from '../../../kernel/format.ts';
import type { Run } from '../../../scenario/variants.ts';
import type { OpenEntry } from '../../experiments/hardware.ts';
import { CannotStudy } from '../../simulator.ts';
import { type Offer, purchaseOf } from '../offers.ts';
import { brokenLimits, isLocal, LARGEST_VOLUME } from '../volumes.ts';

/**
 * Returns the offers whose volume has the stated size, or whose local drives hold it. Throws
 * `CannotStudy` if none is on sale.
 */
export function withStatedDisk(
  offers: readonly Offer[],
  { name, diskBytes }: OpenEntry,
  hosting: Hosting,
  run: Run,
): readonly Offer[] {
  if (diskBytes === null || offers.length === 0) return offers;
  const objectionTo = ({ instance, disk }: Offer): string | undefined => {
    if (disk === null) return undefined;
    if (isLocal(disk.kind))
      return (disk.bytes ?? 0) < diskBytes ? 'the local drives are smaller' : undefined;
    if (disk.bytes !== diskBytes) return 'size.disks lists only other sizes';
    const [broken] = brokenLimits(disk, purchaseOf(hosting, findInstance(instance ?? '')));
    const isTooLarge = diskBytes > LARGEST_VOLUME;
    return (
      broken ?? (isTooLarge ? `a volume has at most ${formatBytes(LARGEST_VOLUME)}` : undefined)
    );
  };
  const sold = offers.filter((each) => objectionTo(each) === undefined);
  if (sold.length > 0) return sold;
  const why =
    `no listed machine can have a disk of ${formatBytes(diskBytes)}: ${objectionTo(offers[0]!)}; ` +
    'change the size, or remove it to have one chosen';
  throw new CannotStudy([run.locate({ path: ['hardware', name, 'disk', 'size'], why })]);
}
