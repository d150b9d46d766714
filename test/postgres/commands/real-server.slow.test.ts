/** Runs the same DDL on a real server and in the model, and compares locks and errors. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { MILLISECOND, SECOND } from '../../../src/kernel/index.ts';
import { LOCK_MODE_NAMES } from '../../../src/postgres/locking/lock-modes.ts';
import type { Instance } from '../../../src/replication/instance.ts';
import { buildWorld } from '../../../src/run/build/world.ts';
import { FAILURES } from '../../../src/workload/events.ts';
import { planned } from '../../helpers/planned.ts';
import { planningServer } from '../../helpers/planning-server.ts';

const SCHEMA = `
CREATE TABLE shops (id int PRIMARY KEY, code int UNIQUE, city text, note text);
CREATE TABLE items (
  id int PRIMARY KEY, shop int, price int DEFAULT 0, label varchar(20), note text,
  CONSTRAINT sold FOREIGN KEY (shop) REFERENCES shops
);
CREATE TABLE logs (id int NOT NULL, code int, body text);
ALTER TABLE logs ADD CONSTRAINT coded FOREIGN KEY (code) REFERENCES shops (code) NOT VALID;
ALTER TABLE logs ADD CONSTRAINT positive CHECK (id > 0) NOT VALID;
CREATE UNIQUE INDEX by_id ON logs (id);
CREATE TABLE loose (id int);
CREATE TABLE towns (id int, city text);
CREATE MATERIALIZED VIEW cities AS SELECT id, city FROM towns;
CREATE UNIQUE INDEX ON cities (id);
CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER passing BEFORE UPDATE ON loose FOR EACH ROW EXECUTE FUNCTION pass();
CREATE POLICY everyone ON loose USING (true);
CREATE RULE kept AS ON DELETE TO loose DO INSTEAD NOTHING;
CREATE VIEW names AS SELECT city FROM towns;
CREATE VIEW short_names AS SELECT city FROM names;
CREATE TABLE kinds (id int NOT NULL);
CREATE UNIQUE INDEX by_kind ON kinds (id);
CREATE UNIQUE INDEX by_kind_too ON kinds (id);
CREATE TABLE sales (id int PRIMARY KEY, kind int REFERENCES kinds (id), n int)
  PARTITION BY RANGE (id);
CREATE TABLE sales_1 PARTITION OF sales FOR VALUES FROM (0) TO (100);
CREATE TABLE sales_rest PARTITION OF sales DEFAULT;
CREATE TRIGGER passing BEFORE UPDATE ON sales FOR EACH ROW EXECUTE FUNCTION pass();
CREATE INDEX by_n ON sales (n);
CREATE TABLE sales_2 (LIKE sales INCLUDING ALL);
CREATE TABLE sales_3 (LIKE sales INCLUDING ALL, FOREIGN KEY (kind) REFERENCES kinds (id));
CREATE TABLE days (id int PRIMARY KEY, n int) PARTITION BY RANGE (id);
CREATE TABLE days_1 PARTITION OF days FOR VALUES FROM (0) TO (100);
CREATE TABLE days_2 PARTITION OF days FOR VALUES FROM (100) TO (200);
CREATE TABLE days_3 (LIKE days INCLUDING ALL);
CREATE TABLE visits (day int REFERENCES days);
CREATE TABLE copies (id int, a int, b int, c int);
CREATE TABLE notes (id int, a int, b int, c int);
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS
  'BEGIN NEW.b := NEW.a + 1; RETURN NEW; END';
CREATE TRIGGER stamping BEFORE INSERT ON notes FOR EACH ROW EXECUTE FUNCTION stamp();
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS
  'BEGIN INSERT INTO copies VALUES (OLD.*); RETURN OLD; END';
CREATE TRIGGER keeping BEFORE DELETE ON notes FOR EACH ROW
  WHEN (OLD.id > 0) EXECUTE FUNCTION keep();
CREATE FUNCTION reprice(k int) RETURNS void LANGUAGE plpgsql AS
  'BEGIN UPDATE items SET price = 1 WHERE id = k; END';
CREATE FUNCTION try_reprice(k int) RETURNS void LANGUAGE plpgsql AS
  'BEGIN PERFORM reprice(k); EXCEPTION WHEN undefined_column THEN NULL; END';`;
const FILLED = ['shops', 'items', 'logs', 'loose', 'towns', 'cities'];
const PARTITIONED = ['sales', 'days'];
const TABLES = [
  ...[...FILLED, ...PARTITIONED, 'kinds', 'sales_1', 'sales_2', 'sales_rest'],
  ...['days_1', 'days_2', 'days_3', 'visits', 'sales_3'],
];

const postgres = planningServer();
let real: RealPostgres;
beforeAll(async () => {
  real = await RealPostgres.start({ fsync: 'off', autovacuum: 'off' });
  real.sql('postgres', SCHEMA);
});
afterAll(() => real?.stop());

/** Builds a world in which each script has a client of its own. Transactions keep their order. */
async function worldOf(scripts: readonly (readonly [sql: string, client: object])[]) {
  const named = scripts.map(([sql, client], at) => ({ name: `t${1000 + at}`, sql, client }));
  const scenario = {
    duration: '120s',
    servers: { main: { postgresql: { version: 15, autovacuum: 'off' } } },
    workload: {
      schema: SCHEMA,
      statistics: Object.fromEntries(FILLED.map((name) => [name, { rows: 10 }])),
      transactions: Object.fromEntries(named.map(({ name, sql }) => [name, sql])),
      clients: Object.fromEntries(
        named.map(({ name, client }) => [name, { run: name, ...client }]),
      ),
    },
  };
  return buildWorld(await planned(postgres(), JSON.stringify(scenario)), 1);
}

