/** Chooses the text that is shown under a search result. */
import { definedNames, type Passage, termsOf } from './model.ts';
import { termOf } from './words.ts';

export interface Piece {
  readonly text: string;
  readonly isMatch: boolean;
}

/** The characters of an excerpt, and those before its first match. */
const [LENGTH, LEAD] = [170, 50];

/** Returns the row that defines a term, or else the first passage with the most of the terms. */
export function bestPassage(
  passages: readonly Passage[],
  terms: readonly string[],
): Passage | undefined {
  const scores = passages.map(({ text, defines = '' }) => {
    const names = definedNames(defines).map(termOf);
    const own = termsOf(text);
    const scoreOf = (term: string) => (names.includes(term) ? 1.5 : Number(own.includes(term)));
    return terms.reduce((sum, term) => sum + scoreOf(term), 0);
  });
  return passages[scores.indexOf(Math.max(...scores))];
}

/** Returns the whole words around the first of the terms, with the terms marked. */
export function excerptOf(text: string, terms: readonly string[]): Piece[] {
  const patterns = terms.map(RegExp.escape);
  const pattern = new RegExp(`((?<![a-z0-9])(?:${patterns.join('|')})[a-z]{0,4}(?![a-z]))`, 'i');
  const first = text.search(pattern);
  const start = first > LENGTH - LEAD ? text.lastIndexOf(' ', first - LEAD) + 1 : 0;
  const end = text.indexOf(' ', start + LENGTH);
  const kept = end < 0 ? text.slice(start) : `${text.slice(start, end)} …`;
  const shown = start > 0 ? `… ${kept}` : kept;
  return shown.split(pattern).map((part, i) => ({ text: part, isMatch: i % 2 === 1 }));
}
