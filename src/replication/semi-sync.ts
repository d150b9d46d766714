/**
 * MySQL's semi-synchronous replication, for comparison (semisync_source.cc; MySQL manual,
 * "Semisynchronous Replication"). Only the commit rule changes and the rest of the server stays
 * Postgres, so any difference in results comes from the rule.
 *
 * A commit waits until enough replicas have written it to their relay log, without flushing it
 * (sync_relay_log). After one commit has waited for rpl_semi_sync_source_timeout, replication
 * silently becomes asynchronous for all sessions until the replicas catch up. AFTER_SYNC waits
 * before the change is visible; with AFTER_COMMIT it is already visible and only its client waits.
 * Left out: replicas without the plugin. rpl_semi_sync_source_wait_no_replica is always ON.
 */
import { type Nanoseconds, type Process, type Simulation, Watermark } from '../kernel/index.ts';
import type { Lsn } from '../postgres/lsn.ts';
import type { Server, SynchronousReplication } from '../postgres/server.ts';
import type { Candidate } from './sync-rep.ts';

export interface SemiSyncSettings {
  readonly rpl_semi_sync_source_timeout: Nanoseconds;
  readonly rpl_semi_sync_source_wait_for_replica_count: number;
  readonly rpl_semi_sync_source_wait_point: 'AFTER_SYNC' | 'AFTER_COMMIT';
}

interface Waiting {
  readonly lsn: Lsn;
  readonly until: Nanoseconds;
}

export class SemiSync implements SynchronousReplication {
  readonly isAfterCommit: boolean;
  /** Rpl_semi_sync_source_status */
  isOn = true;
  private received: Watermark;
  private lastCommit: Lsn = 0;
  /** Oldest first. */
  private waiting: Waiting[] = [];
  private readonly sim: Simulation;
  private readonly server: Server;
  private readonly settings: SemiSyncSettings;
  private readonly replicas: () => readonly Candidate[];

  constructor(server: Server, settings: SemiSyncSettings, replicas: () => readonly Candidate[]) {
    this.sim = server.context.sim;
    this.server = server;
    this.settings = settings;
    this.replicas = replicas;
    this.isAfterCommit = settings.rpl_semi_sync_source_wait_point === 'AFTER_COMMIT';
    this.received = new Watermark(this.sim);
  }

  below(_: string, lsn: Lsn): boolean {
    this.lastCommit = Math.max(this.lastCommit, lsn);
    if (!this.isOn || !this.received.below(lsn)) return false;
    const until = this.sim.now + this.settings.rpl_semi_sync_source_timeout;
    if (this.waiting.push({ lsn, until }) === 1) {
      this.server.host.spawn(this.watch(), this.server.group);
    }
    return true;
  }

  /** Always true, as MySQL gives no warning. Counts Rpl_semi_sync_source_yes_tx. */
  reached(_: string, lsn: Lsn): boolean {
    const { context, index } = this.server;
    context.events.semiSync.emit(index, lsn <= this.received.value ? 1 : 0);
    return true;
  }

  /** Releases commits after a replica's reply. */
  release(): void {
    const received = this.replicas()
      .map(({ write }) => write)
      .sort((a, b) => b - a);
    const lsn = received[this.settings.rpl_semi_sync_source_wait_for_replica_count - 1] ?? 0;
    this.received.advance(lsn);
    if (!this.isOn && lsn >= this.lastCommit) this.switchTo(true);
  }

  reset(): void {
    this.received = new Watermark(this.sim);
    this.waiting = [];
    this.lastCommit = 0;
    this.isOn = true;
  }

  /** Enforces the timeout for the oldest waiting commit. */
  private *watch(): Process {
    const { waiting, sim } = this;
    for (let first = waiting[0]; first !== undefined; first = waiting[0]) {
      if (this.received.value < first.lsn) {
        yield sim.holdUntil(first.until);
        if (this.isOn && this.received.value < first.lsn) this.switchTo(false);
      }
      waiting.shift();
    }
  }

  private switchTo(isOn: boolean): void {
    this.isOn = isOn;
    const { name } = this.server;
    const text = `semi-synchronous replication switched ${isOn ? 'ON' : 'OFF'}`;
    this.sim.trace.note('replication', `${name}: ${text}`);
    if (!isOn) this.received.abandon();
  }
}
