import type { DiskUsage } from '../../../hardware/disk.ts';
import { MIB, PAGE_BYTES } from '../../../hardware/sizes.ts';
import { formatBytes } from '../../../kernel/format.ts';
import { type Nanoseconds, SECOND, toSeconds } from '../../../kernel/time.ts';
import { SERVER_STATES } from '../../../postgres/events.ts';
import {
  type JudgedBy,
  loose,
  type MetricDefinition,
  type MetricFamily,
  type MetricSheet,
  type Scaling,
} from '../../family.ts';
import { TimedAttempts } from '../../latency/attempts.ts';
import { Histogram } from '../../latency/histogram.ts';
import { higher, lower, type Meaning, neutral, sampling } from '../../meaning.ts';
import type { Observed, ObservedServer } from '../../observed.ts';
import { Gauge } from '../../series/gauge.ts';
import type { Unfinished } from '../../unfinished/entry.ts';

function number(
  name: string,
  meaning: Meaning,
  judgedBy: JudgedBy,
  scaling: Scaling | null,
  unit: MetricDefinition['unit'],
  doc: string,
): MetricDefinition {
  return {
    name: `servers.<server>.${name}`,
    meaning,
    kind: 'number',
    unit,
    judgedBy,
    scaling,
    doc,
  };
}

function gauge(name: string, meaning: Meaning, doc: string): MetricDefinition {
  return {
    name: `servers.<server>.${name}`,
    meaning,
    kind: 'gauge',
    unit: 'bytes',
    judgedBy: 'duration',
    scaling: 'amount',
    doc,
  };
}

