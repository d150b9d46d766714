/** Watches the checkpoint and vacuum cycles, which are too slow to show in a short run. */

import { type Nanoseconds, NEVER, SECOND, toSeconds } from '../../kernel/index.ts';
import { isAutovacuumActive } from '../../postgres/guc/modelled-settings.ts';
import type { Server } from '../../postgres/server.ts';
import { BURST_PERIOD } from '../../postgres/steady/dirty-page-cache.ts';
import { checkpointSegments } from '../../postgres/wal/retention.ts';
import type { Scenario } from '../../scenario/model.ts';
import { listed } from '../../scenario/problem.ts';
import type { World } from '../build/world.ts';

/** Below this WAL rate in bytes per second, a server counts as read-only. */
const IDLE_WAL_RATE = 1024;

/** The measured time for which a run that may end early is prepared. */
export const LIKELY_WINDOW: Nanoseconds = 20 * SECOND;

export class SlowCycles {
  private readonly world: World;
  private readonly scenario: Scenario;
  /** By server index, the start of the latest completed checkpoint. */
  private readonly checkpointed = new Map<number, Nanoseconds>();

  constructor(world: World, scenario: Scenario) {
    this.world = world;
    this.scenario = scenario;
    world.observed.postgres.checkpointCompleted.observe((at, server, _, writeTime, syncTime) => {
      this.checkpointed.set(server, at - writeTime - syncTime);
    });
  }

  /** Whether a checkpoint is due within `duration`, and none has run in full since `warmup`. */
  awaitsCheckpoint(warmup: Nanoseconds): boolean {
    const { duration } = this.scenario;
    return this.withoutCheckpoint(warmup).some(({ settings, wal }) => {
      const walAtEnd = (wal.bytes * duration) / this.world.sim.now;
      const allowed = checkpointSegments(settings) * settings.wal_segment_size;
      return settings.checkpoint_timeout < duration || walAtEnd > allowed;
    });
  }

  /**
   * Whether the peak or burst that a steady start placed in the window may be still to come. A
   * longer warm-up may have discarded it, and the run then waits for the next one.
   */
  awaitsPlacedLoad(warmup: Nanoseconds): boolean {
    const { sim, partialCycles = [] } = this.world;
    const isOpenLoop = [...this.scenario.workload.clients.values()].some(
      ({ rate }) => rate !== null,
    );
    if (!isOpenLoop || !this.writers().some(({ checkpointer }) => checkpointer.wasResumed))
      return false;
    if (warmup === this.scenario.warmup) return sim.now - warmup < LIKELY_WINDOW;

    const peaks = partialCycles.filter(({ kind }) => kind === 'at peak');
    return toSeconds(sim.now - warmup) < Math.max(BURST_PERIOD, ...peaks.map(({ cycle }) => cycle));
  }

  /** Whether a server that did not start steady has completed a checkpoint under write load. */
  hasWaited(): boolean {
    return this.withoutCheckpoint(NEVER).some(({ index }) => this.checkpointed.has(index));
  }

  /** Describes the cycles that a run which ends now has not seen. */
  missed(warmup: Nanoseconds): string[] {
    const servers = this.withoutCheckpoint(warmup).map(({ name }) => name);
    const tables = [...new Set(this.writers().flatMap((server) => this.unvacuumed(server)))];
    const isPartial = this.writers().some(
      ({ name, storage, settings }) =>
        !storage.isSeparated &&
        this.scenario.servers.get(name)!.start.isSteady &&
        this.world.sim.now - warmup < settings.checkpoint_timeout,
    );
    return [
      isPartial &&
        'the run was shorter than checkpoint_timeout, so the intervals may leave out the ' +
          'variation over a checkpoint cycle',
      servers.length > 0 &&
        `the run ended before the first checkpoint of ${listed(servers, 3)}, so the intervals ` +
          'leave out its effect; set `start: {steady: true}` to include it',
      tables.length > 0 &&
        `the run ended before autovacuum first vacuumed ${listed(tables, 3)}, which is likely ` +
          'within `duration`, so the intervals leave out its effect',
    ].filter((each) => each !== false);
  }

  private writers(): Server[] {
    const least = IDLE_WAL_RATE * toSeconds(this.world.sim.now);
    const servers = [...this.world.cluster.instances.values()].map(({ server }) => server);
    return servers.filter(({ inRecovery, wal }) => !inRecovery && wal.bytes > least);
  }

  private withoutCheckpoint(warmup: Nanoseconds): Server[] {
    return this.writers().filter(
      ({ name, index, storage }) =>
        !storage.isSeparated &&
        !this.scenario.servers.get(name)!.start.isSteady &&
        (this.checkpointed.get(index) ?? -1) < warmup,
    );
  }

  /** Returns the tables not vacuumed yet whose dead tuples would reach the threshold in time. */
  private unvacuumed({ settings, storage, autovacuum }: Server): string[] {
    if (!isAutovacuumActive(settings)) return [];
    const growth = this.scenario.duration / this.world.sim.now;
    const { autovacuum_vacuum_threshold: base, autovacuum_vacuum_scale_factor: share } = settings;
    return storage.tables
      .filter((_, i) => autovacuum.statistics[i]?.vacuumedPages === 0)
      .filter(({ heap }) => heap.deadInStatistics * growth > base + share * heap.live)
      .map(({ definition }) => definition.name);
  }
}
