import { type Nanoseconds, SECOND } from '../../kernel/time.ts';
import type { AutoFailoverSettings } from './settings.ts';
import type { NodeRecord } from './states.ts';

/**
 * Node health, from the monitor's checks and the keepers' reports. `isHealthy` and `isUnhealthy`
 * are not opposites: a node that has been silent for a few seconds is neither.
 *
 * Source: monitor/node_metadata.c: NodeIsHealthy, NodeIsUnhealthy, NodeIsReporting,
 * NodeIsDrainTimeExpired, NodeIsWaitPrimaryPresumedDead.
 */
export interface Clock {
  readonly now: Nanoseconds;
  readonly settings: AutoFailoverSettings;
  /** When the monitor started; minus infinity if before the run. */
  readonly startedAt: Nanoseconds;
}

/** How often keepers report. */
const REPORT_PERIOD = SECOND;

export function isHealthy(node: NodeRecord | null, { now }: Clock): boolean {
  if (node === null) return false;
  const isNewer = node.healthCheckedAt < node.reportedAt && now - node.reportedAt <= REPORT_PERIOD;
  if (node.health === 'bad' && !isNewer) return false;
  return node.isRunning;
}

export function isUnhealthy(node: NodeRecord | null, clock: Clock): boolean {
  if (node === null || !node.isRunning) return true;
  const { now, startedAt, settings } = clock;
  const isGracious = now - startedAt <= settings.startup_grace_period;
  return !isReporting(node, clock) && node.health === 'bad' && !isGracious;
}

export function isReporting(node: NodeRecord, { now, settings }: Clock): boolean {
  return now - node.reportedAt <= settings.node_considered_unhealthy_timeout;
}

/** Whether primary_demote_timeout has passed since the node was told to stop. */
export function hadTimeToStop(node: NodeRecord | null, { now, settings }: Clock): boolean {
  if (node?.goal !== 'demote_timeout') return false;
  return now - node.changedAt > settings.primary_demote_timeout;
}

/** Whether two nodes' reported LSNs differ by at most `bytes`. True if `b` is null. */
export function isWithin(a: NodeRecord, b: NodeRecord | null, bytes: number): boolean {
  return b === null || Math.abs(a.lsn - b.lsn) <= bytes;
}
