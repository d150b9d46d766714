import { describe, expect, test } from 'vitest';
import { MILLISECOND } from '../../src/kernel/index.ts';
import { HINTS_MISSING } from '../../src/postgres/heap/page-population.ts';
import { ACCOUNTS } from '../../src/workload/pgbench.ts';
import { commitRecord, statement } from '../../src/workload/script.ts';
import { play, type Step, UPDATE } from '../helpers/sql.ts';
import { FSYNC } from '../helpers/world.ts';

const DELETE = 'DELETE FROM pgbench_accounts WHERE aid = 1';
const REPEATABLE = 'BEGIN ISOLATION LEVEL REPEATABLE READ';
const LOOK = 'SELECT abalance FROM pgbench_accounts WHERE aid = 2';
const insert = (aid: number) => `INSERT INTO pgbench_accounts VALUES (${aid}, 1, 0, '')`;

describe('a write outside of a block', () => {
  test('autocommits with one commit record and is acknowledged after the flush', () => {
    const { log, server, world } = play({
      a: [
        [100, UPDATE],
        [200, UPDATE],
      ],
    });
    expect(log).toEqual([`${100 + FSYNC / MILLISECOND} a: complete`, '202 a: complete']);
    expect(world.events.committed.count).toBe(2);
    expect(server.wal.flushed.value).toBe(server.wal.insertLsn);
  });

  test('takes no transaction ID and needs no commit if the row is missing', () => {
    const none = UPDATE.replace('= 1', '= 999999').replace('aid = 1', 'aid = 999999');
    const { log, world } = play({ a: [[100, none]] });
    expect(log).toEqual(['100 a: complete']);
    expect(world.events.committed.count).toBe(0);
  });
});

test('CHECKPOINT returns when the checkpoint it requested completes', () => {
  const { log, world } = play({ a: [[100, 'CHECKPOINT']] });
  const flushes = 2; // the pages' files, then the record
  expect(log).toEqual([`${100 + (flushes * FSYNC) / MILLISECOND} a: complete`]);
  expect(world.events.checkpointCompleted.count).toBe(1);
});

/** Table 13.3 of the manual: what is requested, and the current modes with which it conflicts. */
const MODES = ['KEY SHARE', 'SHARE', 'NO KEY UPDATE', 'UPDATE'] as const;
const CONFLICTS: Record<string, readonly boolean[]> = {
  'KEY SHARE': [false, false, false, true],
  SHARE: [false, false, true, true],
  'NO KEY UPDATE': [false, true, true, true],
  UPDATE: [true, true, true, true],
};

describe('row locks', () => {
  const select = (mode: string) => `SELECT * FROM pgbench_accounts WHERE aid = 1 FOR ${mode}`;
  const cases = MODES.flatMap((asked) =>
    MODES.map((held, i) => [asked, held, CONFLICTS[asked]![i]!]),
  );

  test.each(cases)('FOR %s against FOR %s waits: %s', (asked, held, waits) => {
    const { log } = play({
      a: [
        [0, 'BEGIN'],
        [10, select(held as string)],
        [500, 'ROLLBACK'],
      ],
      b: [
        [0, 'BEGIN'],
        [100, select(asked as string)],
        [900, 'ROLLBACK'],
      ],
    });
    expect(log).toContain(waits ? '500 b: complete' : '100 b: complete');
  });

  test('UPDATE takes NO KEY UPDATE, DELETE takes UPDATE, for which FOR KEY SHARE waits', () => {
    const flush = FSYNC / MILLISECOND;
    for (const [write, answered] of [
      [UPDATE, 100 + flush],
      [DELETE, 500 + 2 * flush], // first the walwriter flushes the abort record
    ] as const) {
      const { log } = play({
        a: [
          [0, 'BEGIN'],
          [10, write],
          [500, 'ROLLBACK'],
        ],
        b: [[100, select('KEY SHARE')]],
      });
      const b = log.find((line) => line.includes('b:'))!;
      expect(Number.parseInt(b, 10), write).toBe(answered);
    }
  });
});

