/** Which statements of routines run, on which rows, and what is warned of. */
import { beforeAll, describe, expect, test } from 'vitest';
import { planningServer } from '../../../helpers/planning-server.ts';
import { planWorkload } from './fixtures.ts';

const table = (name: string, more = '') =>
  `CREATE TABLE ${name} (id bigint PRIMARY KEY, n int NOT NULL DEFAULT 0${more});`;
const plpgsql = (head: string, body: string) => `CREATE ${head} LANGUAGE plpgsql AS $$ ${body} $$;`;
const trigger = (name: string, body: string) =>
  plpgsql(`FUNCTION ${name}() RETURNS trigger`, `BEGIN ${body} END`);
const bump = (key: string) => `UPDATE a SET n = n + 1 WHERE id = ${key};`;

const SCHEMA = [
  'CREATE FUNCTION dynamic(k int) RETURNS void LANGUAGE plpgsql AS $$\nBEGIN\n' +
    `  EXECUTE 'SELECT ' || k;\n  ${bump('k')}\nEND $$;`,
  "CREATE TYPE mood AS ENUM ('up', 'down');",
  ...['a', 'watched', 'soft', 'once', 'chained', 'ruled', 'kept', 'looped', 'batch'].map((name) =>
    table(name, ', m int'),
  ),
  'CREATE TABLE log (id bigserial PRIMARY KEY, what jsonb);',
  'CREATE TABLE history (LIKE a);',
  'CREATE TABLE keyed (id uuid PRIMARY KEY, n int);',
  table('child', ', parent bigint NOT NULL REFERENCES kept ON DELETE CASCADE'),
  'CREATE INDEX ON child (parent);',
  'CREATE TABLE parts (id bigint, a bigint) PARTITION BY HASH (id);',
  'CREATE TABLE parts_0 PARTITION OF parts FOR VALUES WITH (MODULUS 2, REMAINDER 0);',
  'CREATE TABLE parts_1 PARTITION OF parts FOR VALUES WITH (MODULUS 2, REMAINDER 1);',
  'CREATE VIEW shown AS SELECT id, n FROM watched;',
  `CREATE FUNCTION bump(k bigint, by int DEFAULT 1) RETURNS void LANGUAGE sql
    BEGIN ATOMIC UPDATE a SET n = n + by WHERE id = k; END;`,
  'CREATE FUNCTION shadowed(n int, id int) RETURNS void LANGUAGE sql AS $$ ' +
    'INSERT INTO history (id, n) VALUES (id, n); UPDATE a SET n = n + 1 WHERE id = $2 $$;',
  'CREATE FUNCTION by_uuid(k uuid) RETURNS void LANGUAGE sql ' +
    'AS $$ UPDATE keyed SET n = 1 WHERE id = k $$;',
  plpgsql('FUNCTION twice(k bigint) RETURNS bigint', 'BEGIN RETURN 2 * k; END'),
  plpgsql(
    'FUNCTION nested(k bigint) RETURNS void',
    'BEGIN PERFORM bump(by => 2, k => twice(k)); END',
  ),
  plpgsql(
    'FUNCTION reads(k bigint) RETURNS int',
    'BEGIN RETURN (SELECT sum(n) FROM a WHERE id <= k); END',
  ),
  plpgsql('FUNCTION again(k int) RETURNS void', `BEGIN ${bump('k')} PERFORM again(k + 1); END`),
  plpgsql(
    'FUNCTION naps() RETURNS void',
    "BEGIN PERFORM pg_advisory_xact_lock(hashtext('x')); PERFORM pg_sleep(0.1); END",
  ),
  plpgsql(
    'FUNCTION guesses(k int) RETURNS void',
    `DECLARE v int; feeling mood; BEGIN SELECT n, 'up' INTO v, feeling FROM a WHERE id = k;
    IF v < 0 THEN RAISE EXCEPTION 'negative'; END IF;
    IF v = 5 THEN RETURN; ELSE ${bump('k')} END IF;
    WHILE v > 0 LOOP ${bump('k + 1')} v := v - 1; END LOOP; END`,
  ),
  plpgsql(
    'PROCEDURE loops(keys int[])',
    `DECLARE k int; w int := 0; BEGIN
    FOREACH k IN ARRAY keys LOOP ${bump('k')} END LOOP;
    FOR i IN REVERSE 30..20 BY 5 LOOP CONTINUE WHEN i = 25; ${bump('i')} END LOOP;
    WHILE w < 2 LOOP w := w + 1; ${bump('40 + w')} END LOOP;
    <<top>> LOOP LOOP w := w + 1; EXIT top WHEN w > 3; ${bump('50 + w')} END LOOP; END LOOP;
    CASE w WHEN 3 THEN ${bump('63')} WHEN 4, 5 THEN ${bump('64')} END CASE; END`,
  ),
  plpgsql(
    'PROCEDURE over_rows(low int)',
    `DECLARE r record; k bigint; c CURSOR (x int) FOR SELECT id FROM kept WHERE id IN (x, x + 1);
    BEGIN FOR r IN SELECT * FROM kept WHERE id BETWEEN low AND low + 2
    LOOP ${bump('r.id')} END LOOP;
    OPEN c(70); LOOP FETCH c INTO k; EXIT WHEN NOT FOUND; ${bump('k')} END LOOP; CLOSE c; END`,
  ),
  plpgsql(
    'PROCEDURE strict(k int)',
    `BEGIN ${bump('k')} IF NOT FOUND THEN RAISE EXCEPTION 'none'; END IF; END`,
  ),
  plpgsql(
    'PROCEDURE ensure(k int)',
    `BEGIN INSERT INTO log DEFAULT VALUES; INSERT INTO kept (id) VALUES (k);
    EXCEPTION WHEN unique_violation THEN ${bump('k')} END`,
  ),
  plpgsql(
    'PROCEDURE arrays(keys bigint[])',
    `BEGIN FOR i IN 1..array_length(keys, 1) LOOP ${bump('keys[i]')} END LOOP;
    UPDATE kept SET n = 1 WHERE id = ANY (keys); END`,
  ),
  plpgsql(
    'PROCEDURE filled()',
    `DECLARE keys int[]; BEGIN FOR i IN 1..2 LOOP keys[i] := 7 * i; END LOOP;
    ${bump('keys[2]')} END`,
  ),
  trigger('follow', `${bump('coalesce(NEW.id, OLD.id)')} RETURN NEW;`),
  trigger('follow_parent', `${bump('OLD.parent')} RETURN NULL;`),
  trigger('follow_a', `${bump('NEW.a')} RETURN NULL;`),
  trigger('logs', 'INSERT INTO log (what) VALUES (to_jsonb(NEW)); NOTIFY changes; RETURN NULL;'),
  trigger('archives', 'INSERT INTO history SELECT OLD.*; RETURN NULL;'),
  trigger('hides', 'UPDATE soft SET n = 1 WHERE id = OLD.id; RETURN NULL;'),
  trigger('passes_on', 'UPDATE watched SET m = 1 WHERE id = NEW.id + 1; RETURN NULL;'),
  trigger('itself', 'UPDATE looped SET n = 1 WHERE id = NEW.id; RETURN NULL;'),
  trigger('collects', 'INSERT INTO history SELECT * FROM fresh; RETURN NULL;'),
  trigger('unused', "EXECUTE 'SELECT 1'; RETURN NULL;"),
  'CREATE TRIGGER of_m AFTER UPDATE OF m ON watched FOR EACH ROW EXECUTE FUNCTION follow();',
  `CREATE TRIGGER if_n AFTER UPDATE ON watched FOR EACH ROW
    WHEN (OLD.n IS DISTINCT FROM NEW.n) EXECUTE FUNCTION archives();`,
  'CREATE TRIGGER off AFTER UPDATE ON watched FOR EACH ROW EXECUTE FUNCTION unused();',
  'ALTER TABLE watched DISABLE TRIGGER off;',
  'CREATE TRIGGER never AFTER DELETE ON a FOR EACH ROW EXECUTE FUNCTION unused();',
  'CREATE TRIGGER hide BEFORE DELETE ON soft FOR EACH ROW EXECUTE FUNCTION hides();',
  'CREATE TRIGGER once AFTER UPDATE ON once EXECUTE FUNCTION logs();',
  'CREATE TRIGGER chain AFTER UPDATE ON chained FOR EACH ROW EXECUTE FUNCTION passes_on();',
  'CREATE TRIGGER gone AFTER DELETE ON child FOR EACH ROW EXECUTE FUNCTION follow_parent();',
  'CREATE TRIGGER part AFTER INSERT ON parts FOR EACH ROW EXECUTE FUNCTION follow_a();',
  'CREATE TRIGGER instead INSTEAD OF INSERT OR UPDATE ON shown ' +
    'FOR EACH ROW EXECUTE FUNCTION follow();',
  `CREATE TRIGGER loop AFTER UPDATE ON looped FOR EACH ROW
    WHEN (pg_trigger_depth() = 0) EXECUTE FUNCTION itself();`,
  `CREATE TRIGGER many AFTER UPDATE ON batch REFERENCING NEW TABLE AS fresh
    EXECUTE FUNCTION collects();`,
  `CREATE RULE redirect AS ON DELETE TO ruled DO INSTEAD ${bump('OLD.id')}`,
  'CREATE RULE nothing AS ON UPDATE TO ruled DO INSTEAD NOTHING;',
  `CREATE RULE also AS ON INSERT TO ruled DO ALSO ${bump('NEW.n')}`,
];

