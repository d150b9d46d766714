import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { importTexts } from './harness.ts';

/** Everything that must not be written contains "secret". */
const DUMP = `--
-- PostgreSQL database dump
--
\\restrict secretkey
-- Dumped from database version 18.1
SELECT pg_catalog.set_config('search_path', '', false);
CREATE ROLE app LOGIN PASSWORD 'secret-1';
ALTER ROLE app PASSWORD 'SCRAM-SHA-256$4096:secret-2';
CREATE TABLE public.patients (
    id integer NOT NULL, -- such as secret-3
    name text,
    ward text DEFAULT 'east'
);
ALTER TABLE public.patients OWNER TO secret_owner;
CREATE TABLE public.visits (id integer NOT NULL, note text);
CREATE TABLE public."Lab Results" (id integer NOT NULL);
CREATE TABLE public.codes AS VALUES ('secret-4');
CREATE TABLE public.chosen AS SELECT id, 'secret-25' AS tag FROM public.patients
  WHERE name IN ($$secret-26$$, E'secret-27');
CREATE TABLE public.born AS SELECT date 'secret-28' FROM public.patients;
COMMENT ON TABLE public.patients IS 'secret-5';
CREATE SERVER far FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host 'secret-6');
CREATE USER MAPPING FOR app SERVER far OPTIONS (user 'app', password 'secret-7');
CREATE SUBSCRIPTION copy CONNECTION 'host=far password=secret-8' PUBLICATION everything;
CREATE FUNCTION public.fetch_far() RETURNS void LANGUAGE plpgsql AS $$
DECLARE api_password text := 'secret-9';
BEGIN
  -- was secret-10
  PERFORM dblink_connect('host=far user=app password=secret-11');
  PERFORM dblink_connect('postgres://app:secret-12@far/db');
  EXECUTE 'ALTER ROLE app PASSWORD ''secret-13''';
  RAISE NOTICE 'kept';
END $$;
CREATE FUNCTION public.quoted() RETURNS text LANGUAGE sql
  AS 'SELECT dblink_connect(''host=far password=secret-14'')';
DO $$ BEGIN CREATE ROLE other PASSWORD 'secret-15'; END $$;
DO $$ BEGIN CREATE TYPE public.mood AS ENUM ('calm');
EXCEPTION WHEN duplicate_object THEN NULL; END $$;
COPY public.patients (id, name, ward) FROM stdin;
1	secret-16	\\N
2	secret-17	\\N
3	secret-18	west
4	secret-19	west
\\.
INSERT INTO public."Lab Results" VALUES (1), (2);
INSERT INTO public."Lab Results" VALUES (3);
UPDATE public.patients SET name = 'secret-20';
INSERT INTO public.visits VALUES (1 'secret-21');
SELECT pg_catalog.setval('public.secret_seq', 4, true);
ALTER TABLE ONLY public.patients ADD CONSTRAINT patients_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.visits ADD CONSTRAINT visits_pkey PRIMARY KEY (id);
SELECT * FROM pg_catalog.pg_restore_relation_stats('version', '180001'::integer,
  'schemaname', 'public', 'relname', 'visits', 'reltuples', '1.5e+06'::real);
SELECT * FROM pg_catalog.pg_restore_attribute_stats('version', '180001'::integer,
  'schemaname', 'public', 'relname', 'visits', 'attname', 'note', 'inherited', 'f'::boolean,
  'null_frac', '0.25'::real, 'avg_width', '61'::integer, 'n_distinct', '-0.5'::real,
  'most_common_vals', '{secret-22}'::text, 'histogram_bounds', '{secret-23,secret-24}'::text);
`;