const DEFINITIONS: readonly MetricDefinition[] = [
  loose(
    number(
      'cpu.utilization',
      lower('utilization', 'CPU utilization'),
      'window',
      'mean',
      'fraction',
      'CPU utilization of the host: busy time as a share of all core time.',
    ),
  ),
  number(
    'cpu.switching',
    lower('utilization', 'CPU switching'),
    'window',
    'mean',
    'fraction',
    'Share of the host’s core time spent on context switches, including cache refills.',
  ),
  number(
    'cpu.switches',
    lower('activity', 'CPU switches'),
    'total',
    'total',
    'count',
    'Times a process had to wait for a context switch.',
  ),
  loose(
    number(
      'disk.utilization',
      lower('utilization', 'disk utilization'),
      'window',
      'mean',
      'fraction',
      'Utilization of the host’s volume against its tightest limit (parallel requests, IOPS or ' +
        'throughput). At 1 the disk is the bottleneck.',
    ),
  ),
  number(
    'wal.bytes',
    lower('wal', 'WAL bytes'),
    'total',
    'amount',
    'bytes',
    'WAL inserted, page headers included.',
  ),
  number(
    'wal.records',
    lower('wal', 'WAL records'),
    'total',
    'amount',
    'count',
    'WAL records inserted.',
  ),
  number(
    'wal.flushes',
    neutral('wal', 'WAL flushes'),
    'total',
    'total',
    'count',
    'WAL flushes performed by the server.',
  ),
  number(
    'wal.fpi',
    lower('wal', 'full-page images'),
    'total',
    'amount',
    'count',
    'Full-page images in the WAL.',
  ),
  number(
    'wal.fpi_bytes',
    lower('wal', 'bytes of full-page images'),
    'total',
    'amount',
    'bytes',
    'Bytes of full-page images in the WAL.',
  ),
  number(
    'wal.buffers_full',
    lower('wal', 'WAL buffers full'),
    'total',
    'total',
    'count',
    'WAL pages that a backend had to write out itself because the WAL buffers were full.',
  ),
  loose(
    gauge('wal.size', lower('wal', 'WAL size'), 'Size of pg_wal, including recycled segments.'),
  ),
  number(
    'oom_kills',
    lower('space', 'OOM kills'),
    'total',
    'total',
    'count',
    'Backends killed by the host’s OOM killer.',
  ),
  number(
    'panics',
    lower('space', 'panics'),
    'duration',
    'same',
    'count',
    'PANIC crashes caused by running out of disk space for WAL.',
  ),
  number(
    'archiver.archived',
    neutral('wal', 'archived WAL segments'),
    'duration',
    'same',
    'count',
    'WAL segments archived.',
  ),
  number(
    'archiver.failed',
    lower('wal', 'failed attempts to archive'),
    'duration',
    'same',
    'count',
    'Failed attempts to archive a WAL segment.',
  ),
  loose(
    gauge(
      'archiver.backlog',
      lower('wal', 'archiver backlog'),
      'Completed WAL segments waiting to be archived.',
    ),
  ),
  loose(
    gauge(
      'disk.used',
      lower('space', 'disk used'),
      'Used space on the host’s volumes: data, WAL and anything else.',
    ),
  ),
  {
    name: 'servers.<server>.wal.rate',
    meaning: lower('wal', 'WAL rate'),
    kind: 'distribution',
    looseSuffix: 'any',
    unit: 'bytes/s',
    judgedBy: 'window',
    scaling: 'amount',
    doc: 'WAL flushed per second as a primary; one sample for each full second after the warm-up.',
  },
  number(
    'checkpoints.{timed,requested}',
    neutral('wal', '$1 checkpoints'),
    'duration',
    'same',
    'count',
    'Checkpoints started by checkpoint_timeout (timed), or by max_wal_size or a request ' +
      '(requested). As in pg_stat_checkpointer, skipped checkpoints are included.',
  ),
  number(
    'checkpoints.buffers',
    neutral('wal', 'pages written by checkpoints'),
    'duration',
    'amount',
    'count',
    'Pages written by completed checkpoints.',
  ),
  number(
    'checkpoints.write_time',
    sampling(neutral('wal', 'checkpoint write time'), 'checkpoints', 'omitted'),
    'duration',
    null,
    'seconds',
    'Time checkpoints spent in the write phase, including sleeps.',
  ),
  number(
    'checkpoints.sync_time',
    sampling(lower('wal', 'checkpoint sync time'), 'checkpoints', 'omitted'),
    'duration',
    null,
    'seconds',
    'Time checkpoints spent syncing data files.',
  ),
  {
    name: 'servers.<server>.checkpoints.duration',
    meaning: sampling(neutral('wal', 'checkpoint duration'), 'checkpoints', 'ranked'),
    kind: 'distribution',
    looseSuffix: 'any',
    unit: 'seconds',
    judgedBy: 'duration',
    doc:
      'Duration (write and sync) of each checkpoint or restartpoint that ended after the ' +
      'warm-up.',
  },
  number(
    'locks.waits',
    lower('locks', 'lock waits'),
    'total',
    'total',
    'count',
    'Waits for heavyweight locks. Waiting for a row can count twice (tuple and transactionid).',
  ),
  loose(
    number(
      'buffers.hits',
      higher('buffers', 'buffer hits'),
      'total',
      'total',
      'count',
      'Page accesses served from shared buffers.',
    ),
  ),
  loose(
    number(
      'buffers.reads',
      lower('buffers', 'buffer reads'),
      'total',
      'total',
      'count',
      'Pages read into shared buffers.',
    ),
  ),
  number(
    'temporary.files',
    lower('space', 'temporary files'),
    'total',
    'total',
    'count',
    'Temporary files created. Each hash join batch uses one per side.',
  ),
  number(
    'temporary.bytes',
    lower('space', 'temporary bytes'),
    'total',
    'total',
    'bytes',
    'Bytes written to temporary files (pg_stat_database.temp_bytes).',
  ),
  loose(
    number(
      'buffers.hit_ratio',
      higher('buffers', 'buffer hit ratio'),
      'window',
      'ratio',
      'fraction',
      'Buffer hits as a share of all page accesses; null if there were none.',
    ),
  ),
  number(
    'buffers.hit_ratio.error',
    lower('buffers', 'sampling error of the hit ratio'),
    'window',
    'highest',
    'fraction',
    'Sampling error of hit_ratio at 99 % confidence; 0 if every page is simulated.',
  ),
  number(
    'buffers.sampled_one_of',
    neutral('buffers', 'pages per sampled page'),
    'total',
    'highest',
    'count',
    'The buffer cache simulates 1 page in this many and extrapolates; 1 means every page.',
  ),
  number(
    'buffers.written_by.checkpointer',
    neutral('buffers', 'buffers written by the checkpointer'),
    'total',
    'amount',
    'count',
    'Pages that checkpoints wrote from shared buffers.',
  ),
  number(
    'buffers.written_by.{bgwriter,backend}',
    neutral('buffers', 'buffers written by the $1'),
    'total',
    null,
    'count',
    'Other pages written from shared buffers to the operating system, by process type.',
  ),
  loose(
    number(
      'connections.refused',
      lower('connections', 'connections refused'),
      'total',
      'total',
      'count',
      'Connections rejected at max_connections.',
    ),
  ),
  number(
    'locks.deadlocks',
    lower('locks', 'deadlocks'),
    'total',
    'total',
    'count',
    'Deadlocks detected. Each aborts one transaction.',
  ),
  {
    name: 'servers.<server>.connections',
    meaning: neutral('connections', 'connections'),
    kind: 'gauge',
    looseSuffix: 'optional',
    unit: 'count',
    judgedBy: 'window',
    scaling: 'summary',
    doc: 'Number of client backends, each counted from fork to exit.',
  },
];

