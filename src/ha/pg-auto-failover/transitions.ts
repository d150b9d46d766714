import type { State } from './states.ts';

/**
 * The action that takes a keeper from one state to another (pg_autoctl/fsm.c: KeeperFSM). A failed
 * transition is retried in the next round of the keeper's loop.
 */
export type Action =
  | 'nothing'
  | 'stop'
  | 'start'
  /** Commits stop waiting for standbys. */
  | 'disable synchronous replication'
  /** Completes once a quorum standby has caught up. */
  | 'enable synchronous replication'
  /** Uses pg_rewind, or else a new base backup. */
  | 'rejoin'
  | 'follow the primary'
  /** Promotes without allowing writes yet. */
  | 'promote read-only'
  | 'accept writes'
  | 'promote'
  /** Restarts as a standby with no upstream, so that its LSN stops advancing. */
  | 'stand alone'
  | 'fetch missing WAL';

interface Transition {
  readonly from: readonly State[];
  readonly to: State;
  readonly action: Action;
}

const TRANSITIONS: readonly Transition[] = [
  { from: ['primary'], to: 'wait_primary', action: 'disable synchronous replication' },
  { from: ['wait_primary'], to: 'primary', action: 'enable synchronous replication' },
  { from: ['demote_timeout'], to: 'primary', action: 'start' },
  { from: ['demoted'], to: 'catchingup', action: 'rejoin' },
  { from: ['secondary'], to: 'catchingup', action: 'follow the primary' },
  { from: ['catchingup'], to: 'secondary', action: 'nothing' },
  {
    from: ['secondary', 'catchingup', 'report_lsn', 'fast_forward'],
    to: 'prepare_promotion',
    action: 'nothing',
  },
  { from: ['prepare_promotion'], to: 'stop_replication', action: 'promote read-only' },
  { from: ['stop_replication'], to: 'wait_primary', action: 'accept writes' },
  { from: ['prepare_promotion'], to: 'wait_primary', action: 'promote' },
  { from: ['report_lsn'], to: 'fast_forward', action: 'fetch missing WAL' },
  { from: ['report_lsn'], to: 'join_secondary', action: 'stop' },
  { from: ['report_lsn', 'join_secondary'], to: 'secondary', action: 'rejoin' },
];

const STOPPED: readonly State[] = ['draining', 'demote_timeout', 'demoted'];
const LEADING: readonly State[] = ['primary', 'wait_primary'];

/** Null if the transition is invalid. Any node can stop; any non-primary can report its LSN. */
export function actionOf(from: State, to: State): Action | null {
  if (STOPPED.includes(to)) return 'stop';
  if (to === 'report_lsn') return LEADING.includes(from) ? null : 'stand alone';
  return TRANSITIONS.find((each) => each.to === to && each.from.includes(from))?.action ?? null;
}

/**
 * Whether Postgres must match the current state before the transition. Not required if either state
 * stops it, or for a secondary, which may be given another upstream
 * (keeper_should_ensure_current_state_before_transition).
 */
export function needsOrderFirst(from: State, to: State): boolean {
  return !STOPPED.includes(to) && !STOPPED.includes(from) && from !== 'secondary';
}

/** The role in which Postgres runs in a state, or `stopped`. */
export function roleIn(state: State): 'primary' | 'standby' | 'stopped' {
  if (LEADING.includes(state) || state === 'stop_replication') return 'primary';
  return STOPPED.includes(state) || state === 'join_secondary' ? 'stopped' : 'standby';
}
