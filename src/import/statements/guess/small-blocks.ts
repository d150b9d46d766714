/**
 * Shrinks the transaction blocks that the server's counts do not ask for. The statements of one
 * request keep step whether or not they share a transaction, so guessed blocks can be too large.
 */
import type { SchemaOutline } from '../../table-outline.ts';
import { byText, type Counted, type Evidence, type Group } from '../grouping.ts';
import { exceedsWriting } from '../roles.ts';
import { keysOf, takesKeyOf } from '../statement-keys.ts';
import { writingCommitsOf } from '../writing-commits.ts';
import { commitsOf, sizeOf, takeOutSingly } from './pieces.ts';

/** A block of at most this many statements stays, with a count of commits and without one. */
const SMALL = { counted: 5, uncounted: 20 };
/** A change needs this share of the commits that it adds to be unexplained. */
const NEEDED = 0.75;

/**
 * A block that no BEGIN accounts for is dissolved, and the others lose their reads, as far as the
 * server counted more commits. A read commits without a flush, so the flushes stay as they were.
 */
export function withSmallBlocks<S extends Counted>(
  groups: readonly Group<S>[],
  evidence: Evidence,
  schema: SchemaOutline,
): Group<S>[] {
  const { begins, transactions, lag = 0 } = evidence;
  const small = transactions === null ? SMALL.uncounted : SMALL.counted;
  const blocks = groups.filter(({ isExplicit }) => isExplicit);
  let spare = (transactions ?? Infinity) * (1 - Math.min(0.5, lag)) - commitsOf(groups);
  let invented = transactions === null ? 0 : commitsOf(blocks) - (begins ?? 0);
  let writing = writingCommitsOf(groups);
  const pieces = new Map<Group<S>, Group<S>[]>();
  const large = blocks.filter((each) => sizeOf(each) > small);
  for (const block of large.sort((a, b) => sizeOf(b) - sizeOf(a))) {
    const added = block.count * (sizeOf(block) - 1);
    const claims = block.members.some(({ statement }) => keysOf(statement.sql, schema).isClaim);
    const addedWriting =
      writingCommitsOf([{ ...block, isExplicit: false }]) - writingCommitsOf([block]);
    const isInvented =
      !claims &&
      invented >= NEEDED * block.count &&
      spare >= NEEDED * added &&
      (addedWriting === 0 || !exceedsWriting(writing + addedWriting, evidence));
    if (isInvented) [invented, writing] = [invented - block.count, writing + addedWriting];
    const reads = looseReads(block, schema, spare);
    const own = takeOutSingly(block, (statement) => isInvented || reads.has(statement));
    spare -= commitsOf(own) - block.count;
    pieces.set(block, own);
  }
  return groups.flatMap((group) => pieces.get(group) ?? group);
}

/** The reads that can leave a block with `spare` more commits, except of rows that it changes. */
function looseReads<S extends Counted>(
  { members, count }: Group<S>,
  schema: SchemaOutline,
  spare: number,
): Set<S> {
  const writes = members.filter(({ statement }) => statement.writes);
  const changes = writes.map(({ statement }) => keysOf(statement.sql, schema));
  const isChanged = ({ sql }: S) =>
    keysOf(sql, schema).uses.some(
      ({ table, isOwnKey }) =>
        isOwnKey && changes.some((each) => each.table === table && takesKeyOf(each, table)),
    );
  const reads = members
    .filter(({ statement, repeats }) => !statement.writes && (repeats > 1 || !isChanged(statement)))
    .sort((a, b) => b.repeats - a.repeats || byText(a.statement, b.statement));
  // Each BEGIN needs a statement.
  const kept = writes.length > 0 ? undefined : reads.findLast(({ repeats }) => repeats >= 1);
  const loose = new Set<S>();
  let left = spare;
  for (const { statement, repeats } of reads.filter((each) => each !== kept)) {
    if (left < NEEDED * count * repeats) continue;
    left -= count * repeats;
    loose.add(statement);
  }
  return loose;
}
