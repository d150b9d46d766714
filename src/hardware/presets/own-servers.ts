/** The sizes in which servers and their drives can be bought. None of them has a price. */
import { GIB } from '../sizes.ts';
import type { Instance } from './instances.ts';
import { monthly } from './series.ts';

/** A core counts as one of m7a, an EPYC 9004 without SMT, whose score is in `cpu-speeds.ts`. */
export const OWN_CPU = 'AMD EPYC 9004 or 9005';

/** The core counts of one socket, and the GiB of an even number of equal memory modules. */
const CORES = [8, 16, 24, 32, 48, 64, 96, 128];
const MEMORY = [32, 64, 96, 128, 192, 256, 384, 512, 768, 1152, 1536];
export const LEAST_GIB_PER_CORE = 4;

/** The usual capacities of data centre NVMe drives, by their rated drive writes per day. */
export const DRIVE_CLASSES = [
  { dwpd: 1, sizes: [0.96e12, 1.92e12, 3.84e12, 7.68e12, 15.36e12] },
  { dwpd: 3, sizes: [0.8e12, 1.6e12, 3.2e12, 6.4e12, 12.8e12] },
] as const;
/** The rating of a drive's endurance holds for the five years of its warranty. */
export const WARRANTY_DAYS = 5 * 365;
/** A chassis of two rack units has 24 bays. */
export const MOST_DRIVE_PAIRS = 12;
export const DRIVE_IOPS = [50_000, 100_000, 200_000, 500_000];
export const PORT_BITS_PER_SECOND = [10e9, 25e9, 100e9];
export const LINK_BITS_PER_SECOND = [1e9, ...PORT_BITS_PER_SECOND];

function describeServer(cores: number, gib: number): Instance {
  const rank = (cores + gib / 8) / 10;
  const [iops, bytesPerSecond, port] = [DRIVE_IOPS.at(-1)!, 3e9, PORT_BITS_PER_SECOND.at(-1)!];
  const bytes = MOST_DRIVE_PAIRS * Math.max(...DRIVE_CLASSES[0].sizes);
  return {
    name: `${cores} cores, ${gib}GB`,
    provider: 'aws',
    cloud: 'aws',
    sameCpuAs: { name: 'm7a.large', provider: 'aws' },
    vcpus: cores,
    threadsPerCore: 1,
    memoryBytes: gib * GIB,
    networkBaselineBitsPerSecond: port,
    networkBurstBitsPerSecond: port,
    volumes: {
      baselineBytesPerSecond: bytesPerSecond,
      burstBytesPerSecond: bytesPerSecond,
      baselineIops: iops,
      burstIops: iops,
    },
    local: { bytes, iops, throughputBytesPerSecond: bytesPerSecond },
    defaultDisk: 'nvme',
    attaches: [],
    hourlyPrice: rank,
    monthlyPrice: monthly(rank),
    source: 'the core counts of the AMD EPYC 9005 series; the price is only a rank by size',
    date: '2026-10',
    grade: 'K',
  };
}

/**
 * The candidates of a search, the smallest first, each with the most drives and the fastest port.
 * Their prices only rank them by size, and must not reach a result.
 */
export const OWN_SERVERS: readonly Instance[] = CORES.flatMap((cores) =>
  MEMORY.filter((gib) => gib >= LEAST_GIB_PER_CORE * cores).map((gib) =>
    describeServer(cores, gib),
  ),
).sort((a, b) => a.hourlyPrice - b.hourlyPrice);

export function isOwnServer({ name }: Pick<Instance, 'name'>): boolean {
  return OWN_SERVERS.some((each) => each.name === name);
}
