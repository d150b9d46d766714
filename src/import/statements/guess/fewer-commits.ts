/**
 * Joins guessed transactions while they commit more often than the server did. This happens when
 * statements keep step only loosely, as when each transaction picks one of several tables.
 */
import type { SchemaOutline } from '../../table-outline.ts';
import { MAX_REPEATS } from '../call-counts.ts';
import type { Counted, Evidence, Group } from '../grouping.ts';
import { exceedsCommits, exceedsWriting, largestBlock } from '../roles.ts';
import { keysOf } from '../statement-keys.ts';
import { writingCommitsOf } from '../writing-commits.ts';
import { commitsOf, sizeOf, writes } from './pieces.ts';

/**
 * Writes are joined first, since their commits are flushed. Each goes to the smallest block, and
 * none grows beyond `largestBlock`.
 */
export function withFewerCommits<S extends Counted>(
  all: readonly Group<S>[],
  evidence: Evidence,
  schema: SchemaOutline,
): Group<S>[] {
  let groups = [...all];
  const calls = all.reduce((sum, each) => sum + each.count * sizeOf(each), 0);
  const largest = largestBlock(calls, evidence);
  // A worker would hold its job for longer, or finish the one that it adds.
  const isFree = ({ members }: Group<S>) =>
    !members.some(({ statement }) => keysOf(statement.sql, schema).isClaim);
  const join = (guest: Group<S>, hosts: Group<S>[]) => {
    const [best] = hosts
      .filter((host) => host !== guest && isFree(host) && guest.count <= MAX_REPEATS * host.count)
      .map((host) => ({ host, block: joined(host, guest) }))
      .filter(({ block }) => sizeOf(block) <= largest)
      .sort((a, b) => sizeOf(a.block) - sizeOf(b.block));
    if (best === undefined) return false;
    groups = [...groups.filter((each) => each !== guest && each !== best.host), best.block];
    return true;
  };
  const writesTooOften = () =>
    exceedsCommits(commitsOf(groups.filter(writes)), evidence) ||
    exceedsWriting(writingCommitsOf(groups), evidence);
  while (writesTooOften()) {
    const writing = groups.filter(writes).filter(isFree);
    writing.sort((a, b) => Number(a.isExplicit) - Number(b.isExplicit) || a.count - b.count);
    const blocks = writing.filter(({ isExplicit }) => isExplicit);
    if (!writing.some((guest) => join(guest, blocks) || join(guest, writing))) break;
  }
  const reads = groups.filter((group) => !group.isExplicit && !writes(group));
  for (const guest of reads.sort((a, b) => b.count - a.count)) {
    if (!exceedsCommits(commitsOf(groups), evidence)) break;
    join(
      guest,
      groups.filter(({ isExplicit }) => isExplicit),
    );
  }
  return groups;
}

function joined<S>(host: Group<S>, guest: Group<S>): Group<S> {
  const repeats = new Map(host.members.map((each) => [each.statement, each.repeats]));
  for (const { statement, repeats: own } of guest.members) {
    repeats.set(statement, (repeats.get(statement) ?? 0) + (own * guest.count) / host.count);
  }
  const members = [...repeats].map(([statement, repeats]) => ({ statement, repeats }));
  return { count: host.count, members, isExplicit: true };
}