const alter = (table: string, actions: string[]) =>
  actions.map((action) => `ALTER TABLE ${table} ${action}`);

/** The supported forms that can run in a transaction block. */
const COMMANDS = [
  'CREATE INDEX ON items (price)',
  'CREATE UNIQUE INDEX ON items (label)',
  'DROP INDEX by_id',
  'ALTER INDEX by_id RENAME TO other',
  'CLUSTER items USING items_pkey',
  'TRUNCATE items',
  'TRUNCATE shops CASCADE',
  'ANALYZE items',
  'DROP TABLE loose',
  'DROP TABLE items',
  'DROP TABLE shops CASCADE',
  'DROP MATERIALIZED VIEW cities',
  'REFRESH MATERIALIZED VIEW cities',
  'REFRESH MATERIALIZED VIEW CONCURRENTLY cities',
  'LOCK TABLE items IN SHARE MODE',
  'CREATE TRIGGER t BEFORE UPDATE ON items FOR EACH ROW EXECUTE FUNCTION pass()',
  'ALTER TRIGGER passing ON loose RENAME TO t',
  'DROP TRIGGER passing ON loose',
  'CREATE POLICY p ON items USING (true)',
  'ALTER POLICY everyone ON loose USING (false)',
  'DROP POLICY everyone ON loose',
  'CREATE RULE r AS ON DELETE TO items DO INSTEAD NOTHING',
  'CREATE STATISTICS s ON shop, price FROM items',
  'CREATE TABLE n (shop int REFERENCES shops)',
  'CREATE TABLE n (LIKE items)',
  'CREATE TABLE n () INHERITS (items)',
  'CREATE VIEW v AS SELECT * FROM items',
  "COMMENT ON TABLE items IS 'x'",
  "COMMENT ON COLUMN items.price IS 'x'",
  'GRANT SELECT ON items TO PUBLIC',
  'CREATE SEQUENCE s',
  ...alter('items', [
    ...['ADD c int', 'ADD c float8 DEFAULT random()', 'ADD c int REFERENCES shops', 'ADD c serial'],
    ...['DROP note', 'DROP shop', 'ALTER shop TYPE bigint', 'ALTER shop TYPE int'],
    ...['ALTER price TYPE bigint', 'ALTER label TYPE text', 'ALTER id TYPE bigint'],
    ...['ALTER shop SET NOT NULL', 'ALTER shop DROP NOT NULL', 'ALTER shop SET DEFAULT 1'],
    ...['ALTER price DROP DEFAULT', 'ALTER price SET STATISTICS 5', 'ALTER note SET STORAGE MAIN'],
    ...['ALTER price SET (n_distinct = 5)', 'RENAME shop TO x', 'RENAME TO x'],
    ...['ADD CHECK (price > 0)', 'ADD UNIQUE (label)', 'ADD FOREIGN KEY (price) REFERENCES shops'],
    ...['ADD FOREIGN KEY (price) REFERENCES shops (code) NOT VALID', 'DROP CONSTRAINT sold'],
    ...['ALTER CONSTRAINT sold DEFERRABLE', 'RENAME CONSTRAINT sold TO x', 'SET (fillfactor = 70)'],
    ...['RESET (fillfactor)', 'SET (user_catalog_table = true)', 'CLUSTER ON items_pkey'],
    ...['SET WITHOUT CLUSTER', 'ENABLE ROW LEVEL SECURITY', 'REPLICA IDENTITY FULL'],
    ...['OWNER TO postgres', 'SET TABLESPACE pg_default', 'SET SCHEMA public'],
  ]),
  ...alter('shops', [
    ...['ALTER code TYPE bigint', 'DROP code CASCADE', 'DROP note', 'RENAME code TO x'],
    'DROP CONSTRAINT shops_pkey CASCADE',
    'DROP CONSTRAINT shops_code_key CASCADE',
  ]),
  ...alter('logs', [
    ...['VALIDATE CONSTRAINT coded', 'VALIDATE CONSTRAINT positive', 'DROP CONSTRAINT positive'],
    'ADD PRIMARY KEY USING INDEX by_id',
  ]),
  ...alter('loose', ['SET UNLOGGED', 'SET LOGGED', 'ADD PRIMARY KEY (id)']),
  ...alter('loose', ['DISABLE TRIGGER passing', 'ENABLE ALWAYS TRIGGER passing']),
  ...['DROP RULE kept ON loose', 'CREATE TYPE mood AS ENUM ()', 'DROP FUNCTION try_reprice'],
  ...['DROP TABLE towns CASCADE', 'ALTER TABLE towns DROP city CASCADE', 'DROP VIEW names CASCADE'],
  ...['DROP INDEX by_kind CASCADE', 'DROP INDEX by_kind_too', 'DROP TABLE kinds CASCADE'],
  ...alter('items', ['ADD c int GENERATED ALWAYS AS IDENTITY', 'ADD CHECK (id > 0) NOT VALID']),
  'CREATE TABLE sales_9 PARTITION OF sales FOR VALUES FROM (900) TO (1000)',
  'CREATE TABLE days_9 PARTITION OF days FOR VALUES FROM (900) TO (1000)',
  'ALTER TABLE sales ATTACH PARTITION sales_2 FOR VALUES FROM (100) TO (200)',
  'ALTER TABLE sales ATTACH PARTITION sales_3 FOR VALUES FROM (200) TO (300)',
  'ALTER TABLE days ATTACH PARTITION days_3 FOR VALUES FROM (200) TO (300)',
  ...alter('sales', ['DETACH PARTITION sales_1', 'DETACH PARTITION sales_rest']),
  'ALTER TABLE days DETACH PARTITION days_2',
  ...['DROP TABLE sales_1', 'DROP TABLE sales_rest', 'DROP TABLE days_2 CASCADE'],
  ...['CREATE INDEX ON sales (kind)', 'CREATE INDEX ON ONLY sales (kind)', 'DROP INDEX by_n'],
  ...['TRUNCATE sales', 'TRUNCATE sales_1', 'TRUNCATE days CASCADE', 'ANALYZE sales_1'],
  'ANALYZE sales',
  ...['LOCK sales', 'LOCK ONLY sales', 'CREATE VIEW v AS SELECT * FROM sales'],
  'CREATE TRIGGER t BEFORE UPDATE ON sales FOR EACH ROW EXECUTE FUNCTION pass()',
  'CREATE TRIGGER t BEFORE UPDATE ON sales EXECUTE FUNCTION pass()',
  'DROP TRIGGER passing ON sales',
  ...['CREATE POLICY p ON sales USING (true)', 'CREATE STATISTICS s ON kind, n FROM sales'],
  ...['CREATE TABLE n (day int REFERENCES days)', 'CREATE TABLE n (LIKE sales)'],
  ...alter('sales', [
    ...['ADD c int', 'DROP n', 'DROP kind', 'ALTER n TYPE bigint', 'ALTER n SET NOT NULL'],
    ...['ALTER n SET DEFAULT 1', 'ALTER n SET STATISTICS 5', 'RENAME n TO x', 'RENAME TO x'],
    ...['ADD CHECK (n > 0)', 'ADD UNIQUE (id, n)', 'ADD FOREIGN KEY (n) REFERENCES shops'],
    ...['DROP CONSTRAINT sales_kind_fkey', 'OWNER TO postgres', 'ENABLE ROW LEVEL SECURITY'],
    ...['REPLICA IDENTITY FULL', 'SET TABLESPACE pg_default', 'SET SCHEMA public'],
    ...['ALTER id SET NOT NULL', 'ALTER n SET (n_distinct = 5)', 'DISABLE TRIGGER USER'],
  ]),
  ...alter('ONLY sales', [
    'ALTER n SET DEFAULT 1',
    'ALTER n SET STATISTICS 5',
    'ADD UNIQUE (id, n)',
  ]),
  ...alter('sales_1', ['ADD CHECK (n > 0)', 'ALTER n SET NOT NULL']),
  ...alter('logs', ['ADD FOREIGN KEY (id) REFERENCES days']),
  ...alter('visits', ['DROP CONSTRAINT visits_day_fkey', 'ALTER day TYPE bigint']),
];

