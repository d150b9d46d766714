/**
 * Which isolation level allows which anomaly, as in section 13.2 of PostgreSQL's manual. The codes
 * are those of Adya's thesis (1999) and of Bailis et al., "Highly Available Transactions" (2013).
 */
import { describe, expect, test } from 'vitest';
import { LEVELS } from '../../validation/interleavings/choices.ts';
import { simulateScript } from '../../validation/interleavings/transcripts/replay.ts';

const OVERWRITTEN = '40001 could not serialize access due to concurrent update';
const CYCLE = '40001 could not serialize access due to read/write dependencies among transactions';
const TOTAL = 'SELECT sum(crates) FROM stock';

/** The answers are by level, from READ COMMITTED up. The last one holds for higher levels too. */
type Line = [session: string, sql: string, ...answers: string[]];

function readStock(fruit: string): string {
  return `${TOTAL} WHERE fruit = '${fruit}'`;
}

function setStock(fruit: string, crates: number): string {
  return `UPDATE stock SET crates = ${crates} WHERE fruit = '${fruit}'`;
}

function showSums(...sums: number[]): string[] {
  return sums.map((sum) => `SELECT 1; sum; ${sum}`);
}

/** Ann, Bob and Cy begin in a transaction, and the auditor has none. */
function listSetup(level: string): Line[] {
  return [
    ['auditor', 'CREATE TABLE stock (fruit text PRIMARY KEY, crates int)'],
    ['auditor', "INSERT INTO stock VALUES ('fig', 4), ('plum', 5)"],
    ...['ann', 'bob', 'cy'].map((session): Line => [session, `BEGIN ISOLATION LEVEL ${level}`]),
  ];
}

const ANOMALIES: Record<string, Line[]> = {
  'the writes of two transactions mix (G0)': [
    ['ann', setStock('plum', 100)],
    ['bob', setStock('plum', 1), 'waits: UPDATE 1', `waits: ${OVERWRITTEN}`],
    ['ann', setStock('fig', 100)],
    ['ann', 'COMMIT'],
    ['bob', setStock('fig', 1)],
    ['bob', 'COMMIT', 'COMMIT', 'ROLLBACK'],
    ['auditor', TOTAL, ...showSums(2, 200)],
  ],
  'a change is read and then rolled back (G1a)': [
    ['ann', 'DELETE FROM stock', 'DELETE 2'],
    ['bob', TOTAL, ...showSums(9)],
    ['ann', 'ROLLBACK'],
    ['bob', TOTAL, ...showSums(9)],
  ],
  'a value is read before its writer has finished (G1b)': [
    ['ann', setStock('fig', 0)],
    ['bob', readStock('fig'), ...showSums(4)],
    ['ann', setStock('fig', 7)],
    ['ann', 'COMMIT'],
    ['bob', readStock('fig'), ...showSums(7, 4)],
  ],
  'two transactions read from each other (G1c)': [
    ['ann', setStock('fig', 40)],
    ['bob', setStock('plum', 50)],
    ['bob', TOTAL, ...showSums(54)],
    ['ann', TOTAL, ...showSums(45)],
    ['bob', 'COMMIT', 'COMMIT'],
    ['ann', 'COMMIT', 'COMMIT', 'COMMIT', CYCLE],
  ],
  'half of a commit that was seen disappears (OTV)': [
    ['ann', 'UPDATE stock SET crates = 8'],
    ['ann', 'COMMIT'],
    ['cy', readStock('fig'), ...showSums(8)],
    ['bob', 'UPDATE stock SET crates = 3'],
    ['cy', readStock('plum'), ...showSums(8)],
    ['bob', 'COMMIT'],
    ['cy', TOTAL, ...showSums(6, 16)],
  ],
  'a phantom row appears (PMP)': [
    ['ann', `${TOTAL} WHERE crates > 4`, ...showSums(5)],
    ['bob', "INSERT INTO stock VALUES ('lime', 6)"],
    ['bob', 'COMMIT'],
    ['ann', `${TOTAL} WHERE crates > 4`, ...showSums(11, 5)],
  ],
  'a write finds no row, although one matches before and after (PMP)': [
    ['ann', 'UPDATE stock SET crates = 9 - crates'],
    ['bob', 'DELETE FROM stock WHERE crates < 5', 'waits: DELETE 0', `waits: ${OVERWRITTEN}`],
    ['ann', 'COMMIT'],
  ],
  'one of two sales is lost (P4)': [
    ['ann', readStock('plum'), ...showSums(5)],
    ['bob', readStock('plum'), ...showSums(5)],
    ['bob', setStock('plum', 2)],
    ['ann', setStock('plum', 4), 'waits: UPDATE 1', `waits: ${OVERWRITTEN}`],
    ['bob', 'COMMIT'],
    ['ann', 'COMMIT'],
    ['auditor', readStock('plum'), ...showSums(4, 2)],
  ],
  'a transaction sees both sides of a swap (G-single)': [
    ['ann', readStock('fig'), ...showSums(4)],
    ['bob', 'UPDATE stock SET crates = 9 - crates'],
    ['bob', 'COMMIT'],
    ['ann', readStock('plum'), ...showSums(4, 5)],
    ['ann', 'DELETE FROM stock WHERE crates = 5', 'DELETE 1', OVERWRITTEN],
  ],
  'each seller relies on the crates that the other sells (G2-item)': [
    ['ann', readStock('plum'), ...showSums(5)],
    ['bob', readStock('fig'), ...showSums(4)],
    ['ann', setStock('fig', 0)],
    ['bob', setStock('plum', 0)],
    ['bob', 'COMMIT', 'COMMIT'],
    ['ann', 'COMMIT', 'COMMIT', 'COMMIT', CYCLE],
    ['auditor', TOTAL, ...showSums(0, 0, 4)],
  ],
  'two deliveries fill the same free space (G2)': [
    ['ann', "INSERT INTO stock SELECT 'lime', 12 - sum(crates) FROM stock"],
    ['bob', "INSERT INTO stock SELECT 'pear', 12 - sum(crates) FROM stock"],
    ['ann', 'COMMIT', 'COMMIT'],
    ['bob', 'COMMIT', 'COMMIT', 'COMMIT', CYCLE],
    ['auditor', TOTAL, ...showSums(15, 15, 12)],
  ],
  'a transaction that only reads closes a cycle (G2)': [
    ['ann', readStock('fig'), ...showSums(4)],
    ['bob', setStock('fig', 1)],
    ['bob', 'COMMIT'],
    ['cy', TOTAL, ...showSums(6)],
    ['cy', 'COMMIT'],
    ['ann', setStock('plum', 4), 'UPDATE 1', 'UPDATE 1', CYCLE],
  ],
};

describe.each(Object.entries(ANOMALIES))('whether %s', (name, anomaly) => {
  test.each(LEVELS)('at %s', async (level) => {
    const lines = [...listSetup(level), ...anomaly];
    const steps = lines.map(([session, sql]) => ({ session, sql }));
    const endings = await simulateScript({ name, steps });
    for (const [index, [, sql, ...answers]] of lines.entries()) {
      if (answers.length === 0) continue;
      const { answer, endedAt } = endings[index]!;
      const expected = answers[LEVELS.indexOf(level)] ?? answers.at(-1);
      expect(endedAt > index ? `waits: ${answer}` : answer, sql).toBe(expected);
    }
  });
});
