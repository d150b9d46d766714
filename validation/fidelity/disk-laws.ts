/** Derives the disk's latency distributions and CPU costs from C1's loops and C2b's commits. */
import { DEFAULT_COSTS } from '../../src/postgres/costs.ts';
import { type CalibrationData, type LatencyTest, missingFrom } from './calibration-data.ts';
import { us, value } from './derived.ts';
import { samplesOf } from './latency-law.ts';
import { amongOthers, cooled, flushCpu, onIdleCore, pinned, resumeTime, wakeup } from './pinned.ts';
import { mean } from './statistics.ts';

/**
 * The share of an fsync that flushes the drive's cache, which the kernel serializes. On a similar
 * host a direct 8 kB write took 45 to 53 us, and 90 to 96 with fdatasync. Two processes syncing
 * separate files took 1.4 to 1.6 times as long as one; this share explains 1.15 of that.
 */
const FLUSH_SHARE = 0.5;

function testsOf({ c1 }: CalibrationData, name: string): LatencyTest[] {
  return c1.tests.filter(({ test }) => test === name);
}

/** Means of a loop's repeats; the default if it was not measured. */
export function meansOf(data: CalibrationData, name: string): number[] {
  const means = testsOf(data, name).flatMap(({ mean_us }) =>
    mean_us === undefined ? [] : mean_us,
  );
  return means.length > 0 ? means : [DEFAULT_COSTS.pageRead / 1000];
}

/** The profile's disk, and the CPU time of a read (null if it is part of the device's latency). */
export function diskLaws(data: CalibrationData) {
  const fsync = fsyncLatency(data);
  const read = readLatency(data);
  const stream = streamRate(data, 'seqread_1M_odirect', read.wholeMicroseconds);
  const written = streamRate(data, 'seqwrite_1M_odirect', read.wholeMicroseconds);
  return {
    diskRead: read.cpu,
    disk: {
      fsync: { samples: fsync.samples.map(us) },
      flush_share: FLUSH_SHARE,
      ...read.disk,
      ...(stream === null ? {} : { stream }),
      ...(written === null ? {} : { write_stream: written }),
    },
    derived: [
      ...fsync.derived,
      {
        name: 'disk.flush_share',
        value: FLUSH_SHARE,
        unit: 'of an fsync',
        how: 'measured elsewhere: a direct write with and without fdatasync',
      },
      ...read.derived,
    ],
  };
}

/**
 * A commit waits for the leader's system calls, the device, and the wake-up of an idle core. C1's
 * loop includes its own system calls, so its distribution is shifted to the part of C2b's commit
 * time that is left for the device.
 */
function fsyncLatency(data: CalibrationData) {
  const longer = (workload: string) =>
    pinned(data, workload, 'p50', 'same', 'on') - pinned(data, workload, 'p50');
  const measured = mean(
    ['simple-update', 'tpcb-like'].map((workload) => {
      const { server, client } = cooled(data, workload);
      return longer(workload) - server - client;
    }),
  );
  const loops = testsOf(data, 'overwrite8k_fdatasync');
  if (loops.length === 0) throw missingFrom(data, 'C1', 'no test is overwrite8k_fdatasync');
  const loop = samplesOf(loops);
  const shift = measured - loop[loop.length >> 1]! - flushCpu(data) - resumeTime(data);
  return {
    samples: loop.map((each) => Math.max(0, each + shift)),
    derived: [
      value('disk.fsync, mean of C1', mean(loop), 'C1: overwrite8k_fdatasync, all repeats'),
      value(
        'disk.fsync, longer than in C1',
        shift,
        'C2b same core: median latency with synchronous_commit on less off, less C1’s median, ' +
          'costs.flush and the wake-up; C1’s loop has its own system calls in it',
      ),
    ],
  };
}

/** The device's part of a read, and its queue depth if the device limited the IOPS. */
function readLatency(data: CalibrationData) {
  const reads = testsOf(data, 'randread8k_odirect_qd1');
  const whole = reads.length > 0 ? samplesOf(reads) : [0];
  const cpu = readCpu(data);
  const alone = cpu === null ? 0 : onIdleCore(data, cpu) + wakeup(data);
  const read = whole.map((each) => Math.max(0, each - alone));
  const latency = reads.length > 0 ? { read: { samples: read.map(us) } } : {};
  const how = 'C1: randread8k_odirect_qd1';
  const wholeMicroseconds = mean(whole);
  if (cpu !== null) {
    const less = `${how} less costs.disk_read on an idle core and the wake-up of that`;
    const bound = 'C1: cores by the highest IOPS, which they bounded, less cold caches';
    const derived = [
      value('costs.disk_read', cpu, bound),
      value('disk.read, mean', mean(read), less),
    ];
    return { cpu, disk: latency, derived, wholeMicroseconds };
  }
  const most = Math.max(0, ...data.c1.tests.map(({ iops }) => iops ?? 0));
  const depth = Math.max(1, Math.round((most * wholeMicroseconds) / 1e6));
  const derived = [
    value('disk.read, mean', wholeMicroseconds, how),
    { name: 'disk.queue_depth', value: depth, unit: '', how: 'C1: highest IOPS x one read' },
  ];
  const disk = { ...latency, ...(most > 0 ? { queue_depth: depth } : {}) };
  return { cpu, disk, derived, wholeMicroseconds };
}

/** The most CPU time a kernel spends on a read, in us. Beyond it, the device was the limit. */
const LONGEST_READ_CPU = 50;

/**
 * CPU time of a read with warm caches, if CPU limited the highest IOPS: the core time per read,
 * less the cost of evictions by the other threads. Null if the device was the limit.
 */
function readCpu(data: CalibrationData): number | null {
  const tests = data.c1.tests.filter(({ iops }) => iops !== undefined);
  const [fastest] = tests.sort((a, b) => b.iops! - a.iops!);
  const cores = Number(/(\d+) vCPU/.exec(data.c1.meta.hardware ?? '')?.[1] ?? 0);
  const threads = Number(/(\d+)threads/.exec(fastest?.test ?? '')?.[1] ?? 0);
  if (!fastest || threads < 2 * cores || cores === 0) return null;
  const each = (cores * 1e6) / fastest.iops!;
  return each <= LONGEST_READ_CPU ? amongOthers(data, each, (threads / cores - 1) * each) : null;
}

/** How fast a request of 1 MiB streams beyond its first 8 KiB, which take as long as a read. */
function streamRate(data: CalibrationData, test: string, readMicroseconds: number): string | null {
  const rates = testsOf(data, test).flatMap(({ MB_per_s }) =>
    MB_per_s === undefined ? [] : [MB_per_s * 1e6],
  );
  if (rates.length === 0) return null;
  const seconds = 1_048_576 / mean(rates) - readMicroseconds / 1e6;
  return seconds > 0 ? `${Math.round((1 - 8192 / 1_048_576) / seconds)}MB/s` : null;
}
