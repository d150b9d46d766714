/** Postgres plans the same with the stand-ins of a schema as with its literals. */
import { PGlite } from '@electric-sql/pglite';
import { afterAll, afterEach, expect, test } from 'vitest';
import { RoundedValues } from '../../src/import/dump/rounded-values.ts';
import { importTexts } from './harness.ts';

const server = new PGlite();
afterEach(() => server.exec('ROLLBACK'));
afterAll(() => server.close());

const CONFIDENTIAL = /zq|4711|8675309|03-17|03\/17|0317|11-1[23]|07-23|db8|51\.507/i;

/** The views stand for statements, whose constants must still match the schema's. */
const SCHEMA = `
CREATE TYPE tier AS ENUM ('free', 'Zq Holdings');
CREATE TABLE users (
  id bigint PRIMARY KEY CHECK (id NOT IN (47110001, 47110002, -8675309)),
  email varchar(65535) CHECK (email NOT IN ('zq.ceo@a.example', 'zqbob')) CHECK (email ~ '^[^@]+@'),
  site text CHECK (site !~ '^(zqa|zqb)[a-z]{2,100}$' AND site NOT LIKE '%.zq-corp.example'),
  status text DEFAULT 'pending' CHECK (status IN ('pending', 'done', 'for zq@a.example')),
  owner text DEFAULT 'zqann' CHECK (owner = ANY ('{zqann,zqbob}')),
  card bigint DEFAULT 4711471147114711, pin bigint DEFAULT '8675309'::bigint,
  born date DEFAULT '1984-03-17' CHECK (born > '03/17/1950' AND born <> '19910317'),
  lat numeric DEFAULT 51.507351 CHECK (lat BETWEEN 51.5 AND 51.507352),
  during daterange DEFAULT '[1984-03-17,1984-03-19)'::daterange,
  ip inet, tier tier, data jsonb, seen timestamptz
);
CREATE INDEX by_email ON users (seen) WHERE email = 'zq.whale@b.example';
CREATE INDEX by_owner ON users (seen) WHERE owner = 'zqbob';
CREATE INDEX by_status ON users (seen) WHERE ((status)::text = ANY (ARRAY['retry'::text]));
CREATE INDEX by_card ON users (seen) WHERE card > '4711471147110000'::bigint;
CREATE INDEX by_born ON users (seen) WHERE born >= '1991-11-12';
CREATE INDEX by_ip ON users (seen) WHERE ip = '2001:db8::4711';
CREATE INDEX by_key ON users (seen) WHERE data ? 'zq.key@c.example';
CREATE INDEX by_tier ON users ((data ->> 'plan')) WHERE tier = 'Zq Holdings';
CREATE VIEW v1 AS SELECT id FROM users WHERE email = 'zq.whale@b.example';
CREATE VIEW v2 AS SELECT id FROM users WHERE card = 4711471147114711;
CREATE VIEW v3 AS SELECT id FROM users WHERE card = 4711471147100000;
CREATE VIEW v4 AS SELECT id FROM users WHERE born > date '1991-11-13';
CREATE VIEW v5 AS SELECT id FROM users WHERE born > '1991-10-30';
CREATE VIEW v6 AS SELECT id FROM users WHERE data ->> 'plan' = 'zq' AND tier = 'Zq Holdings';
CREATE TABLE listed (customer varchar(8)) PARTITION BY LIST (customer);
CREATE TABLE listed_1 PARTITION OF listed FOR VALUES IN ('zqacme', 'Zq Inc');
CREATE TABLE listed_2 PARTITION OF listed FOR VALUES IN ('zqglobex');
CREATE VIEW v7 AS SELECT FROM listed WHERE customer = 'zqglobex';
CREATE TABLE named (name text) PARTITION BY RANGE (name);
CREATE TABLE named_3 PARTITION OF named FOR VALUES FROM ('mzq') TO ('tzq & sons');
CREATE TABLE named_2 PARTITION OF named FOR VALUES FROM ('ma') TO ('mzq');
CREATE TABLE named_1 PARTITION OF named FOR VALUES FROM ('bzqbzqbzq') TO ('ma');
CREATE TABLE named_0 PARTITION OF named DEFAULT;
CREATE VIEW v8 AS SELECT FROM named WHERE name IN ('mazq', 'ozq');
CREATE VIEW v9 AS SELECT FROM named WHERE name IN ('azq', 'czq');
CREATE TABLE keyed (key uuid) PARTITION BY RANGE (key);
CREATE TABLE keyed_2 PARTITION OF keyed
  FOR VALUES FROM ('80000000-0000-0000-0000-000000000000')
  TO ('c4711000-0000-0000-0000-000000000001');
CREATE TABLE keyed_1 PARTITION OF keyed
  FOR VALUES FROM (MINVALUE) TO ('80000000-0000-0000-0000-000000000000');
CREATE VIEW v10 AS SELECT FROM keyed WHERE key = '94711000-0000-0000-0000-000000000001';
CREATE TABLE ranged (id bigint) PARTITION BY RANGE (id);
CREATE TABLE ranged_1 PARTITION OF ranged FOR VALUES FROM (0) TO (1250001);
CREATE TABLE ranged_2 PARTITION OF ranged FOR VALUES FROM (1250001) TO (47118675);
CREATE TABLE ranged_3 PARTITION OF ranged FOR VALUES FROM ('47118675') TO ('47118676');
CREATE VIEW v11 AS SELECT FROM ranged WHERE id IN (1249999, 47118675);
CREATE TABLE dated (at timestamp) PARTITION BY RANGE (at);
CREATE TABLE dated_0 PARTITION OF dated FOR VALUES FROM ('2019-07-23 08:15:00') TO ('2024-05-08');
CREATE TABLE dated_1 PARTITION OF dated FOR VALUES FROM ('2024-05-08') TO ('2024-05-09');
CREATE TABLE dated_2 PARTITION OF dated FOR VALUES FROM ('2024-05-09') TO ('2024-05-10');
CREATE VIEW v12 AS SELECT FROM dated WHERE at > timestamp '2024-05-10' - interval '12 hours';`;