describe('DELETE and INSERT', () => {
  test('a deleted row is gone, and one whose deletion is rolled back lives', () => {
    const { heap } = play({
      a: [
        [0, DELETE],
        [10, DELETE],
        [20, 'BEGIN'],
        [30, DELETE.replace('= 1', '= 2')],
        [40, 'ROLLBACK'],
      ],
    });
    expect([heap.live, heap.rows.blockOf(0), heap.rows.blockOf(1)]).toEqual([99_999, -1, 0]);
  });

  test('a waiter on a deleted row finds nothing to change', () => {
    const { log, heap } = play({
      a: [
        [0, 'BEGIN'],
        [10, DELETE],
        [300, 'ROLLBACK'],
        [400, 'BEGIN'],
        [410, DELETE],
        [700, 'END'],
      ],
      b: [
        [100, UPDATE],
        [500, UPDATE],
      ],
    });
    const b = log.filter((line) => line.includes('b:')).map((line) => Number.parseInt(line, 10));
    expect(b[0]).toBeGreaterThanOrEqual(300);
    expect(b[1]).toBeGreaterThanOrEqual(700);
    expect([heap.live, heap.updates]).toEqual([99_999, 1]);
  });

  test('a duplicate key gives 23505, or no change with DO NOTHING; a new key is found', () => {
    const { log, heap } = play({
      a: [
        [0, insert(7)],
        [10, `${insert(7)} ON CONFLICT DO NOTHING`],
        [20, insert(200_000)],
        [30, insert(200_000)],
        [40, UPDATE.replace('aid = 1', 'aid = 200000')],
        [50, DELETE],
        [60, insert(1)],
      ],
    });
    const answers = log.map((line) => line.split(': ')[1]);
    expect(answers).toEqual([
      '23505',
      ...Array(2).fill('complete'),
      '23505',
      ...Array(3).fill('complete'),
    ]);
    expect([heap.live, heap.updates]).toEqual([100_001, 1]);
  });

  test('a second insert of the same key waits, and fails if the first commits', () => {
    for (const [end, answer] of [
      ['END', '23505'],
      ['ROLLBACK', 'complete'],
    ] as const) {
      const { log, heap } = play({
        a: [
          [0, 'BEGIN'],
          [10, insert(300_000)],
          [500, end],
        ],
        b: [[100, insert(300_000)]],
      });
      const b = log.find((line) => line.includes('b:'))!;
      expect(Number.parseInt(b, 10)).toBeGreaterThanOrEqual(500);
      expect(b).toContain(answer);
      expect(heap.live).toBe(100_001);
    }
  });
});

describe('REPEATABLE READ', () => {
  const late = (level: string, others: readonly Step[], write = UPDATE) =>
    play({
      a: [
        [0, level],
        [10, LOOK],
        [500, write],
        [600, 'END'],
      ],
      b: others,
    }).log.find((line) => line.startsWith('50') && line.includes('a:'))!;

  test('a row changed since the snapshot gives 40001, but not under READ COMMITTED', () => {
    expect(late(REPEATABLE, [[100, UPDATE]])).toContain('40001');
    expect(late(REPEATABLE, [[100, DELETE]])).toContain('40001');
    expect(late('BEGIN', [[100, DELETE]])).toContain('complete');
    expect(late('BEGIN', [[100, UPDATE]])).toContain('complete');
  });

  test('changed before the snapshot, rolled back, or another row: no conflict', () => {
    expect(late(REPEATABLE, [[0, UPDATE]])).toContain('complete');
    const rolledBack: Step[] = [
      [90, 'BEGIN'],
      [100, UPDATE],
      [200, 'ROLLBACK'],
    ];
    expect(late(REPEATABLE, rolledBack)).toContain('complete');
    expect(late(REPEATABLE, [[100, UPDATE.replace('aid = 1', 'aid = 3')]])).toContain('complete');
  });

  test('an update or row lock waits for a writer and then fails', () => {
    const open: Step[] = [
      [90, 'BEGIN'],
      [100, UPDATE],
      [505, 'END'],
    ];
    expect(late(REPEATABLE, open)).toContain('40001');
    const lock = 'SELECT * FROM pgbench_accounts WHERE aid = 1 FOR SHARE';
    expect(late(REPEATABLE, [[100, UPDATE]], lock)).toContain('40001');
  });

  // The manual, section 13.2.2: only a first updater that commits causes the failure.
  test.each([
    ['END', '40001'],
    ['ROLLBACK', 'complete'],
  ])('an update waits for the %s of a DELETE, and then gives %s', (end, answer) => {
    const open: Step[] = [
      [90, 'BEGIN'],
      [100, DELETE],
      [505, end],
    ];
    const line = late(REPEATABLE, open);
    expect(Number.parseInt(line, 10)).toBeGreaterThanOrEqual(505);
    expect(line).toContain(answer);
  });

  // nodeModifyTable.c: ExecCheckTupleVisible
  test.each([
    ['a given key', insert(100_001)],
    ['the next key of a sequence', statement('insert', ACCOUNTS, 0, true, commitRecord())],
  ])('ON CONFLICT gives 40001 for a row with %s that the snapshot does not see', (_, first) => {
    const second = `${insert(100_001)} ON CONFLICT DO NOTHING`;
    expect(late(REPEATABLE, [[100, first]], second)).toContain('40001');
    expect(late(REPEATABLE, [[0, first]], second)).toContain('complete');
    expect(late('BEGIN', [[100, first]], second)).toContain('complete');
  });

  // PostgreSQL 15.18 and 18.6, by INSERTs of rows that refer to the one that was changed
  test('FOR KEY SHARE ignores an update that keeps the key, unless the row was locked', () => {
    const lock = 'SELECT * FROM pgbench_accounts WHERE aid = 1 FOR KEY SHARE';
    const locked: Step[] = [
      [90, 'BEGIN'],
      [95, lock.replace('KEY SHARE', 'UPDATE')],
      [100, UPDATE],
      [200, 'END'],
    ];
    expect(late(REPEATABLE, [[100, UPDATE]], lock)).toContain('complete');
    expect(late(REPEATABLE, locked, lock)).toContain('40001');
    expect(late(REPEATABLE, [[100, DELETE]], lock)).toContain('40001');
  });

  test('no updates are recorded without a transaction snapshot', () => {
    const { server } = play({ a: [[0, UPDATE]] });
    expect(server.recentUpdates.size).toBe(0);
  });
});

