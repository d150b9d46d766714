/** Warns of the settings of one section that the model does not read. */

import type { Effect } from '../../unmodelled/effects.ts';
import { declaring } from '../../unmodelled/effects.ts';
import type { Path } from '../problem.ts';
import type { Context } from './context.ts';

/** More harmless names than this in one section share one warning. */
const MOST_SINGLE_WARNINGS = 3;

interface Ignoring {
  /** Returns the words that follow the count of harmless names, if they share a warning. */
  many(names: readonly string[]): string;
  effectOf(name: string): Effect;
}

/** Warns of each ignored name with its gap or its reason, or once of many harmless ones. */
export function warnOfEach(
  { findings }: Pick<Context, 'findings'>,
  path: Path,
  names: readonly string[],
  { many, effectOf }: Ignoring,
): void {
  const harmless = names.filter((name) => effectOf(name).gap === 'none');
  const isShared = harmless.length > MOST_SINGLE_WARNINGS;
  for (const name of names) {
    const effect = effectOf(name);
    const { gap, ...more } = { ...declaring(effect), atKey: true };
    const at = [...path, name];
    if (effect.gap !== 'none' || !isShared)
      findings.omission('ignored-key', gap, at, whyIgnored(effect), more);
    else if (name === harmless[0]) {
      const why = `${harmless.length} ${many(harmless)}`;
      findings.omission('ignored-key', gap, at, why, { what: path.join('.'), ...more });
    }
  }
}

/** Returns the words that follow the name of a key that is not read. */
export function whyIgnored(effect: Effect): string {
  return effect.gap === 'none'
    ? `is not modelled, and has no effect: ${effect.because}`
    : 'is not modelled, although it affects the real system';
}