/** A query for the strongest mode that any session holds on each table. */
function strongestModes(): string {
  const oids = TABLES.map((name) => `SELECT '${name}'::regclass::oid;`).join('');
  const modes = `ARRAY['${LOCK_MODE_NAMES.slice(1, 9).join("','")}']`;
  const columns = real
    .sql('postgres', oids)
    .split('\n')
    .map((oid) => {
      return `coalesce(max(array_position(${modes}, mode)) FILTER (WHERE relation = ${oid}), 0)`;
    });
  return `SELECT ${columns} FROM pg_locks WHERE granted`;
}

/** The same row from the model. The lock ids of partitioned tables follow those with rows. */
function modelModes(instance: unknown): string {
  const { locks, storage } = (instance as Instance).server;
  const names = [...storage.tables.map(({ definition }) => definition.name), ...PARTITIONED];
  return TABLES.map((name) => {
    const table = names.indexOf(name);
    const fast = locks.holdersOf(table).reduce((all, one) => all | one.fastPath.maskOf(table), 0);
    return 31 - Math.clz32(1 | fast | (locks.table.find('relation', table)?.grantMask ?? 0));
  }).join('|');
}

function describeLocks(sql: string, row: string): string {
  const held = row.split('|').flatMap((mode, at) => (mode === '0' ? [] : `${TABLES[at]} ${mode}`));
  return `${sql}: ${held.join(', ')}`;
}