/** Each script, and the keys of the rows that it changes in each table. */
const CASES: Record<string, readonly [string, Record<string, number[]>]> = {
  atomic_body: ['SELECT bump(7);', { a: [7] }],
  variable_argument: ['\\set k 3 + 4\nSELECT * FROM bump(:k, 5);', { a: [7] }],
  column_argument: ['SELECT bump(id) FROM kept WHERE id = 9;', { a: [9] }],
  nested_calls: ['SELECT nested(4);', { a: [8] }],
  column_before_parameter: ['SELECT shadowed(1, 6);', { history: [1], a: [6] }],
  uuid_argument: ['\\set k 5\nSELECT by_uuid(:k);', { keyed: [5] }],
  loops: ['CALL loops(ARRAY[3, 1]);', { a: [3, 1, 30, 20, 41, 42, 53, 64] }],
  arrays: ['CALL arrays(ARRAY[3, 9]);', { a: [3, 9], kept: [3, 9] }],
  array_elements: ['CALL filled();', { a: [14] }],
  loops_over_rows: ['CALL over_rows(11);', { a: [11, 12, 13, 70, 71] }],
  do_block: [`DO $$ BEGIN FOR i IN 1..2 LOOP ${bump('i')} END LOOP; END $$;`, { a: [1, 2] }],
  update_of: ['UPDATE watched SET m = 1 WHERE id = 4;', { watched: [4], a: [4] }],
  when: ['UPDATE watched SET n = n + 1 WHERE id = 4;', { watched: [4], history: [1] }],
  each_row: [
    'UPDATE watched SET m = 1 WHERE id BETWEEN 4 AND 6;',
    { watched: [4, 5, 6], a: [4, 5, 6] },
  ],
  no_row: ['UPDATE watched SET m = 1 WHERE id = 99999;', {}],
  cancelled_delete: ['DELETE FROM soft WHERE id = 4;', { soft: [4] }],
  statement_level: ['UPDATE once SET n = 1 WHERE id IN (1, 2);', { once: [1, 2], log: [1] }],
  cascading_triggers: [
    'UPDATE chained SET n = 1 WHERE id = 4;',
    { chained: [4], watched: [5], a: [5] },
  ],
  trigger_depth: ['UPDATE looped SET n = 1 WHERE id = 4;', { looped: [4, 4] }],
  transition_table: [
    'UPDATE batch SET n = 1 WHERE id IN (1, 2);',
    { batch: [1, 2], history: [1, 2] },
  ],
  view_insert: ['INSERT INTO shown VALUES (8, 0);', { a: [8] }],
  view_update: ['UPDATE shown SET n = 1 WHERE id = 8;', { a: [8] }],
  rule_instead: ['DELETE FROM ruled WHERE id = 8;', { a: [8] }],
  rule_nothing: ['UPDATE ruled SET n = 1 WHERE id = 8;', {}],
  rule_also: ['INSERT INTO ruled VALUES (10001, 8);', { ruled: [10001], a: [8] }],
  dynamic: ['SELECT dynamic(2);', { a: [2] }],
  recursion: ['SELECT again(2);', { a: [2] }],
  guesses: ['SELECT guesses(2);', { a: [2, 3] }],
};

