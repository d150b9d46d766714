import type { Nanoseconds } from '../../kernel/time.ts';
import type { PatroniSettings } from '../patroni-settings.ts';

/** Values that Patroni derives from its settings (patroni/global_config.py). */

/** 1 in strict mode, else 0. With fewer synchronous standbys than this, commits block. */
export function minimumSynchronousNodes(settings: PatroniSettings): number {
  return settings.synchronous_mode_strict ? 1 : 0;
}

/** `synchronous_node_count`, at least 1 in the strict mode. */
export function wantedSynchronousNodes(settings: PatroniSettings): number {
  return Math.max(settings.synchronous_node_count, minimumSynchronousNodes(settings));
}

/** `primary_stop_timeout` where it applies, else null (ha.py:primary_stop_timeout). */
export function primaryStopTimeout(settings: PatroniSettings): Nanoseconds | null {
  const applies = settings.primary_stop_timeout > 0 && settings.synchronous_mode !== 'off';
  return applies ? settings.primary_stop_timeout : null;
}