test('each command holds the locks that pg_locks shows', async () => {
  const strongest = strongestModes();
  const script = COMMANDS.map((sql) => `BEGIN; ${sql}; ${strongest}; ROLLBACK;`);
  const rows = real.sql('postgres', script.join('\n')).split('\n');

  const { sim, observed } = await worldOf(
    COMMANDS.map((sql, at) => [
      `BEGIN; ${sql};\n\\sleep 300 ms\nROLLBACK;`,
      { at: `${500 * at}ms` },
    ]),
  );
  const held = COMMANDS.map((sql, at) => {
    sim.run((500 * at + 250) * MILLISECOND);
    return describeLocks(sql, modelModes(observed.instances[0]));
  });
  expect(held).toEqual(COMMANDS.map((sql, at) => describeLocks(sql, rows[at]!)));
});

/** Commands outside a block, each with a table on which another session holds ROW EXCLUSIVE. */
const BLOCKED = [
  ['items', 'CREATE INDEX CONCURRENTLY by_price ON items (price)'],
  ['items', 'REINDEX INDEX CONCURRENTLY by_price'],
  ['items', 'REINDEX TABLE CONCURRENTLY items'],
  ['items', 'DROP INDEX CONCURRENTLY by_price'],
  ['items', 'VACUUM FULL items'],
  ['items', 'REINDEX TABLE items'],
  ['sales_1', 'CREATE INDEX CONCURRENTLY ON sales_1 (kind)'],
  ['sales_1', 'REINDEX TABLE CONCURRENTLY sales'],
  ['sales_1', 'REINDEX INDEX CONCURRENTLY by_n'],
  ['sales_1', 'REINDEX TABLE sales'],
  ['sales_1', 'VACUUM FULL sales'],
  ['ONLY days', 'ALTER TABLE days DETACH PARTITION days_1 CONCURRENTLY'],
  ['days_2', 'ALTER TABLE days DETACH PARTITION days_2 CONCURRENTLY'],
] as const;

