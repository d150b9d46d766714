/** The statements of a request are told apart from each other and from heartbeats. */
import { expect, test } from 'vitest';
import { SECOND } from '../../../src/kernel/time.ts';
import { listUntraced } from '../../../src/serve/requests/request-statements.ts';
import { StatementWatch } from '../../../src/serve/requests/statement-watch.ts';
import { Tokens } from '../../../src/serve/requests/tokens.ts';
import { message, newSession, transactionOf } from './session.ts';

const stepOf = (...statements) => transactionOf(...statements).last;

test('values, comments and the length of lists do not change a signature', () => {
  const one = stepOf("/* trace 1 */ INSERT INTO t1 VALUES (1, 'it''s')");
  expect(stepOf("INSERT INTO t1\n VALUES (22, 'b'), (3.5, '--') -- two").signature).toBe(
    one.signature,
  );
  expect(stepOf("INSERT INTO t2 VALUES (1, 'a')").signature).not.toBe(one.signature);
});

test.for([
  [
    [
      'BEGIN',
      'SELECT 1 FROM a FOR UPDATE OF a',
      'UPDATE "jobs" SET n = 1',
      'DELETE FROM b',
      'COMMIT',
    ],
    'UPDATE jobs',
  ],
  [
    ['BEGIN', 'DELETE FROM old', "INSERT INTO users VALUES ('pgtoken1')", 'END'],
    'INSERT INTO users',
  ],
  [['SET x = 1', 'select * from queue.add_job(1)'], 'SELECT queue.add_job()'],
])('the transaction %j is labelled %s', ([statements, label]) => {
  expect(stepOf(...statements).label).toBe(label);
});

test.for([
  ['SET app.api_key TO hunter2', 'SET'],
  ['SELECT $$update hunter2$$, $a$ $$ from hunter2 $a$', 'SELECT'],
  [String.raw`SELECT E'\' from hunter2' AS hunter2 FROM "users"`, 'SELECT FROM users'],
])('the name of %s holds no secret', ([sql, name]) => {
  expect(stepOf(sql).name).toBe(name);
});

test.for(['DECLARE "c_N" CURSOR FOR SELECT 1', 'FETCH FORWARD 9 FROM "c_N"', 'CLOSE "c_N"'])(
  'a generated name does not change the signature of %s',
  (sql) => {
    const [one, other] = ['1', '2'].map((n) => stepOf(sql.replace('_N', `_${n}`)));
    expect(one.signature).toBe(other.signature);
  },
);

test('a prepared statement is recognized without its text, in pieces of any size', () => {
  const session = newSession();
  session.sent(message('P', 's1', 'INSERT INTO orders VALUES ($1)'));
  session.received(Buffer.alloc(0), true);
  const bytes = Buffer.concat([message('B', '', 's1'), message('E', ''), message('S')]);
  const steps = [...bytes].flatMap((byte) => session.sent(Buffer.from([byte])));
  expect(steps).toEqual([stepOf('INSERT INTO orders VALUES (1)')]);
});

test('a token counts until its transaction ends', () => {
  const session = newSession();
  session.received(Buffer.from('pgtoken1'), false);
  expect(session.sent(message('Q', 'COMMIT'))[0].token).toBe('pgtoken1');
  session.received(Buffer.alloc(0), true);
  expect(session.sent(message('Q', 'COMMIT'))[0].token).toBeNull();
});

const ORDER = transactionOf("INSERT INTO orders VALUES ('pgtoken1')");
const ITEM = transactionOf('INSERT INTO items VALUES (1)');
const HEARTBEAT = transactionOf('UPDATE workers SET seen = now()');

/** Learns from two bursts of six requests, and from a heartbeat that outlasts them. */
function learn(request, firstOthers = [], secondOthers = []) {
  const clock = { now: 0 };
  const watch = new StatementWatch(clock, new Tokens());
  const burst = (at, others) => {
    clock.now = at * SECOND;
    for (const each of [...Array(6).fill(request).flat(), ...others]) watch.ended(each);
  };
  burst(0, firstOthers);
  burst(10, secondOthers);
  clock.now = 15 * SECOND;
  watch.ended(HEARTBEAT);
  return { watch, statements: watch.learn(6, 10 * SECOND, 13 * SECOND) };
}

