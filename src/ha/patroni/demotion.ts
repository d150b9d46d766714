import { type Nanoseconds, SECOND } from '../../kernel/time.ts';
import type { DemoteMode } from './decision.ts';

/**
 * The steps of a demotion mode, in order: checkpoint (optional), stop, release the key and wait for
 * a new leader (optional), restart as a standby. Divergence from the leader is checked before the
 * restart. Source: patroni/ha.py:demote.
 */
export interface Demotion {
  /** CHECKPOINT before the stop, so that the shutdown checkpoint is short. */
  readonly checkpoint: boolean;
  /** Fast writes a shutdown checkpoint and sends it to the standbys; immediate does neither. */
  readonly stop: 'fast' | 'immediate';
  /** Delete the leader key once Postgres is down. */
  readonly release: boolean;
  /** Time allowed for another member to take the released key before it is reread. */
  readonly waitAfterRelease: Nanoseconds;
  /** Start without an upstream, because the leader cannot be read from the DCS. */
  readonly offline: boolean;
  /** The whole demotion is asynchronous, and the loop keeps renewing the leader key. */
  readonly besideLoop: boolean;
  /** Only the restart is asynchronous. If false, it is skipped when a rewind is needed first. */
  readonly startBesideLoop: boolean;
}

/** ha.py:demote's table. */
export const DEMOTIONS: Readonly<Record<DemoteMode, Demotion>> = {
  offline: {
    checkpoint: false,
    stop: 'fast',
    release: false,
    waitAfterRelease: 0,
    offline: true,
    besideLoop: false,
    startBesideLoop: false,
  },
  graceful: {
    checkpoint: true,
    stop: 'fast',
    release: true,
    waitAfterRelease: 2 * SECOND,
    offline: false,
    besideLoop: true,
    startBesideLoop: false,
  },
  immediate: {
    checkpoint: false,
    stop: 'immediate',
    release: true,
    waitAfterRelease: 2 * SECOND,
    offline: false,
    besideLoop: false,
    startBesideLoop: true,
  },
  'immediate-nolock': {
    checkpoint: false,
    stop: 'immediate',
    release: false,
    waitAfterRelease: 0,
    offline: false,
    besideLoop: false,
    startBesideLoop: true,
  },
};
