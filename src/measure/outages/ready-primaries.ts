import type { Observed, ObservedServer } from '../observed.ts';

/**
 * Tracks the servers that would accept writes: primaries that are neither read-only nor paused,
 * whether or not a client can reach them.
 */
export class ReadyPrimaries {
  private readonly run: Observed;
  private readonly ready: boolean[];
  private readonly readyIn: number[];
  private readonly changed: (cluster: number, before: number, now: number) => void;

  /** `changed` receives a cluster's old and new count, also for the initial primaries. */
  constructor(run: Observed, changed: (cluster: number, before: number, now: number) => void) {
    this.run = run;
    this.changed = changed;
    this.ready = run.instances.map(() => false);
    this.readyIn = new Array<number>(Math.max(0, ...run.clusterOf) + 1).fill(0);
    const updateAll = () => {
      for (const { server } of run.instances) this.update(server);
    };
    updateAll();
    run.postgres.state.observe((_, server) => this.update(run.instances[server]!.server));
    run.postgres.readOnly.observe(updateAll);
    run.ha.still.observe(updateAll);
    run.faults.began.observe(updateAll);
    run.faults.ended.observe(updateAll);
    for (const { server } of run.instances) server.host.onReachabilityChange(updateAll);
  }

  countIn(cluster: number): number {
    return this.readyIn[cluster]!;
  }

  /** The writable primaries of a cluster, in index order. */
  of(cluster: number): ObservedServer[] {
    const { instances, clusterOf } = this.run;
    return instances
      .map(({ server }) => server)
      .filter(({ index }) => this.ready[index] && clusterOf[index] === cluster);
  }

  private update(server: ObservedServer): void {
    const isReadOnly = server.settings.default_transaction_read_only;
    const ready = server.state === 'primary' && !isReadOnly && !server.group.frozen;
    if (ready === this.ready[server.index]) return;
    this.ready[server.index] = ready;
    const cluster = this.run.clusterOf[server.index]!;
    const before = this.readyIn[cluster]!;
    this.readyIn[cluster] = before + (ready ? 1 : -1);
    this.changed(cluster, before, this.readyIn[cluster]!);
  }
}