test("a request has its own commits in order and a batch's, but no heartbeat or chore", () => {
  const batch = transactionOf('UPDATE jobs SET done = true');
  const chore = transactionOf('DELETE FROM logs');
  const { watch, statements } = learn(
    [ORDER, HEARTBEAT, ITEM, ITEM],
    [batch, transactionOf('INSERT INTO config VALUES (1)')],
    [batch, chore, chore],
  );
  expect(statements.map(({ label, occurrence }) => `${label} ${occurrence}`)).toEqual([
    ...['INSERT INTO orders 1', 'INSERT INTO items 1', 'INSERT INTO items 2', 'UPDATE jobs 1'],
  ]);
  watch.know(statements);
  expect([watch.isOfRequest(ITEM), watch.isOfRequest(HEARTBEAT)]).toEqual([true, false]);
});

test('each statement has its role, and a long loop only its first four rounds', () => {
  const loop = Array(9).fill('INSERT INTO items VALUES (1)');
  const { statements } = learn([
    transactionOf("SELECT FROM users WHERE name = 'pgtoken1'"),
    transactionOf('BEGIN', "INSERT INTO orders VALUES ('pgtoken1')", ...loop, 'COMMIT'),
    ITEM,
  ]);
  expect(statements.map(({ role, transaction }) => `${role}:${transaction}`)).toEqual([
    ...['read:1', 'begin:1', ...Array(5).fill('write:1'), 'commit:1', 'commit:2'],
  ]);
});

test('a table that gets rows without a token is named once', () => {
  const { steps } = transactionOf(
    ...['INSERT INTO public."Orders" VALUES (1)', 'UPDATE stock SET n = 1'],
    ...['insert into lines values (1)', 'insert into lines values (2)'],
  );
  expect(listUntraced(steps, ['"Orders"'])).toEqual(['lines']);
});

/** Returns the mishaps that the transactions meet, as their statements come and as they end. */
function mishapsOf(trap, transactions) {
  const watch = new StatementWatch({ now: 0 }, new Tokens());
  watch.arm({ spares: () => false, onSpring() {}, ...trap });
  return transactions.flatMap((each) => [
    ...each.steps.map((step) => watch.sent(step)?.mishap ?? null),
    watch.ended(each)?.mishap ?? null,
  ]);
}

test.for([
  ['before', 4],
  ['after', 5],
])('only the chosen commit is lost, %s it takes effect', ([mishap, index]) => {
  const statement = { ...ITEM.last, role: 'commit', occurrence: 2 };
  const mishaps = mishapsOf({ statement, mishap }, [ITEM, HEARTBEAT, ITEM, ITEM]);
  expect(mishaps).toEqual(Array(8).fill(null).with(index, mishap));
});

test('the reply of a poll that commits nothing is not taken for that of a commit', () => {
  const statement = { ...ITEM.last, role: 'commit', occurrence: 1 };
  const mishaps = mishapsOf({ statement, mishap: 'after' }, [{ ...ITEM, commits: false }, ITEM]);
  expect(mishaps).toEqual([null, null, null, 'after']);
});

test('a statement is hit in its own transaction, and not in another that has it too', () => {
  const item = 'INSERT INTO items VALUES (1)';
  const own = transactionOf('BEGIN', item, item, 'COMMIT');
  const other = transactionOf('BEGIN', 'DELETE FROM logs', item, item, 'COMMIT');
  const statement = { ...own.steps[2], role: 'write', occurrence: 2 };
  expect(mishapsOf({ statement, mishap: 'before' }, [other, own]).indexOf('before')).toBe(8);
});

test('a job that has met a fault is spared', () => {
  const next = transactionOf("INSERT INTO orders VALUES ('pgtoken2')");
  const statement = { ...ORDER.last, role: 'commit', occurrence: 1 };
  const trap = { statement, mishap: 'before', spares: ({ token }) => token === 'pgtoken1' };
  expect(mishapsOf(trap, [ORDER, next])).toEqual([null, null, 'before', null]);
});
