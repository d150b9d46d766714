import type { Observed } from '../observed.ts';
import { Breaches, type ConsistencyCheck } from './law.ts';

/**
 * Checks that all WAL on a timeline comes from one server. Two servers writing the same timeline
 * would mistake each other's WAL for their own, and pg_rewind could not find the divergence.
 */
export class OneWriterPerTimeline implements ConsistencyCheck {
  private readonly breaches = new Breaches();

  constructor({ postgres, instances }: Observed) {
    postgres.flushed.observe((at, index) => {
      const { name, wal } = instances[index]!.server;
      const { server: owner, timeline } = wal.branch;
      if (name === owner) return;
      const text = () => `one writer per timeline: ${name} writes timeline ${timeline} of ${owner}`;
      this.breaches.add(at, name, text);
    });
  }

  broken(): string[] {
    return this.breaches.sentences();
  }
}
