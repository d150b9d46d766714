import type { Observed, ObservedServer, ObservedTable } from '../observed.ts';
import { Breaches, type Law } from './law.ts';

/** Whoever looked at a page of shared buffers found it, read it, or made it. */
export function hitsAndMissesAreAccesses({ instances }: Observed): Law {
  return {
    broken: () =>
      instances.flatMap(({ server: { name, storage } }) => {
        const { pool, sampled } = storage;
        const { hits, reads, extensions, accesses } = pool;
        if (sampled !== null || hits + reads + extensions === accesses) return [];
        return [
          `hits + misses = accesses: ${name} has ${hits} hits, ${reads} reads and ` +
            `${extensions} new pages for ${accesses} accesses`,
        ];
      }),
  };
}

/** Row versions are live, dead or removed, and those on the pages are as many as in all. */
export function versionsAddUp({ instances }: Observed): Law {
  const tables = () => new Set(instances.flatMap(({ server }) => server.storage.tables));
  return {
    broken: () =>
      [...tables()].flatMap(({ definition: { name }, heap }) => {
        const { inserted, live, dead, removed } = heap;
        const pages = heap.changed.census();
        const isWhole = inserted === live + dead + removed;
        if (isWhole && pages.live === live && pages.dead === dead) return [];
        return [
          `inserted = live + dead + removed: of ${inserted} row versions of ${name}, ${live} ` +
            `are live, ${dead} dead and ${removed} removed; its pages hold ${pages.live} live ` +
            `and ${pages.dead} dead`,
        ];
      }),
  };
}

/**
 * No row version is removed that a snapshot may see: its end is older than all that the
 * snapshot’s owner may still take for running. Looked for from the snapshots, not from the horizon.
 * The servers of a cluster share their rows here, so nothing can be said of one that has had two
 * primaries at a time.
 */
export class NothingVisibleIsRemoved implements Law {
  private readonly run: Observed;
  private readonly breaches = new Breaches();
  /** Clusters that have had two primaries at a time. */
  private readonly divided = new Set<number>();

  constructor(run: Observed) {
    this.run = run;
    const { postgres, instances, clusterOf } = run;
    postgres.state.observe((_, changed) => {
      const cluster = clusterOf[changed]!;
      const primaries = instances.filter(({ server: { index, state } }) => {
        return clusterOf[index] === cluster && state === 'primary';
      });
      if (primaries.length > 1) this.divided.add(cluster);
    });
  }

  look(): void {
    const { instances, clusterOf } = this.run;
    for (const { server } of instances) {
      if (server.state !== 'primary' || this.divided.has(clusterOf[server.index]!)) continue;
      this.lookAt(server, newestRemoved(server.storage.tables));
    }
  }

  broken(): string[] {
    this.look();
    return this.breaches.sentences();
  }

  /** Snapshots from its time as a standby are in the care of recovery conflicts. */
  private lookAt({ name, backends, stateSince }: ObservedServer, removed: number): void {
    for (const { proc } of backends) {
      const { executing, hasTransactionSnapshot, snapshot, oldestSeen } = proc.entry;
      const sees = (executing || hasTransactionSnapshot) && oldestSeen.since > stateSince;
      if (!sees || snapshot.xmin > removed) continue;
      this.breaches.add(this.run.clock.now, name, () => {
        const seen =
          `a snapshot on ${name} sees row versions deleted by transactions ${snapshot.xmin} ` +
          'and later';
        return `nothing visible is removed: ${seen}, but rows deleted by ${removed} are gone`;
      });
    }
  }
}

function newestRemoved(tables: readonly ObservedTable[]): number {
  let newest = 0;
  for (const { heap } of tables) newest = Math.max(newest, heap.newestRemovedXid);
  return newest;
}