/** WAL flushed in each second, from the positions of the flushes. */
class WalRate {
  private readonly bytes: number[] = [];
  private start: Nanoseconds;
  private position: number;

  constructor(start: Nanoseconds, position: number) {
    this.start = start;
    this.position = position;
  }

  /** Moves the position without counting a flush, after a start, role change or new timeline. */
  jump(position: number): void {
    this.position = position;
  }

  flushed(at: Nanoseconds, position: number): void {
    const second = Math.floor((at - this.start) / SECOND);
    while (this.bytes.length <= second) this.bytes.push(0);
    this.bytes[second]! += Math.max(0, position - this.position);
    this.position = position;
  }

  restart(at: Nanoseconds): void {
    this.bytes.length = 0;
    this.start = at;
  }

  /** Over whole seconds, those without any WAL included; none if nothing was flushed at all. */
  distribution(until: Nanoseconds): Histogram {
    const rates = new Histogram();
    const seconds = Math.floor((until - this.start) / SECOND);
    for (let i = 0; i < seconds && this.bytes.length > 0; i++) rates.record(this.bytes[i] ?? 0);
    return rates;
  }
}

const COUNTS = [
  ...(['wal.bytes', 'wal.records', 'wal.flushes', 'wal.fpi', 'wal.fpi_bytes'] as const),
  ...(['wal.buffers_full', 'archiver.archived', 'archiver.failed'] as const),
  ...(['locks.waits', 'locks.deadlocks', 'buffers.hits', 'buffers.reads'] as const),
  ...(['temporary.files', 'temporary.bytes'] as const),
  'buffers.written_by.checkpointer',
  'buffers.written_by.bgwriter',
  'buffers.written_by.backend',
  'checkpoints.timed',
  'checkpoints.requested',
  'connections.refused',
] as const;
type Counts = Readonly<Record<(typeof COUNTS)[number], number>>;

function countsOf(server: ObservedServer): Counts {
  const { wal, storage, checkpointer, lockWaits, deadlocks, temporary } = server;
  const { pool, written } = storage;
  return {
    'wal.bytes': wal.bytes,
    'wal.records': wal.records,
    'wal.flushes': wal.flushes,
    'wal.fpi': wal.images,
    'wal.fpi_bytes': wal.imageBytes,
    'wal.buffers_full': wal.buffersFull,
    'archiver.archived': wal.archiver.archived,
    'archiver.failed': wal.archiver.failed,
    'locks.waits': lockWaits,
    'locks.deadlocks': deadlocks,
    'connections.refused': server.refusedConnections ?? 0,
    'buffers.hits': pool.hits,
    'buffers.reads': pool.reads,
    'temporary.files': temporary.files,
    'temporary.bytes': temporary.pages * PAGE_BYTES,
    'checkpoints.timed': checkpointer.timed,
    'checkpoints.requested': checkpointer.requested,
    'buffers.written_by.checkpointer': written.checkpointer,
    'buffers.written_by.bgwriter': written.bgwriter,
    'buffers.written_by.backend': written.backend,
  };
}

function switchingOf({ host }: ObservedServer): [count: number, time: Nanoseconds] {
  const { switches = 0, switchTime = 0 } = host.cpu;
  return [switches, switchTime];
}

/** An archive that keeps up has one segment in hand, and sometimes a second one waiting. */
const LONG_ARCHIVE_QUEUE = 3 * 16 * MIB;
/** A backlog that grows has also just lost a segment now and then. */
const NEAR_PEAK = 0.75;

