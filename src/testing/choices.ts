/** A source of randomness: a kernel stream, or fast-check's generator. */
export interface Choices {
  /** From `low` to `high`, both included, each equally likely. */
  integer(low: number, high: number): number;
}

/** One of a list that is not empty. */
export function oneOf<T>(choices: Choices, list: readonly T[]): T {
  return list[choices.integer(0, list.length - 1)]!;
}

/** True with probability 1 / `times`. */
export function onceIn(choices: Choices, times: number): boolean {
  return choices.integer(1, times) === 1;
}

/** An integer from `low` to `high`, roughly log-uniform: each power of two is equally likely. */
export function scaled(choices: Choices, low: number, high: number): number {
  let doublings = 0;
  while (low * 2 ** (doublings + 1) <= high) doublings++;
  const least = low * 2 ** choices.integer(0, doublings);
  return choices.integer(Math.ceil(least), Math.min(high, Math.floor(2 * least)));
}

export function shuffled<T>(choices: Choices, list: readonly T[]): T[] {
  const order = [...list];
  for (let i = order.length - 1; i > 0; i--) {
    const j = choices.integer(0, i);
    [order[i], order[j]] = [order[j]!, order[i]!];
  }
  return order;
}
