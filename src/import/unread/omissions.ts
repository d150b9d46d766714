/** The gaps that settings and statements leave when an import has to drop them. */
import { effectOfSet } from '../../sql/script/ignored-settings.ts';
import type { Effect } from '../../unmodelled/effects.ts';
import type { Note } from '../notes.ts';
import { outcomesOfSettings } from './deciding-settings.ts';
import type { DeclaredGap, LeftoverKind } from './leftovers.ts';

/** Statements that together take less of the server's time than this leave no gap. */
const NEGLIGIBLE_SHARE = 0.01;

/** Returns the notes without the gaps of known size, if all of those together are negligible. */
export function withoutNegligibleGaps(notes: readonly Note[]): readonly Note[] {
  const total = notes.reduce((sum, { unread }) => sum + (unread?.share ?? 0), 0);
  if (total >= NEGLIGIBLE_SHARE) return notes;
  return notes.map((note) => {
    const { unread, ...plain } = note;
    return unread?.share === undefined ? note : plain;
  });
}

/** Returns the gap of a statement that is left out. `share` is its part of the time, up to 1. */
export function gapOfStatement(share: number): DeclaredGap {
  const what = 'a statement cannot be simulated, and is left out';
  return { kind: 'load', name: 'statement', what, share };
}

/** The leftovers for the gaps of a session's settings. Its statements' time was measured. */
const OF_SESSIONS: Partial<Record<Effect['gap'], LeftoverKind>> = {
  durability: 'commits',
  errors: 'aborts',
  waits: 'locks',
};

/**
 * Returns the kind of gap that a session's setting leaves if no script has it. `name` may be the
 * modes of a transaction, and an unknown `value` is `$1`.
 */
export function kindOfSessionSetting(name: string, value: string): LeftoverKind | 'none' {
  if (/^[A-Z]/.test(name))
    return /SERIALIZABLE|REPEATABLE/.test(name) && !name.includes('READ ONLY') ? 'aborts' : 'none';
  return OF_SESSIONS[effectOfSet(name, value.replace(/^'(.*)'$/s, '$1')).gap] ?? 'none';
}

/** Returns the gap of a key that was removed because the scenario did not run with it. */
export function gapOfKey(path: readonly string[]): DeclaredGap {
  const [section = ''] = path;
  const key = path.join('.');
  const isTuning =
    ['postgresql', 'hardware'].includes(section) && outcomesOfSettings(key).length === 0;
  const kind = section === 'workload' ? 'schema' : isTuning ? 'tuning' : 'hazard';
  return { kind, name: path.at(-1) ?? section, what: `${key} is left out of the scenario` };
}
