import type { Nanoseconds } from '../../kernel/time.ts';
import type { Lsn } from '../../postgres/lsn.ts';

/**
 * The states of a node (docs/failover-state-machine.rst), without those of nodes that come, go or
 * are under maintenance: init, single, wait_standby, join_primary, apply_settings, dropped,
 * *_maintenance.
 */
export const STATES = [
  'primary',
  'wait_primary',
  'draining',
  'demote_timeout',
  'demoted',
  'catchingup',
  'secondary',
  'prepare_promotion',
  'stop_replication',
  'report_lsn',
  'fast_forward',
  'join_secondary',
] as const;

export type State = (typeof STATES)[number];

/** A row of the monitor's table pgautofailover.node. */
export interface NodeRecord {
  readonly name: string;
  readonly candidatePriority: number;
  readonly replicationQuorum: boolean;
  /** The state that the node last reported, and the one that the monitor assigned. */
  readonly reported: State;
  readonly goal: State;
  readonly isRunning: boolean;
  readonly lsn: Lsn;
  readonly timeline: number;
  readonly reportedAt: Nanoseconds;
  /** When either state last changed. */
  readonly changedAt: Nanoseconds;
  readonly health: 'unknown' | 'good' | 'bad';
  readonly healthCheckedAt: Nanoseconds;
  /** When a node in the state primary lost its last standby; null if it has one. */
  readonly stalledSince: Nanoseconds | null;
}

type Node = Pick<NodeRecord, 'reported' | 'goal'>;

/** Whether the node has reached its goal and that goal is one of `states`. */
export function isStable(node: Node | null, ...states: readonly State[]): boolean {
  return node !== null && node.reported === node.goal && states.includes(node.goal);
}

export function takesWrites(state: State): boolean {
  return state === 'primary' || state === 'wait_primary';
}

/** Whether the node is a primary with no pending transition. */
export function leads(node: Node | null): boolean {
  return isStable(node, 'primary', 'wait_primary');
}

/** Whether a state belongs to a primary, including one being demoted. */
export function isOfPrimary(state: State): boolean {
  return takesWrites(state) || state === 'draining' || state === 'demote_timeout';
}

/** A former primary that is to stop (IsBeingDemotedPrimary). */
export function isBeingDemoted({ reported, goal }: Node): boolean {
  return isOfPrimary(reported) && (goal === 'draining' || goal === 'demote_timeout');
}

/** A former primary that has stopped, or is taken for dead (IsDemotedPrimary). */
export function isDemoted({ reported, goal }: Node): boolean {
  return goal === 'demoted' && (isOfPrimary(reported) || reported === 'demoted');
}

/** Whether the node is between being elected and accepting writes (IsBeingPromoted). */
export function isBeingPromoted({ reported, goal }: Node): boolean {
  switch (reported) {
    case 'report_lsn':
    case 'fast_forward':
      return goal === 'fast_forward' || goal === 'prepare_promotion';
    case 'prepare_promotion':
      return goal === reported || goal === 'stop_replication' || goal === 'wait_primary';
    case 'stop_replication':
      return goal === reported || goal === 'wait_primary';
    default:
      return false;
  }
}

/** Whether other nodes can follow this one (CandidateNodeIsReadyToStreamWAL). */
export function canBeFollowed({ reported, goal }: Node): boolean {
  switch (reported) {
    case 'prepare_promotion':
    case 'stop_replication':
      return goal === 'stop_replication' || goal === 'wait_primary';
    case 'wait_primary':
      return takesWrites(goal);
    case 'primary':
      return goal === 'primary';
    default:
      return false;
  }
}

/** A failover is in progress while this holds for any node (IsParticipatingInPromotion). */
export function takesPartInFailover(node: Node): boolean {
  const states: readonly State[] = ['report_lsn', 'join_secondary'];
  return isBeingPromoted(node) || states.includes(node.reported) || states.includes(node.goal);
}