/** Commits while it polls, since a concurrent build would wait for this session's snapshot. */
const AWAIT_OTHER = `DO $$BEGIN WHILE dblink_is_busy('other') = 1 LOOP
    PERFORM pg_sleep(0.005); COMMIT; END LOOP;
  FOR i IN 1..2 LOOP PERFORM FROM dblink_get_result('other') AS r (tag text); END LOOP; END$$;`;

test('a command outside a block waits with the locks that pg_locks shows', async () => {
  const strongest = strongestModes();
  real.sql('template1', 'CREATE DATABASE blocked TEMPLATE postgres');
  const script = BLOCKED.map(
    ([table, sql]) => `BEGIN; LOCK ${table} IN ROW EXCLUSIVE MODE;
      SELECT dblink_send_query('other', '${sql}') \\gset
      DO 'BEGIN WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted) LOOP
        PERFORM pg_sleep(0.005); END LOOP; END';
      ${strongest}; COMMIT;
      ${AWAIT_OTHER}`,
  );
  const start = `CREATE EXTENSION dblink; SET statement_timeout = '10s';
    SELECT dblink_connect('other', '${real.url('blocked')}') \\gset`;
  const rows = real.sql('blocked', [start, ...script].join('\n')).split('\n');

  const { sim, observed } = await worldOf(
    BLOCKED.flatMap(([table, sql], at) => [
      [`BEGIN; LOCK ${table} IN ROW EXCLUSIVE MODE;\n\\sleep 500 ms\nCOMMIT;`, { at: `${at}s` }],
      [`${sql};`, { at: `${1000 * at + 100}ms` }],
    ]),
  );
  const held = BLOCKED.map(([, sql], at) => {
    sim.run((1000 * at + 400) * MILLISECOND);
    return describeLocks(sql, modelModes(observed.instances[0]));
  });
  expect(held).toEqual(BLOCKED.map(([, sql], at) => describeLocks(sql, rows[at]!)));
});

