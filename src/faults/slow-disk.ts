import type { DiskLimit } from '../hardware/disk.ts';
import { NEVER } from '../kernel/index.ts';
import type { FaultDefinition } from './definition.ts';
import type { FaultOf } from './fault.ts';
import { unbuilt } from './refusals.ts';
import { namesOf } from './words.ts';
import { hostsOfAll } from './world.ts';

export const slowDisk: FaultDefinition<'slow_disk'> = {
  kind: 'slow_disk',
  doc: `Slows the disks of the target hosts. Each request takes \`factor\` times as long
    (default 10), or follows the latency distributions given for \`read\`, \`write\` and
    \`fsync\`. \`iops\` and \`throughput\` add limits on top of the disk's own.`,
  refusal: ({ targets }) => unbuilt(targets),
  demands: () => 'nothing',
  begins: ({ targets, ...how }) => `the disk of ${namesOf(targets)} ${changeOf(how)}`,
  ends: ({ targets }) => `the disk of ${namesOf(targets)} is back to normal`,
  apply(world, { targets, iops, throughputBytesPerSecond, for: lasts, ...laws }) {
    const until = lasts === null ? NEVER : world.sim.now + lasts;
    const limits = [...limit('operations', iops), ...limit('bytes', throughputBytesPerSecond)];
    const disks = hostsOfAll(world, targets).map((host) => host.disk);
    const undo = disks.map((disk) => disk.degrade({ ...laws, limits, until }));
    return () => {
      for (const end of undo) end();
    };
  },
};

type Change = Pick<FaultOf<'slow_disk'>, 'factor' | 'iops' | 'throughputBytesPerSecond'>;

function changeOf({ factor, iops, throughputBytesPerSecond }: Change): string {
  if (factor !== 1) return `is ${factor} times slower`;
  return iops === null && throughputBytesPerSecond === null ? 'is slow' : 'is throttled';
}

/** A rate limit that allows bursts of a tenth of a second, like a network volume. */
function limit(counts: DiskLimit['counts'], perSecond: number | null): DiskLimit[] {
  if (perSecond === null) return [];
  return [{ name: `fault ${counts}`, counts, perSecond, capacity: Math.max(1, perSecond / 10) }];
}
