import { type Behaviour, CHANGES } from '../../ha/patroni/versions.ts';
import type { PatroniSettings } from '../../ha/patroni-settings.ts';
import { adjustTimings } from '../../ha/patroni-settings.ts';
import type { Path } from '../problem.ts';
import type { Context } from './context.ts';

/** Tags that only newer Patroni versions support. */
const TAGS = [
  ['failover_priority', 'hasFailoverPriority'],
  ['sync_priority', 'hasSyncPriority'],
] as const;

/**
 * Returns the effective settings for a Patroni version. Adjusts the three timing settings if that
 * version does, and ignores newer settings with a warning.
 */
export function settingsOf(
  context: Context,
  behaviour: Behaviour,
  given: PatroniSettings,
): PatroniSettings {
  const settings = { ...given };
  if (behaviour.adjustsTimings) {
    const { timing, notes } = adjustTimings(given);
    for (const { name, why } of notes) context.findings.warning(['patroni', name], why);
    Object.assign(settings, timing);
  }
  if (!behaviour.hasQuorumCommit && given.synchronous_mode === 'quorum') {
    settings.synchronous_mode = 'off';
    later(context, ['patroni', 'synchronous_mode'], 'hasQuorumCommit', 'it is treated as off');
  }
  if (!behaviour.hasRaceBackoff && given.primary_race_backoff > 0) {
    settings.primary_race_backoff = 0;
    later(context, ['patroni', 'primary_race_backoff'], 'hasRaceBackoff');
  }
  for (const [server, { tags }] of Object.entries(context.file.servers ?? {})) {
    for (const [tag, change] of TAGS) {
      if (tags?.[tag] === undefined || behaviour[change]) continue;
      later(context, ['servers', server, 'tags', tag], change);
    }
  }
  return settings;
}

function later(
  context: Context,
  path: Path,
  change: keyof typeof CHANGES,
  effect = 'it is ignored',
): void {
  const [since] = CHANGES[change].since;
  const why = `requires Patroni ${since}; in this version ${effect}`;
  context.findings.warning(path, why, { atKey: true });
}