/** Statements that run in this order, each in its own session. */
const HISTORY = [
  ...['DROP TABLE towns', 'DROP VIEW names', 'DROP TABLE shops', 'DROP TABLE shops, items'],
  ...alter('towns', ['DROP city', 'ALTER city TYPE varchar', 'ALTER id TYPE bigint']),
  ...alter('shops', ['DROP code', 'DROP CONSTRAINT shops_pkey', 'DROP CONSTRAINT shops_code_key']),
  ...['DROP INDEX by_kind', 'DROP INDEX CONCURRENTLY by_kind', 'DROP INDEX by_kind_too'],
  ...[
    'ALTER TABLE sales DROP CONSTRAINT sales_kind_fkey',
    'DROP INDEX by_kind',
    'DROP TABLE kinds',
  ],
  ...['DROP TABLE days_1', 'ALTER TABLE days DROP CONSTRAINT days_pkey'],
  ...['DROP VIEW short_names', 'SELECT * FROM short_names', 'DROP VIEW short_names'],
  ...['CREATE VIEW short_names AS SELECT city FROM names', 'SELECT * FROM short_names'],
  ...['ALTER VIEW short_names RENAME TO brief', 'SELECT * FROM short_names'],
  ...['ALTER VIEW brief RENAME TO short_names', 'SELECT * FROM short_names'],
  ...alter('towns', ['RENAME city TO town', 'DROP town']),
  ...['SELECT * FROM names', 'SELECT * FROM cities', 'ALTER TABLE towns DROP town CASCADE'],
  ...['SELECT * FROM names', 'SELECT * FROM short_names', 'SELECT * FROM cities'],
  ...['WITH names AS (SELECT id FROM towns) SELECT * FROM names', 'DROP TABLE towns'],
  ...['SELECT reprice(1)', 'ALTER TABLE items RENAME price TO cost', 'SELECT reprice(1)'],
  ...['SELECT try_reprice(1)', "DO 'BEGIN UPDATE items SET price = 1 WHERE id = 1; END'"],
  ...['INSERT INTO notes VALUES (1, 2, 3, 4)', 'ALTER TABLE notes DROP c'],
  ...['INSERT INTO notes VALUES (1, 2, 3, 4)', 'INSERT INTO notes VALUES (1, least(2, 3), 3)'],
  ...['INSERT INTO notes SELECT id, id, id, id FROM loose', 'ALTER TABLE notes ADD d int'],
  ...['INSERT INTO notes VALUES (1, 2, 3, 4)', 'ALTER TABLE notes RENAME a TO x'],
  ...['INSERT INTO notes (id) VALUES (1)', 'ALTER TABLE notes RENAME x TO a'],
  ...['INSERT INTO notes (id) VALUES (1)', 'ALTER TABLE notes DROP b'],
  ...['INSERT INTO notes (id) VALUES (1)', 'DROP TABLE items', 'ALTER TABLE logs DROP code'],
  ...['DROP TABLE shops', 'ALTER TABLE notes RENAME id TO k', 'DELETE FROM notes'],
  ...['INSERT INTO notes (c) VALUES (1)', 'DROP TRIGGER stamping ON notes'],
  'INSERT INTO notes (c) VALUES (1)',
];

test('migrations are rejected, or break views and routines, as on a real server', async () => {
  real.sql('template1', 'CREATE DATABASE history TEMPLATE postgres');
  const script = HISTORY.map((sql) => `${sql};\n\\echo state :SQLSTATE`);
  const output = real.sql('history', ['\\set ON_ERROR_STOP off', ...script].join('\n'));
  const expected = [...output.matchAll(/^state (\w+)/gm)].map(([, state]) => state);

  const { sim, observed } = await worldOf(
    HISTORY.map((sql, at) => [`${sql};\n`, { at: `${500 * at}ms` }]),
  );
  const states = HISTORY.map(() => '00000');
  observed.workload.failed.observe((_at, _session, transaction, failure) => {
    states[transaction] = FAILURES[failure]!;
  });
  sim.run(500 * HISTORY.length * MILLISECOND);
  const described = (all: unknown[]) => HISTORY.map((sql, at) => `${at} ${sql}: ${all[at]}`);
  expect(described(states)).toEqual(described(expected));
});

