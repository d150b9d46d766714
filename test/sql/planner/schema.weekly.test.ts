import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { nodesOf } from '../../../src/sql/compile/plan.ts';
import {
  errorText,
  MOST_TABLES,
  PLAN_FORMAT,
  type PlanAnswer,
  type PlanRequest,
} from '../../../src/sql/compile/request.ts';
import { subjectText } from '../../../src/sql/compile/subjects.ts';
import { tableName } from '../../../src/sql/compile/tables/catalog.ts';
import { ask } from '../../../src/sql/planner/ask.ts';
import type { PlanningServer } from '../../../src/sql/planner/pglite.ts';
import { startPgliteThread } from '../../../src/sql/planner/pglite-thread.ts';
import { planningServer } from '../../helpers/planning-server.ts';

const server = planningServer();

type Extras = Partial<PlanRequest> & { sql?: string[]; on?: PlanningServer };

function load(schema: string, { sql = [], on = server(), ...rest }: Extras = {}) {
  const statements = sql.map((text) => ({ sql: text, types: [], samples: [[]] }));
  const empty = { partitions: [], facts: {}, settings: [] };
  return ask(on, { format: PLAN_FORMAT, schema, version: 18, statements, ...empty, ...rest });
}

async function loaded(schema: string, extras?: Extras): Promise<PlanAnswer> {
  const planned = await load(schema, extras);
  if (!planned.ok) throw new Error(planned.errors.map(errorText).join('\n'));
  return planned.answer;
}

/** Each error as its line in the schema, or the number of its statement, and its text. */
async function errorsOf(schema: string, extras?: Extras): Promise<string[]> {
  const planned = await load(schema, extras);
  return (planned.ok ? [] : planned.errors).map((error) => {
    const line = schema.slice(0, error.offset).split('\n').length;
    return `${error.at.kind === 'statement' ? `#${error.at.index}` : line} ${errorText(error)}`;
  });
}