describe('a dump', () => {
  test('gives no data, comment or password to the files or the report', async () => {
    const imported = await importTexts({ 'dump.sql': DUMP });
    expect(JSON.stringify(imported)).not.toMatch(/secret/i);
    for (const kept of ['ward text DEFAULT', 'RAISE NOTICE', "public.mood AS ENUM ('calm')"]) {
      expect(imported.schema).toContain(kept);
    }
    expect(imported.schema).toContain('CREATE TABLE public.chosen AS SELECT id,');
  });

  test('gives no statistics for a materialized view that a migration drops', async () => {
    const migrations = `CREATE TABLE a (id int);
      CREATE MATERIALIZED VIEW totals AS SELECT count(*) FROM a;
      DROP MATERIALIZED VIEW totals;`;
    expect((await importTexts({ 'up.sql': migrations })).scenario).not.toContain('totals');
  });

  test('gives the frequencies of a skewed column on one line, none of an even one', async () => {
    const zipf = Array.from({ length: 100 }, (_, i) => 0.123456 / (i + 1));
    const restore = (column, distinct, frequencies) =>
      `SELECT * FROM pg_catalog.pg_restore_attribute_stats('schemaname', 'public', 'relname', 't',
        'attname', '${column}', 'n_distinct', '${distinct}'::real,
        'most_common_freqs', '{${frequencies}}'::real[]);`;
    const dump = `CREATE TABLE t (id int PRIMARY KEY, a int, b int); CREATE INDEX ON t (a, b);
      ${restore('a', 5000, zipf)} ${restore('b', 3, [0.35, 0.33, 0.32])}`;
    const { scenario } = await importTexts({ 'dump.sql': dump });
    const { a, b } = parse(scenario).workload.statistics.t.columns;
    const squares = (shares) => shares.reduce((sum, share) => sum + share * share, 0);
    expect(a.frequencies).toHaveLength(20);
    expect(squares(a.frequencies) / squares(zipf)).toBeGreaterThan(0.9);
    expect(scenario).toContain('frequencies: [0.123, 0.0617, ');
    expect(b).toEqual({ distinct: 3 });
  });

  test('gives row counts and column aggregates, from data and from statistics', async () => {
    const { workload, postgresql } = parse((await importTexts({ 'dump.sql': DUMP })).scenario);
    expect(postgresql.version).toBe(18);
    expect(workload.statistics).toEqual({
      patients: {
        rows: 4,
        columns: { name: { width: 10 }, ward: { width: 5, null_fraction: 0.5 } },
      },
      visits: {
        rows: 1_500_000,
        columns: { note: { distinct: -0.5, width: 61, null_fraction: 0.25 } },
      },
      'Lab Results': { rows: 3 },
    });
  });

  test('reports a syntax error with its position, and is read on', async () => {
    const { notes } = await importTexts({ 'dump.sql': DUMP });
    const line = DUMP.split('\n').findIndex((each) => each.includes('secret-21')) + 1;
    expect(notes.find(({ kind }) => kind === 'warning')?.source).toBe(`dump.sql:${line}:37`);
  });

  test('of another database system is refused with a position', async () => {
    const mysql = '\nCREATE TABLE `t` (id int AUTO_INCREMENT);';
    await expect(importTexts({ 'my.sql': mysql })).rejects.toThrow(/^my.sql:2:14: syntax error/);
  });

  test('with too many tables is refused', async () => {
    const tables = Array.from({ length: 5001 }, (_, n) => `CREATE TABLE t${n} (id int);\n`);
    await expect(importTexts({ 'big.sql': tables.join('') })).rejects.toThrow('5,000 tables');
  });

  test('sums the rows of partitions, and follows renames and drops', async () => {
    const { scenario } = await importTexts({
      '1.sql': `-- PostgreSQL database dump
        CREATE TABLE old (id int PRIMARY KEY, n int);
        CREATE TABLE gone (id int PRIMARY KEY);
        CREATE TABLE events (at int) PARTITION BY RANGE (at);
        CREATE TABLE events_1 PARTITION OF events FOR VALUES FROM (0) TO (10);
        CREATE TABLE events_2 (at int);
        ALTER TABLE events ATTACH PARTITION events_2 FOR VALUES FROM (10) TO (20);
        INSERT INTO events_1 VALUES (1), (2); INSERT INTO events_2 VALUES (11);`,
      '2.sql': 'ALTER TABLE old RENAME TO new; DROP TABLE gone;',
    });
    expect(parse(scenario).workload.statistics).toEqual({
      new: { rows: 100_000 },
      events: { rows: 3 },
    });
    expect(scenario).toContain('new: {rows: 100000} # guessed');
  });
});

test.each([
  ['IF NOT EXISTS citus WITH SCHEMA pg_catalog', true],
  ['citus_columnar', false],
])('CREATE EXTENSION %s warns of Citus: %s', async (extension, warns) => {
  const dump = `CREATE EXTENSION ${extension};\nCREATE TABLE t (id int PRIMARY KEY);`;
  const { notes } = await importTexts({ 'dump.sql': dump });
  expect(notes.some(({ text }) => text.startsWith('uses Citus'))).toBe(warns);
});