const QUERIES = [
  'SELECT * FROM items WHERE id = 1',
  'SELECT label, price FROM items WHERE id = 1',
  'SELECT count(*) FROM items WHERE price > 0',
  'SELECT id AS note FROM items WHERE id = 1',
  'SELECT s.note FROM items i JOIN shops s ON s.id = i.shop WHERE i.id = 1',
  'SELECT s.*, i.id FROM public.items AS i, shops s WHERE s.id = i.shop',
  'SELECT note FROM shops WHERE id IN (SELECT shop FROM items)',
  'SELECT city FROM shops WHERE EXISTS (SELECT * FROM items WHERE shop = shops.id)',
  "SELECT city FROM shops WHERE id IN (SELECT shop FROM items WHERE note = 'x')",
  'SELECT * FROM (SELECT * FROM items) t',
  'SELECT t.id FROM (SELECT * FROM items) t',
  'WITH t AS (SELECT * FROM items) SELECT * FROM t',
  "SELECT city FROM shops WHERE id IN (SELECT shop FROM items i WHERE i.note = 'x')",
  "UPDATE items SET note = 'x' WHERE id = 1",
  'UPDATE items SET price = price * 2 WHERE id = 1 RETURNING *',
  'DELETE FROM items WHERE id = 0 RETURNING price',
  'INSERT INTO logs (id, body) SELECT id, note FROM shops WHERE id = 0',
  'INSERT INTO items (id, note) SELECT id, city FROM shops WHERE id = 0',
];

/** Each second one takes the one before it back. */
const MIGRATIONS = alter('items', [
  ...['ADD extra int', 'DROP extra', 'DROP note', 'ADD note text'],
  ...['RENAME price TO cost', 'RENAME cost TO price'],
  ...['ALTER price TYPE bigint', 'ALTER price TYPE int4'],
  ...['ALTER label TYPE varchar(30)', 'ALTER label TYPE character varying (20)'],
]);

test.each(['prepared', 'simple'])(
  '%s statements fail after each migration as on a real server',
  async (protocol) => {
    const round = QUERIES.map((sql, at) => {
      return `${protocol === 'prepared' ? `EXECUTE q${at}` : sql};\n\\echo state :SQLSTATE`;
    });
    const script = [
      ...QUERIES.map((sql, at) => `PREPARE q${at} AS ${sql};`),
      '\\set ON_ERROR_STOP off',
      ...MIGRATIONS.flatMap((sql) => [`${sql};`, ...round]),
    ];
    const states = [...real.sql('postgres', script.join('\n')).matchAll(/^state (\w+)/gm)];
    const describe = (migration: number, query: number, state: string) =>
      `${MIGRATIONS[migration]}: ${state} ${QUERIES[query]}`;
    const expected = states.flatMap(([, state], at) => {
      const [migration, query] = [Math.floor(at / QUERIES.length), at % QUERIES.length];
      return state === '00000' ? [] : [describe(migration, query, state!)];
    });

    const { sim, observed } = await worldOf([
      ...QUERIES.map((sql) => [`${sql};\n`, { count: 1, think: '2s', protocol }] as const),
      ...MIGRATIONS.map((sql, at) => [`${sql};`, { at: `${2 * at + 1}s` }] as const),
    ]);
    const failed: string[] = [];
    observed.workload.failed.observe((at, _session, transaction, failure) => {
      failed.push(describe(Math.floor((at / SECOND - 1) / 2), transaction, FAILURES[failure]!));
    });
    sim.run((2 * MIGRATIONS.length + 1) * SECOND);
    expect(expected.length).toBeGreaterThan(0);
    expect(failed.sort()).toEqual(expected.sort());
  },
);
