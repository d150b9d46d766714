/**
 * Bounds the stalls of the disks that an estimate does not simulate. A window has no vacuum and
 * only a part of a checkpoint. The twin has both, but their bursts are smaller and meet fewer
 * requests. So the twin gives the amounts, and the full-scale disk the time that each burst takes.
 */
import type { DiskSpec } from '../../hardware/disk.ts';
import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { read } from '../../measure/reading.ts';
import { DEVICE_QUEUE_REQUESTS } from '../../postgres/checkpoint/page-writes.ts';
import { walBufferPages } from '../../postgres/wal/retention.ts';
import { drainSeconds } from '../../run/bursts/disk-stalls.ts';
import type { Scenario } from '../../scenario/model.ts';
import type { DiskActivity } from '../experiments/instruments/write-backs.ts';
import type { Parts } from './combine.ts';

/** A time in which requests queue behind the writes of a burst. Times are in seconds. */
export interface DiskBurst {
  /** How often it occurs in the run. */
  readonly times: number;
  readonly length: number;
  /** The wait of one disk request behind the burst alone, and behind other writers too. */
  readonly wait: number;
  readonly longestWait: number;
}

/** The windows of a busier disk already have a caveat, and the bound must stay finite. */
const HIGHEST_UTILIZATION = 0.9;

/** A request may also wait for a vacuum's turn on the CPU: Linux's `base_slice_ns`. */
const TIME_SLICE_SECONDS = 0.003;

export function diskBursts(scenario: Scenario, parts: Parts, activity: DiskActivity): DiskBurst[] {
  const { twin, small, windows } = parts;
  const { name, host, start, settings } = scenario.servers.get(activity.server)!;
  const { disk } = scenario.hosts.get(host)!.machine;
  const hasCredits = !start.hasNoCredits && !windows.some(({ withoutCredits }) => withoutCredits);
  const utilizations = windows
    .filter(({ level }) => level.job === null)
    .map(({ result }) => read(result.metrics).amount(`servers.${name}.disk.utilization`));
  const busy = Math.min(HIGHEST_UTILIZATION, Math.max(0, ...utilizations));
  // As in `diskStalls`, the buckets of a busy disk have not refilled when a burst begins.
  const refilled = hasCredits ? 1 - busy * busy : 0;
  const drain = (requests: number, bytes: number, fill: number): number =>
    Math.max(
      drainSeconds(disk, hasCredits, requests, bytes / requests, fill),
      streamSeconds(disk, requests, bytes),
    );
  const writers = read(small.metrics, `servers.${name}.buffers.written_by`);
  const hinted =
    (writers.amount('bgwriter') > 0 ? settings.bgwriter_flush_after : 0) +
    (writers.amount('checkpointer') > 0 ? settings.checkpoint_flush_after : 0);
  const others = hinted > 0 ? drain(hinted / PAGE_BYTES, hinted, 0) : 0;
  const burstOf = (times: number, alone: number, wait: number): DiskBurst => ({
    times,
    length: alone / (1 - busy),
    wait: Math.min(alone, wait),
    longestWait: Math.min(alone, wait + others),
  });

  const ofCache = activity.bursts.map(({ requests, bytes, queuedBytes }) =>
    burstOf(1, drain(requests, bytes, refilled), drain(disk.queueDepth, queuedBytes, 0)),
  );

  // A new WAL file is filled with zeros first.
  const segment = settings.wal_segment_size;
  const newFiles = settings.wal_init_zero ? activity.newWalFiles : 0;
  const zeroing = newFiles > 0 ? drain(1, segment, 0) : 0;
  const ofFiles = burstOf(newFiles, zeroing, zeroing);

  // The windows have the usual writes of a checkpoint, but may miss those of two writers at once.
  // A vacuum's WAL can bring checkpoints forward, which then write as fast as they can.
  const vacuums = vacuumsOf(parts, name);
  const counts = read(small.metrics, `servers.${name}.checkpoints`);
  const pages = twin.factor * counts.amount('buffers');
  const hurried = vacuums.length > 0 ? counts.amount('requested') : 0;
  const written = (count: number, fill: number): number =>
    count > 0 ? drain(count, count * PAGE_BYTES, fill) : 0;
  const hurry = hurried > 0 ? written(pages / hurried, 0) : 0;
  const usual = written(Math.min(pages, hinted / PAGE_BYTES), refilled);
  const ofCheckpoints =
    hurried > 0
      ? burstOf(hurried, hurry, written(DEVICE_QUEUE_REQUESTS, 0))
      : burstOf(1, usual, usual);

  // A vacuum may log an image of each page, and commits wait while those are flushed.
  const buffered = walBufferPages(settings) * PAGE_BYTES;
  const flush = drain(1, buffered, 0);
  const wait = Math.max(flush, zeroing) + TIME_SLICE_SECONDS;
  const measuredRate = read(small.metrics).value(`servers.${name}.wal.rate.max`);
  const peakRate = twin.factor * (measuredRate ?? Infinity);
  const isThrottled = hurried === 0 && (peakRate / buffered) * flush < (1 - busy) / 2;
  const ofVacuums = vacuums.map(({ times, bytes }) => {
    // The disk keeps up with a throttled vacuum, so each flush is a burst of its own.
    if (isThrottled && bytes > buffered)
      return burstOf((times * bytes) / buffered, wait + TIME_SLICE_SECONDS, wait);
    const filling = Math.min(newFiles, bytes / segment) * zeroing;
    const writing = Math.min(1, bytes / settings.max_wal_size) * hurry;
    return burstOf(times, (bytes / buffered) * flush + filling + writing, wait);
  });
  return [...ofCache, ofFiles, ofCheckpoints, ...ofVacuums].filter(({ length }) => length > 0);
}

/** Returns the time that requests need to transfer their bytes, if no limit slows them down. */
function streamSeconds(disk: DiskSpec, requests: number, bytes: number): number {
  const rate = disk.writeStreamBytesPerSecond ?? disk.streamBytesPerSecond;
  return bytes / Math.min(requests, disk.queueDepth) / rate;
}

/** Returns the number of each table's vacuums, and the bytes that one scans at full scale. */
function vacuumsOf({ twin, small }: Parts, server: string): { times: number; bytes: number }[] {
  const tables = read(small.metrics).all(`servers.${server}.tables.<table>.vacuums`);
  return tables.flatMap(({ name, value: times }) => {
    const prefix = name.slice(0, -'.vacuums'.length);
    const own = read(small.metrics, prefix);
    const scanned = own.amount('vacuum_pages') * PAGE_BYTES;
    // The pages of a vacuum are counted when it ends.
    const isOpen = small.requests?.[`${prefix}.vacuum_time.max`] !== undefined;
    return [
      ...(scanned > 0 ? [{ times: Math.max(1, times), bytes: scanned / Math.max(1, times) }] : []),
      ...(isOpen ? [{ times: 1, bytes: own.value('heap_bytes.max') ?? Infinity }] : []),
    ].map((each) => ({ ...each, bytes: twin.factor * each.bytes }));
  });
}
