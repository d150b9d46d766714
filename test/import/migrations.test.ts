import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readSources } from '../../src/cli/import/sources.ts';
import { importTexts, Workspace } from './harness.ts';

const work = new Workspace();
let folders = 0;

const table = (name) => `CREATE TABLE ${name} (id int PRIMARY KEY);`;
const tablesOf = ({ schema }) =>
  [...schema.matchAll(/TABLE (\w+)/g)].map(([, name]) => name).join('');
const warningsOf = ({ notes }) =>
  notes.flatMap(({ kind, text }) => (kind === 'warning' ? text : [])).join('\n');

/** A one-letter text stands for the creation of a table of that name. */
function importFolder(files) {
  const folder = `project${folders++}`;
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(work.path(`${folder}/${name}`)), { recursive: true });
    work.write(`${folder}/${name}`, text.length === 1 ? table(text) : text);
  }
  return importTexts({}, { files: readSources(work.path(folder)) });
}

test.each([
  { 'up/1_a.sql': 'a', 'up/2_b.sql': 'b', 'down/1_a.sql': 'x', 'down/2_b.sql': 'y' },
  { 'deploy/a.sql': 'a', 'deploy/b.sql': 'b', 'revert/a.sql': 'x', 'verify/a.sql': 'y' },
])('subfolders that undo or verify migrations are not applied: %j', async (files) => {
  expect(tablesOf(await importFolder(files))).toBe('ab');
});

describe('a folder of migrations', () => {
  const goose = (name) => `-- +goose Up\n${table(name)}\n-- +goose Down\nDROP TABLE ${name};`;
  const dbmate = (name) =>
    `-- migrate:up transaction:false\n${table(name)}\n-- migrate:down\nDROP TABLE ${name};`;
  test.each([
    [
      'Flyway',
      {
        'R__views.sql': 'd',
        'V1_10__c.sql': 'c',
        'old/V1.9__b.sql': 'b',
        'V1__a.sql': 'a',
        'U1__a.sql': 'x',
      },
    ],
    [
      'Flyway',
      {
        'B1__x.sql': 'x',
        'B3__a.sql': 'a',
        'V3__x.sql': 'x',
        'V4__b.sql': 'b',
        'h2/V4__x.sql': 'x',
        'R__c.sql': 'c',
        'afterMigrate.sql': 'd',
      },
    ],
    [
      'goose',
      {
        '9_a.sql': goose('a'),
        '10_b.sql': goose('b'),
        '11_c.sql': goose('c'),
        '100_d.sql': goose('d'),
      },
    ],
    [
      'dbmate',
      {
        'db/migrations/01_a.sql': dbmate('a'),
        'db/migrations/02_b.sql': dbmate('b'),
        'db/migrations/10_c.sql': dbmate('c'),
        'db/migrations/9_d.sql': dbmate('d'),
        'db/schema.sql': 'x',
      },
    ],
    [
      'golang-migrate',
      {
        '2_a.up.sql': 'a',
        '2_a.down.sql': 'x',
        '3_b.up.sql': 'b',
        '4_none.up.sql': '',
        '10_c.up.sql': 'c',
        '11_d.up.sql': 'd',
      },
    ],
    [
      'Prisma',
      {
        '0_init/migration.sql': 'a',
        '20240101_b/migration.sql': 'b',
        '20240101_c/migration.sql': 'c',
        '20240102_d/migration.sql': 'd',
        '20240102_d/down.sql': 'x',
      },
    ],
    [
      'Diesel',
      {
        '00000000000000_a/up.sql': 'a',
        '2023-01-02-101010_b/up.sql': 'b',
        '2023-01-02-101010_b/down.sql': 'x',
        '2023-11-01-000000_c/up.sql': 'c',
        '2024-01-01-000000_d/up.sql': 'd',
      },
    ],
    [
      'Supabase',
      {
        'supabase/migrations/20240101120000_a.sql': 'a',
        'supabase/migrations/20240102_b.sql': 'b',
        'supabase/migrations/20240103000000_c.sql': 'c',
        'supabase/migrations/20240104_d.sql': 'd',
        'supabase/seed.sql': 'x',
      },
    ],
  ])('runs as %s applies it', async (tool, files) => {
    const imported = await importFolder(files);
    expect([tablesOf(imported), warningsOf(imported)]).toEqual(['abcd', '']);
    expect(imported.notes[0].text + imported.notes[1].text).toContain(`as ${tool} applies`);
  });

  test('names the files that are not applied', async () => {
    const imported = await importFolder({ '1_a.sql': 'a', '2_b.go': 'package m', 'seed.sql': 'x' });
    expect(tablesOf(imported)).toBe('a');
    expect(warningsOf(imported)).toMatch(/2_b\.go.*seed\.sql/s);
  });

  test('is ordered too when a shell lists its files', async () => {
    const files = {
      'V11__c.sql': table('c'),
      'V1__a.sql': table('a'),
      'V3__b.sql': table('b'),
      'V4__x.sql': 'DELETE FROM a',
    };
    expect(tablesOf(await importTexts(files))).toBe('abc');
  });

  test('does not pass a search_path on to the next migration', async () => {
    const { scenario } = await importFolder({
      '1_a.sql': 'CREATE SCHEMA s; SET search_path = s;',
      '2_b.sql': 'b',
    });
    expect(Object.keys(parse(scenario).workload.statistics)).toEqual(['b']);
  });

  test('gives a size only for a table with many rows', async () => {
    const rows = (count) => Array.from({ length: count }, (_, n) => `(${n})`).join();
    const { scenario } = await importFolder({
      '1_a.sql': `${table('few')} ${table('many')} INSERT INTO few VALUES ${rows(3)};
        INSERT INTO many VALUES ${rows(700)};`,
      '2_b.sql': `INSERT INTO many VALUES ${rows(800)};`,
    });
    expect(scenario).toMatch(/few: .* # guessed/);
    expect(parse(scenario).workload.statistics.many).toEqual({ rows: 1500 });
  });
});

test('a DO block keeps its definitions and loses its rows', async () => {
  const { schema } = await importTexts({
    'a.sql': `DO $$ BEGIN IF true THEN ${table('t')}
      INSERT INTO t VALUES (CASE WHEN true THEN 4711 ELSE 4712 END); END IF; END $$;`,
  });
  expect(schema.replace(/\s+/g, ' ')).toContain(`${table('t')} NULL; END IF;`);
});

test('a call runs if its function defines something, and is named if that is unknown', async () => {
  const imported = await importTexts({
    'a.sql': `${table('t')} CREATE FUNCTION add_index(t regclass) RETURNS void LANGUAGE plpgsql AS
      $$ BEGIN EXECUTE format('CREATE INDEX ON %s (id)', t); END $$;
      SELECT add_index('t'); SELECT partman.create_parent('t'); SELECT setval('s', 1);`,
  });
  expect(imported.schema).toMatch(/'CREATE INDEX ON %s \(id\)'.*SELECT add_index\('t'\)/s);
  expect(warningsOf(imported)).toMatch(/^calls of create_parent\(\) are not run/);
});

test('a column named system_user is quoted, also where it parses as a function', async () => {
  const { schema } = await importTexts({
    'a.sql': 'CREATE TABLE t (system_user text); CREATE INDEX ON t (system_user);',
  });
  expect(schema.match(/"system_user"/g)).toHaveLength(2);
});

test('a routine in another language loses its code', async () => {
  const routine = 'CREATE FUNCTION f() RETURNS text LANGUAGE plpython3u AS $$return "zq"$$;';
  expect((await importTexts({ 'a.sql': table('t') + routine })).schema).toContain('AS $$ $$');
});
