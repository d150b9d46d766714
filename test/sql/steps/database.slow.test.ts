/** The embedded Postgres of steps in Node: its isolation, its clock and its watchdog. */
import { expect, test } from 'vitest';
import { sampleOf } from '../../../scripts/tests/sample.ts';
import {
  Allowance,
  DatabaseStopped,
  withDatabase,
} from '../../../src/sql/compile/steps/database.ts';
import { startDatabaseThread } from '../../../src/sql/planner/steps/thread.ts';
import { loadSteps } from '../../../src/workers/load-steps.ts';

await loadSteps();

const CLOCK = Date.UTC(2030, 0, 2);
const ask = (sql: string) => withDatabase(CLOCK, (database) => database.query(sql, CLOCK + 1500));

test('answers in text at the given time, or with the fields of an error', () => {
  expect(ask('SELECT now(), clock_timestamp() - now(), NULL::int')).toMatchObject({
    columns: [{ name: 'now', typeOid: 1184 }, { typeOid: 1186 }, { typeOid: 23 }],
    rows: [['2030-01-02 00:00:00+00', '00:00:01.5', null]],
  });
  expect(ask('SELECT nothing')).toMatchObject({ error: { code: '42703', position: 7 } });
});

test('a use leaves nothing for the next', () => {
  const look = `SELECT random(), to_regclass('t'), current_setting('DateStyle'),
    (SELECT count(*) FROM pg_prepared_statements),
    (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory')`;
  const before = ask(look);
  const changes = `CREATE TABLE t (); SET DateStyle = German; PREPARE p AS SELECT;
    SELECT pg_advisory_lock(1), setseed(0.5)`;
  expect([before.ok, ask(changes).ok]).toEqual([true, true]);
  expect(ask(look)).toEqual(before);
});

const OVERSIZED = [
  ['a value', "SELECT length(repeat('x', 900000000))", 'memory'],
  ['a reply', "SELECT repeat(repeat('x', 1000), 1000), generate_series(1, 100000)", 'memory'],
  ['an expression', `SELECT 1; SELECT ${'1+'.repeat(200_000)}1`, 'crash'],
] as const;
const chosen = sampleOf(OVERSIZED, OVERSIZED.length);

test.each(chosen)('%s that is too large is refused, and the next query runs', (_, sql, reason) => {
  expect(() => ask(sql)).toThrow(new DatabaseStopped(reason).message);
  expect(ask('SELECT 1')).toMatchObject({ rows: [['1']] });
});

test('the watchdog ends an endless query, or endless starts of a short one', () => {
  const database = startDatabaseThread(() => {});
  const endless = 'DO $$BEGIN LOOP END LOOP; END$$';
  expect(() => database.query(endless, 0, new Allowance(0.2))).toThrow('compute for more');

  const allowance = new Allowance(0.2);
  const repeat = () =>
    withDatabase(0, (shared) => {
      for (let starts = 0; starts < 5000; starts++)
        shared.query('SELECT count(*) FROM generate_series(1, 20000)', 0, allowance);
    });
  expect(repeat).toThrow('compute for more');
});
