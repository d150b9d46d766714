import type { DiskUsage } from '../hardware/disk.ts';
import { type Nanoseconds, SECOND, toSeconds } from '../kernel/time.ts';
import type { Observed, ObservedHost, ObservedInstance } from './observed.ts';
import type { SeriesPoints } from './series.ts';

/** What of a server is plotted; each name stands behind `servers.<server>.`. */
const SAMPLED = [
  'cpu.utilization',
  'disk.utilization',
  'wal.rate',
  'replication.replay_lag.bytes',
] as const;

/** What a volume lets through in a burst is much of what it could do in less time than this. */
const DISK_WINDOW = SECOND;

/** A sample that says nothing. */
const NONE = Number.NaN;

/** Counters as they stood at the last look. */
interface Counted {
  served: Nanoseconds;
  offered: Nanoseconds;
  walBytes: number;
}

/**
 * Servers over time, looked at now and then as monitoring does: how busy they were since the last
 * look, how much WAL they wrote a second, and how far standbys are behind at that moment.
 */
export class ServerSamples {
  private readonly run: Observed;
  private readonly instants: number[] = [];
  /** By server: all that is sampled at the first instant, then at the second. */
  private readonly values: number[][];
  private counted: Counted[];
  /** Of each server's disk, from the beginning of the window on. */
  private readonly disks: DiskUsage[][];
  private since: Nanoseconds;
  /** Who led each cluster last; what it has on disk is what its standbys do not have. */
  private readonly leaders: (ObservedInstance | undefined)[] = [];

  constructor(run: Observed) {
    this.run = run;
    this.since = run.clock.now;
    this.values = run.instances.map(() => []);
    this.counted = run.instances.map((instance) => this.countersOf(instance));
    this.disks = run.instances.map(({ server }) => [server.host.disk.usage()]);
  }

  look(): void {
    const { clock, instances, clusterOf } = this.run;
    const elapsed = clock.now - this.since;
    if (elapsed <= 0) return;
    instances.forEach((instance, index) => {
      if (instance.server.state === 'primary') this.leaders[clusterOf[index]!] = instance;
    });
    this.instants.push(toSeconds(this.since));
    this.counted = instances.map((instance, index) => {
      const before = this.counted[index]!;
      const now = this.countersOf(instance);
      const { host } = instance.server;
      const offered = now.offered - before.offered;
      this.values[index]!.push(
        offered > 0 ? (now.served - before.served) / offered : NONE,
        this.diskUtilization(host.disk, this.disks[index]!),
        (now.walBytes - before.walBytes) / toSeconds(elapsed),
        this.behind(instance, this.leaders[clusterOf[index]!]),
      );
      return now;
    });
    this.since = clock.now;
  }

  points(): { [name: string]: SeriesPoints } {
    this.look();
    const entries = this.run.instances.flatMap(({ server: { name } }, index) =>
      SAMPLED.map((what, i): [string, SeriesPoints] => {
        const v = this.instants.map((_, n) => short(this.values[index]![n * SAMPLED.length + i]!));
        return [`servers.${name}.${what}`, { t: [...this.instants], v }];
      }),
    );
    return Object.fromEntries(entries.filter(([, { v }]) => v.some(Boolean)));
  }

  private countersOf({ server: { host, wal } }: ObservedInstance): Counted {
    const { served, offered = this.run.clock.now * host.cores } = host.cpu;
    return { served, offered, walBytes: wal.bytes };
  }

  private diskUtilization(disk: ObservedHost['disk'], window: DiskUsage[]): number {
    while (window.length > 1 && window[1]!.at <= this.run.clock.now - DISK_WINDOW) window.shift();
    window.push(disk.usage());
    return disk.utilization(window[0]!);
  }

  private behind(instance: ObservedInstance, leader: ObservedInstance | undefined): number {
    if (leader === undefined || instance.server.state !== 'hot standby') return NONE;
    return Math.max(0, leader.server.wal.flushed.value - instance.replay.position.value);
  }
}

/** With as many digits as a plot shows. */
function short(value: number): number | null {
  if (Number.isNaN(value)) return null;
  return Number.isInteger(value) && value < 10_000 ? value : Number(value.toPrecision(4));
}