const OTHERS = {
  drawn_call: 'SELECT bump($1);',
  drawn_procedure: 'CALL strict($1);',
  raises: 'CALL strict(99999);',
  handled: 'CALL ensure(5);',
  subtransaction: 'CALL ensure(10001);',
  reads_few: 'SELECT reads(1);',
  reads_many: 'SELECT reads(9000);',
  naps: 'SELECT naps();',
  partitioned: 'INSERT INTO parts VALUES (1, 12);',
  cascade: 'DELETE FROM kept WHERE id = 4;',
  hot_parent: '\\set id random(1, 10000)\nINSERT INTO parts VALUES (:id, 1);',
  spread: '\\set id random(1, 10000)\nINSERT INTO parts VALUES (:id, :id);',
  per_row: 'SELECT bump(id) FROM kept WHERE id IN (1, 2, 3);',
  copy: 'COPY parts FROM STDIN ROWS 10;',
};

const server = planningServer();
let workload: Awaited<ReturnType<typeof planWorkload>>;

beforeAll(async () => {
  const full = 'a watched soft once chained ruled kept looped batch keyed'.split(' ');
  const statistics = {
    ...Object.fromEntries(full.map((name) => [name, { rows: 10_000 }])),
    ...{ child: { rows: 30_000 }, log: { rows: 0 }, history: { rows: 0 }, parts: { rows: 0 } },
  };
  const scripts = Object.entries(CASES).map(([name, [script]]) => [name, script]);
  const transactions = { ...Object.fromEntries(scripts), ...OTHERS };
  workload = await planWorkload(server(), { schema: SCHEMA.join('\n'), statistics, transactions });
});