const NONE_SAMPLED = new Float64Array(0);

/** The metrics derived from one server's counters. */
class ServerMeter {
  readonly connections: Gauge;
  readonly rate: WalRate;
  /** Totals for completed checkpoints: pages written, and nanoseconds in each phase. */
  readonly phases: [buffers: number, writeTime: number, syncTime: number] = [0, 0, 0];
  readonly durations = new TimedAttempts('finished');
  /** When the checkpoint in progress began; null if there is none. */
  checkpointSince: Nanoseconds | null = null;
  private readonly server: ObservedServer;
  private served = 0;
  private offered = 0;
  private kills = 0;
  private switching: [count: number, time: Nanoseconds] = [0, 0];
  private disk: DiskUsage;
  panics = 0;
  readonly walSize: Gauge;
  readonly backlog: Gauge;
  readonly used: Gauge;
  private before: Counts;
  private sampledBefore = NONE_SAMPLED;

  constructor(run: Observed, server: ObservedServer) {
    this.server = server;
    this.connections = new Gauge(run.clock);
    this.rate = new WalRate(run.clock.now, server.wal.flushed.value);
    this.disk = server.host.disk.usage();
    this.walSize = new Gauge(run.clock, server.wal.segments.bytes);
    this.backlog = new Gauge(run.clock);
    this.used = new Gauge(run.clock, server.host.disk.totalOccupiedBytes);
    this.before = countsOf(server);
    this.remember();
  }

  restart(now: Nanoseconds): void {
    for (const gauge of [this.connections, this.walSize, this.backlog, this.used]) gauge.restart();
    this.rate.restart(now);
    this.phases.fill(0);
    this.durations.clear();
    this.panics = 0;
    this.remember();
  }

  sampleDisk(): void {
    this.used.set(this.server.host.disk.totalOccupiedBytes);
  }

  report(sheet: MetricSheet, now: Nanoseconds): void {
    this.sampleDisk();
    const { host, name } = this.server;
    const prefix = `servers.${name}.`;
    const { elapsed } = sheet;
    const busy = host.cpu.served - this.served;
    const offered = (host.cpu.offered ?? elapsed * host.cores) - this.offered;
    sheet.put(`${prefix}cpu.utilization`, offered > 0 ? busy / offered : null);
    const [switches, time] = switchingOf(this.server);
    const lost = time - this.switching[1];
    sheet.put(`${prefix}cpu.switching`, offered > 0 ? lost / offered : null);
    sheet.put(`${prefix}cpu.switches`, switches - this.switching[0]);
    sheet.put(`${prefix}disk.utilization`, elapsed > 0 ? host.disk.utilization(this.disk) : null);
    const counts = countsOf(this.server);
    for (const each of COUNTS) sheet.put(`${prefix}${each}`, counts[each] - this.before[each]);
    sheet.put(`${prefix}oom_kills`, host.memory.kills - this.kills);
    sheet.put(`${prefix}panics`, this.panics);
    sheet.gauge(`${prefix}wal.size`, this.walSize.summary());
    sheet.gauge(`${prefix}archiver.backlog`, this.backlog.summary());
    sheet.gauge(`${prefix}disk.used`, this.used.summary());
    sheet.distribution(`${prefix}wal.rate`, this.rate.distribution(now), 1);
    sheet.put(`${prefix}checkpoints.buffers`, this.phases[0]);
    const { durations, phases } = this;
    const ages = [now - (this.checkpointSince ?? now)];
    durations.reportTotal(sheet, `${prefix}checkpoints.write_time`, phases[1] / SECOND, ages);
    durations.reportTotal(sheet, `${prefix}checkpoints.sync_time`, phases[2] / SECOND, ages);
    durations.report(sheet, `${prefix}checkpoints.duration`, ages);
    const used = counts['buffers.hits'] - this.before['buffers.hits'];
    const read = counts['buffers.reads'] - this.before['buffers.reads'];
    const ratio = used + read > 0 ? used / (used + read) : null;
    sheet.put(`${prefix}buffers.hit_ratio`, ratio);
    sheet.put(`${prefix}buffers.hit_ratio.error`, ratio === null ? null : this.errorOf(ratio));
    sheet.put(`${prefix}buffers.sampled_one_of`, this.server.storage.sampled?.sample.oneOf ?? 1);
    sheet.gauge(`${prefix}connections`, this.connections.summary());
  }

