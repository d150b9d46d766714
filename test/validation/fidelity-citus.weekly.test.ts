import { expect, test } from 'vitest';
import { isMet } from '../../validation/fidelity/citus/comparison.ts';
import { TRANSACTIONS } from '../../validation/fidelity/citus/transactions.ts';
import { withCitus } from '../../validation/fidelity/main.ts';

test('round trips, flushes and delayed latency match the measured Citus cluster', () => {
  const comparisons = TRANSACTIONS.run();
  expect(comparisons.filter((each) => isMet(each) === false)).toEqual([]);
  expect(comparisons.filter(isMet)).toHaveLength(7 * 4);
});

test('--citus inserts or replaces its section and keeps the others', () => {
  const rest = '\n## Storage architectures\n\nb\n\n## Published cloud results\n\nc\n';
  const first = withCitus(`# Fidelity\n${rest}`, '## Citus\n\nold\n');
  expect(first).toBe(`# Fidelity\n\n## Citus\n\nold\n${rest}`);
  expect(withCitus(first, '## Citus\n\nnew\n')).toBe(first.replace('old', 'new'));
});
