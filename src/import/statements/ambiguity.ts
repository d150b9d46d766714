/** Finds the transactions that total counts leave open, and that a sample would settle. */
import { isSame } from './call-counts.ts';
import type { Counted, Evidence, Group } from './grouping.ts';

/**
 * The groups with a loop or an optional part, with the count of another group, or with a block that
 * no counter confirms. Sampled groups are not among them.
 */
export function ambiguousGroups<S extends Counted>(
  groups: readonly Group<S>[],
  { begins, transactions }: Evidence,
): Group<S>[] {
  const isUnconfirmed = begins === null && transactions === null;
  return groups.filter(
    (group) =>
      group.members.some(({ statement }) => statement.intervals === undefined) &&
      ((isUnconfirmed && group.isExplicit) ||
        group.members.some(({ repeats }) => repeats !== 1) ||
        groups.some((other) => other !== group && isSame(other.count, group.count))),
  );
}
