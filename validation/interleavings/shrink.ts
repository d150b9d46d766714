/** Removes transactions and statements from an interleaving for as long as it still differs. */
import type { Comparison } from './compare.ts';
import {
  beginsBlock,
  endsBlock,
  groupTransactions,
  type Interleaving,
  type Step,
} from './interleaving.ts';

/** `compare` records and simulates a candidate. The result differs in the same aspect. */
export async function shrinkDifference(
  comparison: Comparison,
  compare: (candidate: Interleaving) => Promise<Comparison>,
): Promise<Comparison> {
  const { name, rows, steps } = comparison.real;
  for (const removed of listRemovals(steps)) {
    const kept = steps.filter((step) => !removed.includes(step));
    if (kept.length === 0) continue;
    const smaller = await compare({ name, rows, steps: kept });
    if (smaller.difference === comparison.difference) return shrinkDifference(smaller, compare);
  }
  return comparison;
}

/** Lists the sets of steps without which the transactions stay valid, whole ones first. */
function listRemovals(steps: readonly Step[]): Step[][] {
  const transactions = groupTransactions(steps);
  const blocks = transactions.filter((transaction) => transaction.length > 1);
  const savepoints = blocks.map((block) => block.filter(namesSavepoint));
  const statements = blocks
    .flat()
    .filter((step) => !beginsBlock(step) && !endsBlock(step) && !namesSavepoint(step));
  return [
    ...transactions,
    ...savepoints.filter((pair) => pair.length > 0),
    ...statements.map((step) => [step]),
  ];
}

function namesSavepoint({ sql }: Step): boolean {
  return sql.includes('SAVEPOINT');
}
