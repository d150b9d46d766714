/** No file or report of an import holds a constant that was planted in its sources. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { importTexts, Workspace } from './harness.ts';

const workspace = new Workspace();

/** Each constant as SQL, with the part of it that must not be written. */
const CONSTANTS: readonly (readonly [string, string])[] = [
  ["'4821'", '4821'],
  ["'737'::text", '737'],
  ["E'0482'", '482'],
  ["'48210000'::character varying", '4821'],
  ["'48.21'", '48.21'],
  ["'{4821,9317}'", '4821|9317'],
  [`'{"pin": "4821", "lat": 51.5073, "born": "1984-03-17"}'`, '4821|5073|03-17'],
  ["'%4821%'", '4821'],
  ['5500005555555559', '5555'],
  ["'987654321012'::bigint", '7654'],
  ['987_654_321', '654'],
  ['000987654321', '7654'],
  ['9.87654321e11', '7654'],
  ['9'.repeat(40) + '87654'.repeat(9), '7654'],
  ['0xDEADBEEF42', 'BEEF|956397711'],
  ["X'DEADBEEF42'", 'BEEF'],
  ["'$9,876,543.21'::money", '876|543'],
  ["date '1984-03-17'", '03-17'],
];

const routine = (body: string): string =>
  `CREATE FUNCTION f(a text) RETURNS boolean LANGUAGE plpgsql AS $f$ ${body} $f$`;
const quoted = (sql: string): string => `'${sql.replaceAll("'", "''")}'`;

const PLACES: readonly ((constant: string) => string)[] = [
  (c) => `ALTER TABLE t ALTER a SET DEFAULT ${c}`,
  (c) => `ALTER TABLE t ADD CHECK (a NOT IN (${c}))`,
  (c) => `ALTER TABLE t ADD CHECK (a !~ ${c})`,
  (c) => `ALTER TABLE t ADD b boolean GENERATED ALWAYS AS (a = ${c}) STORED`,
  (c) => `CREATE DOMAIN d AS text DEFAULT ${c}`,
  (c) => `CREATE INDEX ON t (id) WHERE a = ${c}`,
  (c) => `CREATE TABLE t1 PARTITION OF t FOR VALUES IN (${c})`,
  (c) => `CREATE VIEW v AS SELECT id FROM t WHERE a > ${c}`,
  (c) => `CREATE TABLE u AS SELECT id, ${c} AS b FROM t`,
  (c) => `CREATE RULE r AS ON DELETE TO t DO INSTEAD UPDATE t SET a = ${c}`,
  (c) => `CREATE TRIGGER g AFTER UPDATE ON t FOR ROW WHEN (new.a = ${c}) EXECUTE FUNCTION f()`,
  (c) => `CREATE FUNCTION f(a text = ${c}) RETURNS boolean RETURN a = ${c}`,
  (c) => `CREATE FUNCTION f() RETURNS text BEGIN ATOMIC SELECT ${c}; END`,
  (c) => `CREATE FUNCTION f() RETURNS text LANGUAGE sql AS ${quoted(`SELECT ${c}`)}`,
  (c) => routine(`DECLARE b text := ${c}; BEGIN RETURN a = ${c}; END`),
  (c) => routine(`BEGIN SET LOCAL app.key = ${c}; END`),
  (c) => routine(`BEGIN PERFORM FROM pg_roles, t WHERE a = ${c}; END`),
  (c) => routine(`BEGIN EXECUTE ${quoted(`SELECT ${c}`)}; END`),
  (c) => routine(`BEGIN EXECUTE ${quoted(`SELECT ${c}, '`)} || a || ''''; END`),
  (c) => `DO $d$ BEGIN IF f(${c}) THEN CREATE TABLE u (); END IF; END $d$`,
];

test.each(CONSTANTS)('%s is written from no place in a schema', async (constant, secret) => {
  const lines: string[] = [];
  // Equal constants share a stand-in, so each place gets a schema of its own.
  for (const place of PLACES) {
    const { schema, scenario, notes } = await importTexts({
      'schema.sql': `CREATE TABLE t (id int, a text);\n${place(constant)};`,
    });
    expect(JSON.stringify(notes)).not.toContain('syntax error');
    lines.push(...[schema, scenario, JSON.stringify(notes)].join('\n').split('\n'));
  }
  expect(lines.filter((line) => new RegExp(secret, 'i').test(line))).toEqual([]);
});

test('the files and the report of migrations, statements and a log hold none', async () => {
  const read = "SELECT pin FROM cards WHERE number = 5500005555555559 AND pin = '4821'";
  const logged = Array.from(
    { length: 30 },
    (_, at) =>
      `2025-01-01 10:00:${at + 10}.000 UTC [7] LOG:  duration: 0.1 ms  statement: ${read}\n`,
  );
  const sources = workspace.writeFolder({
    'V1__cards.sql': `CREATE TABLE cards (
        id int PRIMARY KEY, number bigint, pin text DEFAULT '4821');
      CREATE INDEX ON cards (number) WHERE pin = '4821';
      INSERT INTO cards VALUES (1, 5500005555555559, '4821');`,
    'V2__owner.sql': `CREATE FUNCTION is_owner(a bigint) RETURNS boolean RETURN a = 987654321012;
      CREATE VIEW rejected AS SELECT 987654321012 + '4821'::text;
      INSERT INTO cards VALUES (2 '4821');`,
    'top.csv': `query,calls,total_exec_time,rows\n"${read}",30,3,30
"SELECT is_owner(number), (ARRAY[id])[98765432] FROM cards WHERE id = 1 LIMIT 98765432",30,3,30\n`,
    'postgresql.log': logged.join(''),
  });
  const out = workspace.writeFolder({ empty: '' });
  const { status, stdout, stderr } = await workspace.pgherd(
    ...['import', ...readdirSync(sources).map((name) => join(sources, name))],
    ...['-o', join(out, 'bank.yaml'), '--verbose'],
  );
  expect(status, stderr).toBe(0);
  const written = readdirSync(workspace.folder, { recursive: true, withFileTypes: true })
    .filter((each) => each.isFile() && each.parentPath !== sources)
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'));
  const lines = [...written, stdout, stderr].join('\n').split('\n');
  expect(lines.filter((line) => line.includes('is_owner(number)'))).not.toEqual([]);
  expect(lines.filter((line) => /(?<![\w.])(?:4821\b|550000555|98765)/.test(line))).toEqual([]);
});
