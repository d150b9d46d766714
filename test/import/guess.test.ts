import * as fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { lawSeed } from '../../scripts/shared/seeds.ts';
import type { ImportRequest } from '../../src/import/import.ts';
import { lockWaitsOf } from '../../src/import/live/watch.ts';
import { withFewerCommits } from '../../src/import/statements/guess/fewer-commits.ts';
import { commitsOf, sizeOf, writes } from '../../src/import/statements/guess/pieces.ts';
import { settingOf } from '../../src/import/statements/guess/settings.ts';
import { withSmallBlocks } from '../../src/import/statements/guess/small-blocks.ts';
import { excessOf } from '../../src/import/statements/guess/trial-conflicts.ts';
import { statementOf } from '../../src/import/statements/placeholder.ts';
import { outlineOf } from '../../src/import/table-outline.ts';
import { loadParser } from '../../src/sql/parse/parser.ts';
import { importTexts } from './harness.ts';

beforeAll(loadParser);

/** The data of a dump, from which the import counts a table's rows. */
const rows = (table: string, count: number) =>
  `COPY ${table} FROM stdin;\n${'1\n'.repeat(count)}\\.\n`;

async function imported(
  schema: string,
  calls: Record<string, number>,
  more: Partial<ImportRequest> = {},
) {
  const counters = Object.entries(calls).map(([query, count]) => ({ query, calls: count }));
  const files = { 's.sql': schema, 'top.json': JSON.stringify(counters) };
  const { scenario, notes } = await importTexts(files, { periodSeconds: 10, ...more });
  const scripts = Object.values<string>(parse(scenario).workload.transactions).map((script) =>
    script.replace(/^ *--.*\n/gm, '').replace(/\s+/g, ' '),
  );
  return { scenario, scripts, report: notes.map(({ text }) => text).join('\n') };
}

const STORES = `CREATE TABLE shops (id int PRIMARY KEY, takings int);
CREATE TABLE tills (shop int REFERENCES shops, nr int, sum int, PRIMARY KEY (shop, nr));
CREATE TABLE sales (id serial PRIMARY KEY, s int, t int, FOREIGN KEY (s, t) REFERENCES tills);
CREATE TABLE cards (id int PRIMARY KEY, points int);
${rows('shops', 3)}${rows('tills', 12)}${rows('cards', 2000)}`;
const LOCK_TILL = 'SELECT sum FROM tills WHERE nr = $1 AND shop = $2 FOR UPDATE';
const CHANGE_TILL = 'UPDATE tills SET sum = $1 WHERE shop = $2 AND nr = $3';
const CHANGE_SHOP = 'UPDATE shops SET takings = $1 WHERE id = $2';
const CHANGE_CARD = 'UPDATE cards SET points = $1 WHERE id = $2';
const SELL = 'INSERT INTO sales (s, t) VALUES ($1, $2)';
const block = (count: number, ...texts: string[]) =>
  Object.fromEntries(['BEGIN', ...texts].map((sql) => [sql, count]));

describe('keys and the order of locks', () => {
  test('a key of two columns is shared, also through references; the hot row is last', async () => {
    const { scripts } = await imported(
      STORES,
      block(900, LOCK_TILL, CHANGE_TILL, SELL, CHANGE_SHOP),
    );
    expect(scripts).toEqual([
      '\\set shops_key random(1, 3) \\set tills_nr random(1, 4) BEGIN; ' +
        'SELECT sum FROM tills WHERE nr = :tills_nr AND shop = :shops_key FOR UPDATE; ' +
        'UPDATE tills SET sum = $1 WHERE shop = :shops_key AND nr = :tills_nr; ' +
        'INSERT INTO sales (s, t) VALUES (:shops_key, :tills_nr); ' +
        'UPDATE shops SET takings = $1 WHERE id = :shops_key; COMMIT; ',
    ]);
  });

  test('two rows of one table are locked in ascending order', async () => {
    const other = 'UPDATE cards SET points = points - $1 WHERE id = $2';
    const { scripts } = await imported(STORES, block(900, CHANGE_CARD, other));
    expect(scripts[0]).toMatch(
      /random\(1, 1000\).*random\(1001, 2000\).*:cards_key;.*:cards_key2;/,
    );
  });

  test('a search under the leading column of a key stays with the change of its row', async () => {
    const first = 'SELECT nr FROM tills WHERE shop = $1 ORDER BY nr LIMIT 1 FOR UPDATE';
    const { scripts } = await imported(STORES, block(900, first, CHANGE_TILL));
    expect(scripts).toHaveLength(1);
  });

  test('locks that no key orders are not held together', async () => {
    const texts = ['UPDATE cards SET id = id WHERE points = $1', CHANGE_CARD, SELL];
    const { scripts, report } = await imported(STORES, block(900, ...texts));
    expect(scripts.map((each) => each.match(/UPDATE/g)?.length)).toEqual([1, 1]);
    expect(report).toMatch(/commits by itself, since its guessed transaction could deadlock/);
    expect(report).toMatch(/adds 100% to the commits/);
  });
});

