/** Chooses the database server to buy, and puts a design on it. */

import { ownHosting } from '../../../components/wiring/own-machine.ts';
import type { Design, Hosting } from '../../../components/wiring/rules.ts';
import type { Values } from '../../../components/wiring/values.ts';
import {
  DRIVE_CLASSES,
  DRIVE_IOPS,
  MOST_DRIVE_PAIRS,
  OWN_CPU,
  OWN_SERVERS,
  PORT_BITS_PER_SECOND,
} from '../../../hardware/presets/own-servers.ts';
import { GIB, MIB } from '../../../hardware/sizes.ts';
import { writeSize } from '../../../scenario/units.ts';
import { CACHED_SHARE } from '../../choose/common/suitability.ts';
import type { Current } from '../../choose/current.ts';
import type { Drives, SpecifiedServer } from '../../review/purchase-result.ts';
import type { Parts } from '../candidates.ts';
import { appraise, type Need, needOf, type Priced, priced } from '../choice/appraisal.ts';
import { chooseOffer } from '../choice/choose.ts';
import type { Maker } from '../choice/confirm.ts';
import type { Context } from '../choice/entries.ts';
import { outlineOf } from '../choice/outline.ts';
import { measureNeeds, type Needs, roundUpTo, type Sized } from './needs.ts';
import { periodOf } from './period.ts';

/** A server to buy, and the estimate of the design on it. */
export interface Specified {
  readonly server: SpecifiedServer;
  readonly chosen: Priced;
}

/** Beyond this memory, the drives serve the rest of a working set if they are fast enough. */
const MOST_CACHE_BYTES = 512 * GIB;

/** Returns a design on the largest server, which shows how many servers it needs. */
export function placeOnLargest(parts: Parts): Parts {
  const { vcpus, memoryBytes, local, networkBaselineBitsPerSecond } = OWN_SERVERS.at(-1)!;
  const server = {
    cores: vcpus,
    memoryBytes,
    iops: local!.iops,
    networkBitsPerSecond: networkBaselineBitsPerSecond,
  };
  return rehost(parts, ownHosting(writeHardware(server, local!.bytes)));
}

export function rehost(parts: Parts, hosting: Hosting): Parts {
  const move = ({ withShards, ...design }: Design): Design => ({
    ...design,
    hosting,
    ...(withShards && { withShards: (count) => move(withShards(count)) }),
  });
  return { ...parts, design: move(parts.design) };
}

/** Returns the smallest listed server with the margin for a topology, or else the nearest. */
export async function chooseServer(need: Need, context: Context): Promise<Priced> {
  const open = await moveNeed(need, placeOnLargest(need.outline.parts), context);
  const least = Math.min(MOST_CACHE_BYTES, cacheBytesFor(open.current));
  const instances = OWN_SERVERS.filter(({ memoryBytes }) => memoryBytes >= least);
  return chooseOffer({ ...open, instances });
}

/** Gives a listed server the drives and the network that its estimate needs. */
export function specifyServer(found: Sized, days: number): SpecifiedServer {
  const needs = measureNeeds(found, days);
  const { disk: margin } = found.need.margin;
  return {
    count: found.busiest.servers.length,
    cpu: OWN_CPU,
    cores: found.machine.cores,
    memoryBytes: found.machine.memoryBytes,
    drives: chooseDrives(needs),
    iops: roundUpTo(DRIVE_IOPS, Math.max(needs.iops / margin, found.need.leastIops ?? 0)),
    networkBitsPerSecond: roundUpTo(PORT_BITS_PER_SECOND, needs.networkBitsPerSecond / margin),
  };
}

/** Whether a server's drives have the space and the endurance, which even the most may lack. */
export function holdsData({ drives }: SpecifiedServer, found: Sized, days: number): boolean {
  const { diskBytes, ratedBytesPerDay } = measureNeeds(found, days);
  return drives.usableBytes >= diskBytes && drives.dwpd * drives.usableBytes >= ratedBytesPerDay;
}

/** Builds listed servers to their specifications. */
export function serverMaker(context: Context): Maker {
  return {
    specify: (need, offer) => specifyServer(appraise(need, offer), periodOf(context).days),
    build(listed) {
      const server = specifyServer(listed, periodOf(context).days);
      const hosting = ownHosting(writeHardware(server, server.drives.usableBytes));
      return appraiseOn(hosting, listed.need, context);
    },
  };
}

/** Estimates the topology of `need` on the one machine of a hosting, however small that is. */
export async function appraiseOn(hosting: Hosting, need: Need, context: Context): Promise<Priced> {
  const moved = await moveNeed(need, rehost(need.outline.parts, hosting), context);
  return priced(appraise(moved, { instance: null, disk: null }));
}

/** Returns the need of other parts, with the corrections that runs have made to `need`. */
export async function moveNeed(need: Need, parts: Parts, context: Context): Promise<Need> {
  const { basis, simulator, outlines, margin } = context;
  const { correction, latencyFactors, factorsAfterLoss, leastIops = 0 } = need;
  const outline = await outlineOf(parts, basis, simulator, outlines);
  const learned = { correction, latencyFactors, factorsAfterLoss, leastIops };
  return { ...needOf(outline, basis, margin), ...learned };
}

/** A bought server is not resized in minutes, so it gets memory for the whole working set. */
function cacheBytesFor({ workingSet, dataBytes }: Current): number {
  if (!workingSet) return 0;
  return Math.min((workingSet.share * dataBytes) / CACHED_SHARE, workingSet.enoughBytes);
}

/** Returns the fewest and smallest drives with the space and the endurance, or else the most. */
export function chooseDrives(needs: Pick<Needs, 'diskBytes' | 'ratedBytesPerDay'>): Drives {
  const all = Array.from({ length: MOST_DRIVE_PAIRS }, (_, index) => index + 1).flatMap((pairs) =>
    DRIVE_CLASSES.flatMap(({ dwpd, sizes }) =>
      sizes.map((bytesEach, step) => {
        const usableBytes = Math.floor((pairs * bytesEach) / GIB) * GIB;
        // Both classes have the same flash, of which the more durable one keeps more in reserve.
        // Each pair adds a quarter to the rank, so that many small drives do not win narrowly.
        const flash = pairs * DRIVE_CLASSES[0].sizes[step]!;
        const drives: Drives = { count: 2 * pairs, bytesEach, usableBytes, dwpd };
        return { drives, rank: flash * (1 + pairs / 4) };
      }),
    ),
  );
  const ranked = all.sort((a, b) => a.rank - b.rank).map(({ drives }) => drives);
  const roomy = ranked.filter(({ usableBytes }) => usableBytes >= needs.diskBytes);
  const durable = roomy.find((each) => each.dwpd * each.usableBytes >= needs.ratedBytesPerDay);
  return durable ?? roomy.at(-1) ?? ranked.findLast(({ dwpd }) => dwpd === 1)!;
}

function writeHardware(
  server: Omit<SpecifiedServer, 'count' | 'cpu' | 'drives'>,
  usableBytes: number,
): Values {
  return {
    cores: server.cores,
    memory: writeSize(server.memoryBytes, MIB),
    network: `${server.networkBitsPerSecond / 1e9}Gbit/s`,
    disk: { kind: 'nvme', size: writeSize(usableBytes, MIB), iops: server.iops },
  };
}
