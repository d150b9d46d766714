/** Prints the warnings of a search or a drill, the most serious first. */

import type { Warning } from '../../measure/warnings.ts';
import { withoutAssumed } from '../assumptions.ts';
import { type Note, selectWarnings, warningCount } from '../warnings.ts';
import { type Style, wrap } from './style.ts';

/** Each of these qualifies a study's answer: a guessed load or host, or a doubtful requirement. */
const NEVER_COUNTED: readonly Warning['code'][] = [
  'assumed-value',
  'undecided',
  'within-noise',
  'within-error',
  'missed-expectation',
  'unconfirmed',
];

export function studyWarningLines(all: readonly Note[], style: Style, isFull: boolean): string[] {
  return rankedTexts(withoutAssumed(all), ({ code }) => isFull || NEVER_COUNTED.includes(code))
    .flatMap((text) => wrap(text, style.width, 2))
    .map(style.doubtful);
}

/** Returns the warnings by rank, and then a count of the minor ones that `isKept` rejects. */
export function rankedTexts(all: readonly Note[], isKept: (minor: Note) => boolean): string[] {
  const { shown, rest } = selectWarnings(all);
  const hidden = rest.filter((each) => !isKept(each));
  return [
    ...[...shown, ...rest.filter(isKept)].map(({ text }) => `warning: ${text}`),
    ...(hidden.length > 0 ? [`${warningCount(hidden)}; see --verbose`] : []),
  ];
}
