/** Holds a design's disks to the IOPS that the user has measured, whatever the workload causes. */
import { lastingRate } from '../../../hardware/presets/volume.ts';
import { formatNumber, formatPercent, significant } from '../../../kernel/format.ts';
import { machineOf } from '../../../scenario/server-machine.ts';
import type { Current } from '../../choose/current.ts';
import { type Shortfall, stateTexts } from '../../estimate/checks.ts';
import { loadOf } from '../../estimate/demand.ts';
import type { Estimate } from '../../estimate/estimate.ts';
import type { Margin } from '../../review/margin.ts';

/** Returns the measured IOPS for one shard, scaled to an estimate's load; 0 if none are known. */
export function measuredIops({ measured }: Current, { situation }: Estimate): number {
  const { demand, topology } = situation;
  return measured ? (measured.requestsPerTransaction * loadOf(demand)) / topology.shards : 0;
}

/** Returns the share of a disk's lasting IOPS that the measured ones use; 0 without a disk. */
export function measuredDiskShare(current: Current, found: Estimate): number {
  const iops = measuredIops(current, found);
  if (iops === 0 || !current.hosting?.hasVolume) return 0;
  const { scenario, topology } = found.situation;
  const { name } = topology.members.find(({ isCoordinator }) => !isCoordinator)!;
  return iops / lastingRate(machineOf(scenario, name).disk, 'operations');
}

/** Returns the shortfall of a disk that lacks the margin at the measured IOPS. */
export function measuredExcess(current: Current, margin: Margin, found: Estimate): Shortfall[] {
  const share = measuredDiskShare(current, found);
  if (share === 0 || significant(share, 3) <= margin.disk) return [];
  const iops = formatNumber(significant(measuredIops(current, found), 3));
  const state = share < 1 ? `${formatPercent(share)} busy` : 'saturated';
  const texts = stateTexts('its disk', `${state} at ${iops} IOPS`);
  return [{ kind: 'disk', factor: share / margin.disk, ...texts }];
}