test('no literal is copied, and the same indexes and partitions are read', async () => {
  const imported = await importTexts({ 'schema.sql': SCHEMA });
  const plansOf = async (schema) => {
    const explains = SCHEMA.match(/\bv\d+/g).map((view) => `EXPLAIN TABLE ${view};`);
    const results = await server.exec(`BEGIN; ${schema}
      INSERT INTO users (id) VALUES (1); SET LOCAL enable_seqscan = off;
      ${explains.join('')} ROLLBACK`);
    const read = ({ rows }) => JSON.stringify(rows).match(/\bby_\w+|(?<=on )[a-z]+_\d/g) ?? [];
    return results.slice(-explains.length - 1, -1).map((each) => read(each).join());
  };
  const original = await plansOf(SCHEMA);
  expect(original).toEqual([
    ...['by_email', 'by_card', '', 'by_born', '', 'by_tier', 'listed_2', 'named_2,named_3'],
    ...['named_1,named_0', 'keyed_2', 'ranged_1,ranged_3', 'dated_2'],
  ]);
  expect(await plansOf(imported.schema)).toEqual(original);

  const lines = [imported.schema, imported.scenario, JSON.stringify(imported.notes)].join('\n');
  expect(lines.split('\n').filter((line) => CONFIDENTIAL.test(line))).toEqual([]);
  for (const kept of ['varchar(65535)', "'^[^@]+@'", '[a-z]{2,100}$', 'TO (1250001)'])
    expect(imported.schema).toContain(kept);
  const labels = imported.notes.find(({ text }) => text.includes('labels')).text;
  expect(labels.match(/'\w+'/g)).toEqual(["'done'", "'free'", "'pending'", "'retry'"]);
});

test.each([
  ['bigint', '0', '1234567', '2469134', '2469133'],
  ['int', '0', '1234567', '2147483647', '2147483646'],
  ['smallint', '0', '100', '32767', '32766'],
  ['numeric(6)', '0', '100', '999871', '999870'],
  ['int', '20230115', '20230615', '20231215', '20231214'],
  ['date', "'2024-01-15'", "'2024-06-15'", "'2024-12-15'", "'2024-12-14'"],
  ['date', "'2024-01-15'", "'2024-06-15'", "'9999-12-31'", "'9999-12-30'"],
])('%s keys from %s over %s to %s keep a partition', async (type, low, middle, high, last) => {
  const { schema } = await importTexts({
    'schema.sql': `CREATE TABLE t (k ${type}) PARTITION BY RANGE (k);
      CREATE TABLE t1 PARTITION OF t FOR VALUES FROM (${low}) TO (${middle});
      CREATE TABLE t2 PARTITION OF t FOR VALUES FROM (${middle}) TO (${high});`,
  });
  const insert = `INSERT INTO t VALUES (${low}), (${last}) RETURNING tableoid::regclass::text AS p`;
  const results = await server.exec(`BEGIN; ${schema} ${insert}; ROLLBACK`);
  expect(results.at(-2).rows).toEqual([{ p: 't1' }, { p: 't2' }]);
  expect(schema).not.toMatch(/2469134|999871|20231215|2024-12-15/);
});

