/** The states in which the runs of a study start (src/run/START.md). */

import { entriesAt, mapAt, remove, type Values } from '../../components/wiring/values.ts';
import { valueOfKey } from '../../scenario/assumptions/stored.ts';
import type { PreparedRun, Shortcut } from '../experiments/experiment.ts';

/**
 * Starts the servers as after a long time under their load: with warm caches, and with
 * no burst credits beyond those that they earn. `keepsCredits` leaves the credits as they are if
 * the scenario states them.
 */
export function warmStart(keepsCredits: boolean): Shortcut {
  return {
    name: 'warm start',
    edit(values) {
      removeFromStarts(values, 'buffers', 'os_cache');
      if (!keepsCredits || !('burst_credits' in mapAt(values, 'start'))) spendCredits(values);
    },
  };
}

/**
 * Lets sessions with a route connect during the warm-up. Otherwise each would connect to a server
 * in its first transaction there, and in a short run those are enough to set the p99.
 */
export const OPEN_CONNECTIONS: Shortcut = { name: 'open connections', opensConnections: true };

export function spendCredits(values: Values): void {
  removeFromStarts(values, 'burst_credits');
  mapAt(values, 'start')['burst_credits'] = 'empty';
}

/** Starts the servers with small, empty caches, which take no time to prepare. */
export function startCold(values: Values): void {
  for (const [, server] of entriesAt(values, 'servers')) remove(server, 'start');
  values['start'] = { buffers: 'cold', os_cache: 'cold' };
  mapAt(values, 'simulation')['buffer_sample'] = '16MB';
}

/**
 * Returns the shortcut that simulates `size` of the shared buffers, since filling large caches page
 * by page takes longer than a short run. Returns none if the user has chosen a sample.
 */
export function bufferSample({ values, shortcuts = [] }: PreparedRun, size: string): Shortcut[] {
  const name = 'buffer sample';
  const isSet = valueOfKey(values, 'simulation.buffer_sample') !== undefined;
  if (isSet && shortcuts.every((each) => each.name !== name)) return [];
  return [{ name, changes: { 'simulation.buffer_sample': size } }];
}

/** Removes keys from the `start` of the scenario and of each server. */
export function removeFromStarts(values: Values, ...keys: string[]): void {
  for (const owner of [values, ...entriesAt(values, 'servers').map(([, server]) => server)])
    remove((owner['start'] ?? {}) as Values, ...keys);
}