test.each(Object.entries(CASES))('%s changes the right rows', (name, [, expected]) => {
  const { changed, failures, commits } = workload.run(name);
  expect(failures).toEqual([]);
  expect(changed).toEqual(expected);
  expect(commits).toBe(Object.keys(expected).length > 0 ? 1 : 0);
});

test.each(['drawn_call', 'drawn_procedure'])(
  '%s draws its argument from the column it meets',
  (name) => {
    const keys = workload.run(name, 50).changed['a']!;
    expect(new Set(keys).size).toBeGreaterThan(45);
    expect(Math.max(...keys)).toBeGreaterThan(5000);
  },
);

test('a BEFORE trigger that returns NULL keeps the row', () => {
  expect(workload.run('cancelled_delete').wal['Heap/DELETE']).toBeUndefined();
});

test('RAISE EXCEPTION fails the transaction when its condition holds', () => {
  expect(workload.run('raises').failures).toEqual(['P0001']);
});

test('an EXCEPTION block is a subtransaction, and its handler runs after the rollback', () => {
  const handled = workload.run('handled');
  expect([handled.failures, handled.changed['a']]).toEqual([[], [5]]);
  expect(handled.wal['Transaction/ABORT']?.records).toBe(1);
  const nextXid = (name: string) => workload.run(name).server.procArray.array.nextXid;
  expect(nextXid('subtransaction') - nextXid('atomic_body')).toBe(1);
});