describe('large blocks', () => {
  const schema = () => outlineOf([]);
  const request = (reads: number, writes: number) => ({
    count: 100,
    isExplicit: true,
    members: Array.from({ length: reads + writes }, (_, at) => ({
      statement: { sql: `SELECT ${at}`, calls: 100, writes: at < writes },
      repeats: 1,
    })),
  });

  test.each([
    ['stay if the server committed once', 100, 100, 43],
    ['lose their reads if those were committed', 100, 4100, 3],
    ['lose their reads if no counter speaks for them', 100, null, 3],
    ['are dissolved without a BEGIN', null, 4300, 1],
  ])('%s', (_, begins, transactions, largest) => {
    const groups = withSmallBlocks([request(40, 3)], { begins, transactions }, schema());
    expect(Math.max(...groups.map(sizeOf))).toBe(largest);
    expect(commitsOf(groups)).toBe(transactions ?? 4100);
  });

  test('are made where the server committed less often than single statements would', () => {
    const singles = request(12, 8).members.map((each) => ({
      count: 100,
      isExplicit: false,
      members: [each],
    }));
    const groups = withFewerCommits(singles, { begins: null, transactions: 200 }, schema());
    expect([commitsOf(groups), commitsOf(groups.filter(writes))]).toEqual([200, 200]);
    expect(sizeOf(groups[0]!) + sizeOf(groups[1]!)).toBe(20);
  });

  test('keep their calls and their BEGIN, and hardly exceed the commits', async () => {
    const counts = fc.tuple(fc.nat(60), fc.nat(9), fc.integer({ min: 100, max: 9000 }));
    await fc.assert(
      fc.property(counts, ([reads, writes, transactions]) => {
        const given = request(reads + 1, writes);
        const groups = withSmallBlocks([given], { begins: 100, transactions }, schema());
        const calls = groups.reduce((sum, each) => sum + each.count * sizeOf(each), 0);
        expect(calls).toBe(100 * sizeOf(given));
        expect(groups.filter(({ isExplicit }) => isExplicit)).toHaveLength(1);
        expect(commitsOf(groups)).toBeLessThanOrEqual(transactions + 25);
      }),
      { seed: lawSeed(1) },
    );
  });
});

