import { type Nanoseconds, SECOND } from '../../kernel/time.ts';
import type { Observed } from '../observed.ts';

/** A shorter wait for the storage counts as latency, not as an outage. */
const LEAST = SECOND;

/** An interval in which a log service made none of a primary's commits durable. */
export interface StorageWait {
  readonly server: number;
  readonly since: Nanoseconds;
  /** When WAL became durable or the server stopped being the writer; null if neither happened. */
  readonly until: Nanoseconds | null;
}

/** Records waits of a second or more, on servers with separated storage. */
export class StorageWaits {
  private readonly run: Observed;
  private readonly over: StorageWait[] = [];
  /** Per server, since when a commit has been waiting without progress; null if none waits. */
  private readonly since: (Nanoseconds | null)[];

  constructor(run: Observed) {
    this.run = run;
    this.since = run.instances.map(() => null);
    const isRemote = run.instances.map(({ server }) => Boolean(server.wal.remote));
    if (!isRemote.includes(true)) return;
    const lastCommit = run.instances.map(() => 0);
    const { postgres, faults, instances, clusterOf } = run;
    postgres.committed.observe((at, server, _, lsn) => {
      if (!isRemote[server]) return;
      lastCommit[server] = lsn;
      this.since[server] ??= at;
    });
    postgres.flushed.observe((at, server, lsn) => {
      this.end(server, at);
      if (lsn < lastCommit[server]!) this.since[server] = at;
    });
    postgres.state.observe((at, server) => {
      this.end(server, at);
      lastCommit[server] = 0;
    });
    postgres.promoted.observe((at, successor) => {
      for (const { server } of instances) {
        if (clusterOf[server.index] === clusterOf[successor]) this.end(server.index, at);
      }
    });
    // A server that a fault pauses does not wait for its storage.
    faults.began.observe((at) => {
      for (const { server } of instances) if (server.group.frozen) this.end(server.index, at);
    });
  }

  /** All recorded waits, including those still in progress. */
  get list(): StorageWait[] {
    const { now } = this.run.clock;
    const open = this.since.flatMap((since, server) =>
      since === null || now - since < LEAST ? [] : [{ server, since, until: null }],
    );
    return [...this.over, ...open];
  }

  private end(server: number, until: Nanoseconds): void {
    const since = this.since[server] ?? null;
    if (since !== null && until - since >= LEAST) this.over.push({ server, since, until });
    this.since[server] = null;
  }
}
