import { describe, expect, test } from 'vitest';
import { MILLISECOND, SECOND } from '../../../src/kernel/index.ts';
import { play, type Step, statementOf } from '../../helpers/sql.ts';

/*
 * Measured with PostgreSQL 17 on an otherwise idle machine, one psql a session: when each statement
 * was sent, by whom, and when it was answered, up to 7 ms later than written here.
 */
const MEASURED = `
50 a BEGIN 50
100 a SELECT pg_advisory_xact_lock(1) 100
150 a SELECT pg_advisory_lock(2) 150
200 b SELECT pg_advisory_xact_lock(1) 300
250 c SELECT pg_try_advisory_lock(1) 250
300 a COMMIT 300
350 b SELECT pg_advisory_lock_shared(2) 600
400 c BEGIN 400
450 c SELECT pg_advisory_xact_lock_shared(2) 600
500 a SELECT pg_advisory_lock(2) 500
550 a SELECT pg_advisory_unlock(2) 550
600 a SELECT pg_advisory_unlock(2) 600
650 a SELECT pg_advisory_lock(2) 750
700 b SELECT pg_advisory_unlock_shared(2) 700
750 c COMMIT 750
800 b BEGIN 800
850 b SELECT pg_advisory_lock(3) 850
900 b ROLLBACK 900
950 c SELECT pg_advisory_lock(3) 1000
1000 b SELECT pg_advisory_unlock_all() 1000
1050 c BEGIN 1050
1100 c SELECT pg_advisory_xact_lock(3) 1100
1150 c SELECT pg_advisory_unlock_all() 1150
1200 b SELECT pg_advisory_lock(3) 1250
1250 c COMMIT 1250
1300 a SELECT pg_advisory_lock(3) 1350
1350 b SELECT pg_advisory_unlock_all() 1350`;

describe('advisory locks', () => {
  test('transaction, session, shared, try and unlock calls behave as measured', () => {
    const plans: Record<string, Step[]> = { a: [], b: [], c: [] };
    const expected: string[] = [];
    for (const line of MEASURED.trim().split('\n')) {
      const [, at, name, sql, answered] = /^(\d+) (\w) (.*) (\d+)$/.exec(line)!;
      plans[name!]!.push([Number(at), sql!]);
      expected.push(`${name} ${answered}`);
    }
    const { log, server } = play(plans);
    const heard = log.map((line) => {
      const [, at, name, answer] = /^(\d+) (\w): (.*)$/.exec(line)!;
      expect(answer).toBe('complete');
      return `${name} ${Math.floor(Number(at) / 10) * 10}`;
    });
    expect(heard.sort()).toEqual(expected.sort());
    expect(server.locks.table.size, 'a has 2 and 3').toBe(2);
  });

  test('a cycle of two is a deadlock, and ending a session releases its locks', () => {
    const lock = (key: number) => `SELECT pg_advisory_lock(${key})`;
    const a: Step[] = [
      [0, lock(1)],
      [100, lock(2)],
    ];
    const b: Step[] = [
      [50, lock(2)],
      [200, lock(1)],
    ];
    const { log, server } = play({ a, b }, {}, {}, (world) => {
      world.at(3 * SECOND + MILLISECOND, () => [...world.server('pg1').backends][0]!.terminate());
    });
    expect(log).toEqual(['0 a: complete', '50 b: complete', '1100 a: 40P01', '2000 b: complete']);
    expect(server.locks.table.size).toBe(2);
  });

  test.each([
    ['SELECT pg_advisory_lock(1, 2, 3)', 'takes one key or two'],
    ['SELECT pg_advisory_xact_unlock(1)', 'is no function'],
    [
      'SELECT bid FROM pgbench_branches WHERE pg_try_advisory_lock(1)',
      'is supported alone: SELECT pg_try_advisory_lock(key)',
    ],
  ])('%s is refused', (sql, why) => {
    expect(() => statementOf(sql)).toThrow(why);
  });
});