describe('a trial run', () => {
  /** A check in which the statement `name` goes wrong while the scenario matches `pattern`. */
  const failing = (
    name: string,
    state: string | null,
    pattern: RegExp,
  ): Partial<ImportRequest> => ({
    check: async ({ scenario }) => {
      const own = { name, calls: 50, errors: state ? 9 : 0, states: [state ?? ''], waiting: 1 };
      const statements = pattern.test(scenario) ? [own] : [];
      const conflicts = { seconds: 1, lockWaiters: statements.length, statements };
      return { problems: [], warnings: [], conflicts };
    },
  });
  const SALE = block(900, LOCK_TILL, CHANGE_TILL, SELL);

  test.each([null, '40P01'])('splits off the lock that conflicts (%s)', async (state) => {
    const together = /UPDATE tills.*\n.*\n *INSERT/;
    const { scripts, report } = await imported(
      STORES,
      SALE,
      failing('select_tills', state, together),
    );
    expect(scripts.map((each) => each.match(/SELECT|UPDATE \w|INSERT/g)!.join())).toEqual([
      'INSERT',
      'SELECT,UPDATE t',
    ]);
    expect(report).toMatch(/unlike on the server, so the statements that lock rows of tills/);
  });

  test('changes the keys of a failing statement before it leaves it out', async () => {
    const mended = await imported(STORES, SALE, failing('insert_sales', '23503', /VALUES \(:/));
    expect(mended.scripts).toContain(`${SELL}; `);
    const lost = await imported(STORES, SALE, failing('insert_sales', '23503', /INSERT/));
    expect(lost.scenario).not.toContain('INSERT');
    expect(lost.report).toMatch(/INSERT on sales .* failed with SQLSTATE 23503, .* it is left out/);
  });

  test('warns of waits that no split removes', async () => {
    const check = failing('update_shops', null, /UPDATE/);
    const { report } = await imported(STORES, { [CHANGE_SHOP]: 900 }, check);
    expect(report).toContain('an UPDATE on shops waited for locks longer than on the server');
  });

  test('may have the conflicts that the server had', () => {
    const statement = { ...statementOf('update', 'shops', CHANGE_SHOP), calls: 1000, time: 100 };
    const excess = (errors: number, conflicts?: object, time = 100) => {
      const own = { name: 'a', calls: 100, errors, states: ['40P01'], waiting: 1 };
      const trial = { seconds: 1, lockWaiters: 1, statements: [own] };
      const named = new Map([['a', { ...statement, time }]]);
      return excessOf(trial, named, { seconds: 10, conflicts } as never).map(({ state }) => state);
    };
    const waits = (count: number) =>
      lockWaitsOf(Array.from({ length: 50 }, () => ({ calls: new Map(), lockWaiters: count })));
    expect(excess(2)).toEqual(['40P01']);
    expect(excess(2, { deadlocks: 20, ...waits(1) })).toEqual([]);
    expect(excess(0, { deadlocks: 0, ...waits(0) }, 10_000)).toEqual([null]);
    expect(excess(0, undefined, 10_000)).toEqual([]);
  });
});

describe('settings', () => {
  test.each([
    ['begin isolation level serializable', 'BEGIN ISOLATION LEVEL SERIALIZABLE;'],
    ['START TRANSACTION READ ONLY, DEFERRABLE', 'BEGIN READ ONLY;'],
    ['BEGIN READ WRITE', undefined],
    ['SET TRANSACTION READ ONLY', 'SET TRANSACTION READ ONLY;'],
    ["SET LOCAL lock_timeout TO '5s';", "SET LOCAL lock_timeout = '5s';"],
    ['SET LOCAL lock_timeout = $1', 'SET LOCAL lock_timeout = $1;'],
    ["/* ann */ SET LOCAL app.user = 'ann'", 'SET LOCAL app.user = $1;'],
    ["SET LOCAL TIME ZONE 'UTC'", 'SET LOCAL timezone = $1;'],
    ['SET synchronous_commit = off', null],
  ])('%s', (query, sql) => expect(settingOf(query)?.sql).toBe(sql));

  test('join the block with their count, and are otherwise named', async () => {
    const { scripts, report } = await imported(STORES, {
      ...block(900, LOCK_TILL, CHANGE_TILL),
      'SET LOCAL synchronous_commit = off': 900,
      'BEGIN ISOLATION LEVEL REPEATABLE READ': 300,
      [CHANGE_CARD]: 300,
      "SET LOCAL work_mem = '1GB'": 50,
      "SET application_name = 'secret'": 20,
    });
    expect(scripts).toEqual([
      expect.stringContaining('BEGIN; SET LOCAL synchronous_commit = off; SELECT'),
      expect.stringContaining('BEGIN ISOLATION LEVEL REPEATABLE READ; UPDATE cards'),
    ]);
    expect(report).toMatch(/which transactions set work_mem.*SET of application_name/s);
    expect(report).not.toContain('secret');
    expect(report).toContain(
      "have 1.8 statements on average, and not to your application's requests",
    );
  });
});

test("a user's table may start with pg_, and its strings are masked", async () => {
  const schema = `CREATE TABLE pg_notes (id int PRIMARY KEY, body text);
    CREATE VIEW pg_mine AS SELECT id FROM pg_notes WHERE body = 'secret';`;
  const texts = ['pg_notes', 'pg_mine', 'pg_class', 'pg_catalog.pg_notes', 'pg_stat_statements'];
  const top = JSON.stringify(texts.map((name) => ({ query: `SELECT * FROM ${name}`, calls: 5 })));
  const files = await importTexts({ 's.sql': schema, 'top.json': top });
  expect(files.scenario.match(/(?<=FROM )[\w.]+/g)).toEqual(['pg_mine', 'pg_notes']);
  expect(files.schema).not.toContain('secret');
});
