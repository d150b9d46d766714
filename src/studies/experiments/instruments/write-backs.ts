/** Records the bursts in which a twin's page caches are written back, at their full-scale size. */
import { PAGE_BYTES } from '../../../hardware/sizes.ts';
import type { World } from '../../../run/build/world.ts';
import { waitsFor } from '../../../run/bursts/unseen-stalls.ts';
import { sum } from '../../../run/write-back.ts';

/** What the kernel's flusher, or a checkpoint's fsync of one file, writes without a pause. */
export interface WriteBackBurst {
  readonly requests: number;
  readonly bytes: number;
  /** The most bytes that are in the disk's queue together. */
  readonly queuedBytes: number;
}

export interface DiskActivity {
  readonly server: string;
  readonly bursts: readonly WriteBackBurst[];
  readonly reads: number;
  /** The WAL files that were created, and not recycled. */
  readonly newWalFiles: number;
  /** Whether the server is a primary, or a standby for which commits wait. */
  readonly delaysCommits: boolean;
}

/** Starts to observe the servers. Call the returned function at the end of the run. */
export function observeWriteBacks(world: World, factor: number): () => DiskActivity[] {
  const servers = [...world.cluster.instances.values()].map(({ server }) => server);
  // The servers of one host share its cache.
  const byCache = new Map(servers.map(({ storage }) => [storage.cache, [] as WriteBackBurst[]]));
  for (const { storage, host } of servers) {
    const queued = Math.ceil(host.disk.spec.queueDepth / factor);
    storage.cache.onWriteBack = (requests) => {
      if (requests.length === 0 || world.sim.now < world.observed.warmup) return;
      const bytesOf = (some: typeof requests): number =>
        factor * PAGE_BYTES * sum(some, ({ pages }) => pages);
      let queuedBytes = 0;
      for (let at = 0; at < requests.length; at += queued)
        queuedBytes = Math.max(queuedBytes, bytesOf(requests.slice(at, at + queued)));
      const burst = { requests: factor * requests.length, bytes: bytesOf(requests), queuedBytes };
      byCache.get(storage.cache)!.push(burst);
    };
  }
  return () =>
    servers.map((server) => ({
      server: server.name,
      bursts: byCache.get(server.storage.cache) ?? [],
      reads: factor * server.host.disk.reads,
      newWalFiles: server.wal.segments.created,
      delaysCommits: !server.inRecovery || servers.some((each) => waitsFor(world, each, server)),
    }));
}