test('strings of digits stay valid for their types, and keep their partitions', async () => {
  const original = `
    CREATE TABLE t (
      n smallint DEFAULT '4821' CHECK (n BETWEEN 4000 AND '5000'), pin char(4) DEFAULT '0482',
      price numeric(4, 2) DEFAULT '48.21' CHECK (price > 20), day date DEFAULT '19840317',
      zip varchar(5) DEFAULT '73737' CHECK (zip IN ('73737', '48213')), kind int DEFAULT '93'
    ) PARTITION BY RANGE (zip);
    CREATE TABLE t1 PARTITION OF t FOR VALUES FROM ('0') TO ('5');
    CREATE TABLE t2 PARTITION OF t FOR VALUES FROM ('5') TO (MAXVALUE) PARTITION BY LIST (kind);
    CREATE TABLE t21 PARTITION OF t2 FOR VALUES IN ('37', 10);
    CREATE TABLE t22 PARTITION OF t2 FOR VALUES IN ('93');`;
  const { schema } = await importTexts({ 'schema.sql': original });
  const insert = 'INSERT INTO t DEFAULT VALUES RETURNING tableoid::regclass::text AS p';
  const results = await server.exec(`BEGIN; ${schema} ${insert}; ROLLBACK`);
  expect(results.at(-2).rows).toEqual([{ p: 't22' }]);
  expect(schema).not.toMatch(/482|48\.21|0317|37|93/);
});

test('code that computes partitions creates the same ones', async () => {
  const original = `
    CREATE TABLE t (k bigint) PARTITION BY RANGE (k);
    CREATE TABLE d (at date) PARTITION BY RANGE (at);
    CREATE FUNCTION add_days(first date, last date) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
      FOR i IN 0..last - first LOOP
        EXECUTE format('CREATE TABLE d%s PARTITION OF d FOR VALUES FROM (%L) TO (%L)',
          i, first + i, first + i + 1);
      END LOOP;
    END $$;
    SELECT add_days('2024-05-08', '2024-05-11');
    DO $$ DECLARE pin text := '4711'; card bigint := 4711471147114711; year text := '2024'; BEGIN
      FOR i IN 0..2 LOOP
        EXECUTE format('CREATE TABLE t%s_%s PARTITION OF t FOR VALUES FROM (%s) TO (%s)',
          year, i, i * 10485760, (i + 1) * 10485760);
      END LOOP;
    END $$;`;
  const list = 'SELECT relname, pg_get_expr(relpartbound, oid) FROM pg_class WHERE relispartition';
  const partitionsOf = async (sql) =>
    (await server.exec(`BEGIN; ${sql} ${list} ORDER BY 1; ROLLBACK`)).at(-2).rows;
  const { schema } = await importTexts({ 'schema.sql': original });
  expect(await partitionsOf(original)).toHaveLength(7);
  expect(await partitionsOf(schema)).toEqual(await partitionsOf(original));
  expect(schema).not.toMatch(CONFIDENTIAL);
});

test('a definition inside a DO block gets stand-ins too', async () => {
  const { schema } = await importTexts({
    'schema.sql': `CREATE TABLE t (id bigint, born date);
      DO $$ BEGIN
        CREATE INDEX i ON t (born) WHERE id = 8675309;
        IF true THEN ALTER TABLE t ADD CHECK (id <> 47114711 AND born <> '1984-03-17'); END IF;
      END $$;`,
  });
  expect(schema).toContain('CHECK');
  expect(schema).not.toMatch(CONFIDENTIAL);
});

test('numbers keep their order, and bounds their distances within a tenth', () => {
  const bounds = Array.from({ length: 300 }, (_, i) => (i + 1) * 2 ** 20);
  const others = Array.from(
    { length: 900 },
    (_, i) => ((i * 7919) % 10 ** (2 + (i % 7))) + (i % 4) / 8,
  );
  const values = new RoundedValues();
  for (const each of bounds) values.add(String(each), 'from');
  for (const [i, each] of others.entries()) values.add(String(each), i % 9 ? 'data' : 'layout');
  const standInOf = (each) => Number(values.of(String(each)));
  const all = [...new Set([...bounds, ...others])].sort((a, b) => a - b).map(standInOf);
  expect(all.filter((each, i) => each <= all[i - 1])).toEqual([]);
  expect(bounds.filter((each) => !(Math.abs(each - standInOf(each)) <= 2 ** 20 / 10))).toEqual([]);
  expect(bounds.filter((each) => each === standInOf(each))).toEqual([]);
});