describe('several rows', () => {
  test('BETWEEN and IN change each row once; the rest of the table stays', () => {
    const rows = (where: string) => `UPDATE pgbench_accounts SET abalance = 1 WHERE aid ${where}`;
    const { heap } = play({
      a: [
        [0, rows('BETWEEN 5 AND 24')],
        [100, rows('IN (3, 3, 1, 999999)')],
        [200, rows('BETWEEN 99999 AND 200000')],
        [300, rows('BETWEEN 5 AND 4')],
      ],
    });
    expect([heap.live, heap.updates]).toEqual([100_000, 20 + 2 + 2]);
  });

  test('a locked row blocks the statement, which has locked only the earlier rows', () => {
    const { log } = play({
      a: [
        [0, 'BEGIN'],
        [10, UPDATE.replace('aid = 1', 'aid = 5')],
        [500, 'END'],
      ],
      b: [[100, 'DELETE FROM pgbench_accounts WHERE aid BETWEEN 4 AND 6']],
      c: [[200, UPDATE.replace('aid = 1', 'aid = 6')]],
      d: [[200, UPDATE.replace('aid = 1', 'aid = 4')]],
    });
    const at = (name: string) =>
      Number.parseInt(log.find((line) => line.includes(`${name}:`))!, 10);
    expect(at('c')).toBeLessThan(210);
    expect(at('d')).toBeGreaterThanOrEqual(500);
    expect(at('b')).toBeGreaterThanOrEqual(500);
  });

  test('a sequential scan reads all pages at 45 ns per row and 100 ns per page', () => {
    const { log, heap } = play({
      a: [
        [0, LOOK],
        [100, 'SELECT count(*) FROM pgbench_accounts'],
      ],
    });
    const took = (100_000 * 45 + heap.pages * 100) / MILLISECOND;
    const [at] = log[1]!.split(' ');
    expect(Math.abs(Number(at) - 100 - took)).toBeLessThanOrEqual(1.1);
  });
});

describe('settings of a transaction', () => {
  test('SET LOCAL synchronous_commit = off skips the flush wait for that transaction', () => {
    const { log } = play({
      a: [
        [0, 'BEGIN'],
        [10, 'SET LOCAL synchronous_commit = off'],
        [20, UPDATE],
        [100, 'END'],
        [200, UPDATE],
      ],
    });
    expect(log.slice(3)).toEqual(['100 a: complete', '202 a: complete']);
  });

  test('SET LOCAL lock_timeout: 55P03; an isolation level after a query: 25001', () => {
    const { log } = play({
      a: [
        [0, 'BEGIN'],
        [10, UPDATE],
        [900, 'END'],
      ],
      b: [
        [0, 'BEGIN'],
        [10, "SET LOCAL lock_timeout = '200ms'"],
        [100, UPDATE],
        [400, 'ROLLBACK'],
        [410, REPEATABLE],
        [420, LOOK],
        [430, 'SET TRANSACTION ISOLATION LEVEL READ COMMITTED'],
        [440, 'ROLLBACK'],
      ],
    });
    expect(log).toContain('300 b: 55P03');
    expect(log).toContain('430 b: 25001');
  });
});

describe('idle in a transaction', () => {
  const sales = Array.from({ length: 40 }, (_, i): Step => [100 + 10 * i, UPDATE]);
  const dead = (steps: readonly Step[]) => play({ idle: steps, app: sales }).heap.dead;

  test('after a write it keeps dead versions, after a read it does not', () => {
    const other = UPDATE.replace('aid = 1', 'aid = 50000');
    const write = dead([
      [0, 'BEGIN'],
      [10, other],
      [5000, 'END'],
    ]);
    const read = dead([
      [0, 'BEGIN'],
      [10, LOOK],
      [5000, 'END'],
    ]);
    const repeatable = dead([
      [0, REPEATABLE],
      [10, LOOK],
      [5000, 'END'],
    ]);
    expect(write).toBe(41);
    expect(repeatable).toBe(40);
    expect(read).toBeLessThan(40);
  });
});

describe('hint bits', () => {
  const SELECT = 'SELECT abalance FROM pgbench_accounts WHERE aid = 1';

  test.each([
    ['on', [50], true],
    ['off', [50], false], // the walwriter flushes within three times 200 ms
    ['off', [50, 700], true],
  ])('synchronous_commit = %s, readers after %j ms: set is %s', (level, readers, isSet) => {
    const b = readers.map((at): Step => [at, SELECT]);
    const a: Step[] = [
      [0, UPDATE], // wakes the walwriter, which flushes this one at once
      [30, UPDATE],
    ];
    const { heap } = play({ a, b }, { synchronous_commit: level });
    expect((heap.changed.flagsOf(0) & HINTS_MISSING) === 0).toBe(isSet);
  });
});
