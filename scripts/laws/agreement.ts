/** Helpers that compare two answers to one question. */

/** Returns the result of a run, and throws if the scenario was refused. */
export function finished(outcome) {
  if ('refused' in outcome) throw new Error(outcome.refused[0].why);
  return outcome;
}

/** Returns a message unless `found` is within `share` of `expected`, plus `slack`. */
export function near(name, found, expected, share, slack = 0): string[] {
  const isNear = Math.abs(found - expected) <= share * expected + slack;
  return isNear ? [] : [`${name} is ${found}, and should be about ${expected}`];
}
