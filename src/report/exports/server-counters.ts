/** The statistics that postgres_exporter reads and that the model's servers do not keep. */
import type { Nanoseconds } from '../../kernel/time.ts';
import { TimedPositions } from '../../measure/metrics/replication/timed-positions.ts';
import type { Observed } from '../../measure/observed.ts';
import type { Executor } from '../../postgres/executor/executor.ts';
import { CONFLICT_REASONS } from '../../postgres/protocol/recovery-conflict.ts';
import type { Statement } from '../../postgres/protocol/statement.ts';
import type { StatementProbe } from '../../postgres/protocol/statement-meter.ts';

export interface Counters {
  commits: number;
  rollbacks: number;
  /** In the order of `CONFLICT_REASONS`. */
  conflicts: number[];
  /** pg_last_xact_replay_timestamp(); null before the first replayed commit. */
  lastReplayedAt: Nanoseconds | null;
}

export class ServerCounters implements StatementProbe {
  /** By server index. */
  readonly servers: Counters[];
  private readonly run: Observed;
  /** The backends whose running statement began in an aborted transaction. */
  private readonly aborted = new Set<Executor>();
  /** Per branch, the commits that some server has yet to replay. */
  private readonly commits = new Map<number, TimedPositions>();

  constructor(run: Observed) {
    this.run = run;
    this.servers = run.instances.map(() => {
      const conflicts = CONFLICT_REASONS.map(() => 0);
      return { commits: 0, rollbacks: 0, conflicts, lastReplayedAt: null };
    });
    const { postgres } = run;
    postgres.statementProbes.push(this);
    postgres.recoveryConflict.observe((_, server, reason) => {
      this.servers[server]!.conflicts[reason]!++;
    });
    postgres.committed.observe((at, _, branch, lsn) => {
      if (!this.commits.has(branch)) this.commits.set(branch, new TimedPositions());
      const log = this.commits.get(branch)!;
      if (log.newestLsn >= lsn) log.dropBeyond(lsn - 1); // a crash lost unflushed commits
      log.push(lsn, at);
    });
  }

  begin(executor: Executor): void {
    if (executor.transaction.isAborted) this.aborted.add(executor);
  }

  end(executor: Executor, { verb }: Statement, succeeded: boolean): void {
    const wasAborted = this.aborted.delete(executor);
    if (executor.transaction.inBlock) return;
    const counters = this.servers[executor.server.index]!;
    if (succeeded && !wasAborted && verb !== 'rollback') counters.commits++;
    else counters.rollbacks++;
  }

  /** Updates `lastReplayedAt`, and discards the commits that every standby has replayed. */
  followReplay(): void {
    for (const [branch, log] of this.commits) {
      let needed = log.end;
      for (const { server, replay } of this.run.instances) {
        if (server.state === 'primary' || server.wal.branch.index !== branch) continue;
        let next = log.first;
        while (next < log.end && log.lsnOf(next) <= replay.position.value) next++;
        if (next > log.first) this.servers[server.index]!.lastReplayedAt = log.atOf(next - 1);
        if (server.state === 'hot standby') needed = Math.min(needed, next);
        else needed = Math.min(needed, Math.max(next, log.end - MOST_KEPT_WHILE_DOWN));
      }
      log.dropBefore(needed);
    }
  }
}

/** Bounds the memory for a server that may never return. */
const MOST_KEPT_WHILE_DOWN = 1_000_000;