test('a function that only reads takes time and commits nothing', () => {
  const [few, many] = [workload.run('reads_few', 3), workload.run('reads_many', 3)];
  expect(many.commits).toBe(0);
  expect(many.latencies[2]).toBeGreaterThan(few.latencies[2]! + 9000 * 20e-9);
});

test('advisory locks and sleeps inside a function make callers take turns', () => {
  const { latencies } = workload.run('naps', 3, 3);
  expect(latencies.map((each) => Math.round(each * 10))).toEqual([1, 2, 3]);
});

test('triggers fire on partitions, and on rows that a foreign key deletes', () => {
  expect(workload.run('partitioned').changed['a']).toEqual([12]);
  expect(workload.run('cascade').changed['a']).toEqual([4, 4, 4]);
});

test('a counter trigger contends on the parent row that the insert names', () => {
  const waits = (name: string) => workload.run(name, 200, 8).server.lockWaits;
  expect(waits('hot_parent')).toBeGreaterThan(150);
  expect(waits('spread')).toBeLessThan(5);
});

describe('warnings', () => {
  const about = (text: string) => workload.warnings.filter((each) => each.includes(text));

  test('EXECUTE is located at its line in the schema', () => {
    expect(about('EXECUTE')).toEqual([
      's:7:7: the function dynamic: builds SQL at run time with EXECUTE; ' +
        'that statement is not simulated',
    ]);
  });

  test('guessed branches and loops are named', () => {
    expect(about('the function guesses')).toEqual([
      expect.stringMatching(/"v < 0".*always false/),
      expect.stringMatching(/"v = 5".*always false/),
      expect.stringMatching(/loop.*runs once/),
    ]);
  });

  test('a function that is called for each row is called as often as the planner expects', () => {
    expect(about('for each row')).toEqual([expect.stringContaining('calls bump() for each row')]);
    expect(workload.run('per_row').rows).toEqual({ a: 3 });
  });

  test('recursion, transition tables and COPY are named, and nothing else', () => {
    const named = workload.warnings.flatMap(
      (each) =>
        /the (?:trigger function|function|procedure|trigger|rule|DO) (\w+)/.exec(each)?.[1] ?? [],
    );
    expect([...new Set(named)].sort()).toEqual(['again', 'dynamic', 'guesses', 'many', 'part']);
  });
});

test('CALL of an unknown procedure is an error', async () => {
  const unknown = { schema: table('a'), statistics: {}, transactions: { x: 'CALL nobody(1);' } };
  await expect(planWorkload(server(), unknown)).rejects.toThrow(/procedure nobody does not exist/);
});

describe('a function with several OUT parameters', () => {
  const ENDINGS = {
    table: ['(k int) RETURNS TABLE (ok boolean, total int)', 'RETURN QUERY SELECT true, 1;'],
    set: ['(k int, OUT ok boolean, OUT total int) RETURNS SETOF record', 'RETURN NEXT; RETURN;'],
    record: ['(k int, OUT ok boolean, OUT total int)', 'total := 1; RETURN;'],
    implied: ['(k int, OUT boolean, OUT int)', '$3 := 1;'],
    targets: [
      '(k int, OUT x int, OUT y int)',
      `FOR x, y IN SELECT 1, 2 LOOP NULL; END LOOP;
      FOREACH x, y IN ARRAY ARRAY[(1, 2)] LOOP NULL; END LOOP;
      DECLARE c CURSOR (low int) FOR SELECT low, 2; r a; z ALIAS FOR x; BEGIN
        OPEN c(1); FETCH c INTO x, y; CLOSE c; FOR q IN c(2) LOOP z := q.low; END LOOP;
        GET DIAGNOSTICS r.n = ROW_COUNT, y = ROW_COUNT; SELECT 1, 2 INTO r.id, r.n;
      EXCEPTION WHEN OTHERS THEN GET STACKED DIAGNOSTICS y = RETURNED_SQLSTATE; RETURN; END;`,
    ],
  };

  test.each(Object.entries(ENDINGS))('runs its statements: %s', async (_, [head, ending]) => {
    const own = await planWorkload(server(), {
      schema: table('a') + plpgsql(`FUNCTION f${head}`, `BEGIN ${bump('k')} ${ending} END`),
      statistics: { a: { rows: 100 } },
      transactions: { x: 'SELECT * FROM f(7);' },
    });
    expect(own.warnings.join()).not.toMatch(/cannot be/);
    expect(own.run('x').rows).toEqual({ a: 1 });
  });
});

