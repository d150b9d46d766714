import type { DiskUsage } from '../../hardware/disk.ts';
import { type Nanoseconds, SECOND, toSeconds } from '../../kernel/time.ts';
import type { Observed, ObservedHost, ObservedInstance } from '../observed.ts';
import { Samples } from './samples.ts';
import type { SeriesPoints } from './series.ts';

/** The series plotted per server; each name is prefixed with `servers.<server>.`. */
const SAMPLED = [
  'cpu.utilization',
  'disk.utilization',
  'wal.rate',
  'replication.replay_lag.bytes',
] as const;

/** The minimum window for disk utilization; in a shorter one, bursts would dominate. */
const DISK_WINDOW = SECOND;

/** A missing sample. */
const NONE = Number.NaN;

/** Counter values at the previous sample. */
interface Counted {
  served: Nanoseconds;
  offered: Nanoseconds;
  walBytes: number;
}

/**
 * Samples servers periodically, as monitoring does: utilization and WAL rate since the previous
 * sample, and each standby's current replay lag.
 */
export class ServerSamples {
  private readonly run: Observed;
  private readonly samples: Samples;
  private counted: Counted[];
  /** Per server, the disk usage samples since the start of the window. */
  private readonly disks: DiskUsage[][];
  /** Each cluster's latest primary. Replay lag is measured against its flush position. */
  private readonly leaders: (ObservedInstance | undefined)[] = [];

  constructor(run: Observed) {
    this.run = run;
    this.samples = new Samples(run.clock, (elapsed) => this.read(elapsed));
    this.counted = run.instances.map((instance) => this.countersOf(instance));
    this.disks = run.instances.map(({ server }) => [server.host.disk.usage()]);
  }

  sample(): void {
    this.samples.take();
  }

  points(): { [name: string]: SeriesPoints } {
    const names = this.run.instances.flatMap(({ server: { name } }) =>
      SAMPLED.map((what) => `servers.${name}.${what}`),
    );
    return this.samples.points(names);
  }

  /** Returns the `SAMPLED` values of the first server, then of the second, and so on. */
  private read(elapsed: Nanoseconds): number[] {
    const { instances, clusterOf } = this.run;
    instances.forEach((instance, index) => {
      if (instance.server.state === 'primary') this.leaders[clusterOf[index]!] = instance;
    });
    const values: number[] = [];
    this.counted = instances.map((instance, index) => {
      const before = this.counted[index]!;
      const now = this.countersOf(instance);
      const { host } = instance.server;
      const offered = now.offered - before.offered;
      values.push(
        offered > 0 ? (now.served - before.served) / offered : NONE,
        this.diskUtilization(host.disk, this.disks[index]!),
        (now.walBytes - before.walBytes) / toSeconds(elapsed),
        this.behind(instance, this.leaders[clusterOf[index]!]),
      );
      return now;
    });
    return values;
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
