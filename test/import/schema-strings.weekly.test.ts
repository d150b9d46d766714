import { PGlite } from '@electric-sql/pglite';
import { expect, test } from 'vitest';
import { importTexts } from './harness.ts';

/** Everything that must not be written contains "zq" or 8675309. */
const SCHEMA = String.raw`
CREATE TABLE jobs (
  id serial PRIMARY KEY, code varchar(4) DEFAULT 'zqa', pin bigint DEFAULT '8675309',
  owner uuid DEFAULT '08675309-1111-2222-3333-444444444444', tags text[] DEFAULT '{zqb,"zq c"}',
  options jsonb DEFAULT '{"zqd": ["zqe", 8675309]}', due timestamptz DEFAULT now() + '2 days',
  kind text DEFAULT 'mail' CHECK (kind IN ('mail', 'push')) CHECK (kind <> 'zqf')
) WITH (fillfactor = '70');
DO $$ BEGIN
  IF NOT EXISTS (SELECT FROM pg_type WHERE typname = 'phase') THEN
    CREATE TYPE phase AS ENUM ('queued', 'done');
  END IF;
  EXECUTE 'ALTER TABLE jobs ADD a text DEFAULT ''' || 'zqg' || '''';
  EXECUTE format('ALTER TABLE %I ADD b text DEFAULT %L', 'jobs', 'zqh');
END $$;
ALTER TABLE jobs ADD state phase DEFAULT 'queued';
CREATE INDEX ON jobs (date_trunc('day', due AT TIME ZONE 'Europe/Paris')) WHERE state = 'queued';
CREATE VIEW signed AS SELECT md5(code || E'zq\'i') FROM jobs WHERE code = 'zqa';
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql
  SET app.key TO zqj SET work_mem = '8MB' AS $$
DECLARE k CONSTANT text := $k$zqk$k$; -- zql
BEGIN
  RAISE DEBUG 'zqm % of %', k, U&'zqn';
  IF TG_OP = 'INSERT' AND NEW.code = 'zqa' AND NEW.code <> 'zqo' THEN NEW.state := 'done'; END IF;
  RETURN NEW;
END $$;
CREATE TRIGGER stamp BEFORE INSERT ON jobs FOR EACH ROW EXECUTE FUNCTION stamp('zqp');
CREATE FUNCTION quoted() RETURNS text AS 'SELECT ''zqr''' LANGUAGE 'sql';
CREATE FUNCTION atomic() RETURNS text LANGUAGE sql BEGIN ATOMIC SELECT 'zqs'; END;`;

test('a schema loses its strings, and behaves the same in Postgres', async () => {
  const imported = await importTexts({ 'schema.sql': SCHEMA });
  expect(JSON.stringify(imported)).not.toMatch(/zq|8675309/);
  const server = await PGlite.create();
  const behaviorOf = async (schema) => {
    const results = await server.exec(`BEGIN; ${schema} INSERT INTO jobs DEFAULT VALUES;
      SELECT state, kind, (due - now())::text, cardinality(tags), a = b AS same,
        (SELECT count(*) FROM signed),
        (SELECT array_agg(indexdef) FROM pg_indexes WHERE tablename = 'jobs')
      FROM jobs; ROLLBACK`);
    return results.at(-2).rows;
  };
  const original = await behaviorOf(SCHEMA);
  expect(original).toMatchObject([{ state: 'done', count: 1 }]);
  expect(await behaviorOf(imported.schema)).toEqual(original);
  await server.close();
});

test.each([
  `'SELECT 1 FROM jobs WHERE id = ' || hashtext('zq')`,
  `format('SELECT %I FROM jobs WHERE id = %s', 'id', hashtext(lower('zq')))`,
  `format('SELECT %I FROM jobs WHERE code = ', 'id') || quote_literal('zq')`,
  `'SELECT 1 FROM jobs WHERE code = ' || quote_nullable(code || 'zq')`,
])('an argument of a function is not the text of dynamic SQL: %s', async (command) => {
  const { schema } = await importTexts({
    'schema.sql': `CREATE TABLE jobs (id int PRIMARY KEY, code text);
      CREATE FUNCTION run(code text) RETURNS void LANGUAGE plpgsql
      AS $$ BEGIN EXECUTE ${command}; END $$;`,
  });
  expect(schema).toContain('FROM jobs WHERE');
  expect(schema).not.toContain('zq');
});