  /** Lists an archive that cannot be reached, or whose backlog is larger than ever. */
  unfinished({ values }: MetricSheet, now: Nanoseconds): Unfinished[] {
    const { name, wal } = this.server;
    const prefix = `servers.${name}.`;
    const { value: bytes, max } = this.backlog;
    const isCutOff = wal.archiver.isCutOff && this.server.state === 'primary';
    const hasFailed = bytes > 0 && values.get(`${prefix}archiver.failed`);
    const isBehind = (hasFailed || bytes >= LONG_ARCHIVE_QUEUE) && bytes >= NEAR_PEAK * (max ?? 0);
    if (!isCutOff && !isBehind) return [];
    const state = isCutOff ? 'could not be reached' : `was ${formatBytes(bytes)} behind`;
    return [
      {
        kind: 'wal',
        subject: name,
        since: toSeconds(now),
        text: `the archive of ${name} ${state}`,
        remedy: 'lengthen `duration` to see whether it catches up',
        reach: [{ prefix, quantities: ['archiver', 'wal.size', 'disk.used', 'panics'] }],
      },
    ];
  }

  /** The sampling error, plus the distance between the sample's estimate and the counted ratio. */
  private errorOf(ratio: number): number {
    const { sampled } = this.server.storage;
    if (!sampled) return 0;
    const { share, error } = sampled.hitRatio(this.sampledBefore);
    return Math.min(1, error + Math.abs(ratio - share));
  }

  private remember(): void {
    const { host, storage } = this.server;
    this.sampledBefore = storage.sampled?.sample.counts.slice() ?? NONE_SAMPLED;
    this.served = host.cpu.served;
    this.offered = host.cpu.offered ?? 0;
    this.kills = host.memory.kills;
    this.switching = switchingOf(this.server);
    this.disk = host.disk.usage();
    this.before = countsOf(this.server);
  }
}

/** Per-server resource use, WAL, checkpoints, locks and buffers. */
export const serverFamily: MetricFamily = {
  metrics: DEFINITIONS,
  measure: (run) => {
    const { postgres, clock } = run;
    const meters = run.instances.map(({ server }) => new ServerMeter(run, server));
    postgres.connections.observe((_, server, count) => meters[server]!.connections.set(count));
    postgres.checkpoint.observe((at, server) => {
      meters[server]!.checkpointSince = at;
    });
    postgres.state.observe((at, server, state) => {
      const meter = meters[server]!;
      const age = at - (meter.checkpointSince ?? at);
      // Spread checkpoints run most of the time, so most crashes interrupt an ordinary one.
      if (SERVER_STATES[state] === 'crashed' && age > (meter.durations.finished.max ?? 0))
        meter.durations.record(age, 'cancelled');
      meter.checkpointSince = null;
    });
    postgres.checkpointCompleted.observe((_, server, buffers, writeTime, syncTime) => {
      const { phases, durations } = meters[server]!;
      meters[server]!.checkpointSince = null;
      durations.record(writeTime + syncTime);
      phases[0] += buffers;
      phases[1] += writeTime;
      phases[2] += syncTime;
    });
    const sample = () => {
      for (const meter of meters) meter.sampleDisk();
    };
    run.faults.began.observe(sample);
    run.faults.ended.observe(sample);
    postgres.panic.observe((_, server) => {
      meters[server]!.panics++;
    });
    postgres.walFiles.observe((_, server, bytes, backlog) => {
      const meter = meters[server]!;
      meter.walSize.set(bytes);
      meter.backlog.set(backlog);
      meter.sampleDisk();
    });
    postgres.flushed.observe((at, server, lsn) => meters[server]!.rate.flushed(at, lsn));
    postgres.state.observe((_, index) => {
      meters[index]!.rate.jump(run.instances[index]!.server.wal.flushed.value);
    });
    return {
      sample,
      restart: () => {
        for (const meter of meters) meter.restart(clock.now);
      },
      report: (sheet) => {
        for (const meter of meters) meter.report(sheet, clock.now);
      },
      unfinished: (sheet) => meters.flatMap((meter) => meter.unfinished(sheet, clock.now)),
    };
  },
};
