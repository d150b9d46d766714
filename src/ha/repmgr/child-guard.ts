import type { Nanoseconds } from '../../kernel/time.ts';
import type { RepmgrSettings } from './settings.ts';

/**
 * Detects on the primary that standbys have disconnected, and triggers
 * `child_nodes_disconnect_command`, which lets a primary that may have been replaced fence itself
 * (repmgrd-physical.c: execute_child_nodes_disconnect_command).
 */
export class ChildGuard {
  private readonly settings: RepmgrSettings;
  private checkedAt: Nanoseconds = Number.NEGATIVE_INFINITY;
  private attached = 0;
  /** When the most recent missing standby disconnected; null if none is missing. */
  private leftAt: Nanoseconds | null = null;

  constructor(settings: RepmgrSettings) {
    this.settings = settings;
  }

  /** Whether the command should run, given `attached` standbys in pg_stat_replication. */
  isAlone(attached: number, now: Nanoseconds): boolean {
    const { settings } = this;
    if (now - this.checkedAt < settings.child_nodes_check_interval) return false;
    this.checkedAt = now;
    if (attached < this.attached) this.leftAt = now;
    this.attached = attached;
    const needed = Math.max(1, settings.child_nodes_connected_min_count);
    if (attached >= needed) this.leftAt = null;
    if (settings.child_nodes_disconnect_command === 'none' || this.leftAt === null) return false;
    return now - this.leftAt >= settings.child_nodes_disconnect_timeout;
  }
}
