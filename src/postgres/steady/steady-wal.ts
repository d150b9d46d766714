/**
 * Estimates the WAL that a cluster writes in the steady state, from a run of any length. A page
 * needs one full-page image per checkpoint cycle, so a part of a cycle can have far more or fewer
 * than the mean. A run that consists mostly of whole cycles shows that mean. For a shorter one it
 * follows from how often each page changes. Likewise, a short run may or may not include the
 * padding of a segment that archive_timeout closes. The WAL of jobs counts as it was written, with
 * its images, times each job's weight.
 */
import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { type Nanoseconds, toSeconds } from '../../kernel/index.ts';
import type { Table } from '../heap/relation.ts';
import type { Server } from '../server.ts';
import { compressionOf } from '../wal/compression.ts';
import type { WalRecord } from '../wal/wal-record.ts';
import { cycleSeconds, leastStreamRate, walBytesAfter } from './cycle.ts';
import { PageChanges } from './page-changes.ts';

/** Changes are counted until there are this many, or this many different pages. */
const ENOUGH_CHANGES = 500_000;
const ENOUGH_PAGES = 50_000;
/** A run of this many archive timeouts shows the mean padding. */
const ENOUGH_TIMEOUTS = 20;
/** Excess WAL of more than this share of the records may have brought checkpoints forward. */
const MOST_EXCESS = 0.1;

/** WAL bytes so far: in records without their full-page images, in those, and in padding. */
interface Written {
  readonly records: number;
  readonly images: number;
  readonly padding: number;
  /** The weighted WAL of jobs, which the fields above leave out, and the images in it. */
  readonly jobs: number;
  readonly jobImages: number;
  /** The WAL by which jobs exceed their long-term mean, and the images in it. */
  readonly excess: number;
  readonly excessImages: number;
}

/** Bytes per second, without the padding of segments that were closed early. */
export interface WalRates {
  readonly all: number;
  readonly images: number;
  /** The part of `all` that jobs write. */
  readonly jobs?: number;
}

interface Steady {
  readonly rates: WalRates;
  /** The same with the WAL of jobs as it was written. */
  readonly unweighted: WalRates;
  /** The steady WAL with its padding, divided by the weighted WAL that was written. */
  readonly ratio: number;
}

const NO_WAL: WalRates = { all: 0, images: 0 };
const IDLE: Steady = { rates: NO_WAL, unweighted: NO_WAL, ratio: 1 };

const OBSERVERS = new WeakMap<Server, SteadyWal>();

/** Observes one cluster. */
export class SteadyWal {
  readonly servers: readonly Server[];
  private latest: { readonly since: Nanoseconds; readonly steady: () => Steady } | null = null;

  private constructor(servers: readonly Server[]) {
    this.servers = servers;
  }

  /** Returns a cluster's observer. It is shared, because a server reports changes to only one. */
  static of(servers: readonly Server[]): SteadyWal {
    const first = servers[0]!;
    if (!OBSERVERS.has(first)) OBSERVERS.set(first, new SteadyWal(servers));
    return OBSERVERS.get(first)!;
  }

  /** Starts observing. The function returns the steady rates. */
  startRates(): (isUnweighted?: boolean) => WalRates {
    const observed = this.observe();
    return (isUnweighted) => (isUnweighted ? observed().unweighted : observed().rates);
  }

  /** Starts observing. The function returns the steady stream divided by the WAL written since. */
  start(): () => number {
    const observed = this.observe();
    return () => observed().ratio;
  }

  /** Ends an observation that began earlier. */
  private observe(): () => Steady {
    const { sim } = this.servers[0]!.storage;
    const since = sim.now;
    if (this.latest?.since === since) return this.latest.steady;
    const steadyAfter = watch(this.servers);
    let known = { at: since, steady: IDLE };
    const steady = () => {
      if (known.at !== sim.now)
        known = { at: sim.now, steady: steadyAfter(toSeconds(sim.now - since)) };
      return known.steady;
    };
    this.latest = { since, steady };
    return steady;
  }
}