test.each([
  'v[(1 = 1)::int] := 2',
  'v[CASE WHEN 1 = 1 THEN 1 END] = 2',
  'v[least(1, (1 = 1)::int)] /* = */ := (1 = 1)::int + 1',
  `v[CASE ']' WHEN '=' THEN 2 ELSE (1 = 1)::int END] := 2`,
])('the target of an assignment ends outside its brackets: %s', async (assignment) => {
  const body = `DECLARE v int[] := ARRAY[5]; BEGIN ${assignment}; ${bump('v[1]')} END`;
  const own = await planWorkload(server(), {
    schema: table('a') + plpgsql('PROCEDURE p()', body),
    statistics: { a: { rows: 100 } },
    transactions: { x: 'CALL p();' },
  });
  expect(own.warnings.join()).not.toMatch(/the procedure p/);
  expect(own.run('x').changed).toEqual({ a: [2] });
});

test('a routine whose translation fails is named and left out, and its caller runs', async () => {
  const real = server();
  const failing: typeof real = Object.assign(Object.create(real), {
    query: async (sql: string) => {
      if (!/^EXPLAIN.*424242/s.test(sql)) return real.query(sql);
      await real.query('SELECT 1 / 0');
      throw new TypeError('planted');
    },
  });
  const own = await planWorkload(failing, {
    schema:
      table('a') +
      plpgsql('PROCEDURE broken()', `BEGIN ${bump('1')} ${bump('424242')} END`) +
      plpgsql('PROCEDURE caller()', `BEGIN CALL broken(); ${bump('2')} END`),
    statistics: { a: { rows: 100 } },
    transactions: { x: 'CALL caller();' },
  });
  expect(own.warnings).toContainEqual(expect.stringMatching(/broken: cannot be .*planted/));
  expect(own.run('x').rows).toEqual({ a: 1 });
});

test('a text argument finds its list partition, and a number without one fails', async () => {
  const parted = (name: string, type: string, value: string) =>
    `CREATE TABLE ${name} (tenant ${type}) PARTITION BY LIST (tenant);
    CREATE TABLE ${name}_1 PARTITION OF ${name} FOR VALUES IN (${value});
    ${plpgsql(`PROCEDURE add_${name}(t ${type})`, `BEGIN INSERT INTO ${name} VALUES (t); END`)}`;
  const own = await planWorkload(server(), {
    schema:
      parted('named', 'text', "'main'") +
      parted('numbered', 'int', '5') +
      plpgsql(
        'PROCEDURE add_many(t text, list text[])',
        `DECLARE n int; BEGIN WITH given AS (SELECT row_number() OVER () FROM unnest(list)),
        added AS (INSERT INTO named SELECT t FROM given RETURNING 1)
        SELECT count(*) INTO n FROM added; END`,
      ),
    statistics: {},
    transactions: {
      many: 'CALL add_many($1, $2);',
      text: "CALL add_named('main');",
      number: 'CALL add_numbered(6);',
    },
  });
  expect(own.run('many').failures).toEqual([]);
  expect(own.run('text').failures).toEqual([]);
  expect(own.run('number').failures).toEqual(['23514']);
});