function setTimeLimit(value: string): void {
  vi.stubEnv('PGHERD_SCHEMA_TIMEOUT', value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

const tablesOf = ({ catalog }: PlanAnswer) => catalog.tables.map(tableName);
const rowsOf = ({ facts }: PlanAnswer) =>
  Object.fromEntries(Object.entries(facts).map(([name, { rows }]) => [name, rows]));
const warningsOf = ({ warnings = [] }: PlanAnswer) =>
  warnings.map(({ subject, message }) => `${subjectText(subject)}: ${message}`).join('\n');
const scannedBy = ({ statements }: PlanAnswer) =>
  statements.map(({ generic }) =>
    nodesOf(generic).flatMap((node) =>
      node['Relation Name'] ? `${node.Schema}.${node['Relation Name']}` : [],
    ),
  );

describe('a dump', () => {
  const DUMP = `\\restrict 9key
    SET transaction_timeout = 0; SET row_security = off; SET default_with_oids = false;
    SELECT pg_catalog.set_config('search_path', '', false);
    ALTER TABLE ONLY public.items DROP CONSTRAINT items_pkey;
    DROP TABLE public.items;
    CREATE DATABASE shop WITH TEMPLATE = template0 LOCALE = 'de_DE.UTF-8';
    ALTER DATABASE shop SET search_path TO 'Sales', 'public';
    \\connect shop
    SET default_tablespace = fast;
    CREATE SCHEMA public; CREATE SCHEMA "Sales" AUTHORIZATION owner;
    CREATE EXTENSION IF NOT EXISTS citext WITH SCHEMA public;
    CREATE TABLE public.items (id int NOT NULL, name text COLLATE pg_catalog."de-x-icu",
      mail public.citext, body text COMPRESSION lz4) TABLESPACE fast;
    ALTER TABLE public.items OWNER TO owner;
    CREATE UNLOGGED TABLE "Sales"."Orders" (id int, note text);
    CREATE MATERIALIZED VIEW public.totals AS SELECT count(*) FROM public.items WITH NO DATA;
    COPY public.items (id, name) FROM stdin;
1\tit's;
2\t\\N
3\tc
\\.
    COPY "Sales"."Orders" FROM stdin WITH (FORMAT csv, HEADER);
id,note
1,"two
lines"
\\.
    ALTER TABLE ONLY public.items ADD CONSTRAINT items_pkey PRIMARY KEY (id)
      USING INDEX TABLESPACE fast;
    CREATE POLICY mine ON public.items TO reader USING (true);
    ALTER TABLE public.items ENABLE ROW LEVEL SECURITY;
    CREATE SUBSCRIPTION s CONNECTION 'dbname=none' PUBLICATION p WITH (connect = false);
    GRANT ALL ON public.items TO reader;
    REFRESH MATERIALIZED VIEW public.totals;
    SET enable_seqscan = off;
    \\unrestrict 9key`;

  test('loads with its tables, row counts and default search_path', async () => {
    const sql = ['SELECT * FROM items', 'DELETE FROM "Orders"', 'SELECT * FROM totals'];
    const answer = await loaded(DUMP, { sql });
    expect(tablesOf(answer)).toEqual(['items', 'Sales.Orders', 'totals']);
    expect(rowsOf(answer)).toMatchObject({ items: 3, 'Sales.Orders': 1 });
    expect(answer.statements[0]!.generic['Node Type']).toBe('Seq Scan');
    const warnings = warningsOf(answer);
    for (const subject of ['tablespaces', 'subscriptions', 'table Sales.Orders', 'security on']) {
      expect(warnings).toContain(subject);
    }
    expect(warnings).not.toContain('search_path');
  });

  test('leaves nothing behind, and the scenario overrides its row counts', async () => {
    await loaded(DUMP);
    const answer = await loaded(DUMP, { facts: { items: { rows: 500, columns: {} } } });
    expect(rowsOf(answer)['items']).toBe(500);
    expect(tablesOf(await loaded(''))).toEqual([]);
  });

  test('with many INSERTs has them counted, whatever their foreign keys need', async () => {
    const rows = (table: string) =>
      Array.from({ length: 250 }, (_, i) => `INSERT INTO ${table} VALUES (${i}), (${i + 250});`);
    const answer = await loaded(`CREATE TABLE a (id int); CREATE TABLE b (id int PRIMARY KEY);
      ${[...rows('a'), ...rows('b')].join('\n')}
      ALTER TABLE a ADD FOREIGN KEY (id) REFERENCES b;`);
    expect(rowsOf(answer)).toMatchObject({ a: 500, b: 500 });
  });

  test("with statistics gives the planner that server's estimates", async () => {
    const of = "'version', '180000'::integer, 'schemaname', 'public', 'relname', 't'";
    const answer = await loaded(
      `CREATE TABLE t (state text, n int);
      SELECT * FROM pg_catalog.pg_restore_relation_stats(${of}, 'reltuples', '2e+06'::real);
      SELECT * FROM pg_catalog.pg_restore_attribute_stats(${of}, 'attname', 'state',
        'inherited', 'f'::boolean, 'n_distinct', '2'::real,
        'most_common_vals', '{done,"a, \\"b\\""}'::text,
        'most_common_freqs', '{0.99,0.01}'::real[]);`,
      { sql: [`SELECT * FROM t WHERE state = 'a, "b"'`] },
    );
    expect(answer.statements[0]!.generic['Plan Rows']).toBe(20_000);
  });

  test('of partitions yields to a row count for the whole table', async () => {
    const schema = `CREATE TABLE t (id int) PARTITION BY LIST (id);
      CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1); COPY t1 FROM stdin;\n1\n\\.`;
    const facts = { t: { rows: 900, columns: {} } };
    const answer = await loaded(schema, { facts, sql: ['SELECT * FROM t'] });
    expect(answer.statements[0]!.generic['Plan Rows']).toBe(900);
  });

  test('of a cluster loads the database that the statements use', async () => {
    const schema = `CREATE ROLE app;\n\\connect one\nCREATE TABLE a (); CREATE TABLE shared ();
      \\connect -reuse-previous=on "dbname='t-wo'"\nCREATE TABLE b ();`;
    const answer = await loaded(schema, { sql: ['SELECT * FROM b'] });
    expect(tablesOf(answer)).toEqual(['b']);
    expect(warningsOf(answer)).toContain('the database t-wo: is the only one loaded');
  });

  test('without a search_path finds a table that only one schema has', async () => {
    const schema = `CREATE SCHEMA a; CREATE SCHEMA b;
      CREATE TABLE a.own (); CREATE TABLE a.twice (); CREATE TABLE b.twice ();`;
    const answer = await loaded(schema, { sql: ['SELECT * FROM own'] });
    expect(scannedBy(answer)).toEqual([['a.own']]);
    expect(warningsOf(answer)).toContain('is assumed to include a;');
    expect(await errorsOf(schema, { sql: ['SELECT * FROM twice'] })).toHaveLength(1);
  });
});

test('migrations run as they would on a server, and are gone afterwards', async () => {
  const answer = await loaded(
    `BEGIN;
    DO $$ BEGIN CREATE TYPE state AS ENUM ('new'); EXCEPTION WHEN duplicate_object THEN END $$;
    CREATE TABLE jobs (id serial PRIMARY KEY, state state);
    COMMIT;
    BEGIN; CREATE TABLE mistake (); ROLLBACK;
    BEGIN; SAVEPOINT s; DROP TABLE jobs; ROLLBACK TO s;
    ALTER TYPE state ADD VALUE 'done';
    INSERT INTO jobs (state) SELECT 'done' FROM generate_series(1, 40);
    END;
    CREATE INDEX CONCURRENTLY done ON jobs (id) WHERE state = 'done';
    CREATE INDEX old ON jobs (state); DROP INDEX CONCURRENTLY old;
    DO $$ BEGIN DELETE FROM jobs WHERE id > 30; COMMIT; GRANT ALL ON jobs TO app; END $$;
    CREATE TEMP TABLE scratch (); VACUUM ANALYZE; SET ROLE app;
    CREATE TABLE old_jobs () INHERITS (jobs);
    BEGIN; ALTER TABLE jobs ADD note text;`,
    { sql: ['SELECT note FROM jobs'] },
  );
  expect(scannedBy(answer)).toEqual([['public.jobs', 'public.old_jobs']]);
  expect(tablesOf(answer)).toEqual(['jobs', 'old_jobs']);
  expect(answer.catalog.tables[0]!.indexes.map(({ name }) => name)).toEqual(['jobs_pkey', 'done']);
  expect(rowsOf(answer)['jobs']).toBe(30);
  expect(tablesOf(await loaded('CREATE TYPE state AS (a int);'))).toEqual([]);
});

describe('a schema that was put together by hand', () => {
  test('may lack the semicolon between two files, with a warning', async () => {
    const answer = await loaded('CREATE TABLE a (x int)\n\nCREATE TABLE b (y int);');
    expect(tablesOf(answer)).toEqual(['a', 'b']);
    expect(warningsOf(answer)).toContain('a missing semicolon');
  });

  test('may define a function before its table', async () => {
    const counter = 'CREATE FUNCTION n() RETURNS bigint LANGUAGE sql AS $$ SELECT x FROM a $$;';
    expect(tablesOf(await loaded(`${counter} CREATE TABLE a (x bigint);`))).toEqual(['a']);
    expect(await errorsOf('CREATE FUNCTION n() RETURNS bigint RETURN (SELECT x FROM a);')).toEqual([
      expect.stringContaining('relation "a" does not exist'),
    ]);
  });
});

describe('an extension that PGlite lacks', () => {
  const SCHEMA = `CREATE EXTENSION postgis; CREATE EXTENSION vector WITH SCHEMA extensions;
    CREATE EXTENSION postgres_fdw; CREATE EXTENSION timescaledb;
    CREATE TABLE places (id int PRIMARY KEY, at public.geometry(Point, 4326) NOT NULL
        DEFAULT st_point(0, 0), area float8 GENERATED ALWAYS AS (st_area(at)) STORED,
      srid int REFERENCES spatial_ref_sys, embedding extensions.vector(3),
      CONSTRAINT valid CHECK (st_isvalid(at)), CHECK (id > 0));
    CREATE INDEX near ON places USING gist (at);
    CREATE INDEX alike ON places USING hnsw (embedding vector_l2_ops);
    CREATE VIEW areas AS SELECT st_area(at) FROM places;
    CREATE VIEW large AS SELECT * FROM areas;
    CREATE SERVER far FOREIGN DATA WRAPPER postgres_fdw;
    CREATE FOREIGN TABLE remote (id int) SERVER far;
    SELECT create_hypertable('places', 'id');
    COPY public.spatial_ref_sys FROM stdin;\n\\.\n`;

  test('costs only the objects that need it, with one warning', async () => {
    const answer = await loaded(SCHEMA, { sql: ['SELECT at, embedding FROM places WHERE id = 1'] });
    const [places] = answer.catalog.tables;
    expect(places!.columns.map(({ name }) => name)).toHaveLength(5);
    expect(places!.checks).toContain('CHECK ((id > 0))');
    const warnings = answer.warnings!.filter(({ subject }) =>
      subjectText(subject).includes('extension'),
    );
    expect(warnings).toHaveLength(1);
    expect(subjectText(warnings[0]!.subject)).toBe(
      'the extensions postgis, vector, postgres_fdw, timescaledb',
    );
  });

  test('is an error for the statements that need it', async () => {
    const sql = ['SELECT * FROM large', 'SELECT * FROM remote', 'SELECT * FROM misspelt'];
    expect(await errorsOf(SCHEMA, { sql })).toEqual([
      expect.stringMatching(/^#0 .*\nHINT: {2}It needs one of the extensions postgis/),
      expect.stringMatching(/^#1 .*\nHINT: {2}It needs/),
      expect.stringMatching(/^#2 [^\n]*$/),
    ]);
  });

  test('does not excuse other mistakes', async () => {
    const schema = 'CREATE EXTENSION postgis;\nCREATE TABLE a (b bigitn);\nCREATE INDEX ON c (d);';
    expect(await errorsOf(schema)).toEqual([
      '2 ERROR:  type "bigitn" does not exist',
      '3 ERROR:  relation "c" does not exist',
    ]);
  });
});

describe('errors', () => {
  test('are all reported, in order, without those that follow from another', async () => {
    const schema = `CREATE TABLE a (x integr);
      CREATE INDEX ON a (x);
      CREATE TABLE b (x int,);
      ALTER TABLE b ADD y int;
      CREATE TABLE c (x int); CREATE INDEX ON c (y);
      COPY c TO PROGRAM 'true';
      COPY c TO 'out.csv';`;
    expect((await errorsOf(schema)).map((error) => error.split('\n')[0])).toEqual([
      '1 ERROR:  type "integr" does not exist',
      '3 ERROR:  syntax error at or near ")"',
      '5 ERROR:  column "y" does not exist',
      '6 ERROR:  a schema may not run a program',
      '7 ERROR:  a schema may not write a file',
    ]);
  });

  test.each([
    [14, 'CREATE TABLE t (a text COMPRESSION pglz)'],
    [15, 'CREATE TABLE t (a int UNIQUE NULLS NOT DISTINCT)'],
    [16, 'CREATE TABLE t (a text STORAGE plain)'],
    [18, 'CREATE TABLE t (a int, b int GENERATED ALWAYS AS (a + 1))'],
    [18, 'CREATE TABLE t (a int CHECK (a > 0) NOT ENFORCED)'],
    [18, 'CREATE TABLE t (a int, CHECK (a > 0) NOT ENFORCED)'],
    [18, 'CREATE TABLE t (a int4range, b daterange, UNIQUE (a, b WITHOUT OVERLAPS))'],
    [18, 'CREATE TABLE t (a uuid DEFAULT uuidv7())'],
    [
      18,
      `CREATE TABLE u (a int PRIMARY KEY); CREATE TABLE t (a int) PARTITION BY LIST (a);
      ALTER TABLE t ADD FOREIGN KEY (a) REFERENCES u NOT VALID`,
    ],
  ])('before version %d: %s', async (version, schema) => {
    expect(await errorsOf(schema, { version })).toEqual([]);
    expect(await errorsOf(schema, { version: version - 1 })).toEqual([
      expect.stringContaining(`version to ${version} or later`),
    ]);
  });

  test('version 13 takes what only looks new', async () => {
    const schema = `CREATE FUNCTION public.uuidv7() RETURNS uuid RETURN NULL::uuid;
      CREATE TABLE t (a uuid PRIMARY KEY DEFAULT public.uuidv7(), b uuid REFERENCES t,
        c text DEFAULT 'NOT ENFORCED' CHECK (c <> ''), d int GENERATED ALWAYS AS (1) STORED,
        CHECK (d > 0), FOREIGN KEY (b) REFERENCES t);
      ALTER TABLE t ALTER c SET STORAGE plain;`;
    expect(await errorsOf(schema, { version: 13 })).toEqual([]);
  });

  test('too many tables are refused', async () => {
    const schema = 'CREATE TABLE t ();'.repeat(MOST_TABLES + 1);
    expect(await errorsOf(schema)).toEqual([expect.stringContaining(`limit is ${MOST_TABLES}`)]);
  });

  test('PGHERD_SCHEMA_TIMEOUT must be a number', async () => {
    setTimeLimit('10min');
    expect(await errorsOf('CREATE TABLE t ();')).toEqual([
      expect.stringContaining('PGHERD_SCHEMA_TIMEOUT is not a positive number'),
    ]);
  });

  test('an endless loop and a crash are located, and the next request is answered', async () => {
    const thread = await startPgliteThread();
    onTestFinished(() => thread.close());
    // Only the loop keeps its limit, which any statement could reach on a slow host.
    const on: PlanningServer = {
      ...thread,
      query: (sql, seconds) => thread.query(sql, sql.includes('LOOP END LOOP') ? seconds : 3600),
    };
    setTimeLimit('0.5');
    expect(await errorsOf('SELECT 1;\nDO $$ BEGIN LOOP END LOOP; END $$;', { on })).toEqual([
      expect.stringMatching(
        /^2 ERROR: {2}this statement did not finish within 0\.5 s.*set PGHERD_SCHEMA_TIMEOUT/s,
      ),
    ]);
    const sql = ['SELECT 1', `SELECT 1${' + 1'.repeat(100_000)}`];
    expect(await errorsOf('', { on, sql })).toEqual([expect.stringMatching(/^#1 .*(deep|depth)/s)]);
    expect(tablesOf(await loaded('CREATE TABLE t ();', { on }))).toEqual(['t']);
  }, 240_000);
});

test('a failing statement is skipped only if it defines nothing', async () => {
  const answer = await loaded(`CREATE TABLE a (x text);
    SELECT set_config('my.salt', absent('x'), false);
    INSERT INTO a VALUES (current_setting('my.salt'));
    CREATE TABLE b ();`);
  expect(tablesOf(answer)).toEqual(['a', 'b']);
  expect(warningsOf(answer)).toMatch(/a data statement: is skipped.*absent/);
  expect(await errorsOf('CREATE TABLE a (); SELECT x INTO b FROM a;')).toHaveLength(1);
});

test('a statement that Postgres could plan is refused if it is too deep to read', async () => {
  const sql = [490, 3000].map((terms) => `SELECT 1${' + 1'.repeat(terms)}`);
  expect(await errorsOf('', { sql })).toEqual([expect.stringMatching(/^#1 .*500 levels/)]);
});
