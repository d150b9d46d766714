/** Selects claims by id, scenario and word, before anything is simulated. */

/** The parts of a claim that a search looks at. */
export interface Searchable {
  readonly id: string;
  readonly scenario: string;
  readonly says: string;
  readonly source: string;
  readonly fact?: string | undefined;
}

/** The form of the bundled ids. D24 is an id even if no claim has it, and never finds D240. */
const NUMBERED_ID = /^[cdx]\d+$/;

/**
 * Returns a test for the search terms, which ignore case. A term is an id or a scenario's name if
 * one of the `known` claims has it, and otherwise a word. A claim must have one of the ids, be in
 * one of the scenarios and contain all words. The id D140 also selects D140-crash.
 */
export function filterFor(
  terms: readonly string[],
  known: readonly Searchable[],
): (claim: Searchable) => boolean {
  const ids: string[] = [];
  const scenarios: string[] = [];
  const words: string[] = [];
  for (const term of terms.map((each) => each.toLowerCase())) {
    const isId = NUMBERED_ID.test(term) || known.some((claim) => hasId(claim, term));
    if (isId) ids.push(term);
    else if (known.some(({ scenario }) => scenario.toLowerCase() === term)) scenarios.push(term);
    else words.push(term);
  }
  return (claim) => {
    const { id, scenario, says, source, fact = '' } = claim;
    const text = [id, scenario, says, source, fact].join('\n').toLowerCase();
    return (
      (ids.length === 0 || ids.some((each) => hasId(claim, each))) &&
      (scenarios.length === 0 || scenarios.includes(scenario.toLowerCase())) &&
      words.every((word) => text.includes(word))
    );
  };
}

function hasId({ id }: Searchable, term: string): boolean {
  return `${id.toLowerCase()}-`.startsWith(`${term}-`);
}