function watch(cluster: readonly Server[]): (seconds: number) => Steady {
  const watches = cluster.map((server) => new ImageWatch(server));
  return (seconds) => {
    const all = watches.map((each) => each.written());
    const total = (part: keyof Written) => all.reduce((sum, each) => sum + each[part], 0);
    const records = total('records');
    const jobs = total('jobs');
    if (records + jobs === 0) return IDLE;
    // After a failover, the server that wrote most stands for the cluster.
    const amounts = all.map((each) => each.records + each.jobs);
    const main = watches[amounts.indexOf(Math.max(...amounts))]!;
    const images = records * main.imagesPerRecordByte(records / seconds);
    const bytes = records + images + jobs;
    const streamed = main.withPadding(bytes, total('padding'), seconds);
    const ratesWith = (moreBytes: number, moreImages: number): WalRates => ({
      all: (bytes + moreBytes) / seconds,
      jobs: (jobs + moreBytes) / seconds,
      images: (Math.max(0, images) + total('jobImages') + moreImages) / seconds,
    });
    return {
      rates: ratesWith(0, 0),
      unweighted: ratesWith(total('excess'), total('excessImages')),
      ratio: streamed / (records + total('images') + jobs + total('padding')),
    };
  };
}

class ImageWatch {
  private readonly server: Server;
  private readonly changes: PageChanges;
  private readonly before: Written;
  private readonly importantLsn: number;
  private redoLsn: number;
  /** The totals when the first and the last checkpoint began. */
  private first: Written | null = null;
  private last: Written | null = null;
  /** The record bytes that `changes` stands for; null while it is still counting. */
  private counted: number | null = null;

  constructor(server: Server) {
    this.server = server;
    this.changes = new PageChanges(server.storage);
    this.before = totalsOf(server);
    this.importantLsn = server.wal.lastImportantLsn;
    this.redoLsn = server.wal.redoLsn;
    server.storage.onChange = (table, record) => this.add(table, record);
  }

  written(): Written {
    return difference(totalsOf(this.server), this.before);
  }

  /** Returns the steady ratio of image bytes to other bytes, given those per second. */
  imagesPerRecordByte(recordByteRate: number): number {
    const { wal, settings } = this.server;
    const { records } = this.written();
    if (!settings.full_page_writes || records === 0) return 0;
    const cycles = this.first && difference(this.last!, this.first);
    if (cycles && cycles.records >= records / 2 && cycles.excess <= MOST_EXCESS * cycles.records)
      return cycles.images / cycles.records;
    const imagedPages = wal.imagedPages - wal.jobs.imagedPages;
    const assumed = PAGE_BYTES * (compressionOf(settings)?.heapRatio ?? 1);
    const seconds = (this.counted ?? records) / recordByteRate;
    const load = {
      files: this.changes.files(seconds),
      recordByteRate,
      imageBytes: imagedPages > 0 ? totalsOf(this.server).images / imagedPages : assumed,
    };
    const cycle = cycleSeconds(load, settings);
    const recordBytes = recordByteRate * cycle;
    if (seconds <= cycle) return walBytesAfter(load, cycle) / recordBytes - 1;
    return (this.changes.pagesWithin(cycle / seconds) * load.imageBytes) / recordBytes;
  }

  /** Adds the steady padding to the `bytes` of an interval, in which `padding` was written. */
  withPadding(bytes: number, padding: number, seconds: number): number {
    const { wal, settings } = this.server;
    if (seconds >= ENOUGH_TIMEOUTS * toSeconds(settings.archive_timeout)) return bytes + padding;
    const isActive = wal.lastImportantLsn > this.importantLsn;
    return Math.max(bytes, isActive ? leastStreamRate(settings) * seconds : 0);
  }

  private add(table: Table, record: WalRecord): void {
    const { server, changes } = this;
    if (server.wal.redoLsn !== this.redoLsn) {
      this.redoLsn = server.wal.redoLsn;
      this.last = totalsOf(server);
      this.first ??= this.last;
    }
    if (this.counted !== null || server.host.runningJobWeight !== null) return;
    if (changes.count < ENOUGH_CHANGES && changes.pages < ENOUGH_PAGES) changes.add(table, record);
    else this.counted = this.written().records;
  }
}

function totalsOf({ wal }: Server): Written {
  const { jobs, weightedJobs } = wal;
  const images = wal.imageBytes - jobs.imageBytes;
  return {
    records: wal.bytes - jobs.bytes - images - wal.paddingBytes,
    images,
    padding: wal.flushedPaddingBytes,
    jobs: weightedJobs.bytes,
    jobImages: weightedJobs.imageBytes,
    excess: jobs.bytes - weightedJobs.bytes,
    excessImages: jobs.imageBytes - weightedJobs.imageBytes,
  };
}

function difference(after: Written, before: Written): Written {
  return {
    records: after.records - before.records,
    images: after.images - before.images,
    padding: after.padding - before.padding,
    jobs: after.jobs - before.jobs,
    jobImages: after.jobImages - before.jobImages,
    excess: after.excess - before.excess,
    excessImages: after.excessImages - before.excessImages,
  };
}
