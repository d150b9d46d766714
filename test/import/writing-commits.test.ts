/** The count of a server's writing transactions, and the guesses that follow it. */
import { beforeAll, describe, expect, test } from 'vitest';
import { writingInSample, writingSinceReset } from '../../src/import/live/transaction-ids.ts';
import { Notes } from '../../src/import/notes.ts';
import { Guesser } from '../../src/import/statements/guess/guesser.ts';
import { selectStatements } from '../../src/import/statements/selection.ts';
import { writingCommitsOf } from '../../src/import/statements/writing-commits.ts';
import { outlineOf } from '../../src/import/table-outline.ts';
import { loadParser } from '../../src/sql/parse/parser.ts';

beforeAll(loadParser);

describe('transaction IDs', () => {
  const entries = (...rows) =>
    new Map(
      rows.map(([query, calls, walRecords, isHere = true]) => [
        query,
        { isHere, isNested: false, counters: { query, calls, walRecords, rows: calls } },
      ]),
    );
  const period = entries(['UPDATE a', 6000, 12_000], ['INSERT b', 3000, 6000], ['SELECT', 9e4, 70]);

  test('a probe is scaled by its writes, whatever the reads did', () => {
    const probe = entries(['UPDATE a', 200, 400], ['INSERT b', 100, 200], ['SELECT', 5, 0]);
    expect(writingSinceReset(period, probe, 100).transactions).toBe(3000);
  });

  test.each([
    ['an idle server', entries(), 0],
    ['a few writes', entries(['UPDATE a', 20, 40], ['INSERT b', 10, 20]), 10],
    ['a batch of one statement', entries(['INSERT b', 5000, 10_000]), 50],
  ])('%s in the probe says nothing about the period', (_, probe, ids) => {
    expect(writingSinceReset(period, probe, ids)).toBeUndefined();
  });

  test.each([
    [['SELECT elsewhere', 900, 0, false], 1000],
    [['UPDATE elsewhere', 900, 900, false], undefined],
    [['SAVEPOINT $1', 900, 0], undefined],
    [['INSERT INTO unlogged', 900, 0], undefined],
  ])('beside %j, the IDs give %s transactions', (other, transactions) => {
    const sample = entries(['UPDATE a', 1000, 2000], other);
    expect(writingInSample(sample, 1000)?.transactions).toBe(transactions);
  });
});

describe('guessed transactions', () => {
  const ddl = ['a', 'b', 'c', 'd', 'e'].map((name) => ({
    source: '',
    sql: `CREATE TABLE ${name} (id int PRIMARY KEY, v int);`,
  }));
  const read = (table) => `SELECT v FROM ${table} WHERE id = $1`;
  const update = (table) => `UPDATE ${table} SET v = $1 WHERE id = $2`;

  /** `real` has the count and the statements of each transaction. BEGIN is not counted. */
  function guessedWriting(real) {
    const calls = new Map();
    for (const [count, ...texts] of real)
      for (const sql of texts) calls.set(sql, (calls.get(sql) ?? 0) + count);
    const sum = (some) => some.reduce((total, [count]) => total + count, 0);
    const writing = sum(real.filter(([, ...texts]) => texts.some((sql) => sql[0] === 'U')));
    const activity = {
      source: '',
      statements: [...calls].map(([query, count]) => ({ query, calls: count, rows: count })),
      transactions: sum(real),
      writing: { transactions: writing, error: 0.025 },
    };
    const [schema, notes] = [outlineOf(ddl), new Notes()];
    const guesser = new Guesser(schema, { tables: new Map(), activity });
    const selection = selectStatements(activity, schema, 100, notes);
    const groups = guesser.groupsOf(selection, activity, new Set(), notes);
    const commits = groups.map(({ count, isExplicit, members }) => {
      const updates = members.filter(({ statement }) => statement.verb === 'update');
      const calls = updates.reduce((total, { repeats }) => total + repeats, 0);
      return [count * (isExplicit ? Math.min(1, calls) : calls)];
    });
    return sum(commits) / writing;
  }

  const READS = [
    [9000, read('a')],
    [3100, read('c')],
    [3100, read('d')],
    [14_000, read('e')],
  ];

  test.each([
    [
      'blocks that share a write',
      [1300, update('a'), update('c')],
      [700, update('b'), update('c')],
      [450, update('d'), update('e')],
    ],
    ['writes in step that commit singly', [1000, update('a')], [1000, update('b')]],
    ['a read before its block', [1000, read('b')], [1000, update('a'), update('b')]],
    ['a loop of unrelated writes', [800, update('a'), update('b'), update('b'), update('b')]],
  ])('%s keep the number of writing commits', (_, ...real) => {
    expect(Math.abs(guessedWriting([...real, ...READS]) - 1)).toBeLessThan(0.08);
  });

  test.each([
    ['SELECT note_change($1)', 2000, true],
    ['SELECT note_change($1)', 30, false],
    ['SELECT v FROM a WHERE id = $1', 2000, false],
  ])('%s with %d WAL records in 1,000 calls writes: %s', (query, walRecords, writes) => {
    const activity = { source: '', statements: [{ query, calls: 1000, rows: 1000, walRecords }] };
    const { statements } = selectStatements(activity, outlineOf(ddl), 100, new Notes());
    expect(statements[0].writes).toBe(writes);
  });

  test('a call that changes no row does not write', () => {
    const poll = { verb: 'update', writes: true, calls: 1000, rows: 100 };
    const group = { count: 1000, isExplicit: false, members: [{ statement: poll, repeats: 1 }] };
    expect(writingCommitsOf([group])).toBe(100);
  });
});
